/* chatd/bots/action_call.c -- see action_call.h. */
#include "chatd/bots/action_call.h"

#include "chatd/bots/response_url.h"
#include "chatd/bots/signature.h"
#include "chatd/bots/slack_controls.h"
#include "chatd/bots/slack_object.h"

static seq_t seq_in(const struct clicked *clicked, const char *key)
{
    return (seq_t)slack_integer(clicked->message, key);
}

static void write_click(struct rpc *rpc, const struct clicked *clicked, struct buf *out)
{
    const char *id;
    const json_t *option;
    out_key_string(out, "id", clicked->id);
    out_key_string(out, "c", clicked->chat);
    out_key_uint(out, "s", seq_in(clicked, "s"));
    if (seq_in(clicked, "th") != 0) out_key_uint(out, "th", seq_in(clicked, "th"));
    out_key_string(out, "u", rpc->user);
    out_key_string(out, "action", json_member_slice(clicked->action, "id"));
    out_key_string(out, "value", json_member_slice(clicked->choice, "value"));
    if (json_object_size(clicked->state) == 0) return;
    out_key(out, "state");
    out_object(out);
    json_object_foreach(clicked->state, id, option)
    {
        out_name(out, slice_str(id));
        out_string(out, json_member_slice(option, "value"));
    }
    out_object_end(out);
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

static json_t *plain_text(const json_t *choice)
{
    return json_pack("{s:s, s:s}", "type", "plain_text", "text", json_member_text(choice, "label"));
}

static json_t *find_option(const json_t *parent, const json_t *value)
{
    const json_t *options = json_object_get(parent, "options");
    for (size_t i = 0; i < json_array_size(options); i++)
        if (json_equal(json_object_get(json_array_get(options, i), "value"), value))
            return json_array_get(options, i);
    return NULL;
}

/* The option as the app wrote it, unless the bot sent its message in Parley's format. */
static json_t *slack_option(const json_t *element, const json_t *choice)
{
    const json_t *groups = json_object_get(element, "option_groups");
    const json_t *value = json_object_get(choice, "value");
    json_t *option = find_option(element, value);
    for (size_t i = 0; option == NULL && i < json_array_size(groups); i++)
        option = find_option(json_array_get(groups, i), value);
    if (option != NULL || json_is_null(choice)) return option ? json_incref(option) : json_null();
    return json_pack("{s:o, s:s}", "text", plain_text(choice), "value",
                     json_member_text(choice, "value"));
}

static json_t *element_of(struct task *task, const json_t *message, const char *id, bool is_menu)
{
    json_t *element = controls_find(message, slice_str(id));
    if (element == NULL)
        element = json_pack("{s:s, s:s, s:s}", "type", is_menu ? "static_select" : "button",
                            "action_id", id, "block_id", "");
    return slack_own(task, element);
}

static json_t *slack_action(struct task *task, const struct clicked *clicked, const json_t *message)
{
    bool is_menu = clicked->choice != clicked->action;
    json_t *action = element_of(task, message, json_member_text(clicked->action, "id"), is_menu);
    slack_set(action, "action_ts", slack_ts(task, env_wall_ms(task->env), 0));
    if (is_menu) {
        json_object_set_new(action, "selected_option", slack_option(action, clicked->choice));
        json_object_del(action, "options");
        json_object_del(action, "option_groups");
    } else if (json_object_get(action, "text") == NULL ||
               !slice_equal(json_member_slice(action, "value"),
                            json_member_slice(clicked->action, "value"))) {
        /* The bot used Parley's format, or gave several buttons the same id. */
        json_object_set_new(action, "text", plain_text(clicked->action));
        json_object_set(action, "value", json_object_get(clicked->action, "value"));
    }
    return action;
}

static json_t *slack_state(struct task *task, const struct clicked *clicked, const json_t *message)
{
    json_t *values = json_object();
    const json_t *choice;
    const char *id;
    json_object_foreach(clicked->state, id, choice)
    {
        const json_t *element = element_of(task, message, id, true);
        const char *block = json_member_text(element, "block_id");
        if (json_object_get(values, block) == NULL)
            json_object_set_new(values, block, json_object());
        json_object_set_new(json_object_get(values, block), json_member_text(element, "action_id"),
                            json_pack("{s:s, s:o}", "type", "static_select", "selected_option",
                                      slack_option(element, choice)));
    }
    return json_pack("{s:o}", "values", values);
}

/* The root of the message's thread may be from before the bot joined. */
static seq_t first_visible(struct rpc *rpc, const struct clicked *clicked)
{
    struct task *task = rpc->task;
    if (seq_in(clicked, "th") == 0) return 0;
    json_t *fields = slack_own(task, json_pack("{s:o}", "c", slack_string(clicked->chat)));
    struct reply chat =
        rpc_call(task, rpc->worker, clicked->bot, "chat.get", slack_dump(task, fields));
    return chat.status == 200 ? (seq_t)slack_integer(slack_parse(task, chat.body), "first")
                              : seq_in(clicked, "th") + 1;
}

static int slack_click(struct rpc *rpc, const struct clicked *clicked,
                       const struct action_server *server, json_t **out)
{
    struct task *task = rpc->task;
    const struct slack_view view = {task, clicked->chat, clicked->bot, first_visible(rpc, clicked),
                                    server->site};
    bool is_private = clicked->private_id.len > 0;
    char token[SECRET_HASH_BYTES + 1];
    struct item_view title;
    json_t *message;
    int err = db_get(task, clicked->chat, slice_str(CHAT_TITLE), &title);
    if (err == 0) err = slack_object(&view, clicked->message, &message);
    if (err != 0) return err;
    json_t *container = json_pack("{s:s, s:O, s:O*, s:o, s:b}", "type", "message", "message_ts",
                                  json_object_get(message, "ts"), "thread_ts",
                                  json_object_get(message, "thread_ts"), "channel_id",
                                  slack_string(clicked->chat), "is_ephemeral", is_private);
    /* Both of the user's names are the id, because anyone can take any display name. */
    json_t *id = slack_own(task, slack_string(rpc->user));
    json_t *user = json_pack("{s:O, s:O, s:O, s:s}", "id", id, "username", id, "name", id,
                             "team_id", SLACK_TEAM);
    json_t *channel =
        json_pack("{s:o, s:o}", "id", slack_string(clicked->chat), "name",
                  slack_string(title.version != 0 ? title.value : slice_str("directmessage")));
    *out = slack_own(
        task,
        json_pack("{s:s, s:{s:s, s:s}, s:b, s:o, s:o, s:o, s:o, s:[O], s:O*}", "type",
                  "block_actions", "team", "id", SLACK_TEAM, "domain", SLACK_TEAM,
                  "is_enterprise_install", false, "user", user, "channel", channel, "container",
                  container, "state", slack_state(task, clicked, message), "actions",
                  slack_action(task, clicked, message), "message", is_private ? NULL : message));
    slack_set(*out, "token", slack_verification_token(server->key, token));
    slack_set(*out, "api_app_id", clicked->bot);
    slack_set(*out, "trigger_id", clicked->id);
    return 0;
}

int action_request(struct rpc *rpc, const struct clicked *clicked,
                   const struct action_server *server, struct outgoing_request *out)
{
    struct task *task = rpc->task;
    const struct invocation invocation = {.chat = clicked->chat,
                                          .bot = clicked->bot,
                                          .user = rpc->user,
                                          .message = seq_in(clicked, "s"),
                                          .thread = seq_in(clicked, "th"),
                                          .private_id = clicked->private_id};
    struct app_call call = {APP_CALL_CLICK, .server = server};
    struct slice path;
    int err = response_url_create(task, &invocation, &path);
    if (err != 0) return err;
    struct slice url = db_name(task, task_copy(task, server->site).data, path);
    if (is_slack_key(server->key)) {
        err = slack_click(rpc, clicked, server, &call.payload);
        if (err != 0) return err;
        slack_set(call.payload, "response_url", url);
        *out = app_request(task, rpc->worker, &call);
        return 0;
    }
    struct signed_headers *headers = task_alloc(task, sizeof(*headers));
    *out = (struct outgoing_request){.reach = &rpc->worker->front->config->reach,
                                     .url = task_copy(task, server->url).data,
                                     .headers = headers->lines,
                                     .body = parley_body(rpc, clicked, url),
                                     .limit_ms = APP_ANSWER_MS,
                                     /* libcurl would send it again if a reused connection broke. */
                                     .own_connection = true,
                                     .bytes_max = SLACK_REQUEST_BYTES_MAX};
    sign_request(headers, clicked->id.data, env_wall_ms(task->env), server->key, out->body);
    return 0;
}
