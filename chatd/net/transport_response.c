/* chatd/net/transport_response.c -- builds and writes HTTP responses.
 *
 * Normally the head and body go out in one write. Then either another request follows, or we shut
 * down our side and wait for the client to close. Closing earlier would reset the connection while
 * the client is still sending, and the client would lose the response. */
#include <stdio.h>
#include <time.h>

#include "chatd/net/http_impl.h"
#include "log/base/bytes.h"

enum {
    DATE_BYTES = 32,
    RETRY_MS = 5000, /* The default for Retry-After. */
};

/* The default Cache-Control value. It forbids caching, so that a newly added route cannot leak
 * private data through a CDN. `no-cache` would still let a CDN store the response, and some CDNs
 * obey only `private`. */
static const char CACHE_NONE[] = "private, no-store";

struct status {
    int code;
    const char *reason;
    const char *more; /* Extra headers for this status. */
};

/* The last entry is the fallback for unknown codes. */
static const struct status STATUSES[] = {
    {200, "OK", ""},
    {201, "Created", ""},
    {204, "No Content", ""},
    {206, "Partial Content", ""},
    {303, "See Other", ""},
    {304, "Not Modified", ""},
    {308, "Permanent Redirect", ""},
    {400, "Bad Request", ""},
    {401, "Unauthorized", "www-authenticate: Bearer\r\n"},
    {403, "Forbidden", ""},
    {404, "Not Found", ""},
    {405, "Method Not Allowed", "allow: GET, HEAD, OPTIONS\r\n"},
    {408, "Request Timeout", ""},
    {409, "Conflict", ""},
    {410, "Gone", ""},
    {412, "Precondition Failed", ""},
    {413, "Content Too Large", ""},
    {414, "URI Too Long", ""},
    {415, "Unsupported Media Type", ""},
    {416, "Range Not Satisfiable", ""},
    {422, "Unprocessable Content", ""},
    {423, "Locked", ""},
    {426, "Upgrade Required", "upgrade: websocket\r\nsec-websocket-version: 13\r\n"},
    {429, "Too Many Requests", ""},
    {431, "Request Header Fields Too Large", ""},
    {500, "Internal Server Error", ""},
    {501, "Not Implemented", ""},
    {503, "Service Unavailable", ""},
    {504, "Gateway Timeout", ""},
    {505, "HTTP Version Not Supported", ""},
    {507, "Insufficient Storage", ""},
    {0, "-", ""},
};

static const struct status *status_of(int code)
{
    const struct status *status = STATUSES;
    while (status->code != code && status->code != 0)
        status++;
    return status;
}

static void put_date(char out[DATE_BYTES])
{
    uv_timeval64_t now;
    struct tm parts;
    CHECK(uv_gettimeofday(&now) == 0);
    time_t seconds = (time_t)now.tv_sec;
    CHECK(gmtime_r(&seconds, &parts) != NULL);
    CHECK(strftime(out, DATE_BYTES, "%a, %d %b %Y %H:%M:%S GMT", &parts) > 0);
}

void response_head(struct http *http, int code, const char *type, const char *etag, size_t bytes,
                   uint32_t retry_ms)
{
    const struct status *status = status_of(code);
    struct buf *out = &http->head;
    char date[DATE_BYTES];
    put_date(date);
    buf_printf(out, "HTTP/1.1 %d %s\r\nserver: parley\r\ndate: %s\r\n", code, status->reason, date);
    if (!http->keep_alive)
        buf_printf(out, "connection: close%s\r\n", code == 426 ? ", upgrade" : "");
    if (type != NULL) buf_printf(out, "content-type: %s\r\n", type);
    if (bytes != HTTP_ENDLESS && code != 204 && code != 304)
        buf_printf(out, "content-length: %zu\r\n", bytes);
    /* Keep nginx from buffering the stream. */
    if (bytes == HTTP_ENDLESS) buf_str(out, "x-accel-buffering: no\r\n");
    /* A 405 with a JSON body comes from an operation, and all operations accept POST. */
    bool operation = code == 405 && type != NULL && strcmp(type, TYPE_JSON) == 0;
    buf_str(out, operation ? "allow: POST\r\n" : status->more);
    bool has_retry = http->fields.len > 0 &&
                     memmem(http->fields.data, http->fields.len, "retry-after:", 12) != NULL;
    if (retry_ms == 0 && !has_retry && (code == 429 || code == 503)) retry_ms = RETRY_MS;
    if (retry_ms > 0) buf_printf(out, "retry-after: %u\r\n", (retry_ms + 999) / 1000);
    if (etag != NULL) buf_printf(out, "etag: %s\r\n", etag);
    buf_put(out, http->fields.data, http->fields.len);
    buf_printf(out, "cache-control: %s\r\n", http->cache != NULL ? http->cache : CACHE_NONE);
    struct slice csp = http->csp.len > 0 ? http->csp : slice_str(CSP_SELF);
    buf_str(out, "x-content-type-options: nosniff\r\ncontent-security-policy: ");
    buf_put(out, csp.data, csp.len);
    buf_str(out, "; frame-ancestors");
    buf_put(out, http->frames.data, http->frames.len);
    buf_str(out, http->frames.len == 0 ? " 'none'\r\n\r\n" : "\r\n\r\n");
}

static struct iovec rest_of(struct slice part, size_t from)
{
    if (from == part.len) return (struct iovec){NULL, 0};
    return (struct iovec){(uint8_t *)(uintptr_t)part.data + from, part.len - from};
}

ssize_t response_write_some(struct conn *conn)
{
    struct http *http = conn->http;
    while (http->sent < http->head.len + http->body.len) {
        size_t head = http->sent < http->head.len ? http->sent : http->head.len;
        size_t body = http->sent - head;
        const struct iovec parts[2] = {rest_of(buf_bytes(&http->head), head),
                                       rest_of(http->body, body)};
        ssize_t sent = link_write(conn, parts, 2);
        if (sent < 0) return sent;
        http->sent += (size_t)sent;
    }
    return 0;
}

void response_flush(struct conn *conn)
{
    ssize_t rv = response_write_some(conn);
    if (rv == LINK_LATER) {
        link_wait(conn, UV_WRITABLE);
        return;
    }
    if (rv == LINK_DEAD) {
        conn_destroy(conn);
        return;
    }
    if (conn->http->keep_alive) {
        http_next(conn);
        return;
    }
    link_end(conn);
    conn_move(conn, CONN_ANSWERED);
    link_wait(conn, UV_READABLE);
}

static void begin(struct conn *conn, struct slice body)
{
    struct http *http = conn->http;
    if (!http->head_only) http->body = body;
    response_flush(conn);
}

void response_send(struct conn *conn, int code, const char *type, const char *etag,
                   struct slice body)
{
    response_head(conn->http, code, type, etag, body.len, 0);
    begin(conn, body);
}

void response_send_copy(struct conn *conn, int code, const char *type, uint32_t retry_ms,
                        struct slice body)
{
    struct http *http = conn->http;
    buf_put(&http->copy, body.data, body.len);
    response_head(http, code, type, NULL, body.len, retry_ms);
    begin(conn, body.len == 0 ? slice_str("") : buf_bytes(&http->copy));
}
