/* chatd/bots/slack_api.c -- the methods of Slack's Web API that an app needs to start, and to post
 * and change messages: POST /hooks/api/<method>.
 *
 * The caller authenticates with a bot's token. As in Slack, permanent errors use HTTP status 200,
 * because Slack's libraries retry on any other status. Tests: web_bolt_test. */
#include <stdlib.h>

#include "chatd/accounts/address.h"
#include "chatd/bots/app_reply.h"
#include "chatd/bots/command.h"
#include "chatd/bots/membership.h"
#include "chatd/bots/payload.h"
#include "chatd/bots/slack_event.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/charset.h"
#include "chatd/proto/json.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum {
    RETRY_MS = 1000,
    /* No method has nearly as many arguments. Each one takes a call to charset_decode. */
    FORM_FIELDS_MAX = 1000,
    NAME_BYTES_MAX = 1024, /* The limit for a channel name; longer than any group title. */
};

static int respond(struct rpc *rpc, int status, uint32_t retry_ms, const char *error)
{
    struct slice body = task_format(rpc->task, "{\"ok\":false,\"error\":\"%s\"}", error);
    request_json(rpc_take_request(rpc), status, retry_ms, body);
    return 0;
}

static int refuse(struct rpc *rpc, const char *error)
{
    return respond(rpc, 200, 0, error);
}

/* The arguments of a request, in the task's memory. */
struct api_args {
    struct slice json; /* All the arguments, as a JSON object in UTF-8. */
    struct slice token, channel, thread_ts, ts, user, email;
    bool broadcast;
    bool has_two_texts; /* `markdown_text` comes with `text` or `blocks`. */
};

/* Convert a URL-encoded form to a JSON object. Arguments such as `blocks` are already JSON text in
 * the form. Returns an empty slice if the form is malformed. */
static struct slice form_to_json(struct task *task, struct slice form, struct charset charset)
{
    struct buf *name = task_buf(task), *value = task_buf(task), *utf8 = task_buf(task);
    struct buf *json = task_buf(task);
    out_object(json);
    for (unsigned i = 0; i < FORM_FIELDS_MAX; i++) {
        name->len = value->len = utf8->len = 0;
        if (!http_query_next(&form, name, value)) break;
        (void)charset_decode(buf_bytes(value), charset, utf8);
        struct slice key = buf_bytes(name), text = buf_bytes(utf8);
        bool flag = slice_is(key, "mrkdwn") || slice_is(key, "link_names") ||
                    slice_is(key, "reply_broadcast");
        if (key.len == 0 || text.len == 0) continue;
        out_name(json, key);
        if (flag)
            out_raw(json,
                    slice_str(slice_is_nocase(text, "false") || slice_is(text, "0") ? "false"
                                                                                    : "true"));
        else if (slice_is(key, "blocks") || slice_is(key, "attachments"))
            out_raw(json, text);
        else
            out_string(json, text);
    }
    out_object_end(json);
    return form.len == 0 ? buf_bytes(json) : slice_str("");
}

/* Add the arguments in the URL's query to `tree` and args->json, unless the body has them. A token
 * is not accepted there, because proxies log URLs. */
static void add_query(struct task *task, struct slice query, json_t *tree, struct api_args *args)
{
    bool incomplete;
    json_t *more =
        payload_parse(form_to_json(task, query, CHARSET_UTF8), slice_str(""), &incomplete);
    (void)json_object_del(more, "token");
    if (json_object_size(more) > 0 && json_object_update_missing(tree, more) == 0) {
        char *text = json_dumps(tree, JSON_COMPACT);
        if (text != NULL) args->json = task_copy(task, slice_str(text));
        free(text);
    }
    json_decref(more);
}

/* Extract the arguments from args->json. The client is not authenticated yet, so it must not tie up
 * much memory. The JSON tree therefore has a size limit, and is freed before the task waits. */
