/* chatd/groups/unique_title.h -- giving an open group a title that no other open group has.
 *
 * The directory tells which titles are in use, but it follows the groups with a delay. So the title
 * is locked from before the lookup until the directory has it. If a front-end dies in between, the
 * lock expires after DB_LOCK_MS, and by then the repair job has normally updated the directory.
 * Titles are compared after normalization (chatd/proto/normalize.h).
 * Thread: the worker's. Tests: channels_test. */
#ifndef CHATD_GROUPS_UNIQUE_TITLE_H_
#define CHATD_GROUPS_UNIQUE_TITLE_H_

#include "chatd/db/lock.h"
#include "chatd/rpc/rpc.h"

/* All zeroes: nothing is locked. The slices are in the task's memory. */
struct title_lock {
    struct slice title;
    struct db_lock held;
};

/* Lock the title for chat, and refuse with FAULT_TAKEN if another open group has it. title: copied.
 * title_unlock must follow, even after an error. */
MUST_CHECK int title_lock(struct rpc *rpc, struct slice chat, const char *title,
                          struct title_lock *lock);
/* err: the request's result. If the change may still take effect, the lock is left to expire. */
void title_unlock(struct rpc *rpc, const struct title_lock *lock, int err);

#endif /* CHATD_GROUPS_UNIQUE_TITLE_H_ */
