/* chatd/db/lock.h -- a lock across front-ends, for a rule that no single transaction can check.
 *
 * If a front-end dies while it holds a lock, the lock expires after DB_LOCK_MS.
 * Thread: the task's. Tests: interleaving_test. */
#ifndef CHATD_DB_LOCK_H_
#define CHATD_DB_LOCK_H_

#include "chatd/db/db.h"

enum { DB_LOCK_MS = 60000 };

/* All zeroes: nothing is locked. */
struct db_lock {
    struct slice key; /* In the task's memory. */
    uint64_t version;
};

/* Lock a key of LOCKS_STREAM, which is copied. The same holder may lock it again. ERR_BUSY: another
 * holder kept it for a second. */
MUST_CHECK int db_lock(struct task *task, struct slice key, struct slice holder,
                       struct db_lock *lock);
/* err: the request's result. If the change may still take effect, the lock is left to expire. */
void db_unlock(struct task *task, const struct db_lock *lock, int err);

#endif /* CHATD_DB_LOCK_H_ */
