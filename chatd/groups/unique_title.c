/* chatd/groups/unique_title.c -- see unique_title.h. */
#include "chatd/groups/unique_title.h"

#include "chatd/db/directory.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/chars.h"
#include "log/base/bytes.h"

enum {
    SIMILAR_MAX = 1000, /* Titles with the same words, which differ at most in punctuation. */
};

static struct slice normalized(struct task *task, struct slice title)
{
    struct buf *out = task_buf(task);
    normalize(trimmed(title), out);
    return buf_bytes(out);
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
    int err = db_lock(task, slice_str(hash), chat, &lock->held);
    return err != 0 ? err : refuse_if_taken(rpc, chat, lock->title);
}

void title_unlock(struct rpc *rpc, const struct title_lock *lock, int err)
{
    db_unlock(rpc->task, &lock->held, err);
}
