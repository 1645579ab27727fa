/* raft/client/restored.h -- keeps clients from using a restored cluster until `parley restore` has
 * finished.
 *
 * Thread: the client's loop. Tests: web_restore_test. */
#ifndef RAFT_CLIENT_RESTORED_H_
#define RAFT_CLIENT_RESTORED_H_

#include "raft/client/client.h"

/* The last step of a restore writes the new cluster's id (u64) to this stream's attribute
 * RESTORE_DONE. The backup may already contain that attribute from an earlier restore. Clients
 * ignore the old value, because it is a different cluster's id. */
#define RESTORE_STREAM "sys/restore"
#define RESTORE_DONE "done"

/* If the cluster was restored from a backup, hold all requests until RESTORE_DONE shows that the
 * restore has finished. Also hold them during an unfinished upgrade (log/base/level.h). Call this
 * right after client_create. */
void client_await_restore(struct client *client);
/* Whether the cluster has reported that the restore is unfinished. */
bool client_restore_pending(const struct client *client);
/* Whether the cluster has reported that an upgrade is unfinished. */
bool client_upgrade_pending(const struct client *client);

/* Make feed `name` skip ahead to the position in `upto`, a completed client_changed request, and
 * release the feed's lease. The feed must not be open. The caller sets req->deadline_ms and
 * req->done. */
void client_feed_skip(struct client *client, struct slice name, const struct client_changed *upto,
                      struct client_txn *req);

#endif /* RAFT_CLIENT_RESTORED_H_ */
