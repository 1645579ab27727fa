/* chatd/bots/app_reply.c -- see app_reply.h. */
#include "chatd/bots/app_reply.h"

#include "chatd/db/user_groups.h"
#include "chatd/proto/json.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/body.h"
#include "log/base/bytes.h"

enum { ATTEMPTS_MAX = 3 }; /* Each attempt may take 10 s, and clients wait 30 s at most. */

struct name_lookup {
    struct task *task;
    struct slice chat;
};

/* Append the display name of a mentioned user to `name`. Only members of the chat are looked up,
 * because the bot may not be allowed to see other users. */
static bool member_name(void *arg, struct slice user, struct buf *name)
{
    const struct name_lookup *lookup = arg;
    struct task *task = lookup->task;
    struct item_view item;
    if (db_get(task, lookup->chat, db_name(task, CHAT_MEMBER, user), &item) != 0 ||
        item.version == 0 ||
        db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_NAME), &item) != 0)
        return false;
    buf_append(name, item.value);
    return item.value.len > 0;
}

int app_reply_read(struct task *task, struct slice body, struct app_reply *reply)
{
    reply->message = task_alloc_with(task, sizeof(*reply->message), slack_free);
    return slack_read_with(body, reply->mentions ? member_name : NULL,
                           &(struct name_lookup){task, reply->chat}, reply->message);
}

struct slice app_reply_body(struct task *task, const struct app_reply *reply)
{
    struct buf *body = task_buf(task);
    out_object(body);
    body_write_text(body, buf_bytes(&reply->message->text));
    if (reply->message->name.len > 0) out_key_string(body, "as", buf_bytes(&reply->message->name));
    out_object_end(body);
    return buf_bytes(body);
}

/* Write the mentions of users and user groups. Mentions such as @channel are left out, because an
 * app is not allowed to notify the whole chat. */
static void write_mentions(const json_t *mentions, struct buf *out)
{
    out_key(out, "ment");
    out_array(out);
    for (size_t i = 0; i < json_array_size(mentions); i++) {
        struct slice user = json_slice(json_array_get(mentions, i));
        if (id_valid(user) || slice_starts(user, MENTION_GROUP)) out_string(out, user);
    }
    out_array_end(out);
}

/* A send whose outcome is unknown is retried with the same key, so it is not posted twice. */
struct reply app_reply_post(struct rpc *rpc, const struct app_reply *reply)
{
    struct buf *fields = task_buf(rpc->task);
    char key[SECRET_BYTES + 1];
    secret_make(key);
    out_object(fields);
    out_key_string(fields, "c", reply->chat);
    out_key_string(fields, "key", slice_str(key));
    out_key_string(fields, "k", slice_str("msg"));
    if (reply->thread != 0) out_key_uint(fields, "th", reply->thread);
    if (reply->thread != 0 && reply->broadcast && client_level(rpc->task->client) >= LEVEL_FILTERS)
        out_key_bool(fields, "broadcast", true);
    out_key_raw(fields, "b", app_reply_body(rpc->task, reply));
    slack_limit_mentions(reply->message, client_level(rpc->task->client));
    if (reply->mentions && json_array_size(reply->message->mentions) > 0)
        write_mentions(reply->message->mentions, fields);
    out_object_end(fields);
    struct reply first = rpc_call(rpc->task, rpc->worker, reply->bot, "send", buf_bytes(fields));
    for (unsigned i = 1; first.status == fault_code(FAULT_UNKNOWN) && i < ATTEMPTS_MAX; i++) {
        struct reply next = rpc_call(rpc->task, rpc->worker, reply->bot, "send", buf_bytes(fields));
        /* Ignore a failed retry, because the first attempt may still have succeeded. */
        if (next.status == 200) return next;
    }
    return first;
}
