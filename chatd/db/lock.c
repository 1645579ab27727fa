/* chatd/db/lock.c -- see lock.h. */
#include "chatd/db/lock.h"

#include "log/base/bytes.h"

enum { ATTEMPTS_MAX = 40, WAIT_MS = 25 };

/* Try once to take the lock. Returns ERR_REJECTED if another holder has it. */
static int try_lock(struct task *task, struct slice holder, struct db_lock *lock)
{
    struct item_view item;
    int err = db_get(task, slice_str(LOCKS_STREAM), lock->key, &item);
    if (err != 0) return err;
    struct reader r = reader_of(item.value);
    int64_t now_ms = env_wall_ms(task->env), until_ms = (int64_t)read_u64(&r);
    if (until_ms > now_ms && !slice_equal(read_bytes(&r, reader_left(&r)), holder))
        return ERR_REJECTED;

    struct db_txn *txn = db_txn(task, slice_str(LOCKS_STREAM));
    struct buf *value = task_buf(task);
    buf_u64(value, (uint64_t)(now_ms + DB_LOCK_MS));
    buf_append(value, holder);
    db_if_version(txn, lock->key, item.version);
    db_set(txn, lock->key, buf_bytes(value));
    err = db_commit(txn);
    if (err == 0) lock->version = txn->outcome.version;
    return err;
}

int db_lock(struct task *task, struct slice key, struct slice holder, struct db_lock *lock)
{
    *lock = (struct db_lock){.key = task_copy(task, key)};
    int err = try_lock(task, holder, lock);
    for (unsigned i = 1; err == ERR_REJECTED && i < ATTEMPTS_MAX; i++) {
        err = task_sleep(task, WAIT_MS);
        if (err == 0) err = try_lock(task, holder, lock);
    }
    return err == ERR_REJECTED ? ERR_BUSY : err;
}

void db_unlock(struct task *task, const struct db_lock *lock, int err)
{
    if (lock->version == 0 || (err != 0 && err != ERR_PERM)) return;
    struct db_txn *txn = db_txn(task, slice_str(LOCKS_STREAM));
    db_if_version(txn, lock->key, lock->version);
    db_drop(txn, lock->key);
    db_commit_later(txn);
}
