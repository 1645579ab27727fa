/* admin/cluster/certs/revoke.h -- what other commands need to know about revoked certificates
 * (raft/wire/denylist.h).
 *
 * Errors: functions return 0, or print an error and return an exit code. Tests: revoke_test. */
#ifndef ADMIN_CLUSTER_CERTS_REVOKE_H_
#define ADMIN_CLUSTER_CERTS_REVOKE_H_

#include "admin/cli/survey.h"

/* Fail if `list` covers the certificate of this command, which would lock the operator out. */
MUST_CHECK int revoke_check_own(const struct cli *cli, const struct denylist *list);
/* Fail if `list` covers the certificate of the node that reported this status, which may be
 * NULL. */
MUST_CHECK int revoke_check_node(const json_t *status, const struct denylist *list);
/* Wait until a new certificate is distinguishable from those that were just revoked. */
void revoke_await_cutoff(struct cli_link *link);

#endif /* ADMIN_CLUSTER_CERTS_REVOKE_H_ */
