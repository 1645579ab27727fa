/* chatd/routes.c -- routes HTTP requests under /v1/ to operations, and extracts their credentials.
 *
 * POST /v1/<operation> takes the arguments in its body. A few read-only operations also accept GET,
 * with the arguments in the query string. /v1/stream opens a receive-only connection. It accepts
 * GET or POST, and takes the same arguments as `hello`. POST /v1/appends carries many requests for
 * stream.append. Tests: http_test and pipelining_test. */
#include <jansson.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/files/http.h"
#include "chatd/live/http_session.h"
#include "chatd/live/stream.h"
#include "chatd/net/http_head.h"
#include "chatd/operations.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/outcome.h"
#include "chatd/rpc/rpc.h"
#include "chatd/search/find_remote.h"
#include "chatd/streams/namespace.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum { AGENT_BYTES = 128 }; /* The maximum length of the user agent (`ua` in `hello`). */

static const struct {
    const char *path, *op;
} GETS[] = {{"events", "hist"}, {"inbox", "inbox"}, {"me", "me.get"}, {"stream", "hello"}};

static int route_openapi(struct rpc *rpc)
{
    struct slice text = ops_openapi();
    budget_charge(budgets_payer(&rpc->worker->budgets), text.len * WORK_OUTPUT_NS);
    request_json(rpc_take_request(rpc), 200, 0, text);
    return 0;
}

static const struct op_row OPENAPI_ROUTES[] = {
    {.name = "/v1/openapi.json", .guards = GUARD_PUBLIC, .run = route_openapi, .flags = OP_GET},
    {0},
};

/* The route tables that the features define. */
extern const struct op_row LOGIN_ROUTES[], PASSKEY_ROUTES[], JOIN_ROUTES[], CONFIRM_ROUTES[],
    RESET_ROUTES[], FACTOR_ROUTES[], QR_ROUTES[];
extern const struct op_row OIDC_LOGIN_ROUTES[], OIDC_LINK_ROUTES[], OIDC_SESSION_ROUTES[];
extern const struct op_row UNSUBSCRIBE_ROUTES[], RESPONSE_ROUTES[], SLACK_API_ROUTES[],
    HOOK_ROUTES[], CONNECTION_ROUTES[], PHOTO_ROUTES[], AVATAR_ROUTES[];
static const struct op_row *const ROUTES[] = {
    LOGIN_ROUTES,       PASSKEY_ROUTES,   JOIN_ROUTES,         QR_ROUTES,
    CONFIRM_ROUTES,     RESET_ROUTES,     FACTOR_ROUTES,       /* accounts/ */
    OIDC_LOGIN_ROUTES,  OIDC_LINK_ROUTES, OIDC_SESSION_ROUTES, /* sso/ */
    UNSUBSCRIBE_ROUTES,                                        /* notify/ */
    PHOTO_ROUTES,                                              /* users/ */
    AVATAR_ROUTES,                                             /* previews/ */
    CONNECTION_ROUTES,                                         /* doctor/ */
    OPENAPI_ROUTES,                                            /* this file */
    RESPONSE_ROUTES,    SLACK_API_ROUTES, HOOK_ROUTES, /* bots/; the shortest prefix goes last. */
};

const struct op_row *route_row(size_t index)
{
    for (size_t i = 0; i < ARRAY_COUNT(ROUTES); i++)
        for (const struct op_row *route = ROUTES[i]; route->name != NULL; route++)
            if (index-- == 0) return route;
    return NULL;
}

static bool route_matches(const struct op_row *route, const char *path, bool post)
{
    size_t len = strlen(route->name);
    if (!(route->flags & OP_ANY_METHOD) && post == ((route->flags & OP_GET) != 0)) return false;
    return strncmp(path, route->name, len) == 0 &&
           (route->name[len - 1] == '/' || path[len] == '\0');
}

static const struct op_row *route_find(const char *path, bool post)
{
    for (size_t i = 0; i < ARRAY_COUNT(ROUTES); i++)
        for (const struct op_row *route = ROUTES[i]; route->name != NULL; route++)
            if (route_matches(route, path, post)) return route;
    return NULL;
}