static bool read_args(struct task *task, struct slice query, struct api_args *args)
{
    bool incomplete;
    json_t *tree = payload_parse(args->json, slice_str(""), &incomplete);
    if (tree == NULL) return false;
    if (query.len > 0 && !incomplete) add_query(task, query, tree, args);
    const json_t *broadcast = json_object_get(tree, "reply_broadcast");
    args->broadcast = json_is_true(broadcast) || json_is_text(broadcast, "true");
    args->has_two_texts =
        json_member_slice(tree, "markdown_text").len > 0 &&
        (json_member_slice(tree, "text").len > 0 || json_object_get(tree, "blocks") != NULL);
    args->token = task_copy(task, json_member_slice(tree, "token"));
    args->channel = task_copy(task, json_member_slice(tree, "channel"));
    args->thread_ts = task_copy(task, json_member_slice(tree, "thread_ts"));
    args->ts = task_copy(task, json_member_slice(tree, "ts"));
    args->user = task_copy(task, json_member_slice(tree, "user"));
    args->email = task_copy(task, json_member_slice(tree, "email"));
    json_decref(tree);
    return true;
}

/* Check that the user exists. Returns ERR_NOT_FOUND unless the user has a profile, a device or a
 * group. The existence of the user's stream is not enough, because a direct message to a mistyped
 * id creates that stream. */
static int check_user(struct task *task, struct slice user)
{
    static const char *const PREFIXES[] = {USER_PROFILE, USER_ACCESS, USER_GROUPS};
    for (size_t i = 0; i < ARRAY_COUNT(PREFIXES); i++) {
        struct store_query query =
            query_attributes(db_name(task, USER_STREAM, user), slice_str(PREFIXES[i]), 1);
        int err = db_query(task, &query);
        if (err == ERR_NO_STREAM) break;
        if (err != 0 || query.rows_count > 0) return err;
    }
    return ERR_NOT_FOUND;
}

/* Replace *channel with a chat id. The input is a chat id, a user id, or a group's title with an
 * optional #. User ids take precedence over titles, because anyone can name a group after a user.
 * Returns the errors of bot_find_group. */
static int resolve_channel(struct task *task, struct slice bot, struct slice *channel)
{
    struct slice name = *channel;
    if (chat_parse(name, NULL, NULL) != CHAT_INVALID) return 0;
    int err = id_valid(name) ? check_user(task, name) : ERR_NOT_FOUND;
    if (err == 0) *channel = chat_direct(bot, name, task_alloc(task, CHAT_BYTES_MAX));
    if (err != ERR_NOT_FOUND || name.len > NAME_BYTES_MAX) return err;
    return bot_find_group(task, bot, slice_starts(name, "#") ? slice_from(name, 1) : name, channel);
}

/* Find the message that `ts` names, and its thread's root, which may be the message itself. A `ts`
 * includes the message's time, so that one from Slack or from another chat does not select an
 * unrelated message. Returns an HTTP status: 422 if the `ts` is wrong, and 410 if no event with its
 * seq can be read. */
static int find_message(struct rpc *rpc, struct slice ts, const struct app_reply *reply,
                        seq_t *root)
{
    unsigned long long seq = slack_ts_seq(ts);
    struct slice events, time, thread;
    if (seq == 0) return 422;
    struct buf *fields = task_buf(rpc->task);
    out_object(fields);
    out_key_string(fields, "c", reply->chat);
    out_key_uint(fields, "from", seq);
    out_key_uint(fields, "to", seq);
    out_object_end(fields);
    struct reply page = rpc_call(rpc->task, rpc->worker, reply->bot, "hist", buf_bytes(fields));
    *root = seq;
    if (page.status != 200 || !scan_member(page.body, "ev", &events) ||
        !scan_member(slice_from(events, 1), "ts", &time))
        return page.status == 429 || page.status == 503 ? page.status : 410;
    if (!slice_equal(ts, slack_ts(rpc->task, slice_integer(time), seq))) return 422;
    if (scan_member(slice_from(events, 1), "th", &thread)) *root = (seq_t)slice_integer(thread);
    return 200;
}

/* The functions that return a bool have responded to the request if they return true. */

static bool refused(struct rpc *rpc, const char *error)
{
    return refuse(rpc, error) == 0;
}

