/* chatd/net/transport_stream.c -- Server-Sent Events: receive-only connections for networks that
 * block WebSockets.
 *
 * request_stream turns a request into a connection. At the end of each loop iteration, its queued
 * messages are written as events, followed by an id from which the client can resume. We write to
 * the socket directly, and at most one unfinished write waits in http->head. Input from the client
 * is discarded. */
#include <stdio.h>

#include "chatd/net/http_impl.h"
#include "chatd/proto/frame.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

struct message *stream_close(enum close_code code, const char *reason)
{
    static const char EVENT[] = "event: close\ndata: ";
    struct buf out = {0};
    out_object(&out);
    out_key_uint(&out, "code", (uint64_t)code);
    out_key_string(&out, "reason", slice_str(reason));
    out_object_end(&out);
    struct buf event = {0};
    buf_str(&event, EVENT);
    buf_put(&event, out.data, out.len);
    buf_put(&event, "\n\n", 2);
    struct message *m = message_raw(buf_bytes(&event));
    buf_free(&out);
    buf_free(&event);
    return m;
}

/* Write the response head. If the first queued message is an error, it sets the HTTP status and
 * becomes the whole response. */
static void begin(struct conn *conn)
{
    struct http *http = conn->http;
    struct reply reply = reply_read(message_body(conn_queued(conn, 0)));
    http->streams = true;
    http->refused = reply.given && reply.status != 200;
    if (!http->refused) {
        response_head(http, 200, "text/event-stream", NULL, HTTP_ENDLESS, 0);
        return;
    }
    response_head(http, reply.status, TYPE_JSON, NULL, reply.body.len, reply.after_ms);
    buf_put(&http->head, reply.body.data, reply.body.len);
}

/* Move queued messages to the output buffer. Once the queue is empty, append the event id from
 * which the client can resume. */
static void gather(struct conn *conn)
{
    struct transport *t = conn->t;
    struct buf *out = &conn->http->head;
    if (!conn->http->streams) begin(conn);
    if (conn->http->refused) {
        conn_drop_queue(conn);
        return;
    }
    while (conn->queue.count > 0 && out->len < CONN_WRITE_BYTES) {
        conn_take_event(conn, out);
        t->stats.frames_out++;
    }
    if (conn->queue.count > 0 || t->handlers.position == NULL) return;
    buf_put(out, "id: ", 4);
    t->handlers.position(conn->user, out);
    buf_put(out, "\n\n", 2);
}

/* Returns 0 if everything was written or the socket is full. */
static int write_some(struct conn *conn)
{
    struct http *http = conn->http;
    while (http->sent < http->head.len) {
        const struct iovec rest = {http->head.data + http->sent, http->head.len - http->sent};
        ssize_t sent = link_write(conn, &rest, 1);
        if (sent == LINK_LATER) return 0;
        if (sent == LINK_DEAD) return ERR_CLOSED;
        http->sent += (size_t)sent;
        conn->times.said_ms = transport_now_ms(conn->t);
        conn->t->stats.writes++;
    }
    buf_free(&http->head);
    http->sent = 0;
    return 0;
}

int stream_flush(struct conn *conn)
{
    int rv = write_some(conn);
    while (rv == 0 && !stream_backlog(conn) && conn->queue.count > 0) {
        gather(conn);
        rv = write_some(conn);
    }
    if (rv != 0) return rv;
    if (stream_backlog(conn) != conn->http->wants_write) {
        conn->http->wants_write = !conn->http->wants_write;
        link_wait(conn, UV_READABLE | (conn->http->wants_write ? UV_WRITABLE : 0));
    }
    bool last = conn->phase == CONN_CLOSING || conn->http->refused;
    if (last && !conn->http->wants_write) link_end(conn);
    return 0;
}

bool stream_backlog(const struct conn *conn)
{
    return conn->http->head.len > 0;
}

void stream_polled(struct conn *conn, int events)
{
    struct transport *t = conn->t;
    if (events & UV_READABLE) {
        ssize_t got = link_read(conn, t->scratch, sizeof(t->scratch));
        if (got == 0 || got == LINK_DEAD) {
            conn_destroy(conn);
            return;
        }
    }
    if ((events & UV_WRITABLE) && conn_flush(conn) != 0) conn_destroy(conn);
}
