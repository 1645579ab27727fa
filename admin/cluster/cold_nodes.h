/* admin/cluster/cold_nodes.h -- what the nodes report about cold history and its bucket.
 *
 * Borrows: the `survey` argument. Thread: main thread only. */
#ifndef ADMIN_CLUSTER_COLD_NODES_H_
#define ADMIN_CLUSTER_COLD_NODES_H_

#include "admin/cluster/conditions.h"

/* Return the setting `key` ("bucket" or "region") of the first node that has a bucket, or NULL. The
 * result is borrowed from `survey`. */
const char *cold_nodes_setting(const struct survey *survey, const char *key);

/* Return the problems as an array of {node, cause, text}, which the caller frees. `cause` is
 * "settings", "bucket", "lost" or "overdue". */
json_t *cold_nodes_problems(const struct survey *survey);
/* Return the `cause` that cold_nodes_problems reports for a condition, or NULL if it has none. */
const char *cold_nodes_cause(enum condition_id id);
bool cold_nodes_healthy(const struct survey *survey);
/* Print the bucket, if there is one, and any problems with cold history. */
void cold_nodes_print(const struct survey *survey);

/* Check that all nodes responded and have the same bucket. Returns 0, or an exit code after
 * printing an error. */
MUST_CHECK int cold_nodes_require(const struct survey *survey);
/* Wait until the nodes' current uploads to the bucket have committed or failed. On ERR_TIMEOUT,
 * `*node` is a node that is still busy or not responding. */
MUST_CHECK int cold_nodes_settle(struct cli *cli, unsigned *node);

#endif /* ADMIN_CLUSTER_COLD_NODES_H_ */
