/* chatd/bots/action_call.c -- see action_call.h. */
#include "chatd/bots/action_call.h"

#include <stdlib.h>

#include "chatd/bots/response_url.h"
#include "chatd/bots/signature.h"
#include "chatd/bots/slack_event.h"
#include "chatd/proto/json.h"

enum { ANSWER_MS = 3000 }; /* As in Slack. */

static seq_t thread_of(const struct record_view *message)
{
    return (message->flags & RECORD_LISTED) ? message->ref : 0;
}

static void write_click(struct rpc *rpc, const struct clicked *clicked, struct buf *out)
{
    out_key_string(out, "id", clicked->id);
    out_key_string(out, "c", clicked->chat);
    out_key_uint(out, "s", clicked->message.seq);
    if (thread_of(&clicked->message) != 0) out_key_uint(out, "th", clicked->message.ref);
    out_key_string(out, "u", rpc->user);
    out_key_string(out, "action", json_member_slice(clicked->action, "id"));
    out_key_string(out, "value", json_member_slice(clicked->choice, "value"));
}

struct slice action_json(struct rpc *rpc, const struct clicked *clicked)
{
    struct buf *out = task_buf(rpc->task);
    out_object(out);
    write_click(rpc, clicked, out);
    out_object_end(out);
    return buf_bytes(out);
}

static struct slice parley_body(struct rpc *rpc, const struct clicked *clicked, struct slice url)
{
    struct buf *out = task_buf(rpc->task);
    out_object(out);
    out_key_string(out, "type", slice_str("action"));
    out_key(out, "data");
    out_object(out);
    write_click(rpc, clicked, out);
    out_key_string(out, "response_url", url);
    out_object_end(out);
    out_object_end(out);
    return buf_bytes(out);
}

/* ---- Slack's format ---- */

static json_t *string_of(struct slice text)
{
    return json_stringn_nocheck(text.len > 0 ? text.data : "", text.len);
}

static json_t *plain_text(const json_t *choice)
{
    return json_pack("{s:s, s:s}", "type", "plain_text", "text", json_member_text(choice, "label"));
}

/* `slack` has the element's type and ids, unless the bot sent its message in Parley's format. */
static json_t *slack_action(struct task *task, const struct clicked *clicked)
{
    bool is_menu = clicked->choice != clicked->action;
    const char *value = json_member_text(clicked->choice, "value");
    json_t *action = json_pack("{s:s, s:s, s:s, s:o}", "type", is_menu ? "static_select" : "button",
                               "action_id", json_member_text(clicked->action, "id"), "block_id", "",
                               "action_ts", string_of(slack_ts(task, env_wall_ms(task->env), 0)));
    (void)json_object_update_existing(action, json_object_get(clicked->action, "slack"));
    if (is_menu) {
        json_object_set_new(
            action, "selected_option",
            json_pack("{s:o, s:s}", "text", plain_text(clicked->choice), "value", value));
        return action;
    }
    json_object_set_new(action, "text", plain_text(clicked->action));
    if (value[0] != '\0') json_object_set_new(action, "value", json_string(value));
    return action;
}

/* The message as the app posted it. `root` is the record of its thread's root, if it has one. */
static json_t *slack_message(struct task *task, const struct clicked *clicked,
                             const struct record_view *root)
{
    const struct record_view *record = &clicked->message;
    json_t *message = json_pack("{s:s}", "text", json_member_text(clicked->body, "text"));
    (void)json_object_update(message, json_object_get(clicked->body, "slack"));
    json_object_set_new(message, "type", json_string("message"));
    json_object_set_new(message, "user", string_of(clicked->bot));
    json_object_set_new(message, "bot_id", string_of(clicked->bot));
    json_object_set_new(message, "ts", string_of(slack_ts(task, record->time_ms, record->seq)));
    if (root->seq != 0)
        json_object_set_new(message, "thread_ts",
                            string_of(slack_ts(task, root->time_ms, root->seq)));
    return message;
}

