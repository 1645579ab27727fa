/* chatd/bots/app_reply.c -- see app_reply.h. */
#include "chatd/bots/app_reply.h"

#include "chatd/bots/action_server.h"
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

int app_reply_read(struct task *task, struct slice body, struct slice type, struct app_reply *reply)
{
    reply->message = task_alloc_with(task, sizeof(*reply->message), slack_free);
    struct action_server server;
    int err = action_server_read(task, reply->bot, &server);
    if (err != 0) return err;
    reply->clickable = server.url.len > 0;
    const struct slack_reader reader = {.name_of = reply->mentions ? member_name : NULL,
                                        .arg = &(struct name_lookup){task, reply->chat},
                                        .clickable = reply->clickable};
    return slack_read_with(body, type, &reader, reply->message);
}

struct slice app_reply_body(struct task *task, const struct app_reply *reply)
{
    struct buf *body = task_buf(task);
    out_object(body);
    body_write_text(body, buf_bytes(&reply->message->text));
    if (reply->message->name.len > 0) out_key_string(body, "as", buf_bytes(&reply->message->name));
    controls_write(&reply->message->controls, body);
    out_object_end(body);
    return buf_bytes(body);
}

struct app_refusal app_reply_check(struct task *task, const struct app_reply *reply,
                                   bool is_private)
{
    const struct slack_controls *controls = &reply->message->controls;
    if (controls->unsupported[0] != '\0')
        return (struct app_refusal){
            "invalid_blocks",
            task_format(task, "Parley does not support %s", controls->unsupported).data};
    if (controls->actions != NULL && is_private)
        return (struct app_refusal){
            "invalid_blocks", "Parley does not support buttons or menus in ephemeral messages"};
    if (controls->too_large || app_reply_body(task, reply).len > BODY_BYTES_MAX)
        return (struct app_refusal){
            "msg_blocks_too_long",
            "a message can have 100 buttons and menus, and 32 KiB with them"};
    return (struct app_refusal){0};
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

/* Open the fields of a `send`. */
static struct buf *begin_send(struct task *task, const struct app_reply *reply, const char *kind)
{
    struct buf *fields = task_buf(task);
    char key[SECRET_BYTES + 1];
    secret_make(key);
    out_object(fields);
    out_key_string(fields, "c", reply->chat);
    out_key_string(fields, "key", slice_str(key));
    out_key_string(fields, "k", slice_str(kind));
    return fields;
}

/* A send whose outcome is unknown is retried with the same key, so it is not posted twice. */
static struct reply finish_send(struct rpc *rpc, const struct app_reply *reply, struct buf *fields)
{
    out_object_end(fields);
    struct reply first = rpc_call(rpc->task, rpc->worker, reply->bot, "send", buf_bytes(fields));
    for (unsigned i = 1; first.status == fault_code(FAULT_UNKNOWN) && i < ATTEMPTS_MAX; i++) {
        struct reply next = rpc_call(rpc->task, rpc->worker, reply->bot, "send", buf_bytes(fields));
        /* Ignore a failed retry, because the first attempt may still have succeeded. */
        if (next.status == 200) return next;
    }
    return first;
}

struct reply app_reply_post(struct rpc *rpc, const struct app_reply *reply)
{
    struct buf *fields = begin_send(rpc->task, reply, "msg");
    if (reply->thread != 0) out_key_uint(fields, "th", reply->thread);
    if (reply->thread != 0 && reply->broadcast) out_key_bool(fields, "broadcast", true);
    out_key_raw(fields, "b", app_reply_body(rpc->task, reply));
    if (reply->mentions && json_array_size(reply->message->mentions) > 0)
        write_mentions(reply->message->mentions, fields);
    return finish_send(rpc, reply, fields);
}

struct reply app_reply_edit(struct rpc *rpc, const struct app_reply *reply, seq_t seq)
{
    struct buf *fields = begin_send(rpc->task, reply, "edit");
    out_key_uint(fields, "re", seq);
    out_key_raw(fields, "b", app_reply_body(rpc->task, reply));
    return finish_send(rpc, reply, fields);
}

struct reply app_reply_delete(struct rpc *rpc, const struct app_reply *reply, seq_t seq)
{
    struct buf *fields = begin_send(rpc->task, reply, "del");
    out_key_uint(fields, "re", seq);
    return finish_send(rpc, reply, fields);
}

struct reply app_reply_private(struct rpc *rpc, const struct app_reply *reply, struct slice user)
{
    struct buf *fields = task_buf(rpc->task);
    out_object(fields);
    out_key_string(fields, "c", reply->chat);
    out_key_string(fields, "k", slice_str("command"));
    out_key(fields, "to");
    out_object(fields);
    out_key_string(fields, "u", user);
    out_object_end(fields);
    out_key_raw(fields, "b", app_reply_body(rpc->task, reply));
    out_object_end(fields);
    return rpc_call(rpc->task, rpc->worker, reply->bot, "note", buf_bytes(fields));
}
