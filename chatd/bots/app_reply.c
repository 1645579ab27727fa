/* chatd/bots/app_reply.c -- see app_reply.h. */
#include "chatd/bots/app_reply.h"

#include "chatd/bots/long_text.h"
#include "chatd/bots/payload.h"
#include "chatd/bots/slack_form.h"
#include "chatd/bots/slack_json.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/body.h"
#include "chatd/slack/convert.h"

enum {
    ATTEMPTS_MAX = 3, /* Each attempt may take 10 s, and clients wait 30 s at most. */
    TICKET_MS = 24 * 3600 * 1000,
};

/* ---- reading ---- */

static bool channel_name(const struct app_reply *reply, struct slice chat, struct buf *name)
{
    struct task *task = reply->rpc->task;
    json_t *fields = json_pack("{s:o, s:b}", "c", slack_string(chat), "preview", true);
    struct reply found = rpc_call(task, reply->rpc->worker, reply->bot, "chat.get",
                                  slack_dump(task, slack_own(task, fields)));
    const json_t *about = slack_parse(task, found.body);
    /* The readers may not be in a private channel that the bot is in. */
    if (slice_equal(chat, reply->chat) ||
        json_is_text(json_object_get(json_object_get(about, "settings"), "join"), "open"))
        buf_append(name, json_member_slice(about, "title"));
    return name->len > 0;
}

/* Only members of the chat are looked up, because the bot may not be allowed to see other users. */
static bool name_of(void *arg, struct slice id, struct buf *name)
{
    const struct app_reply *reply = arg;
    struct task *task = reply->rpc->task;
    struct item_view item;
    if (!id_valid(id)) return channel_name(reply, id, name);
    if (db_get(task, reply->chat, db_name(task, CHAT_MEMBER, id), &item) != 0 ||
        item.version == 0 ||
        db_get(task, db_name(task, USER_STREAM, id), slice_str(USER_NAME), &item) != 0)
        return false;
    buf_append(name, item.value);
    return item.value.len > 0;
}

int app_reply_read_tree(struct app_reply *reply, json_t *tree, bool incomplete)
{
    struct task *task = reply->rpc->task;
    reply->message = task_alloc_with(task, sizeof(*reply->message), slack_free);
    int err = action_server_read(task, reply->bot, &reply->server);
    if (err != 0 || tree == NULL) return err != 0 ? err : ERR_CORRUPT;
    const struct slack_reader reader = {.name_of = reply->mentions ? name_of : NULL,
                                        .arg = reply,
                                        .clickable = reply->server.url.len > 0,
                                        .keeps_form = true,
                                        .bytes_max = LONG_TEXT_BYTES_MAX};
    return slack_read_tree(tree, incomplete, &reader, reply->message);
}

int app_reply_read(struct app_reply *reply, struct slice body, struct slice type)
{
    bool incomplete = false;
    json_t *tree = slack_own(reply->rpc->task, payload_parse(body, type, &incomplete));
    return app_reply_read_tree(reply, tree, incomplete);
}

/* ---- the tickets of private replies ---- */

struct slice private_id_make(struct task *task)
{
    return task_format(task, "%016llx", (unsigned long long)env_random(task->env));
}

static struct slice audience_of(struct task *task, struct slice chat, struct slice user)
{
    struct buf *both = task_buf(task);
    buf_slice(both, chat);
    buf_slice(both, user);
    buf_u64(both, client_epoch(task->client)); /* A restore changes what the thread's seq means. */
    return buf_bytes(both);
}

/* The ticket is <bot>.<sealed expiry, thread and body>. */
static void add_ticket(const struct app_reply *reply)
{
    struct task *task = reply->rpc->task;
    struct buf *plain = task_buf(task), *sealed = task_buf(task), *ticket = task_buf(task);
    buf_u64(plain, (uint64_t)(client_time_ms(task->client) + TICKET_MS));
    buf_varint(plain, reply->thread);
    out_tree(plain, reply->body);
    secret_seal(reply->server.key, audience_of(task, reply->chat, reply->user), buf_bytes(plain),
                sealed);
    buf_append(ticket, reply->bot);
    buf_u8(ticket, '.');
    base64_encode_bulk(buf_bytes(sealed), ticket);
    slack_set(reply->body, "ticket", buf_bytes(ticket));
}

