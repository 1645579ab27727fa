/* chatd/net/transport_http.c -- the requests of a socket, until it is a WebSocket.
 *
 * Happy path: the head is read, and not a byte behind it. A file in memory is answered at once,
 * another request by the handler. A WebSocket's handshake is judged, and transport_ws.c goes on.
 * Under /v1/ a request may have a body, and another request may follow the answer; everywhere else
 * a socket brings one request, and no body is read.
 * Failures: whatever can be read gets a status (transport_response.c). */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/net/http_impl.h"
#include "log/base/bytes.h"

/* It counts no more as unfinished, and what it sent is no longer needed. */
static void begin_answer(struct conn *conn)
{
    link_wait(conn, 0);
    conn_move(conn, CONN_HTTP);
    handshake_done(conn);
    conn_rx_drop(conn);
}

void http_refuse(struct conn *conn, int status, const char *why)
{
    char line[128];
    int len = snprintf(line, sizeof(line), "%s\n", why);
    CHECK(len > 0 && (size_t)len < sizeof(line));
    conn->t->stats.refused++;
    conn->t->stats.failed += status >= 400 && status != 404;
    conn->http->keep_alive = false; /* What follows may be a body. */
    begin_answer(conn);
    response_send_copy(conn, status, "text/plain", 0, (struct slice){line, (size_t)len});
}

void http_late(struct conn *conn)
{
    if (conn->rx.len > 0)
        http_refuse(conn, 408, "the request timed out");
    else
        conn_destroy(conn); /* Browsers open sockets that they may never need. */
}

unsigned http_limit_ms(const struct conn *conn)
{
    const struct transport_limits *limits = &conn->t->limits;
    if (conn->http->head_bytes > 0) return limits->body_ms;
    return conn->http->again && conn->rx.len == 0 ? limits->idle_ms : limits->handshake_ms;
}

/* ---- upgrades ---- */

static const char WHY_ORIGIN[] = "this origin is not allowed: add it to chatd's origin option";

/* A browser says on whose page the script runs that asks; other programs say nothing. */
static bool origin_allowed(const struct transport *t, const struct http_head *head)
{
    struct slice origin = http_head_field(head, HTTP_ORIGIN);
    if (origin.data == NULL) return true;
    for (size_t i = 0; i < t->origins.count; i++)
        if (slice_is_nocase(origin, t->origins.all[i])) return true;
    if (t->origins.count > 0 || origin.len < head->host.len + 3) return false;
    const char *scheme = origin.data, *authority = scheme + origin.len - head->host.len;
    bool alike =
        t->https == NULL || (authority - scheme == 8 && strncasecmp(scheme, "https", 5) == 0);
    return alike && memcmp(authority - 3, "://", 3) == 0 &&
           strncasecmp(authority, head->host.data, head->host.len) == 0;
}

static bool wants_websocket(const struct http_head *head)
{
    return head->method == HTTP_GET && !head->http_1_0 &&
           http_head_lists(head, HTTP_CONNECTION, "upgrade") &&
           http_head_lists(head, HTTP_UPGRADE, "websocket");
}