static bool failed_for_now(struct rpc *rpc, int status, uint32_t after_ms)
{
    if (status == 429 && after_ms > 0) return respond(rpc, 429, after_ms, "ratelimited") == 0;
    return status == 503 && respond(rpc, 503, 0, "service_unavailable") == 0;
}

static bool channel_refused(struct rpc *rpc, struct app_reply *reply)
{
    int err = resolve_channel(rpc->task, reply->bot, &reply->chat);
    if (err == ERR_NOT_FOUND) return refused(rpc, "channel_not_found");
    if (err == ERR_EXISTS) return refused(rpc, "ambiguous_channel");
    if (err == ERR_TOO_BIG) return refused(rpc, "too_many_channels");
    return err != 0 && failed_for_now(rpc, 503, 0);
}

static bool content_refused(struct rpc *rpc, const struct api_args *args, struct app_reply *reply,
                            bool is_private)
{
    if (args->has_two_texts) return refused(rpc, "markdown_text_conflict");
    int err = app_reply_read(rpc->task, args->json, slice_str(""), reply);
    if (err == ERR_CORRUPT || err == ERR_NOT_FOUND) return refused(rpc, "no_text");
    if (err != 0) return failed_for_now(rpc, 503, 0);
    struct app_refusal refusal = app_reply_check(rpc->task, reply, is_private);
    if (refusal.error == NULL) return false;
    request_json(rpc_take_request(rpc), 200, 0,
                 task_format(rpc->task,
                             "{\"ok\":false,\"error\":\"%s\",\"response_metadata\":"
                             "{\"messages\":[\"[ERROR] %s\"]}}",
                             refusal.error, refusal.message));
    return true;
}

static bool target_refused(struct rpc *rpc, const struct api_args *args,
                           const struct app_reply *reply)
{
    int status = find_message(rpc, args->ts, reply, &(seq_t){0});
    return status != 200 &&
           (failed_for_now(rpc, status, RETRY_MS) || refused(rpc, "message_not_found"));
}

/* Respond with the outcome of a send. `denied` is the error if the bot lacks the right. */
static int respond_sent(struct rpc *rpc, const struct app_reply *reply, struct reply sent,
                        const char *denied, struct slice ts)
{
    if (failed_for_now(rpc, sent.status, sent.after_ms)) return 0;
    if (sent.status == 404) return refuse(rpc, "channel_not_found");
    if (sent.status == 409) return refuse(rpc, "message_not_found");
    if (sent.status != 200) return refuse(rpc, sent.status < 500 ? denied : "internal_error");
    out_key_bool(rpc->reply, "ok", true);
    out_key_string(rpc->reply, "channel", reply->chat);
    out_key_string(rpc->reply, "ts", ts);
    return 0;
}

/* Versions up to 0.4 post the labels of such a message, so it is not refused. */
static void warn_unless_clickable(struct rpc *rpc, const struct api_args *args,
                                  const struct app_reply *reply)
{
    static const char FIELD[] = "\"action_id\"";
    if (reply->clickable || memmem(args->json.data, args->json.len, FIELD, strlen(FIELD)) == NULL)
        return;
    out_key_string(rpc->reply, "warning", slice_str("actions_not_set_up"));
    out_key_raw(rpc->reply, "response_metadata",
                slice_str("{\"messages\":[\"[WARN] buttons and menus are shown as text until an "
                          "operator runs `parley bot actions`\"]}"));
}

static int post_message(struct rpc *rpc, const struct api_args *args, struct app_reply *reply)
{
    int status =
        args->thread_ts.len > 0 ? find_message(rpc, args->thread_ts, reply, &reply->thread) : 200;
    /* A thread outlives an expired root, so after 410, let `send` decide. */
    if (status == 422) return refuse(rpc, "invalid_thread_ts");
    if (failed_for_now(rpc, status, RETRY_MS) || content_refused(rpc, args, reply, false)) return 0;

    struct reply sent = app_reply_post(rpc, reply);
    struct slice seq = {"", 0}, time = {"", 0};
    /* Give the same error for a user who is hidden from the bot as for an unknown user. */
    bool to_user = id_valid(args->channel) && chat_parse(reply->chat, NULL, NULL) == CHAT_DIRECT;
    if (sent.status == 403 && to_user) return refuse(rpc, "channel_not_found");
    if (sent.status == 422 && reply->thread != 0) return refuse(rpc, "invalid_thread_ts");
    if (sent.status == 409) return refuse(rpc, "restricted_action");
    (void)scan_member(sent.body, "s", &seq);
    (void)scan_member(sent.body, "ts", &time);
    warn_unless_clickable(rpc, args, reply);
    return respond_sent(rpc, reply, sent, "restricted_action",
                        slack_ts(rpc->task, slice_integer(time), (seq_t)slice_integer(seq)));
}

