/* chatd/net/transport_pieces.c -- streams request and response bodies that are too large to buffer.
 *
 * The handler attaches callbacks to the request. The body is read while request_receive is on;
 * unread data stays in the kernel, which applies backpressure to the client. A response starts with
 * request_begin, and is then written one piece at a time.
 * The `gone` callback runs if the client disconnects, or makes no progress for HTTP_REPLY_MS while
 * we wait for it. */
#include "chatd/net/http_impl.h"

enum { PIECE_BYTES = 64 * 1024 }; /* Bytes read before yielding to other connections. */

static struct http *http_of(struct request *request)
{
    return request->conn == NULL ? NULL : request->conn->http;
}

/* Restart the timeout after progress. */
static void reset_timeout(struct conn *conn)
{
    conn->times.since_ms = transport_now_ms(conn->t);
}

void request_pieces(struct request *request, const struct request_calls *calls, void *arg)
{
    request->calls = calls;
    request->arg = arg;
}

/* ---- requests ---- */

void request_receive(struct request *request, bool on)
{
    static char text[] = "HTTP/1.1 100 Continue\r\n\r\n";
    static const struct iovec continue_line = {text, sizeof(text) - 1};
    struct http *http = http_of(request);
    if (http == NULL) return;
    reset_timeout(request->conn);
    on = on && body_pending(http);
    /* Ignore a failed write, because reading the body will detect a broken connection. */
    if (on && http->expects_continue) (void)!link_write(request->conn, &continue_line, 1);
    if (on) http->expects_continue = false;
    link_wait(request->conn, on ? UV_READABLE : 0);
}

static ssize_t read_chunks(struct conn *conn, uint8_t *to, size_t room)
{
    struct http *http = conn->http;
    size_t data_bytes, most = sizeof(conn->t->scratch);
    ssize_t got = link_peek(conn, to, room < most ? room : most);
    if (got <= 0) return got == 0 ? BODY_CUT : got;
    size_t used = http_chunks_decode(&http->chunks, to, (size_t)got, &data_bytes);
    if (http->chunks.state == CHUNKS_MALFORMED) return BODY_MALFORMED;
    if (link_read(conn, conn->t->scratch, used) != (ssize_t)used) return LINK_DEAD;
    http->chunked = http->chunks.state != CHUNKS_DONE;
    return (ssize_t)data_bytes;
}

ssize_t body_read(struct conn *conn, uint8_t *to, size_t room)
{
    struct http *http = conn->http;
    CHECK(body_pending(http));
    if (http->chunked) return read_chunks(conn, to, room);
    ssize_t got = link_read(conn, to, http->left < room ? http->left : room);
    if (got > 0) http->left -= (uint64_t)got;
    return got == 0 ? BODY_CUT : got;
}

/* Send a 400, and call the handler's `gone` callback as if the client had disconnected. */
static void refuse_malformed(struct conn *conn)
{
    struct request *request = conn->http->request;
    conn->http->request = NULL;
    conn->http->keep_alive = false;
    request->conn = NULL;
    link_wait(conn, 0);
    response_send_copy(conn, 400, "text/plain", 0, slice_str(WHY_MALFORMED "\n"));
    request->calls->gone(request->arg);
}

/* Pass the next piece of the body to the handler. If the handler replies, `conn` may be
 * destroyed. */
static void receive(struct conn *conn)
{
    uint8_t piece[PIECE_BYTES];
    struct http *http = conn->http;
    struct request *request = http->request;
    ssize_t got = body_read(conn, piece, sizeof(piece));
    bool last = !body_pending(http);
    if (got == LINK_LATER || (got == 0 && !last)) return;
    if (got == BODY_MALFORMED) {
        refuse_malformed(conn);
        return;
    }
    if (got < 0) {
        conn_destroy(conn);
        return;
    }
    reset_timeout(conn);
    if (last) link_wait(conn, 0);
    request->calls->came(request->arg, (struct slice){piece, (size_t)got}, last);
}

/* ---- responses ---- */

void request_begin(struct request *request, int status, const char *type, uint64_t bytes)
{
    struct http *http = http_of(request);
    if (http != NULL) response_head(http, status, type, NULL, bytes, 0);
}

/* Returns 0 once the whole piece is written. */
static ssize_t write_piece(struct conn *conn)
{
    struct http *http = conn->http;
    size_t before = http->sent;
    ssize_t rv = response_write_some(conn);
    if (http->sent != before) reset_timeout(conn);
    if (rv != 0) return rv;
    link_wait(conn, 0);
    buf_free(&http->head);
    http->body = slice_str("");
    http->sent = 0;
    return 0;
}

/* A write error is treated like a full socket here. pieces_polled retries the write in a later loop
 * iteration, and closes the connection then. */
bool request_put(struct request *request, struct slice bytes)
{
    struct http *http = http_of(request);
    if (http == NULL) return false;
    http->body = bytes;
    reset_timeout(request->conn);
    if (write_piece(request->conn) == 0) return true;
    link_wait(request->conn, UV_WRITABLE);
    return false;
}

void request_finish(struct request *request)
{
    struct conn *conn = request_end(request);
    if (conn != NULL) response_flush(conn);
}

void request_break(struct request *request)
{
    struct conn *conn = request_end(request);
    if (conn != NULL) conn_destroy(conn);
}

/* ---- polling ---- */

void pieces_polled(struct conn *conn, int events)
{
    struct request *request = conn->http->request;
    if (events & UV_WRITABLE) {
        ssize_t rv = write_piece(conn);
        if (rv == LINK_DEAD)
            conn_destroy(conn);
        else if (rv == 0)
            request->calls->taken(request->arg);
    } else if (events & UV_READABLE) {
        receive(conn);
    }
}