static int slack_body(struct rpc *rpc, const struct clicked *clicked, struct slice key,
                      struct slice url, struct slice *body)
{
    struct task *task = rpc->task;
    struct record_view root = {0};
    struct item_view title;
    char token[SECRET_HASH_BYTES + 1];
    int err = db_get(task, clicked->chat, slice_str(CHAT_TITLE), &title);
    if (err == 0 && thread_of(&clicked->message) != 0)
        err = slack_read_record(task, clicked->chat, clicked->message.ref, &root);
    if (err != 0) return err;
    json_t *message = slack_message(task, clicked, &root);
    json_t *container = json_pack("{s:s, s:O, s:O*, s:o, s:b}", "type", "message", "message_ts",
                                  json_object_get(message, "ts"), "thread_ts",
                                  json_object_get(message, "thread_ts"), "channel_id",
                                  string_of(clicked->chat), "is_ephemeral", false);
    /* Both of the user's names are the id, because anyone can take any display name. */
    json_t *user =
        json_pack("{s:o, s:o, s:o, s:s}", "id", string_of(rpc->user), "username",
                  string_of(rpc->user), "name", string_of(rpc->user), "team_id", SLACK_TEAM);
    json_t *channel =
        json_pack("{s:o, s:o}", "id", string_of(clicked->chat), "name",
                  string_of(title.version != 0 ? title.value : slice_str("directmessage")));
    json_t *payload = json_pack("{s:s, s:{s:s, s:s}, s:b, s:{s:{}}}", "type", "block_actions",
                                "team", "id", SLACK_TEAM, "domain", SLACK_TEAM,
                                "is_enterprise_install", false, "state", "values");
    json_object_set_new(payload, "token", string_of(slack_verification_token(key, token)));
    json_object_set_new(payload, "api_app_id", string_of(clicked->bot));
    json_object_set_new(payload, "trigger_id", string_of(clicked->id));
    json_object_set_new(payload, "response_url", string_of(url));
    json_object_set_new(payload, "user", user);
    json_object_set_new(payload, "channel", channel);
    json_object_set_new(payload, "container", container);
    json_object_set_new(payload, "message", message);
    json_object_set_new(payload, "actions", json_pack("[o]", slack_action(task, clicked)));
    char *text = json_dumps(payload, JSON_COMPACT);
    json_decref(payload);
    if (text == NULL) return ERR_CORRUPT;
    struct buf *form = task_buf(task);
    buf_str(form, "payload=");
    buf_percent(form, slice_str(text), "-._");
    free(text);
    *body = buf_bytes(form);
    return 0;
}

int action_request(struct rpc *rpc, const struct clicked *clicked,
                   const struct action_server *server, struct outgoing_request *out)
{
    struct task *task = rpc->task;
    struct signed_headers *headers = task_alloc(task, sizeof(*headers));
    const struct invocation invocation = {.chat = clicked->chat,
                                          .bot = clicked->bot,
                                          .user = rpc->user,
                                          .message = clicked->message.seq,
                                          .thread = thread_of(&clicked->message)};
    struct slice path;
    int err = response_url_create(task, &invocation, &path);
    if (err != 0) return err;
    struct slice url = db_name(task, task_copy(task, server->site).data, path);
    *out = (struct outgoing_request){.reach = &rpc->worker->front->config->reach,
                                     .url = task_copy(task, server->url).data,
                                     .headers = headers->lines,
                                     .limit_ms = ANSWER_MS,
                                     /* libcurl would send it again if a reused connection broke. */
                                     .own_connection = true,
                                     .bytes_max = SLACK_REQUEST_BYTES_MAX};
    if (!is_slack_key(server->key)) {
        out->body = parley_body(rpc, clicked, url);
        sign_request(headers, clicked->id.data, env_wall_ms(task->env), server->key, out->body);
        return 0;
    }
    err = slack_body(rpc, clicked, server->key, url, &out->body);
    if (err == 0)
        sign_slack_request(headers, "Content-Type: application/x-www-form-urlencoded",
                           env_wall_ms(task->env), server->key, out->body);
    return err;
}
