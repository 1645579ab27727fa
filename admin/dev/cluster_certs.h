/* admin/dev/cluster_certs.h -- the certificates with which a cluster of `parley dev` encrypts what
 * its processes say to each other: D/certs/{ca,node-<i>,front-end,operator}.pem and ca.key.
 *
 * Errors: 0, or an exit code after its message. */
#ifndef ADMIN_DEV_CLUSTER_CERTS_H_
#define ADMIN_DEV_CLUSTER_CERTS_H_

#include "log/base/base.h"

/* Make all of them anew, while nothing of the cluster in dir runs: so none is ever old. */
MUST_CHECK int dev_certs_make(const char *dir, uint64_t nodes_count);

#endif /* ADMIN_DEV_CLUSTER_CERTS_H_ */