static int update_message(struct rpc *rpc, const struct api_args *args, struct app_reply *reply)
{
    if (args->broadcast) return refuse(rpc, "cant_broadcast_message");
    if (target_refused(rpc, args, reply) || content_refused(rpc, args, reply, false)) return 0;
    warn_unless_clickable(rpc, args, reply);
    return respond_sent(rpc, reply, app_reply_edit(rpc, reply, slack_ts_seq(args->ts)),
                        "cant_update_message", args->ts);
}

static int delete_message(struct rpc *rpc, const struct api_args *args, struct app_reply *reply)
{
    if (target_refused(rpc, args, reply)) return 0;
    return respond_sent(rpc, reply, app_reply_delete(rpc, reply, slack_ts_seq(args->ts)),
                        "cant_delete_message", args->ts);
}

static int post_ephemeral(struct rpc *rpc, const struct api_args *args, struct app_reply *reply)
{
    if (content_refused(rpc, args, reply, true)) return 0;
    struct reply sent = app_reply_private(rpc, reply, args->user);
    struct slice ts = slack_ts(rpc->task, env_wall_ms(rpc->task->env), 0);
    if (sent.status == 422) return refuse(rpc, "user_not_in_channel");
    out_key_string(rpc->reply, "message_ts", ts);
    return respond_sent(rpc, reply, sent, "restricted_action", ts);
}

static const struct method {
    const char *name;
    int (*run)(struct rpc *rpc, const struct api_args *args, struct app_reply *reply);
} CHAT_METHODS[] = {{"chat.postMessage", post_message},
                    {"chat.update", update_message},
                    {"chat.delete", delete_message},
                    {"chat.postEphemeral", post_ephemeral}};

/* Slack's libraries put only `error` into an exception's message, but log `messages`. */
static int refuse_method(struct rpc *rpc, const char *name)
{
    int len = (int)strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.");
    request_json(
        rpc_take_request(rpc), 200, 0,
        task_format(
            rpc->task,
            "{\"ok\":false,\"error\":\"unknown_method\",\"req_method\":\"%.*s\","
            "\"response_metadata\":{\"messages\":[\"[ERROR] Parley does not support %.*s\"]}}",
            len, name, len, name));
    return 0;
}

static int describe_bot(struct rpc *rpc, struct slice bot)
{
    out_key_bool(rpc->reply, "ok", true);
    out_key_string(rpc->reply, "team", slice_str(SLACK_TEAM));
    out_key_string(rpc->reply, "team_id", slice_str(SLACK_TEAM));
    out_key_string(rpc->reply, "user", bot);
    out_key_string(rpc->reply, "user_id", bot);
    out_key_string(rpc->reply, "bot_id", bot);
    return 0;
}

/* The bot's own user.get decides whether it may see the user and the address. */
static int look_up_by_email(struct rpc *rpc, struct slice bot, struct slice address)
{
    struct address_holder owner;
    struct slice email, name = slice_str("\"\"");
    bool visible;
    int err = address_is_visible(rpc->task, bot, &visible);
    if (err == 0 && !visible) return refuse(rpc, "missing_scope");
    if (err == 0) err = address_find_owner(rpc->task, address, &owner);
    if (err == ERR_NOT_FOUND) return refuse(rpc, "users_not_found");
    if (err != 0) return respond(rpc, 503, 0, "service_unavailable");
    const char *id = task_copy(rpc->task, owner.user).data;
    struct reply found = rpc_call(rpc->task, rpc->worker, bot, "user.get",
                                  task_format(rpc->task, "{\"user\":\"%s\",\"email\":true}", id));
    if (failed_for_now(rpc, found.status, found.after_ms)) return 0;
    if (!scan_member(found.body, "email", &email)) return refuse(rpc, "users_not_found");
    (void)scan_member(found.body, "name", &name);
    struct buf *out = rpc->reply;
    out_key_bool(out, "ok", true);
    out_key(out, "user");
    out_object(out);
    out_key_string(out, "id", owner.user);
    out_key_string(out, "team_id", slice_str(SLACK_TEAM));
    out_key_raw(out, "real_name", name);
    out_key(out, "profile");
    out_object(out);
    out_key_raw(out, "real_name", name);
    out_key_raw(out, "email", email);
    out_object_end(out);
    out_object_end(out);
    return 0;
}

