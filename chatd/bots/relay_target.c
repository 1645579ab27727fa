/* chatd/bots/relay_target.c -- what is stored about an outgoing webhook; see relay.h. */
#include "chatd/bots/relay.h"

#include "chatd/bots/apps/app_status.h"
#include "chatd/bots/signature.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/ids.h"

void relay_encode(const struct relay_target *to, struct buf *out)
{
    buf_slice(out, to->chat);
    buf_slice(out, to->url);
    buf_slice(out, to->secret);
    buf_varint(out, to->from);
    if (is_slack_key(to->secret)) buf_slice(out, to->bot);
}

int relay_decode(struct slice value, struct relay_target *out)
{
    struct reader r = reader_of(value);
    struct relay_target to = {.chat = read_slice(&r, CHAT_BYTES_MAX)};
    to.url = read_slice(&r, RELAY_URL_BYTES_MAX);
    to.secret = read_slice(&r, SLACK_KEY_BYTES);
    to.from = read_varint(&r);
    if (is_slack_key(to.secret)) to.bot = read_slice(&r, ID_BYTES_MAX);
    if (r.failed) return ERR_CORRUPT;
    *out = to;
    return 0;
}

/* A member who joined after the webhook was created could otherwise receive the earlier events that
 * are still waiting. An admin gains nothing by that, because admins can share the history. That a
 * group is open is not enough, because the events may be from when it was private. */
int relay_may_own(struct task *task, const struct relay_target *to, struct slice user, bool *may)
{
    struct item_view settings, item;
    struct member_value member;
    int err = db_get(task, to->chat, slice_str(CHAT_SETTINGS), &settings);
    if (err == 0) err = db_get(task, to->chat, KEY(CHAT_MEMBER, user), &item);
    if (err != 0) return err;
    struct chat_rules rules = chat_rules_of(task_copy(task, settings.value).data);
    *may = member_decode(item.value, &member) == 0
               ? rules.history_all || member.joined <= to->from || member.role >= ROLE_ADMIN
               : rules.open && rules.history_all;
    return 0;
}

void relay_progress_encode(const struct relay_progress *progress, struct buf *out)
{
    buf_u64(out, progress->holder);
    buf_u64(out, (uint64_t)progress->until_ms);
    buf_varint(out, progress->done);
    buf_u64(out, (uint64_t)progress->failing_ms);
    buf_varint(out, progress->status);
}

int relay_progress_decode(struct slice value, struct relay_progress *out)
{
    struct reader r = reader_of(value);
    struct relay_progress progress = {.holder = read_u64(&r)};
    progress.until_ms = (int64_t)read_u64(&r);
    progress.done = read_varint(&r);
    progress.failing_ms = (int64_t)read_u64(&r);
    if (reader_left(&r) > 0) progress.status = (unsigned)read_varint(&r);
    if (r.failed) return ERR_CORRUPT;
    *out = progress;
    return 0;
}

/* A webhook whose bot has left its group is deleted only at its next attempt, so skip it. */
static int add_failing(struct task *task, struct slice id, const struct relay_progress *progress,
                       json_t *found)
{
    struct item_view item;
    struct relay_target to;
    int err = db_get(task, slice_str(HOOKS_STREAM), KEY(HOOKS_TARGET, id), &item);
    if (err != 0 || relay_decode(item.value, &to) != 0) return err;
    struct slice bot = to.bot.len > 0 ? to.bot : id;
    err = db_get(task, to.chat, KEY(CHAT_MEMBER, bot), &item);
    if (err == 0 && item.version != 0)
        json_object_setn_new(
            found, id.data, id.len,
            json_pack("{s:o, s:I, s:i}", "bot", json_stringn(bot.data, bot.len), "since_ms",
                      (json_int_t)progress->failing_ms, "status", (int)progress->status));
    return err;
}

int relays_failing(struct task *task, int64_t for_ms, json_t **out)
{
    struct slice rows = {0}, id;
    struct relay_progress progress;
    *out = db_json(task, json_object());
    int err = db_list(task, slice_str(HOOKS_STREAM), slice_str(HOOKS_PROGRESS), RELAYS_MAX, &rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);)
        if (key_strip(item.key, HOOKS_PROGRESS, &id) &&
            relay_progress_decode(item.value, &progress) == 0 && progress.failing_ms != 0 &&
            (for_ms == 0 || env_wall_ms(task->env) - progress.failing_ms >= for_ms))
            err = add_failing(task, id, &progress, *out);
    return err != 0 ? err : apps_add_failing(task, for_ms, *out);
}