/* Find the operation for a path. Returns NULL and sets *fault if there is none. */
static const struct op_row *route(const char *path, bool post, struct fault *fault)
{
    const char *name = post ? path : NULL;
    for (size_t i = 0; i < ARRAY_COUNT(GETS) && !post; i++)
        if (strcmp(GETS[i].path, path) == 0) name = GETS[i].op;
    const struct op_row *row = name == NULL ? NULL : op_row_find(name);
    if (row != NULL && post && (row->flags & OP_WEBSOCKET)) {
        (void)fault_set(fault, FAULT_OP, "%s requires a WebSocket connection", name);
        return NULL;
    }
    if (row == NULL && op_row_find(path) != NULL)
        (void)fault_set(fault, FAULT_OP, "%s requires POST", path);
    else if (row == NULL)
        (void)fault_set(fault, FAULT_OP, "unknown operation: %.64s", path);
    return row;
}

/* ---- credentials ---- */

/* Return the request's device id. If there is none, derive one from the token. A fixed default
 * would not work: each device numbers its messages, so the numbers of different clients would
 * collide. */
static struct slice device_of(struct worker *worker, const struct asked *asked, struct slice token,
                              char out[ID_BYTES_MAX + 1])
{
    uint8_t digest[SHA_BYTES];
    if (asked->device.data != NULL) return asked->device;
    if (auth_device(token, out)) return slice_str(out);
    sha_256(&worker->visits.sha, token, digest);
    snprintf(out, ID_BYTES_MAX + 1, "http-%016llx", (unsigned long long)get_u64(digest));
    return slice_str(out);
}

/* Extract the caller's credentials. Returns false if the request has neither a token nor a
 * cookie. */
static bool read_credentials(struct worker *worker, const struct asked *asked,
                             struct http_caller *out, char device[ID_BYTES_MAX + 1])
{
    static const char BEARER[] = "bearer ";
    const char *text = asked->authorization.data;
    size_t skip = strlen(BEARER);
    *out = (struct http_caller){
        .token = asked->cookie, .address = asked->address, .kind = CALLER_BROWSER};
    /* Ignore schemes other than Bearer, such as Basic, because they are meant for a reverse
     * proxy. */
    bool bearer = asked->authorization.len >= skip - 1 && strncasecmp(text, BEARER, skip - 1) == 0;
    if (!bearer && asked->cookie.len == 0) return false;
    if (bearer) {
        out->kind = CALLER_TOKEN;
        if (asked->authorization.len <= skip || text[skip - 1] != ' ') return false;
        while (text[skip] == ' ' && skip + 1 < asked->authorization.len)
            skip++;
        out->token = (struct slice){text + skip, asked->authorization.len - skip};
    }
    out->device = device_of(worker, asked, out->token, device);
    out->agent = asked->agent;
    out->origin = asked->origin;
    if (out->agent.len > AGENT_BYTES) out->agent.len = AGENT_BYTES;
    out->agent.len = utf8_valid_bytes(out->agent);
    return true;
}

/* ---- request arguments ---- */

/* Write a query string value as JSON. The value is quoted if the field has a string type, or if the
 * value is not valid JSON. */
static void put_value(const struct op_row *row, struct slice name, struct slice value,
                      struct buf *out)
{
    static const char *const TEXTS[] = {"string", "chat", "user", "device"};
    const struct field *field = row->fields;
    while (field->name != NULL && !slice_equal(name, slice_str(field->name)))
        field++;
    bool text = field->name == NULL;
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS) && !text; i++)
        text = strcmp(field->type, TEXTS[i]) == 0;
    json_t *tree = text ? NULL : json_loadb(value.data, value.len, JSON_DECODE_ANY, NULL);
    if (tree == NULL)
        out_string(out, value);
    else
        out_raw(out, value);
    json_decref(tree);
}

/* Write the request's fields as JSON. Returns -1 if the query string is malformed. */
static int put_fields(const struct op_row *row, const struct asked *asked, struct buf *out)
{
    struct slice query = asked->query;
    struct buf name = {0}, value = {0};
    if (asked->post && asked->body.len > 0) {
        buf_put(out, asked->body.data, asked->body.len);
        return 0;
    }
    out_object(out);
    while (http_query_next(&query, &name, &value)) {
        out_name(out, buf_bytes(&name));
        put_value(row, buf_bytes(&name), buf_bytes(&value), out);
        name.len = value.len = 0;
    }
    out_object_end(out);
    buf_free(&name);
    buf_free(&value);
    return query.len == 0 ? 0 : -1;
}

/* Read the id and the deadline of a request that writes. Returns false, and sets *fault, if it must
 * not run. Without an id, nothing ties it to its retries, so it is dropped once its client has
 * left. */
