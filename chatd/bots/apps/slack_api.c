/* chatd/bots/apps/slack_api.c -- see slack_api.h.
 *
 * As in Slack, permanent errors use HTTP status 200, because Slack's libraries retry on any other
 * status. They put only `error` into an exception's message, but log `response_metadata.messages`.
 */
#include "chatd/bots/apps/slack_api.h"

#include "chatd/bots/action_server.h"
#include "chatd/bots/apps/socket_mode.h"
#include "chatd/bots/command.h"
#include "chatd/bots/payload.h"
#include "chatd/bots/slack.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/charset.h"

enum {
    RETRY_MS = 1000,
    /* No method has nearly as many arguments. Each one takes a call to charset_decode. */
    FORM_FIELDS_MAX = 1000,
};

static void respond(struct api_call *call, bool ok)
{
    const json_t *warnings = json_object_get(call->metadata, "warnings");
    struct buf *codes = task_buf(call->task);
    json_t *body = slack_own(call->task, json_pack("{s:b}", "ok", ok));
    if (ok)
        (void)json_object_update(body, call->result);
    else
        slack_set(body, "error", slice_str(call->error));
    for (size_t i = 0; i < json_array_size(warnings); i++)
        buf_printf(codes, "%s%s", i == 0 ? "" : ",",
                   json_string_value(json_array_get(warnings, i)));
    if (codes->len > 0) slack_set(body, "warning", buf_bytes(codes));
    if (json_object_size(call->metadata) > 0)
        json_object_set(body, "response_metadata", call->metadata);
    request_json(rpc_take_request(call->rpc), ok ? 200 : call->status, ok ? 0 : call->retry_ms,
                 slack_dump(call->task, body));
}

/* ---- the methods about the app itself ---- */

static bool test_auth(struct api_call *call)
{
    static const char *const IDS[] = {"user", "user_id", "bot_id", "app_id"};
    for (size_t i = 0; i < ARRAY_COUNT(IDS); i++)
        slack_set(call->result, IDS[i], call->bot);
    slack_set(call->result, "team", slice_str(SLACK_TEAM));
    slack_set(call->result, "team_id", slice_str(SLACK_TEAM));
    slack_set(call->result, "url", db_name(call->task, call->site.data, slice_str("/")));
    json_object_set(call->result, "is_enterprise_install", json_false());
    return true;
}

static bool open_connection(struct api_call *call)
{
    struct action_server server;
    struct slice path;
    if (action_server_read(call->task, call->bot, &server) != 0) return api_unavailable(call);
    if (!slice_starts(server.url, SOCKET_URL))
        return api_fail(call, "not_allowed_token_type",
                        "this bot does not use Socket Mode: see `parley app add --to socket`");
    if (socket_ticket(call->task, call->bot, call->mark, &path) != 0) return api_unavailable(call);
    slack_set(call->result, "url",
              task_format(call->task, "ws%s%s", (const char *)call->site.data + strlen("http"),
                          (const char *)path.data));
    return true;
}

static const struct api_method APP_METHODS[] = {
    {"auth.test", test_auth, "", .posts = true},
    {"apps.connections.open", open_connection, "", .posts = false},
    {0},
};

/* ---- the request ---- */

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

/* Add the arguments in the URL's query, unless the body has them. A token is not accepted there,
 * because proxies log URLs. */
static void add_query(struct task *task, struct slice query, json_t *args)
{
    bool incomplete;
    json_t *more =
        payload_parse(form_to_json(task, query, CHARSET_UTF8), slice_str(""), &incomplete);
    (void)json_object_del(more, "token");
    (void)json_object_update_missing(args, more);
    json_decref(more);
}

/* The body as a JSON object in UTF-8. */
static struct slice body_as_json(struct rpc *rpc, bool is_json, struct slice type)
{
    struct slice body = rpc->http->body;
    struct charset charset = charset_of_payload(body, type);
    (void)slice_after(body, UTF8_BOM, &body);
    if (!is_json || body.len == 0) return form_to_json(rpc->task, body, charset);
    struct buf *utf8 = task_buf(rpc->task);
    (void)charset_decode(body, charset, utf8);
    return buf_bytes(utf8);
}

/* The client is not authenticated yet, so it must not tie up much memory. The JSON tree therefore
 * has a size limit, and is freed before the task waits. */
static bool read_token(struct api_call *call, struct slice json, struct slice *token)
{
    static const char BEARER[] = "bearer ";
    struct slice header = call->rpc->http->authorization;
    json_t *tree = payload_parse(json, slice_str(""), &call->incomplete);
    if (tree == NULL) return false;
    *token = slice_starts_nocase(header, BEARER)
                 ? slice_from(header, strlen(BEARER))
                 : task_copy(call->task, json_member_slice(tree, "token"));
    json_decref(tree);
    return true;
}