/* Set *bot to the token's bot. Returns ERR_PERM unless the token belongs to an active bot. */
static int authenticate(struct rpc *rpc, struct slice token, bool posts, struct slice *bot)
{
    struct permit permit = {.credential = {.kind = CREDENTIAL_BROWSER, .accept_post_only = posts}};
    struct slice secret;
    if (!cookie_read(token, bot, &secret) || !id_is_bot(*bot)) return ERR_PERM;
    secret_hash(secret, permit.credential.mark);
    return permit_await(rpc->task, &permit, rpc->worker, *bot);
}

static int serve(struct rpc *rpc, const struct api_args *args)
{
    static const char BEARER[] = "bearer ";
    const char *method = request_path(rpc->request) + strlen(SLACK_API_PATH);
    struct slice token = args->token, bot;
    struct fault fault = {0};
    if (slice_starts_nocase(rpc->http->authorization, BEARER))
        token = slice_from(rpc->http->authorization, strlen(BEARER));
    if (token.len == 0) return refuse(rpc, "not_authed");
    bool is_lookup = strcmp(method, "users.lookupByEmail") == 0;
    int err = authenticate(rpc, token, !is_lookup, &bot); /* The other methods only post. */
    if (err == ERR_PERM) return refuse(rpc, "invalid_auth");
    if (err != 0) return respond(rpc, 503, 0, "service_unavailable");
    if (strcmp(method, "auth.test") == 0) return describe_bot(rpc, bot);
    size_t i = 0;
    while (i < ARRAY_COUNT(CHAT_METHODS) && strcmp(method, CHAT_METHODS[i].name) != 0)
        i++;
    if (i == ARRAY_COUNT(CHAT_METHODS) && !is_lookup) return refuse_method(rpc, method);
    if (!rate_hook(rpc->worker, bot, &fault)) return respond(rpc, 429, RETRY_MS, "ratelimited");
    if (is_lookup) return look_up_by_email(rpc, bot, args->email);
    struct app_reply reply = {
        .bot = bot, .chat = args->channel, .broadcast = args->broadcast, .mentions = true};
    return channel_refused(rpc, &reply) ? 0 : CHAT_METHODS[i].run(rpc, args, &reply);
}

static int route_api(struct rpc *rpc)
{
    struct slice body = rpc->http->body;
    struct slice type = http_head_field(rpc->http->head, HTTP_CONTENT_TYPE);
    struct charset charset = charset_of_payload(body, type);
    bool is_json = slice_starts_nocase(type, "application/json");
    struct api_args args = {0};
    (void)slice_after(body, UTF8_BOM, &body);
    if (is_json && body.len > 0) {
        struct buf *utf8 = task_buf(rpc->task);
        (void)charset_decode(body, charset, utf8);
        args.json = buf_bytes(utf8);
    } else {
        args.json = form_to_json(rpc->task, body, charset);
    }
    budget_charge(budgets_payer(&rpc->worker->budgets), body.len * SLACK_READ_NS);
    if (read_args(rpc->task, rpc->http->query, &args)) return serve(rpc, &args);
    return refuse(rpc, is_json ? "invalid_json" : "invalid_form_data");
}

const struct op_row SLACK_API_ROUTES[] = {
    {.name = SLACK_API_PATH, .guards = GUARD_PUBLIC, .run = route_api},
    {0},
};