static bool read_identity(struct worker *worker, const struct request *request,
                          const struct asked *asked, struct http_caller *caller,
                          struct fault *fault)
{
    struct slice deadline = http_head_field(asked->head, HTTP_DEADLINE);
    uint64_t deadline_ms = (uint64_t)client_time_ms(worker->client) + REQUEST_DEADLINE_MS;
    caller->request_id = http_head_field(asked->head, HTTP_REQUEST_ID);
    if (deadline.data != NULL &&
        (!slice_number(deadline, &deadline_ms) || deadline_ms == 0 || deadline_ms > INT_MAX_53))
        return !fault_set(fault, FAULT_FIELD,
                          "Parley-Deadline must be a time in milliseconds since 1970");
    /* Whoever sends these relies on a guard that would be ignored. */
    if (asked->query.len > 0 && asked->body.len > 0)
        return !fault_set(fault, FAULT_FIELD,
                          "a write takes its fields from the body or the query string, not both");
    if (caller->request_id.len == 0 && http_head_field(asked->head, HTTP_ONCE).len > 0)
        return !fault_set(fault, FAULT_FIELD,
                          "only webhooks take Idempotency-Key: send Parley-Request-Id, or the "
                          "field `key`");
    caller->deadline_ms = (int64_t)deadline_ms;
    *fault = (struct fault){.kind = FAULT_EXPIRED,
                            .msg =
                                "nothing was changed because the client has closed its side of "
                                "the connection"};
    return caller->request_id.len > 0 || !request_abandoned(request);
}

static void put_cluster_state(struct worker *worker, struct request *request)
{
    char text[24];
    snprintf(text, sizeof(text), "%lld", (long long)client_time_ms(worker->client));
    request_field(request, "parley-time", slice_str(text));
    snprintf(text, sizeof(text), "%llu", (unsigned long long)client_epoch(worker->client));
    if (client_epoch(worker->client) != 0) request_field(request, "parley-epoch", slice_str(text));
}

static bool is_files(const char *path)
{
    return strcmp(path, "files") == 0 || starts_with(path, "files/");
}

void ops_request(struct worker *worker, struct request *request, const struct asked *asked)
{
    const char *path = request_path(request) + strlen("/v1/");
    bool stream = strcmp(path, "stream") == 0, appends = strcmp(path, "appends") == 0;
    char device[ID_BYTES_MAX + 1];
    struct http_caller visitor;
    struct fault fault = {.kind = FAULT_AUTH};
    struct buf fields = {0};
    const struct op_row *row = NULL;
    const struct op_row *open = route_find(request_path(request), asked->post);
    bool has_credentials = read_credentials(worker, asked, &visitor, device);
    if (!rate_address(worker, asked->address, &fault))
        row = NULL;
    else if (open != NULL) {
        rpc_serve(worker, open, request, asked);
        return;
    } else if (find_serve(worker, request, asked))
        return;
    else if (is_files(path) && files_serve_slack_upload(worker, request, asked))
        return;
    else if (is_files(path) && (has_credentials || asked->head->method == HTTP_OPTIONS)) {
        files_request(worker, request, asked, &visitor);
        return;
    } else if (has_credentials && stream && visitor.kind == CALLER_TOKEN &&
               slice_starts(visitor.token, NAMESPACE_TOKEN_START))
        (void)fault_set(&fault, FAULT_DENIED, WHY_ONLY_STREAMS);
    else if (has_credentials)
        row = route(appends ? "stream.append" : path, asked->post && !stream, &fault);
    else
        (void)fault_set(&fault, FAULT_AUTH,
                        "authentication required: send the header Authorization: Bearer TOKEN, or "
                        "a login cookie from one of this server's pages");
    if (row != NULL && put_fields(row, asked, &fields) != 0) {
        (void)fault_set(&fault, FAULT_FRAME, "the query string is malformed");
        row = NULL;
    }
    if (row != NULL && !stream && !(row->guards & GUARD_READ_ONLY) &&
        !read_identity(worker, request, asked, &visitor, &fault))
        row = NULL;
    if (row != NULL) put_cluster_state(worker, request);
    if (row == NULL)
        request_refuse(request, &fault);
    else if (stream)
        event_stream_start(worker, request, &visitor, buf_bytes(&fields), asked->last_event);
    else if (appends)
        http_session_run_appends(worker, request, &visitor, buf_bytes(&fields));
    else
        http_session_run(worker, request, &visitor, row->name, buf_bytes(&fields));
    buf_free(&fields);
}