static bool is_ws_key(struct slice key)
{
    static const char BASE64[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    const char *text = key.data;
    size_t digits = 0;
    while (digits < key.len && text[digits] != '\0' && strchr(BASE64, text[digits]) != NULL)
        digits++;
    return key.len == WS_KEY_BYTES && digits == WS_KEY_BYTES - 2 &&
           memcmp(text + digits, "==", 2) == 0;
}

static bool is_socket_mode(const struct transport *t, const struct http_head *head)
{
    return t->socket_handlers != NULL && slice_starts(head->query, SLACK_QUERY);
}

/* The status to refuse a handshake with (RFC 6455, section 4.2); 0: it is right. */
static int judge_websocket(const struct transport *t, const struct http_head *head,
                           const char **why)
{
    *why = "this server is shutting down: connect to another one";
    if (t->drain.on) return 503;
    *why = "the WebSocket endpoint is /ws";
    if (strcmp(head->path, "/ws") != 0) return 404;
    *why = "Sec-WebSocket-Version must be 13";
    if (!slice_equal(http_head_field(head, HTTP_WS_VERSION), slice_str("13"))) return 426;
    *why = "Sec-WebSocket-Key must be 16 bytes in base64";
    if (!is_ws_key(http_head_field(head, HTTP_WS_KEY))) return 400;
    if (is_socket_mode(t, head)) return 0; /* It uses no cookie, so its origin does not matter. */
    *why = "the subprotocol must be parley.v1";
    if (!http_head_lists(head, HTTP_WS_PROTOCOL, PROTOCOL_TEXT) &&
        !http_head_lists(head, HTTP_WS_PROTOCOL, PROTOCOL_BINARY))
        return 400;
    *why = WHY_ORIGIN;
    return origin_allowed(t, head) ? 0 : 403;
}

static void become_websocket(struct conn *conn, const struct http_head *head)
{
    char key[WS_KEY_BYTES];
    memcpy(key, http_head_field(head, HTTP_WS_KEY).data, sizeof(key));
    conn->framing.slack = is_socket_mode(conn->t, head);
    if (conn->framing.slack) buf_keep(&conn->ticket, slice_from(head->query, strlen(SLACK_QUERY)));
    conn->framing.binary =
        !conn->framing.slack && http_head_lists(head, HTTP_WS_PROTOCOL, PROTOCOL_BINARY);
    /* A browser would compress every append, which is slower than sending it. */
    conn->framing.deflate =
        conn->t->compresses && !conn->framing.binary && http_head_offers_deflate(head);
    conn_rx_drop(conn);
    http_close(conn);
    websocket_open(conn, (struct slice){key, sizeof(key)});
}

/* ---- requests ---- */

static bool is_api(const struct http_head *head)
{
    return starts_with(head->path, "/v1/");
}

static bool is_hook(const struct http_head *head)
{
    return starts_with(head->path, "/hooks/");
}

static bool is_files(const struct http_head *head)
{
    return strcmp(head->path, "/v1/files") == 0 || starts_with(head->path, "/v1/files/");
}

/* The length of the body, which http_head_read checked to be digits. An overflow counts as more
 * than any limit. */
static uint64_t body_bytes(const struct http_head *head)
{
    struct slice length = http_head_field(head, HTTP_CONTENT_LENGTH);
    uint64_t bytes = 0;
    return length.len == 0 || slice_number(length, &bytes) ? bytes : INT64_MAX;
}

/* Another coding, or a second one, would hide where the body ends. */
static bool is_chunked(const struct http_head *head)
{
    return slice_is_nocase(http_head_item(head, HTTP_TRANSFER_ENCODING, 0), "chunked") &&
           http_head_item(head, HTTP_TRANSFER_ENCODING, 1).data == NULL && !head->http_1_0;
}

/* The limit for a body that is read into memory, and the reason to give beyond it. */
static size_t body_bytes_max(const struct http_head *head, const char **why)
{
    bool post = head->method == HTTP_POST;
    *why = "the request body must not exceed 1 MiB";
    if (post && is_hook(head)) return HOOK_BODY_BYTES_MAX;
    *why = "the request body must not exceed 64 KiB of JSON, and 192 KiB of attached records";
    if (post && strcmp(head->path, "/v1/stream.append") == 0) return BINARY_FRAME_BYTES_MAX;
    *why = "the request body must not exceed 257 KiB";
    if (post && strcmp(head->path, "/v1/appends") == 0) return BINARY_FRAME_BYTES_MAX;
    *why = post ? "the request body must not exceed 64 KiB" : "this request must not have a body";
    return post ? CLIENT_FRAME_BYTES_MAX : 0;
}

/* The status to refuse a request's form with; 0: it is one that we answer. An unknown Upgrade may
 * be ignored (RFC 9110, section 7.8). */
static int judge_form(const struct http_head *head, const char **why)
{
    bool post = head->method == HTTP_POST && (is_api(head) || is_hook(head));
    bool patch = head->method == HTTP_PATCH && is_files(head);
    bool drop = head->method == HTTP_DELETE && is_files(head);
    *why =
        "method not allowed: use GET or HEAD, POST under /v1/ and /hooks/, or PATCH and DELETE "
        "under /v1/files/";
    if (head->method > HTTP_OPTIONS && !post && !patch && !drop) return 405;
    *why = "Transfer-Encoding must be chunked, in an HTTP/1.1 request that may have a body";
    if (http_head_field(head, HTTP_TRANSFER_ENCODING).data != NULL &&
        !(is_chunked(head) && (post || is_files(head))))
        return 501;
    return !patch && body_bytes(head) > body_bytes_max(head, why) ? 413 : 0;
}

/* tus clients that cannot send another method send a POST and name that method. A HEAD must be the
 * one of tus, because the answer to any other announces a body that this client would wait for. */
static void override_method(struct http_head *head)
{
    struct slice name = http_head_field(head, HTTP_METHOD_OVERRIDE);
    if (slice_starts(head->query, SLACK_QUERY))
        name = slice_str("PATCH"); /* A Slack app's upload. */
    if (name.data == NULL || head->method != HTTP_POST || !is_files(head)) return;
    head->method = http_method_of(name);
    if (head->method == HTTP_HEAD && http_head_field(head, HTTP_TUS_VERSION).data == NULL)
        head->method = HTTP_OTHER;
}

static int judge_request(const struct transport *t, const struct http_head *head, const char **why)
{
    *why = WHY_ORIGIN;
    if (is_api(head) && !origin_allowed(t, head)) return 403;
    *why =
        "expected a WebSocket upgrade: a proxy must use HTTP/1.1 and forward the Upgrade and "
        "Connection headers";
    return head->method != HTTP_OPTIONS && strcmp(head->path, "/ws") == 0 ? 426 : 0;
}

/* The client has this version. A proxy that compresses makes a weak tag of ours. */
static bool is_known(const struct http_head *head, const char *etag)
{
    char weak[64];
    snprintf(weak, sizeof(weak), "W/%s", etag);
    return http_head_lists(head, HTTP_IF_NONE_MATCH, etag) ||
           http_head_lists(head, HTTP_IF_NONE_MATCH, weak) ||
           http_head_lists(head, HTTP_IF_NONE_MATCH, "*");
}

/* The forms are sorted by size, so the client's preferences among those it accepts are ignored. */
static const struct webform *form_for(const struct http_head *head, const struct webfile *file)
{
    const struct webform *form = file->forms;
    while (form->coding != NULL && !http_head_accepts(head, form->coding))
        form++;
    return form;
}

/* Browsers need not take a new Content Security Policy from a 304 (RFC 9111, section 3.2), so a
 * page whose policy depends on the settings is sent whole each time. */
static void answer_file(struct conn *conn, const struct http_head *head, const struct webfile *file)
{
    const struct webform *form = form_for(head, file);
    struct buf *fields = &conn->http->fields;
    bool framed = strcmp(file->path, "/frame.html") == 0;
    conn->http->cache = "no-cache";
    bool whole = csp_choose(conn, file) || framed;
    if (file->lasting && !whole) conn->http->cache = "public, max-age=31536000, immutable";
    if (framed) conn->http->frames = buf_bytes(&conn->t->frames);
    if (file->forms_count > 1) buf_str(fields, "vary: accept-encoding\r\n");
    if (!whole && is_known(head, form->etag)) {
        response_send(conn, 304, NULL, form->etag, slice_str(""));
        return;
    }
    if (form->coding != NULL) buf_printf(fields, "content-encoding: %s\r\n", form->coding);
    response_send(conn, 200, file->type, whole ? NULL : form->etag, form->body);
}

/* A page of another origin, which is allowed, asks before what it may send, and may read the answer
 * only if that says so (CORS). */
static void allow_page(struct http *http, const struct http_head *head)
{
    struct slice origin = http_head_field(head, HTTP_ORIGIN);
    static const char ASKED[] =
        "access-control-allow-methods: GET, POST, HEAD, PATCH, DELETE\r\n"
        "access-control-max-age: 86400\r\n"
        "access-control-allow-headers: authorization, content-type, last-event-id, "
        "parley-deadline, parley-device, parley-request-id, range, tus-resumable, upload-length, "
        "upload-metadata, upload-offset, "
        "x-http-method-override, x-request-id\r\n";
    static const char READ[] =
        "access-control-expose-headers: location, tus-resumable, upload-expires, upload-length, "
        "upload-offset\r\n";
    if (origin.data == NULL) return;
    buf_printf(&http->fields, "access-control-allow-origin: %.*s\r\nvary: origin\r\n",
               (int)origin.len, (const char *)origin.data);
    if (is_files(head)) buf_str(&http->fields, READ);
    if (head->method == HTTP_OPTIONS) buf_str(&http->fields, ASKED);
}

/* Some editors begin a file with a byte order mark. A webhook needs it, to choose the charset. */
static struct slice unmarked(struct slice text)
{
    (void)slice_after(text, "\xef\xbb\xbf", &text);
    return text;
}

static void hand_over(struct conn *conn, const struct http_head *head, struct slice body)
{
    const struct asked asked = {
        .post = head->method == HTTP_POST,
        .query = head->query,
        .authorization = http_head_field(head, HTTP_AUTHORIZATION),
        .agent = http_head_field(head, HTTP_AGENT),
        .device = http_head_field(head, HTTP_DEVICE),
        .last_event = http_head_field(head, HTTP_LAST_EVENT_ID),
        .cookie = conn_cookie(conn),
        .origin = conn_origin(conn),
        .trip = cookie_find_sso(conn, head),
        .host = head->host,
        .secure = conn->from.secure,
        .body = is_hook(head) ? body : unmarked(body),
        .address = conn_address(conn),
        .client = conn->from.client,
        .proxied = conn->from.proxied,
        .head = head,
        .bytes = conn->http->left,
        .chunked = conn->http->chunked,
    };
    struct request *request = mem_zero(sizeof(*request));
    request->conn = conn;
    memcpy(request->path, head->path, sizeof(request->path));
    conn->http->request = request;
    conn->http->accepts_gzip = http_head_accepts(head, "gzip");
    /* May reply, and free it, at once. */
    conn->t->handlers.request(conn->t->arg, request, &asked);
}

/* conn may be gone when it returns. */
static void serve(struct conn *conn, const struct http_head *head, struct slice body)
{
    const struct webroot *files = conn->t->files;
    const struct webfile *file = files == NULL ? NULL : webroot_find(files, head->path);
    begin_answer(conn);
    if (is_api(head)) {
        conn->http->expects_continue = http_head_lists(head, HTTP_EXPECT, "100-continue");
        conn->http->keep_alive = !head->http_1_0 && !conn->t->drain.on &&
                                 !http_head_lists(head, HTTP_CONNECTION, "close");
        allow_page(conn->http, head);
    }
    if (head->method == HTTP_OPTIONS && !is_files(head)) {
        buf_str(&conn->http->fields, "allow: GET, HEAD, OPTIONS\r\n");
        response_send(conn, 204, NULL, NULL, slice_str(""));
    } else if (file != NULL)
        answer_file(conn, head, file);
    else
        hand_over(conn, head, body);
}

/* All of it is there. What was received is kept until the handler returns. */
static void request_received(struct conn *conn, const struct http_head *head, size_t head_bytes)
{
    struct buf text = conn->rx;
    conn->t->conns.rx_bytes -= text.len;
    conn->rx = (struct buf){.data = NULL};
    serve(conn, head, (struct slice){text.data + head_bytes, text.len - head_bytes});
    buf_free(&text);
}

/* Some clients send their body only when they are told to, or a second later. */
static void await_body(struct conn *conn, const struct http_head *head)
{
    static char text[] = "HTTP/1.1 100 Continue\r\n\r\n";
    static const struct iovec go_on = {text, sizeof(text) - 1};
    const char *why;
    conn->http->head_bytes = conn->rx.len;
    conn->http->body_bytes_max = body_bytes_max(head, &why);
    if (http_head_lists(head, HTTP_EXPECT, "100-continue") &&
        link_write(conn, &go_on, 1) != (ssize_t)go_on.iov_len)
        conn_destroy(conn);
}

/* Who comes without TLS where it is spoken finds us behind the same name and port. */
static void send_to_tls(struct conn *conn, const struct http_head *head)
{
    struct slice host = head->host.data == NULL ? slice_str("") : head->host;
    buf_printf(&conn->http->fields, "location: https://%.*s/\r\n", (int)host.len,
               (const char *)host.data);
    http_refuse(conn, host.len > 0 ? 308 : 400, "this port requires https");
}

/* A cloud load balancer may check health from other addresses than it forwards requests from. */
static bool is_probe(const struct http_head *head)
{
    return strcmp(head->path, "/readyz") == 0 || strcmp(head->path, "/healthz") == 0;
}

/* The service worker takes what is shared to the web app. If it is missing, opening the app
 * installs it again. */
static bool is_share(const struct conn *conn, const struct http_head *head)
{
    return conn->t->files != NULL && head->method == HTTP_POST && strcmp(head->path, "/share") == 0;
}

static void head_received(struct conn *conn)
{
    struct http_head head;
    const char *why;
    int status = http_head_read(buf_bytes(&conn->rx), &head, &why);
    conn->http->head_only = head.method == HTTP_HEAD;
    if (status == 0) {
        forwarded_read(conn, &head);
        override_method(&head);
        conn->http->left = body_bytes(&head);
        conn->http->chunked = is_chunked(&head);
        conn->http->chunks = (struct http_chunks){0};
    }
    bool websocket = status == 0 && wants_websocket(&head);
    if (status == 0 && is_share(conn, &head)) {
        buf_str(&conn->http->fields, "location: /\r\n");
        http_refuse(conn, 303, "open Parley, and then share again");
        return;
    }
    if (status == 0) status = judge_form(&head, &why);
    if (status == 0)
        status =
            websocket ? judge_websocket(conn->t, &head, &why) : judge_request(conn->t, &head, &why);
    if (status == 403 && why == WHY_ORIGIN && conn->t->handlers.origin_refused != NULL)
        conn->t->handlers.origin_refused(conn->t->arg, http_head_field(&head, HTTP_ORIGIN));
    if (status == 0) cookie_save(conn, &head);
    if (status != 0)
        http_refuse(conn, status, why);
    else if (conn->t->https != NULL && conn->link->tls == NULL)
        send_to_tls(conn, &head);
    else if (conn->link->tls == NULL && !conn->from.may_be_plain && !is_probe(&head))
        http_refuse(conn, 403,
                    "plain HTTP is served only on loopback and to the addresses in `proxy`: set "
                    "`tls-cert`");
    else if (websocket)
        become_websocket(conn, &head);
    else if (head.method != HTTP_PATCH && body_pending(conn->http))
        await_body(conn, &head);
    else
        request_received(conn, &head, conn->rx.len);
}

/* Serve the request whose head is in rx, or refuse it because its body has become too long. */
static void body_ended(struct conn *conn)
{
    struct http_head head;
    size_t head_bytes = conn->http->head_bytes;
    const char *why;
    /* It was read before, and has moved since. */
    CHECK(http_head_read((struct slice){conn->rx.data, head_bytes}, &head, &why) == 0);
    override_method(&head);
    if (conn->rx.len - head_bytes > body_bytes_max(&head, &why))
        http_refuse(conn, 413, why);
    else
        request_received(conn, &head, head_bytes);
}

/* ---- input ---- */

/* A request may have empty lines before it (RFC 9112, section 2.2). */
static size_t blank_bytes(struct slice bytes)
{
    const char *text = bytes.data;
    size_t count = 0;
    while (count < bytes.len && (text[count] == '\r' || text[count] == '\n'))
        count++;
    return count;
}

/* Take the bytes of the head from the socket, and leave it those behind: they are a WebSocket's
 * first frames. True: the head is whole. */
static bool take_head(struct conn *conn, struct slice seen)
{
    struct transport *t = conn->t;
    size_t before = conn->rx.len;
    size_t blank = before == 0 ? blank_bytes(seen) : 0;
    buf_put(&conn->rx, (const uint8_t *)seen.data + blank, seen.len - blank);
    size_t end = http_head_end(buf_bytes(&conn->rx), before);
    if (end > 0) conn->rx.len = end;
    size_t taken = conn->rx.len - before;
    t->conns.rx_bytes += taken;
    (void)!link_read(conn, t->scratch, blank + taken);
    return end > 0;
}

static void receive_body(struct conn *conn)
{
    struct transport *t = conn->t;
    struct http *http = conn->http;
    uint8_t piece[CLIENT_FRAME_BYTES_MAX];
    ssize_t got = body_read(conn, piece, sizeof(piece));
    if (got == LINK_LATER) return;
    if (got > 0) {
        buf_put(&conn->rx, piece, (size_t)got);
        t->conns.rx_bytes += (size_t)got;
    }
    if (got == LINK_DEAD)
        conn_destroy(conn);
    else if (got < 0)
        http_refuse(conn, 400, got == BODY_CUT ? "the request body is incomplete" : WHY_MALFORMED);
    else if (!body_pending(http) || conn->rx.len - http->head_bytes > http->body_bytes_max)
        body_ended(conn);
    else if (t->conns.rx_bytes > TRANSPORT_RX_BYTES_MAX)
        http_refuse(conn, 503, "too many unfinished requests");
}

static void receive_head(struct conn *conn)
{
    struct transport *t = conn->t;
    ssize_t got = link_peek(conn, t->scratch, sizeof(t->scratch));
    if (got == LINK_LATER) return;
    if (got == LINK_DEAD || (got == 0 && conn->rx.len == 0)) {
        conn_destroy(conn);
        return;
    }
    if (conn->rx.len == 0 && conn->http->again) {
        conn->times.since_ms = transport_now_ms(t);
        if (!conn->from.counted && !handshake_begin(conn)) {
            http_refuse(conn, 429, "too many unfinished requests from this address");
            return;
        }
    }
    bool whole = take_head(conn, (struct slice){t->scratch, (size_t)got});
    struct slice text = buf_bytes(&conn->rx);
    const char *stranger = http_head_stranger(text);
    if (stranger != NULL)
        http_refuse(conn, 400, stranger);
    else if (got == 0)
        http_refuse(conn, 400, "the request headers are incomplete");
    else if (text.len > HTTP_HEAD_BYTES_MAX && memchr(text.data, '\n', HTTP_HEAD_BYTES_MAX) == NULL)
        http_refuse(conn, 414, "the request target is too long");
    else if (text.len > HTTP_HEAD_BYTES_MAX)
        http_refuse(conn, 431, "the request headers must not exceed 40 KiB");
    else if (whole)
        head_received(conn);
    else if (t->conns.rx_bytes > TRANSPORT_RX_BYTES_MAX)
        http_refuse(conn, 503, "too many unfinished requests");
}

/* Whatever follows the request is thrown away, so that the kernel does not reset the connection
 * before the client has read its answer. */
static void drain(struct conn *conn)
{
    ssize_t got = link_read(conn, conn->t->scratch, sizeof(conn->t->scratch));
    if (got == 0 || got == LINK_DEAD) conn_destroy(conn);
}

void http_polled(struct conn *conn, int events)
{
    if (conn->phase == CONN_HANDSHAKE && conn->http->head_bytes > 0)
        receive_body(conn);
    else if (conn->phase == CONN_HANDSHAKE)
        receive_head(conn);
    else if (conn->phase == CONN_HTTP && conn->http->request != NULL)
        pieces_polled(conn, events);
    else if (conn->phase == CONN_HTTP)
        response_flush(conn);
    else if (conn->phase == CONN_OPEN || conn->phase == CONN_CLOSING)
        stream_polled(conn, events);
    else
        drain(conn);
}

/* ---- begin and end ---- */

void http_open(struct conn *conn, int status, const char *why)
{
    conn->http = mem_zero(sizeof(*conn->http));
    *conn->http = (struct http){.status = status, .why = why, .body = slice_str("")};
}

void http_begin(struct conn *conn)
{
    if (conn->http->status != 0)
        http_refuse(conn, conn->http->status, conn->http->why);
    else
        link_wait(conn, UV_READABLE);
}

static void answer_free(struct http *http)
{
    buf_free(&http->fields);
    buf_free(&http->head);
    buf_free(&http->copy);
}

void http_next(struct conn *conn)
{
    struct http *http = conn->http;
    answer_free(http);
    http->body = slice_str("");
    http->sent = http->head_bytes = 0;
    http->keep_alive = false;
    http->cache = NULL;
    http->again = true;
    conn_move(conn, CONN_HANDSHAKE);
    link_wait(conn, UV_READABLE);
}

void http_close(struct conn *conn)
{
    struct http *http = conn->http;
    if (http == NULL) return;
    struct request *request = http->request;
    conn->http = NULL;
    answer_free(http);
    free(http);
    if (request == NULL) return;
    request->conn = NULL;
    if (request->calls != NULL) request->calls->gone(request->arg);
}

/* ---- for the handlers ---- */

const char *request_path(const struct request *request)
{
    return request->path;
}

bool request_abandoned(const struct request *request)
{
    return request->conn == NULL || link_peer_closed(request->conn);
}

/* A body that was not taken is in the way of another request. */
struct conn *request_end(struct request *request)
{
    struct conn *conn = request->conn;
    free(request);
    if (conn == NULL) return NULL;
    conn->http->request = NULL;
    if (body_pending(conn->http)) conn->http->keep_alive = false;
    return conn;
}

void request_reply(struct request *request, int status, const char *type, struct slice body)
{
    struct conn *conn = request_end(request);
    if (conn != NULL) response_send_copy(conn, status, type, 0, body);
}

void request_json(struct request *request, int status, uint32_t retry_ms, struct slice body)
{
    struct conn *conn = request_end(request);
    if (conn != NULL) response_send_copy(conn, status, TYPE_JSON, retry_ms, body);
}

bool request_json_compressed(struct request *request, struct slice body, enum compression how)
{
    struct conn *conn = request->conn;
    struct buf gzip = {0};
    bool tried = how != COMPRESS_NONE && body.len >= COMPRESS_BYTES_MIN && conn != NULL &&
                 conn->t->compresses && conn->http->accepts_gzip;
    if (tried) conn->t->stats.compressed_bytes += body.len;
    if (tried && compress_gzip(&conn->t->compressor, body, how, &gzip)) {
        buf_str(&conn->http->fields, "content-encoding: gzip\r\nvary: accept-encoding\r\n");
        conn->t->stats.saved_bytes += body.len - gzip.len;
        body = buf_bytes(&gzip);
    }
    request_json(request, 200, 0, body);
    buf_free(&gzip);
    return tried;
}

void request_field(struct request *request, const char *name, struct slice value)
{
    struct buf *fields = request->conn == NULL ? NULL : &request->conn->http->fields;
    CHECK(memchr(value.data, '\n', value.len) == NULL);
    if (fields == NULL) return;
    buf_str(fields, name);
    buf_put(fields, ": ", 2);
    buf_put(fields, value.data, value.len);
    buf_put(fields, "\r\n", 2);
}

void request_cache(struct request *request, const char *cache)
{
    if (request->conn != NULL) request->conn->http->cache = cache;
}

void request_go(struct request *request, struct slice address)
{
    request_field(request, "location", address);
    request_reply(request, 303, "text/plain", slice_str(""));
}

void *request_stream(struct request *request)
{
    struct conn *conn = request_end(request);
    if (conn == NULL) return NULL;
    conn->http->keep_alive = false;
    link_wait(conn, UV_READABLE);
    conn_opened(conn);
    return conn->user;
}
