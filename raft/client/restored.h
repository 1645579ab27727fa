/* raft/client/restored.h -- a cluster that is made of a backup: it is not to be used before
 * `parley restore` has finished its work on it.
 *
 * Thread: the client's loop. Tests: web_restore_test. */
#ifndef RAFT_CLIENT_RESTORED_H_
#define RAFT_CLIENT_RESTORED_H_

#include "raft/client/client.h"

/* The attribute that a restore writes last: u64 client_cluster. A backup of that cluster carries
 * it into the next one, where it is not that cluster's. */
#define RESTORE_STREAM "sys/restore"
#define RESTORE_DONE "done"

/* Right after client_create: use only the nodes of this cluster, instead of the cluster that
 * answers first. After a restore, nodes of the old cluster may answer at some addresses. 0: any
 * cluster. */
void client_pin_cluster(struct client *client, uint64_t cluster);

/* Right after client_create: of a restored cluster this client knows no leader, and so sends
 * nothing, until it has read RESTORE_DONE. */
void client_await_restore(struct client *client);
/* The cluster has answered that it is not there yet. */
bool client_restore_pending(const struct client *client);

/* The feed `name` is given nothing of what upto's partition had when upto was answered, and its
 * lease is free. For a feed that nobody has open. deadline_ms and done of req are set. */
void client_feed_skip(struct client *client, struct slice name, const struct client_changed *upto,
                      struct client_txn *req);

#endif /* RAFT_CLIENT_RESTORED_H_ */
