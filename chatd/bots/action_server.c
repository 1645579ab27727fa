/* chatd/bots/action_server.c -- see action_server.h. */
#include "chatd/bots/action_server.h"

const char *const APP_EVENT_NAMES[APP_EVENTS] = {
    "message.channels", "message.groups", "message.im",       "message.mpim",
    "app_mention",      "reaction_added", "reaction_removed", "member_joined_channel"};

int action_server_decode(struct slice value, struct action_server *out)
{
    struct reader r = reader_of(value);
    *out = (struct action_server){.url = read_slice(&r, VALUE_BYTES_MAX)};
    out->key = read_slice(&r, VALUE_BYTES_MAX);
    out->site = read_slice(&r, VALUE_BYTES_MAX);
    if (reader_left(&r) > 0) {
        out->events_since_ms = (int64_t)read_u64(&r);
        out->events = (unsigned)read_bounded(&r, UINT32_MAX);
    }
    return r.failed ? ERR_CORRUPT : 0;
}

int action_server_read(struct task *task, struct slice bot, struct action_server *out)
{
    struct item_view item;
    *out = (struct action_server){0};
    int err = db_get(task, slice_str(HOOKS_STREAM), db_name(task, HOOKS_ACTIONS, bot), &item);
    return err != 0 || item.version == 0 ? err : action_server_decode(item.value, out);
}

void action_server_put(struct db_txn *txn, struct slice bot, const struct action_server *server)
{
    struct buf *value = task_buf(txn->task);
    if (server->url.len > 0) {
        buf_slice(value, server->url);
        buf_slice(value, server->key);
        buf_slice(value, server->site);
    }
    if (server->url.len > 0 && server->events_since_ms != 0) {
        buf_u64(value, (uint64_t)server->events_since_ms);
        buf_varint(value, server->events);
    }
    db_set_or_drop(txn, db_name(txn->task, HOOKS_ACTIONS, bot), buf_bytes(value));
}