static bool authenticate(struct api_call *call, struct slice token, bool posts)
{
    struct permit *permit = task_alloc(call->task, sizeof(*permit));
    struct slice secret;
    if (token.len == 0) return api_fail(call, "not_authed", NULL);
    if (!cookie_read(token, &call->bot, &secret) || !id_is_bot(call->bot))
        return api_fail(call, "invalid_auth", NULL);
    permit->credential = (struct credential){.kind = CREDENTIAL_BROWSER, .accept_post_only = posts};
    secret_hash(secret, permit->credential.mark);
    int err = permit_await(call->task, permit, call->rpc->worker, call->bot);
    if (err != 0)
        return err == ERR_PERM ? api_fail(call, "invalid_auth", NULL) : api_unavailable(call);
    call->mark = permit->credential.mark;
    call->post_only = permit->user.post_only;
    return true;
}

static const struct api_method *find_method(const char *name)
{
    static const struct api_method *const TABLES[] = {APP_METHODS, API_CHAT_METHODS,
                                                      API_CONVERSATION_METHODS, API_FILE_METHODS,
                                                      API_USER_METHODS};
    for (size_t i = 0; i < ARRAY_COUNT(TABLES); i++)
        for (const struct api_method *method = TABLES[i]; method->name != NULL; method++)
            if (strcmp(method->name, name) == 0) return method;
    return NULL;
}

static bool refuse_method(struct api_call *call, const char *name)
{
    int len = (int)strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.");
    const char *what = starts_with(name, "views.") || starts_with(name, "dialog.")
                           ? ", because it has no modals and no App Home"
                           : "";
    return api_fail(
        call, "unknown_method",
        task_format(call->task, "Parley does not support %.*s%s", len, name, what).data);
}

/* An argument that is empty or false asks for nothing, so ignoring it is right. */
static void warn_of_ignored(struct api_call *call, const struct api_method *method)
{
    const json_t *value;
    const char *name;
    unsigned count = 0;
    json_object_foreach(call->args, name, value)
    {
        if (++count > FORM_FIELDS_MAX) return;
        const char *padded = task_format(call->task, " %s ", name).data;
        struct slice text = api_text(call, name);
        bool is_off = json_is_null(value) || json_is_false(value) || slice_is(text, "0") ||
                      slice_is_nocase(text, "false") || json_is_text(value, "");
        if (is_off || strstr(method->arguments, padded) || strstr(" token team_id ", padded))
            continue;
        api_warn(call, "argument_ignored",
                 task_format(call->task, "Parley ignores the argument %s", name).data);
    }
}

static bool serve(struct api_call *call)
{
    struct rpc *rpc = call->rpc;
    const char *name = request_path(rpc->request) + strlen(SLACK_API_PATH);
    const struct api_method *method = find_method(name);
    struct slice type = http_head_field(rpc->http->head, HTTP_CONTENT_TYPE), token;
    bool is_json = slice_starts_nocase(type, "application/json");
    struct slice json = body_as_json(rpc, is_json, type);
    struct fault fault = {0};
    budget_charge(budgets_payer(&rpc->worker->budgets), rpc->http->body.len * SLACK_READ_NS);
    if (!read_token(call, json, &token))
        return api_fail(call, is_json ? "invalid_json" : "invalid_form_data", NULL);
    if (!authenticate(call, token, method == NULL || method->posts)) return false;
    if (method == NULL) return refuse_method(call, name);
    if (method->run != test_auth && !rate_hook(rpc->worker, call->bot, &fault))
        return api_rate_limited(call, RETRY_MS);
    call->args = slack_own(call->task, payload_parse(json, slice_str(""), &call->incomplete));
    add_query(call->task, rpc->http->query, call->args);
    slack_unquote(call->args, &call->incomplete);
    warn_of_ignored(call, method);
    return method->run(call);
}

static int route_api(struct rpc *rpc)
{
    struct slice host = rpc->http->host;
    struct api_call call = {
        .rpc = rpc,
        .task = rpc->task,
        .site = task_format(rpc->task, "http%s://%.*s", rpc->http->secure ? "s" : "", (int)host.len,
                            (const char *)host.data),
        .result = slack_own(rpc->task, json_object()),
        .metadata = slack_own(rpc->task, json_object())};
    respond(&call, serve(&call));
    return 0;
}

const struct op_row SLACK_API_ROUTES[] = {
    {.name = SLACK_API_PATH, .guards = GUARD_PUBLIC, .run = route_api, .flags = OP_ANY_METHOD},
    {0},
};