int private_reply_open(struct rpc *rpc, struct slice chat, struct slice ticket,
                       struct private_reply *out)
{
    struct task *task = rpc->task;
    struct buf *sealed = task_buf(task), *plain = task_buf(task);
    struct action_server server;
    struct slice bot = slice_split(&ticket, '.');
    if (!id_valid(bot) || !base64_decode_bulk(ticket, sealed)) return ERR_NOT_FOUND;
    int err = action_server_read(task, bot, &server);
    if (err != 0) return err;
    if (server.key.len == 0 ||
        !secret_open(server.key, audience_of(task, chat, rpc->user), buf_bytes(sealed), plain))
        return ERR_NOT_FOUND;
    struct reader r = reader_of(buf_bytes(plain));
    if ((int64_t)read_u64(&r) < client_time_ms(task->client)) return ERR_NOT_FOUND;
    *out = (struct private_reply){.bot = bot, .thread = read_varint(&r)};
    out->body = slack_parse(task, read_bytes(&r, reader_left(&r)));
    out->id = json_member_slice(out->body, "id");
    return out->id.len <= PRIVATE_ID_BYTES ? 0 : ERR_NOT_FOUND;
}

/* ---- the body ---- */

static bool is_edit(const struct app_reply *reply)
{
    return reply->original != 0 && reply->message->replaces && !reply->message->deletes;
}

static bool is_private(const struct app_reply *reply)
{
    return !reply->message->all && !is_edit(reply);
}

static json_t *text_body(struct task *task, struct slice markdown)
{
    struct buf *text = task_buf(task);
    out_object(text);
    body_write_text(text, markdown);
    out_object_end(text);
    return slack_parse(task, buf_bytes(text));
}

/* Only Slack's format can replace a private reply, so others need no id. */
static void identify_private(const struct app_reply *reply, json_t *body)
{
    bool replaces = reply->message->replaces && reply->private_id.len > 0;
    if (replaces) json_object_set(body, "replaces", json_true());
    if (replaces || reply->joins_private)
        slack_set(body, "id", reply->private_id);
    else if (json_object_get(body, "actions") != NULL)
        slack_set(body, "id", private_id_make(reply->rpc->task));
}

/* During an upgrade, a front-end of version 0.5 may get the click, and it needs these fields. */
static void name_elements(struct task *task, const struct slack_message *message)
{
    for (size_t i = 0; i < json_array_size(message->controls.actions); i++) {
        json_t *action = json_array_get(message->controls.actions, i);
        json_t *element =
            slack_own(task, controls_find(message->form, json_member_slice(action, "id")));
        json_object_set_new(action, "slack",
                            json_pack("{s:s, s:s, s:s}", "type", json_member_text(element, "type"),
                                      "block_id", json_member_text(element, "block_id"),
                                      "action_id", json_member_text(element, "action_id")));
    }
}

/* Set reply->body, and return whether it fits into a message. */
static bool make_body(struct app_reply *reply)
{
    struct task *task = reply->rpc->task;
    const struct slack_message *message = reply->message;
    bool has_actions = message->controls.actions != NULL, fits = true;
    struct buf *shortened = task_buf(task);
    bool is_long = message->text.len > SLACK_TEXT_BYTES_MAX;
    if (is_long) markdown_convert(buf_bytes(&message->text), SLACK_TEXT_BYTES_MAX, shortened);
    reply->body = text_body(task, buf_bytes(is_long ? shortened : &message->text));
    if (message->name.len > 0) slack_set(reply->body, "as", buf_bytes(&message->name));
    if (client_level(task->client) < LEVEL_SLACK_APPS) name_elements(task, message);
    json_object_set(reply->body, "actions", message->controls.actions);
    if (has_actions || !is_private(reply))
        fits = slack_form_store(reply->body, message->form,
                                client_level(task->client) >= LEVEL_SLACK_APPS);
    if (is_private(reply)) identify_private(reply, reply->body);
    if (is_private(reply) && has_actions) {
        add_ticket(reply);
        json_object_del(reply->body, "slack");
    }
    return fits && slack_dump(task, reply->body).len <= BODY_BYTES_MAX;
}

struct app_refusal app_reply_check(struct app_reply *reply)
{
    struct slack_message *message = reply->message;
    if (message->controls.unsupported[0] != '\0')
        return (struct app_refusal){"invalid_blocks",
                                    task_format(reply->rpc->task, "Parley does not support %s",
                                                message->controls.unsupported)
                                        .data};
    bool fits = make_body(reply);
    /* The text is enough for a message without buttons, and an update can start from that. */
    if (!fits && message->controls.actions == NULL) {
        json_decref(message->form);
        message->form = NULL;
        fits = make_body(reply);
    }
    if (message->controls.too_large || !fits)
        return (struct app_refusal){"msg_blocks_too_long",
                                    "a message can have 100 buttons and menus, and 32 KiB with "
                                    "them, or 13 KiB if it is private"};
    return (struct app_refusal){0};
}

/* ---- delivering ---- */

/* Open the fields of a `send`. */
static struct buf *begin_send(const struct app_reply *reply, const char *kind)
{
    struct buf *fields = task_buf(reply->rpc->task);
    char key[SECRET_BYTES + 1];
    secret_make(key);
    out_object(fields);
    out_key_string(fields, "c", reply->chat);
    out_key_string(fields, "key", slice_str(key));
    out_key_string(fields, "k", slice_str(kind));
    return fields;
}

