/* chatd/bots/action_server.c -- see action_server.h. */
#include "chatd/bots/action_server.h"

int action_server_read(struct task *task, struct slice bot, struct action_server *out)
{
    struct item_view item;
    *out = (struct action_server){0};
    int err = db_get(task, slice_str(HOOKS_STREAM), db_name(task, HOOKS_ACTIONS, bot), &item);
    if (err != 0 || item.version == 0) return err;
    struct reader r = reader_of(item.value);
    out->url = read_slice(&r, VALUE_BYTES_MAX);
    out->key = read_slice(&r, VALUE_BYTES_MAX);
    out->site = read_slice(&r, VALUE_BYTES_MAX);
    return r.failed ? ERR_CORRUPT : 0;
}

void action_server_put(struct db_txn *txn, struct slice bot, const struct action_server *server)
{
    struct buf *value = task_buf(txn->task);
    if (server->url.len > 0) {
        buf_slice(value, server->url);
        buf_slice(value, server->key);
        buf_slice(value, server->site);
    }
    db_set_or_drop(txn, db_name(txn->task, HOOKS_ACTIONS, bot), buf_bytes(value));
}
