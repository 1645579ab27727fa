/* admin/cluster/group_report.h -- command output about node groups and nodes that share a machine.
 *
 * The print functions write to stdout. They print nothing if the cluster has no groups and no
 * shared machines. Thread: any. */
#ifndef ADMIN_CLUSTER_GROUP_REPORT_H_
#define ADMIN_CLUSTER_GROUP_REPORT_H_

#include "admin/cli/survey.h"
#include "raft/client/layout.h"

/* Print the number of node groups, and which nodes are spares and why. */
void group_report_print(const struct spread *spread);
/* Print the node groups and spares of a cluster map. Also print a warning if a partition has two
 * replicas on one machine. */
void group_report_print_map(const struct identity *map);
/* Print a warning if the placement `rows` puts two replicas of a partition on one machine. */
void group_report_print_clash(const struct spread *spread, const struct placement *rows);

/* Append a list such as "node 4" or "nodes 1-3, 7" to `out`. Node n is listed if `numbers[n]` is
 * true. */
void group_report_nodes(const bool numbers[IDENTITY_NODE_MAX + 1], struct buf *out);

#endif /* ADMIN_CLUSTER_GROUP_REPORT_H_ */
