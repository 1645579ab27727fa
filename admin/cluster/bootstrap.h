/* admin/cluster/bootstrap.h -- make a cluster of nodes that belong to none yet: the one act that
 * bootstraps.
 *
 * Asks every node who it is; all must answer and none may belong to another cluster; then gives all
 * the same map, with a cluster id drawn here and the highest level that all know. What was
 * interrupted is gone on with, unless the cluster works already.
 * Thread: runs the link's loop until it is done. */
#ifndef ADMIN_CLUSTER_BOOTSTRAP_H_
#define ADMIN_CLUSTER_BOOTSTRAP_H_

#include "admin/cli/cli.h"

/* Check that --nodes names an odd number of nodes. 0, or an exit code after its message. */
MUST_CHECK int form_check_nodes(const struct cli *cli);

/* 0, or an exit code after its message. may_exist: succeed without a change if all nodes belong to
 * a cluster already. cluster gets its id as text. */
MUST_CHECK int form_cluster(struct cli *cli, struct cli_link *link, unsigned partitions,
                            bool may_exist, char cluster[17]);

/* The same of nodes none of which belongs to a cluster, with data. fill puts them into the first,
 * cli->nodes[0], for the cluster and the level that it is told; 0, or an exit code after its
 * message. The others have them from it. level: the lowest that all must know. */
MUST_CHECK int form_filled(struct cli *cli, struct cli_link *link, unsigned level,
                           unsigned partitions,
                           int (*fill)(void *arg, uint64_t cluster, unsigned level), void *arg);

/* Send a cluster map to the node at this place in the link's list. Returns 0 or an ERR_*, and the
 * node's explanation in *answer, which lives as long as the link. */
MUST_CHECK int form_send(struct cli_link *link, unsigned place, const json_t *map,
                         uint32_t deadline_ms, const char **answer);

/* Wait until every partition has a leader that is known. failed, unless NULL, is asked meanwhile:
 * an exit code ends the wait. 0, or an exit code after its message. */
MUST_CHECK int form_wait_leaders(struct cli_link *link, int (*failed)(const void *arg),
                                 const void *arg);

#endif /* ADMIN_CLUSTER_BOOTSTRAP_H_ */
