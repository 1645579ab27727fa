/* chatd/bots/apps/app_status.c -- see app_status.h. */
#include "chatd/bots/apps/app_status.h"

#include "chatd/bots/action_server.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/integrations.h"
#include "log/base/bytes.h"

enum { CHATS_MAX = 100 };

struct backlog {
    int64_t since_ms, status, waiting;
};

/* The failure stays stored after the bot has left the chat, but nothing waits there any longer. */
static int add_chat(struct task *task, struct slice stream, const struct item_view *failure,
                    struct backlog *backlog)
{
    struct slice chat = slice_from(failure->key, strlen(USER_APP_FAILURE));
    struct item_view entry, position;
    struct listing listing;
    struct stream_head head;
    int err = db_get(task, stream, KEY(USER_CHAT, chat), &entry);
    if (err != 0 || listing_decode(entry.value, &listing) != 0 || !listing.member) return err;
    err = db_get(task, stream, KEY(USER_APP_POSITION, chat), &position);
    if (err == 0) err = db_head(task, chat, &head);
    if (err != 0) return err;
    struct reader value = reader_of(failure->value), done = reader_of(position.value);
    int64_t since_ms = (int64_t)read_u64(&value);
    backlog->waiting += (int64_t)(head.last - read_varint(&done));
    if (backlog->since_ms != 0 && backlog->since_ms < since_ms) return 0;
    backlog->since_ms = since_ms;
    backlog->status = (int64_t)read_varint(&value);
    return 0;
}

static int read_backlog(struct task *task, struct slice bot, struct backlog *out)
{
    struct slice stream = db_name(task, USER_STREAM, bot), rows = {0};
    int err = db_list(task, stream, slice_str(USER_APP_FAILURE), CHATS_MAX, &rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);)
        err = add_chat(task, stream, &item, out);
    return err;
}

int apps_add_failing(struct task *task, int64_t for_ms, json_t *found)
{
    struct db_scan *scan = scan_attributes(task, slice_str(HOOKS_STREAM), HOOKS_ACTIONS);
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        struct slice bot = slice_from(item.key, strlen(HOOKS_ACTIONS));
        struct action_server server;
        struct backlog backlog = {0};
        if (action_server_decode(item.value, &server) != 0 || server.events == 0) continue;
        int err = read_backlog(task, bot, &backlog);
        if (err != 0) return err;
        if (backlog.since_ms == 0 ||
            (for_ms != 0 && env_wall_ms(task->env) - backlog.since_ms < for_ms))
            continue;
        json_object_setn_new(
            found, bot.data, bot.len,
            json_pack("{s:s%, s:I, s:I, s:I, s:b}", "bot", bot.data, bot.len, "since_ms",
                      (json_int_t)backlog.since_ms, "status", (json_int_t)backlog.status, "waiting",
                      (json_int_t)backlog.waiting, "socket", slice_starts(server.url, SOCKET_URL)));
    }
    return scan->err;
}
