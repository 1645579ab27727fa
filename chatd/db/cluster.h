/* chatd/db/cluster.h -- lets a task read node status, list a stream's sessions, and list the
 * streams of a partition.
 *
 * These functions suspend the task. The JSON that they return is freed with the task's memory.
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_DB_CLUSTER_H_
#define CHATD_DB_CLUSTER_H_

#include <jansson.h>

#include "chatd/db/db.h"

enum { DB_STATUS_MS = 1500 }; /* How long a node may take to answer. */

/* Arrange for `tree` to be freed with the task's memory, and return it. */
json_t *db_json(struct task *task, json_t *tree);

/* Return a node's status (raft/node/status.h), or NULL if the node did not answer. */
json_t *db_node_status(struct task *task, unsigned number);

/* Return the JSON payloads of a stream's sessions, sorted by "name", or NULL on error. */
json_t *db_sessions(struct task *task, struct slice stream);

/* Return the time to use for age-based deletion: this machine's clock, capped by the nodes' trusted
 * time (raft/node/trusted_time.h). Returns 0 if nothing may be deleted now. */
int64_t db_expiry_ms(struct task *task);

/* List the streams of partition walk->part that changed after walk->since. The list starts after
 * the name walk->after. On return, it is complete as of walk->index and walk->time_ms.
 *
 * The optional callback `each` runs for every stream, and can end the walk by returning an error.
 * Its task allocations are freed after each call. */
MUST_CHECK int db_changed(struct task *task, struct client_changed *walk,
                          int (*each)(void *arg, struct slice stream,
                                      const struct stream_head *head),
                          void *arg);

#endif /* CHATD_DB_CLUSTER_H_ */