/* A send whose outcome is unknown is retried with the same key, so it is not posted twice. */
static struct reply finish_send(const struct app_reply *reply, struct buf *fields)
{
    struct rpc *rpc = reply->rpc;
    out_object_end(fields);
    struct reply first = rpc_call(rpc->task, rpc->worker, reply->bot, "send", buf_bytes(fields));
    for (unsigned i = 1; first.status == fault_code(FAULT_UNKNOWN) && i < ATTEMPTS_MAX; i++) {
        struct reply next = rpc_call(rpc->task, rpc->worker, reply->bot, "send", buf_bytes(fields));
        /* Ignore a failed retry, because the first attempt may still have succeeded. */
        if (next.status == 200) return next;
    }
    return first;
}

static struct reply post(const struct app_reply *reply)
{
    struct buf *fields = begin_send(reply, "msg");
    if (reply->thread != 0) out_key_uint(fields, "th", reply->thread);
    if (reply->thread != 0 && reply->broadcast) out_key_bool(fields, "broadcast", true);
    out_key_tree(fields, "b", reply->body);
    if (reply->media != NULL) out_key_tree(fields, "media", reply->media);
    if (reply->mentions) slack_write_mentions(reply->message, reply->message->links_names, fields);
    return finish_send(reply, fields);
}

static struct reply change(const struct app_reply *reply, bool deletes)
{
    struct buf *fields = begin_send(reply, deletes ? "del" : "edit");
    out_key_uint(fields, "re", reply->original);
    if (!deletes) out_key_tree(fields, "b", reply->body);
    if (!deletes && reply->if_version != 0) out_key_uint(fields, "if_version", reply->if_version);
    return finish_send(reply, fields);
}

/* Notes are not stored, so only connected devices receive them. */
static struct reply tell(const struct app_reply *reply, json_t *body)
{
    struct task *task = reply->rpc->task;
    if (reply->private_body != NULL) {
        *reply->private_body = body;
        return (struct reply){.status = 200};
    }
    json_t *fields = json_pack("{s:o, s:s, s:{s:o}, s:O}", "c", slack_string(reply->chat), "k",
                               "command", "to", "u", slack_string(reply->user), "b", body);
    return rpc_call(task, reply->rpc->worker, reply->bot, "note",
                    slack_dump(task, slack_own(task, fields)));
}

static struct reply delete_private(const struct app_reply *reply)
{
    json_t *body = json_pack("{s:s, s:o, s:b}", "text", "", "id", slack_string(reply->private_id),
                             "replaces", true);
    return tell(reply, slack_own(reply->rpc->task, body));
}

/* Edits and private replies cannot get a file, so their text is truncated instead. */
static int attach_long_text(struct app_reply *reply)
{
    struct task *task = reply->rpc->task;
    struct buf *text = &reply->message->text;
    if (text->len <= SLACK_TEXT_BYTES_MAX || is_private(reply) || is_edit(reply) ||
        reply->media != NULL)
        return 0;
    struct long_text message = {.bot = reply->bot, .chat = reply->chat, .text = buf_bytes(text)};
    int err = long_text_attach(task, reply->rpc->worker, &message);
    if (err != 0) return err;
    buf_keep(text, message.text);
    if (message.media.len > 0)
        reply->media = slack_own(task, json_loadb(message.media.data, message.media.len, 0, NULL));
    return 0;
}

static struct reply deliver_content(struct app_reply *reply)
{
    struct task *task = reply->rpc->task;
    struct slack_message *message = reply->message;
    if (attach_long_text(reply) != 0) return (struct reply){.status = 503};
    const char *problem = app_reply_check(reply).message;
    if (problem != NULL) {
        controls_free(&message->controls);
        json_decref(message->form);
        message->form = NULL;
        if (is_private(reply)) buf_printf(&message->text, "\n\n(%s.)", problem);
        (void)make_body(reply);
    }
    if (is_private(reply)) return tell(reply, reply->body);
    struct reply sent = is_edit(reply) ? change(reply, false) : post(reply);
    if (sent.status == 200 && problem != NULL)
        (void)tell(reply, text_body(task, task_format(task, "(%s.)", problem)));
    return sent;
}

struct reply app_reply_deliver(struct app_reply *reply)
{
    const struct slack_message *message = reply->message;
    bool has_content = message->text.len > 0 || reply->media != NULL;
    /* The old one goes first, because the new one may have the same id. */
    bool drops_private = reply->original == 0 && reply->private_id.len > 0 &&
                         (message->deletes || (message->replaces && message->all));
    struct reply sent = drops_private ? delete_private(reply) : (struct reply){.status = 200};
    if (has_content && sent.status == 200) sent = deliver_content(reply);
    if (message->deletes && reply->original != 0 && sent.status == 200) sent = change(reply, true);
    return sent;
}
