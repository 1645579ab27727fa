/* chatd/db/lock.h -- a lock shared by all front-ends, for invariants that no single transaction can
 * check.
 *
 * If a front-end dies while it holds a lock, the lock expires after DB_LOCK_MS.
 * Thread: the task's. Tests: interleaving_test. */
#ifndef CHATD_DB_LOCK_H_
#define CHATD_DB_LOCK_H_

#include "chatd/db/db.h"

enum { DB_LOCK_MS = 60000 };

/* A held lock. A zeroed struct means that no lock is held. */
struct db_lock {
    struct slice key; /* In the task's memory. */
    uint64_t version;
};

/* Take the lock named `key` in LOCKS_STREAM. The key is copied. A holder may take a lock that it
 * already has. Returns ERR_BUSY if another holder still has the lock after about a second. */
MUST_CHECK int db_lock(struct task *task, struct slice key, struct slice holder,
                       struct db_lock *lock);
/* Release the lock. `err` is the result of the protected change. After any error but ERR_PERM, the
 * change may still take effect, so the lock is left to expire instead. */
void db_unlock(struct task *task, const struct db_lock *lock, int err);

#endif /* CHATD_DB_LOCK_H_ */
