/* chatd/groups/unique_title.c -- see unique_title.h. */
#include "chatd/groups/unique_title.h"

#include "chatd/db/group_state.h"
#include "chatd/proto/secret.h"

int title_lock(struct rpc *rpc, struct slice chat, const char *title, struct title_lock *lock)
{
    struct task *task = rpc->task;
    char hash[SECRET_HASH_BYTES + 1];
    *lock = (struct title_lock){.title = task_copy(task, slice_str(title))};
    secret_hash(group_title_normalized(task, lock->title), hash);
    int err = db_lock(task, slice_str(hash), chat, &lock->held);
    struct slice other;
    if (err == 0) err = group_find_same_title(task, chat, lock->title, &other);
    if (err != 0 || other.len == 0) return err;
    struct group_state state;
    /* Keep the word "archived" in this error message, because the web client matches on it. */
    if (group_state_read(task, other, &state) == 0 && state.archived && !state.deleted)
        return rpc_fail(rpc, FAULT_TAKEN,
                        "an archived group has this title: unarchive it, or choose another title");
    return rpc_fail(rpc, FAULT_TAKEN, "another open group already has this title");
}

void title_unlock(struct rpc *rpc, const struct title_lock *lock, int err)
{
    db_unlock(rpc->task, &lock->held, err);
}
