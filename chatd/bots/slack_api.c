/* chatd/bots/slack_api.c -- the two methods of Slack's Web API that an app needs to start and to
 * reply: POST /hooks/api/auth.test and /hooks/api/chat.postMessage.
 *
 * The caller is a bot with its token. As at Slack, an error has the status 200 unless the request
 * should be repeated, because Slack's libraries retry on any other status. Tests: web_bolt_test. */
#include <stdlib.h>

#include "chatd/bots/app_reply.h"
#include "chatd/bots/command.h"
#include "chatd/bots/slack_event.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/json.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum { RETRY_MS = 1000 };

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

/* In a form, the arguments that are not strings are JSON text. NULL: the form is malformed. */
static json_t *parse_form(struct task *task, struct slice form)
{
    struct buf *name = task_buf(task), *value = task_buf(task);
    json_t *args = json_object();
    for (; http_query_next(&form, name, value); name->len = value->len = 0) {
        struct slice key = buf_bytes(name);
        const char *text = value->len > 0 ? (const char *)value->data : "";
        bool nested =
            slice_is(key, "blocks") || slice_is(key, "attachments") || slice_is(key, "mrkdwn");
        if (key.len > 0)
            (void)json_object_setn_new(args, key.data, key.len,
                                       nested ? json_loadb(text, value->len, JSON_DECODE_ANY, NULL)
                                              : json_stringn(text, value->len));
    }
    if (form.len == 0) return args;
    json_decref(args);
    return NULL;
}

static int post_message(struct rpc *rpc, struct slice bot, const json_t *args)
{
    struct slice thread_ts = json_member_slice(args, "thread_ts");
    struct app_reply reply = {.bot = bot,
                              .chat = json_member_slice(args, "channel"),
                              .thread = slack_ts_seq(thread_ts),
                              .mentions = true};
    if (chat_parse(reply.chat, NULL, NULL) == CHAT_INVALID) return refuse(rpc, "channel_not_found");
    if (thread_ts.len > 0 && reply.thread == 0) return refuse(rpc, "invalid_thread_ts");
    char *body = json_dumps(args, JSON_COMPACT);
    task_defer(rpc->task, free, body);
    if (app_reply_read(rpc->task, slice_str(body), &reply) != 0) return refuse(rpc, "no_text");

    struct reply sent = app_reply_post(rpc, &reply);
    struct slice seq = {"", 0}, time = {"", 0};
    if (sent.status == 429 && sent.after_ms > 0)
        return respond(rpc, 429, sent.after_ms, "ratelimited");
    if (sent.status == 503) return respond(rpc, 503, 0, "service_unavailable");
    if (sent.status == 404) return refuse(rpc, "channel_not_found");
    if (sent.status == 422 && reply.thread != 0) return refuse(rpc, "invalid_thread_ts");
    if (sent.status != 200)
        return refuse(rpc, sent.status < 500 ? "restricted_action" : "internal_error");
    (void)scan_member(sent.body, "s", &seq);
    (void)scan_member(sent.body, "ts", &time);
    out_key_bool(rpc->reply, "ok", true);
    out_key_string(rpc->reply, "channel", reply.chat);
    out_key_string(rpc->reply, "ts",
                   slack_ts(rpc->task, slice_integer(time), (seq_t)slice_integer(seq)));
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

/* ERR_PERM: it is not the token of an active bot. */
static int authenticate(struct rpc *rpc, struct slice token, struct slice *bot)
{
    struct permit permit = {.credential.kind = CREDENTIAL_BROWSER};
    struct slice secret;
    if (!cookie_read(token, bot, &secret) || !id_is_bot(*bot)) return ERR_PERM;
    secret_mark(secret, permit.credential.mark);
    return permit_await(rpc->task, &permit, rpc->worker, *bot);
}

static int serve(struct rpc *rpc, const json_t *args)
{
    static const char BEARER[] = "bearer ";
    const char *method = request_path(rpc->request) + strlen(SLACK_API_PATH);
    struct slice token = json_member_slice(args, "token"), bot;
    struct fault fault = {0};
    if (slice_starts_nocase(rpc->http->authorization, BEARER))
        token = slice_from(rpc->http->authorization, strlen(BEARER));
    if (token.len == 0) return refuse(rpc, "not_authed");
    int err = authenticate(rpc, token, &bot);
    if (err == ERR_PERM) return refuse(rpc, "invalid_auth");
    if (err != 0) return respond(rpc, 503, 0, "service_unavailable");
    if (strcmp(method, "auth.test") == 0) return describe_bot(rpc, bot);
    if (strcmp(method, "chat.postMessage") != 0) return refuse(rpc, "unknown_method");
    if (!rate_hook(rpc->worker, bot, &fault)) return respond(rpc, 429, RETRY_MS, "ratelimited");
    return post_message(rpc, bot, args);
}

static int route_api(struct rpc *rpc)
{
    struct slice body = rpc->http->body;
    bool is_json = slice_starts_nocase(http_head_field(rpc->http->head, HTTP_CONTENT_TYPE),
                                       "application/json");
    json_t *args = is_json && body.len > 0 ? json_loadb(body.data, body.len, 0, NULL)
                                           : parse_form(rpc->task, body);
    int err = json_is_object(args) ? serve(rpc, args)
                                   : refuse(rpc, is_json ? "invalid_json" : "invalid_form_data");
    json_decref(args);
    return err;
}

const struct op_row SLACK_API_ROUTES[] = {
    {.name = SLACK_API_PATH, .run = route_api},
    {0},
};
