/* chatd/groups/unique_title.h -- keeps the titles of open groups unique.
 *
 * The directory of open groups shows which titles are in use, but it is updated only after a group
 * has changed. A request therefore locks the title before looking it up, and holds the lock until
 * the directory is updated. If the front-end dies in between, the lock expires after DB_LOCK_MS,
 * and by then the outbox job has normally updated the directory. Titles are compared after
 * normalization (chatd/proto/normalize.h).
 * Thread: the worker's. Tests: channels_test. */
#ifndef CHATD_GROUPS_UNIQUE_TITLE_H_
#define CHATD_GROUPS_UNIQUE_TITLE_H_

#include "chatd/db/lock.h"
#include "chatd/rpc/rpc.h"

/* A lock on a title. A zeroed struct holds no lock. The slices are in the task's memory. */
struct title_lock {
    struct slice title;
    struct db_lock held;
};

/* Lock `title` (which is copied) for `chat`, and refuse with FAULT_TAKEN if another open group
 * already uses it. Always call title_unlock afterwards, even after an error. */
MUST_CHECK int title_lock(struct rpc *rpc, struct slice chat, const char *title,
                          struct title_lock *lock);
/* Release the lock. `err` is the request's result: if it means that the change may still commit,
 * the lock is left to expire instead. */
void title_unlock(struct rpc *rpc, const struct title_lock *lock, int err);

#endif /* CHATD_GROUPS_UNIQUE_TITLE_H_ */
