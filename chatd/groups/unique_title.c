/* chatd/groups/unique_title.c -- see unique_title.h. */
#include "chatd/groups/unique_title.h"

#include "chatd/db/directory.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/chars.h"
#include "log/base/bytes.h"

enum {
    ATTEMPTS_MAX = 40,
    WAIT_MS = 25,
    SIMILAR_MAX = 1000, /* Titles with the same words, which differ at most in punctuation. */
};

static struct slice normalized(struct task *task, struct slice title)
{
    struct buf *out = task_buf(task);
    normalize(trimmed(title), out);
    return buf_bytes(out);
}

/* ERR_REJECTED: another group has the lock. */
static int try_lock(struct task *task, struct slice chat, struct title_lock *lock)
{
    struct item_view item;
    int err = db_get(task, slice_str(TITLE_LOCKS_STREAM), lock->key, &item);
    if (err != 0) return err;
    struct reader r = reader_of(item.value);
    int64_t now_ms = env_wall_ms(task->env), until_ms = (int64_t)read_u64(&r);
    if (until_ms > now_ms && !slice_equal(read_bytes(&r, reader_left(&r)), chat))
        return ERR_REJECTED;

    struct db_txn *txn = db_txn(task, slice_str(TITLE_LOCKS_STREAM));
    struct buf *value = task_buf(task);
    buf_u64(value, (uint64_t)(now_ms + TITLE_LOCK_MS));
    buf_append(value, chat);
    db_if_version(txn, lock->key, item.version);
    db_set(txn, lock->key, buf_bytes(value));
    err = db_commit(txn);
    if (err == 0) lock->version = txn->outcome.version;
    return err;
}

static int refuse_if_taken(struct rpc *rpc, struct slice chat, struct slice title)
{
    char prefix[DIRECTORY_KEY_BYTES];
    struct slice rows, wanted = normalized(rpc->task, title);
    int err = db_list(rpc->task, slice_str(DIRECTORY_GROUPS), directory_titled(prefix, title),
                      SIMILAR_MAX, &rows);
    struct directory_entry entry;
    for (struct item_view item; err == 0 && next_item(&rows, &item);)
        if (directory_decode(&item, &entry) == 0 && !slice_equal(entry.subject, chat) &&
            slice_equal(normalized(rpc->task, entry.title), wanted))
            return rpc_fail(rpc, FAULT_TAKEN, "another open group already has this title");
    return err;
}

int title_lock(struct rpc *rpc, struct slice chat, const char *title, struct title_lock *lock)
{
    struct task *task = rpc->task;
    char hash[SECRET_MARK_BYTES + 1];
    *lock = (struct title_lock){.title = task_copy(task, slice_str(title))};
    secret_mark(normalized(task, lock->title), hash);
    lock->key = task_copy(task, slice_str(hash));
    int err = try_lock(task, chat, lock);
    for (unsigned i = 1; err == ERR_REJECTED && i < ATTEMPTS_MAX; i++) {
        err = task_sleep(task, WAIT_MS);
        if (err == 0) err = try_lock(task, chat, lock);
    }
    if (err == ERR_REJECTED) return ERR_BUSY;
    return err != 0 ? err : refuse_if_taken(rpc, chat, lock->title);
}

void title_unlock(struct rpc *rpc, const struct title_lock *lock, int err)
{
    if (lock->version == 0 || (err != 0 && err != ERR_PERM)) return;
    struct db_txn *txn = db_txn(rpc->task, slice_str(TITLE_LOCKS_STREAM));
    db_if_version(txn, lock->key, lock->version);
    db_drop(txn, lock->key);
    db_commit_later(txn);
}
