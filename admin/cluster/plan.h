/* admin/cluster/plan.h -- the plan of a change of nodes or replicas, as operators and programs read
 * it.
 *
 * Borrows: the request, which has answered. Thread: any. */
#ifndef ADMIN_CLUSTER_PLAN_H_
#define ADMIN_CLUSTER_PLAN_H_

#include "raft/client/resize.h"

/* To stdout: a row for each node, and what the cluster bears afterwards. */
void plan_print(const struct client_resize *request);
/* The same as a line of JSON; what: the command's word. */
void plan_print_json(const struct client_resize *request, const char *what);

#endif /* ADMIN_CLUSTER_PLAN_H_ */
