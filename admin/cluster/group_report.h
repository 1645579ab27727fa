/* admin/cluster/group_report.h -- what the commands say about node groups and shared machines.
 *
 * All functions print to stdout, and print nothing for a cluster that has neither. Thread: any. */
#ifndef ADMIN_CLUSTER_GROUP_REPORT_H_
#define ADMIN_CLUSTER_GROUP_REPORT_H_

#include "admin/cli/survey.h"
#include "raft/client/layout.h"

/* The number of groups, and which nodes are spares and why. */
void group_report_print(const struct spread *spread);
/* The same for a cluster map, and a warning if a partition has two replicas on one machine. */
void group_report_print_map(const struct identity *map);
/* Only that warning, for the rows of a plan. */
void group_report_print_clash(const struct spread *spread, const struct placement *rows);

/* Append "node 4" or "nodes 1-3, 7" to out. numbers: true at each node's number. */
void group_report_nodes(const bool numbers[IDENTITY_NODE_MAX + 1], struct buf *out);

#endif /* ADMIN_CLUSTER_GROUP_REPORT_H_ */
