/* admin/dev/cluster_certs.h -- the TLS certificates for the internal traffic of a `parley dev`
 * cluster. They are stored in DIR/certs as ca.pem, ca.key, node-N.pem, front-end.pem and
 * operator.pem.
 *
 * Errors: returns 0, or an exit code after printing an error. */
#ifndef ADMIN_DEV_CLUSTER_CERTS_H_
#define ADMIN_DEV_CLUSTER_CERTS_H_

#include "log/base/base.h"

/* Regenerate all certificates, so that they do not expire. The cluster in `dir` must be stopped. */
MUST_CHECK int dev_certs_make(const char *dir, uint64_t nodes_count);

#endif /* ADMIN_DEV_CLUSTER_CERTS_H_ */
