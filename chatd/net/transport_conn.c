/* chatd/net/transport_conn.c -- connections, whatever carries them: the flush, the close, the
 * end.
 *
 * Happy path: conn_send queues a message that was framed once; at the end of the loop's turn
 * transport_flush writes what waits for each socket.
 * Failure: a write that fails ends the connection.
 * Invariant: a connection with messages that no flush has tried yet is in a dirty list. */
#include <limits.h>
#include <stdlib.h>

#include "chatd/net/http_impl.h"

enum {
    OPCODE_CLOSE = 0x88,          /* With FIN. */
    CLOSE_REASON_BYTES_MAX = 120, /* A control frame carries 125, two are the code. */
    BROADCAST_CONNS_MIN = 256,    /* Writing to this many sockets takes about a millisecond. */
    SLICE_CONNS_MIN = 64,
    SLICES_MAX = 32,
    SLOW_TURN_MS = 10, /* When turns take this long, slices would delay a broadcast too much. */
    CONGESTED_BYTES = 2 * 1024 * 1024,
};

/* moves[from] holds the phases that may follow. */
static const unsigned moves[] = {
    [CONN_HANDSHAKE] = 1u << CONN_HTTP | 1u << CONN_OPEN | 1u << CONN_GONE,
    [CONN_HTTP] = 1u << CONN_HANDSHAKE | 1u << CONN_ANSWERED | 1u << CONN_OPEN | 1u << CONN_GONE,
    [CONN_ANSWERED] = 1u << CONN_GONE,
    [CONN_OPEN] = 1u << CONN_CLOSING | 1u << CONN_GONE,
    [CONN_CLOSING] = 1u << CONN_GONE,
    [CONN_GONE] = 0,
};

void conn_move(struct conn *conn, enum conn_phase to)
{
    CHECK(moves[conn->phase] & 1u << to);
    conn->phase = to;
    conn->times.since_ms = transport_now_ms(conn->t);
}

uint64_t transport_now_ms(const struct transport *t)
{
    return uv_now(t->loop);
}

/* ---- what is to be flushed ---- */

void transport_stay_awake(uv_idle_t *idle)
{
    (void)idle;
}

static void dirty_add(struct conn *conn)
{
    struct transport_dirty *dirty = &conn->t->conns.dirty;
    if (!list_empty(&conn->dirty.link)) return;
    if (dirty->fresh_count++ == 0) uv_idle_start(&conn->t->turn.idle, transport_stay_awake);
    list_append(dirty->fresh.next, &conn->dirty.link); /* This inserts it at the front. */
}

static void dirty_remove(struct conn *conn)
{
    list_remove(&conn->dirty.link);
    conn->t->conns.dirty.bytes -= conn->dirty.bytes;
    conn->dirty.bytes = 0;
}

/* Pushes to slow readers stop once half of the worker's queue memory is used. That leaves the other
 * half for their responses, so that they need not be disconnected. */
static bool must_drain(const struct conn *conn)
{
    return conn->behind && conn->t->conns.queue_bytes >= TRANSPORT_QUEUE_BYTES_MAX / 2;
}

int conn_flush(struct conn *conn)
{
    if (conn->phase != CONN_OPEN && conn->phase != CONN_CLOSING) return 0;
    int rv = conn->websocket == NULL ? stream_flush(conn) : websocket_flush(conn);
    if (rv != 0) return rv;
    conn->behind = conn->queue.count > 0;
    if (must_drain(conn)) {
        conn->blocked = true;
    } else if (conn->blocked && conn->queue.bytes <= CONN_QUEUE_BYTES_LOW) {
        conn->blocked = false;
        if (conn->phase == CONN_OPEN && !conn->framing.slack)
            conn->t->handlers.unblocked(conn->user);
    }
    return 0;
}

static void flush_list(struct list *list, unsigned count)
{
    for (; count > 0 && !list_empty(list); count--) {
        struct conn *conn = CONTAINER_OF(list->next, struct conn, dirty.link);
        dirty_remove(conn);
        if (conn_flush(conn) != 0) conn_destroy(conn);
    }
}

/* A broadcast is written in slices, so that other users' requests are served in between. What a
 * handler sends during the flush waits for the next one, so this ends. */
void transport_flush(struct transport *t)
{
    struct transport_dirty *dirty = &t->conns.dirty;
    struct list few;
    bool continues = !list_empty(&dirty->broadcast);
    if (dirty->fresh_count == 0 && !continues) return;
    bool whole =
        dirty->urgent || (continues && transport_now_ms(t) - dirty->flushed_ms > SLOW_TURN_MS);
    if (!continues) dirty->slice = SLICE_CONNS_MIN;
    if (dirty->slice < dirty->fresh_count / SLICES_MAX)
        dirty->slice = dirty->fresh_count / SLICES_MAX;
    list_init(&few);
    list_splice(dirty->fresh_count < BROADCAST_CONNS_MIN ? &few : &dirty->broadcast, &dirty->fresh);
    dirty->fresh_count = 0;
    dirty->urgent = false;
    dirty->flushed_ms = transport_now_ms(t);
    flush_list(&few, UINT_MAX);
    flush_list(&dirty->broadcast, whole ? UINT_MAX : dirty->slice);
    if (dirty->fresh_count == 0 && list_empty(&dirty->broadcast)) uv_idle_stop(&t->turn.idle);
}

/* ---- a connection's life ---- */

void conn_rx_drop(struct conn *conn)
{
    conn->t->conns.rx_bytes -= conn->rx.len;
    buf_free(&conn->rx);
}

void conn_set_partial(struct conn *conn, size_t bytes)
{
    conn->t->conns.partial_bytes += bytes - conn->partial_bytes;
    conn->partial_bytes = bytes;
}

struct conn *conn_create(struct transport *t)
{
    struct conn *conn = mem_zero(sizeof(*conn));
    conn->t = t;
    conn->phase = CONN_HANDSHAKE;
    list_init(&conn->dirty.link);
    conn->times.since_ms = conn->times.heard_ms = transport_now_ms(t);
    conn->prev = t->conns.last;
    if (t->conns.last != NULL)
        t->conns.last->next = conn;
    else
        t->conns.first = conn;
    t->conns.last = conn;
    t->conns.sockets++;
    return conn;
}

void conn_opened(struct conn *conn)
{
    struct transport *t = conn->t;
    handshake_done(conn);
    conn_move(conn, CONN_OPEN);
    conn->times.heard_ms = conn->times.said_ms = transport_now_ms(t);
    conn->opened = true;
    t->conns.open++;
    conn->user = conn->framing.slack
                     ? t->socket_handlers->opened(t->arg, conn, buf_bytes(&conn->ticket))
                     : t->handlers.opened(t->arg, conn);
    buf_free(&conn->ticket);
}

/* The handlers are told when nothing is left of it but its struct. */
void conn_destroy(struct conn *conn)
{
    struct transport *t = conn->t;
    conn_move(conn, CONN_GONE);
    dirty_remove(conn);
    conn_drop_queue(conn);
    conn_rx_drop(conn);
    conn_set_partial(conn, 0);
    handshake_done(conn);
    http_close(conn);
    websocket_close(conn);
    line_leave(conn);
    link_close(conn);
    if (conn->from.admitted) t->door.group->sockets--;
    if (conn->from.refused) t->door.refusals--;
    if (t->conns.cursor == conn) t->conns.cursor = conn->next;
    if (conn->prev != NULL)
        conn->prev->next = conn->next;
    else
        t->conns.first = conn->next;
    if (conn->next != NULL)
        conn->next->prev = conn->prev;
    else
        t->conns.last = conn->prev;
    t->conns.sockets--;
    if (conn->opened) {
        t->conns.open--;
        (conn->framing.slack ? t->socket_handlers->closed : t->handlers.closed)(conn->user);
    }
    buf_free(&conn->cookie);
    buf_free(&conn->host);
    buf_free(&conn->origin);
    buf_free(&conn->ticket);
    free(conn);
}

bool conn_backlog(const struct conn *conn)
{
    if (conn->queue.count > 0) return true;
    return conn->websocket == NULL ? stream_backlog(conn) : websocket_backlog(conn);
}

/* ---- for the handlers ---- */

/* A reader who keeps up is never refused because of other connections' queues. */
static bool queue_fits(const struct conn *conn, size_t bytes)
{
    return conn->queue.bytes + bytes <= CONN_QUEUE_BYTES_MAX &&
           (!conn->behind || conn->t->conns.queue_bytes + bytes <= TRANSPORT_QUEUE_BYTES_MAX);
}

static int enqueue(struct conn *conn, struct message *m)
{
    if (conn->queue.count > 0 && !queue_fits(conn, m->len)) return ERR_BUSY;
    if (m->queued == 0) {
        conn->dirty.bytes += m->len;
        conn->t->conns.dirty.bytes += m->len;
    }
    conn_queue(conn, m);
    /* Waiting for its slice must not block a reader who keeps up. */
    if (conn->queue.bytes >= CONN_QUEUE_BYTES_HIGH / 2 && !conn->behind)
        conn->t->conns.dirty.urgent = true;
    if (conn->queue.bytes >= CONN_QUEUE_BYTES_HIGH) conn->blocked = true;
    dirty_add(conn);
    return 0;
}

static bool compresses(const struct conn *conn, const struct message *m)
{
    return m->compression != COMPRESS_NONE && conn->framing.deflate && conn->t->compresses;
}

size_t conn_compression_bytes(const struct conn *conn, const struct message *m)
{
    return compresses(conn, m) && m->twin == NULL ? message_body(m).len : 0;
}

int conn_send(struct conn *conn, struct message *m)
{
    if (conn->phase != CONN_OPEN || conn->t->ended) return ERR_CLOSED;
    if (conn->inner != NULL) {
        conn->inner->said(conn->user, message_body(m), m->compression);
        return 0;
    }
    if (!compresses(conn, m)) return enqueue(conn, m);
    struct message *compressed = message_compressed(conn->t, m);
    int err = enqueue(conn, compressed);
    message_unref(compressed);
    return err;
}

/* IPv4 stands behind four zeroes: see sock_host. */
uint64_t conn_address(const struct conn *conn)
{
    const uint8_t *bytes = (const uint8_t *)&conn->from.client;
    uint32_t network;
    memcpy(&network, bytes, sizeof(network));
    return network == 0 && bytes[4] == 127 ? 0 : conn->from.client;
}

bool conn_blocked(const struct conn *conn)
{
    return conn->blocked;
}

bool conn_congested(const struct conn *conn)
{
    return conn->t->conns.dirty.bytes >= CONGESTED_BYTES;
}

bool conn_is_open(const struct conn *conn)
{
    return conn->phase == CONN_OPEN;
}

size_t conn_buffered(const struct conn *conn)
{
    size_t bytes = conn->rx.len + conn->partial_bytes + conn->tls_bytes;
    for (uint32_t i = 0; i < conn->queue.count; i++)
        bytes += sizeof(struct message *) + conn_queued(conn, i)->len / conn_queued(conn, i)->refs;
    return bytes;
}

size_t transport_buffered(const struct transport *t)
{
    return t->conns.queue_bytes + t->conns.rx_bytes + t->conns.partial_bytes + t->conns.tls_bytes;
}

void conn_pause(struct conn *conn, bool paused)
{
    if (conn->websocket == NULL) return;
    conn->paused = paused;
    dirty_add(conn);
}

void conn_need(struct conn *conn, bool needed)
{
    conn->times.needed = needed;
}

uint64_t conn_silent_ms(const struct conn *conn)
{
    return transport_now_ms(conn->t) - conn->times.heard_ms;
}

static struct message *close_frame(enum close_code code, const char *reason)
{
    uint8_t frame[4 + CLOSE_REASON_BYTES_MAX];
    size_t reason_bytes = strlen(reason);
    if (reason_bytes > CLOSE_REASON_BYTES_MAX) reason_bytes = CLOSE_REASON_BYTES_MAX;
    frame[0] = OPCODE_CLOSE;
    frame[1] = (uint8_t)(2 + reason_bytes);
    frame[2] = (uint8_t)((unsigned)code >> 8);
    frame[3] = (uint8_t)code;
    memcpy(frame + 4, reason, reason_bytes);
    return message_raw((struct slice){frame, 4 + reason_bytes});
}

void conn_close(struct conn *conn, enum close_code code, const char *reason)
{
    if (conn->phase != CONN_OPEN || conn->t->ended) return;
    conn_move(conn, CONN_CLOSING);
    if (conn->inner != NULL) {
        conn->inner->closing(conn->user, code, reason);
        return;
    }
    struct message *m =
        conn->websocket == NULL ? stream_close(code, reason) : close_frame(code, reason);
    conn_queue(conn, m);
    message_unref(m);
    conn_rx_drop(conn);
    dirty_add(conn);
}

void conn_abort(struct conn *conn)
{
    conn_drop_queue(conn);
    conn_close(conn, CLOSE_FULL, "this user's connections use too much memory");
    if (conn->inner != NULL) return;
    (void)!conn_flush(conn); /* A client that is reading learns why. */
    conn_destroy(conn);
}

/* ---- connections without a socket ---- */

struct conn *conn_inner_create(struct transport *t, const struct conn_inner *calls, void *arg,
                               struct slice cookie, struct slice origin)
{
    struct conn *conn = mem_zero(sizeof(*conn));
    *conn = (struct conn){.t = t, .phase = CONN_OPEN, .inner = calls, .user = arg};
    buf_put(&conn->cookie, cookie.data, cookie.len);
    buf_put(&conn->origin, origin.data, origin.len);
    return conn;
}

void conn_inner_free(struct conn *conn)
{
    CHECK(conn->inner != NULL);
    buf_free(&conn->cookie);
    buf_free(&conn->origin);
    free(conn);
}

/* ---- input ---- */

void conn_heard(struct conn *conn)
{
    conn->times.heard_ms = transport_now_ms(conn->t);
    conn->times.pinged = false;
}

static const char WHY_TOO_BIG[] = "a frame must not exceed 64 KiB";
static const char WHY_BINARY_TOO_BIG[] = "a binary frame must not exceed 257 KiB";

static void deliver(struct conn *conn, struct slice text)
{
    struct transport *t = conn->t;
    t->stats.frames_in++;
    if (conn->framing.rx_compressed && text.len > 0) {
        int err = decompress_message(&t->compressor, text, &text);
        if (err == ERR_TOO_BIG) conn_close(conn, CLOSE_TOO_BIG, WHY_TOO_BIG);
        if (err == ERR_CORRUPT) conn_close(conn, CLOSE_PROTOCOL, "invalid compressed data");
        if (err != 0) return;
        t->inflated_bytes += text.len;
    }
    if (text.len > 0)
        (conn->framing.slack ? t->socket_handlers->frame : t->handlers.frame)(conn->user, text);
}

void conn_received(struct conn *conn, struct slice piece, bool last, uint64_t remaining)
{
    if (conn->phase != CONN_OPEN) return; /* After our close frame nothing counts. */
    size_t bytes_max = conn->framing.rx_binary ? BINARY_FRAME_BYTES_MAX : CLIENT_FRAME_BYTES_MAX;
    if (remaining > bytes_max || conn->rx.len + piece.len + remaining > bytes_max) {
        conn_close(conn, CLOSE_TOO_BIG, conn->framing.rx_binary ? WHY_BINARY_TOO_BIG : WHY_TOO_BIG);
        return;
    }
    if (last && conn->rx.len == 0) {
        deliver(conn, piece); /* Whole, in place. */
        return;
    }
    if (conn->t->conns.rx_bytes + piece.len > TRANSPORT_RX_BYTES_MAX) {
        conn_close(conn, CLOSE_FULL, "too many unfinished messages");
        return;
    }
    buf_put(&conn->rx, piece.data, piece.len);
    conn->t->conns.rx_bytes += piece.len;
    if (!last) return;
    struct buf whole = conn->rx;
    conn->rx = (struct buf){.data = NULL};
    conn->t->conns.rx_bytes -= whole.len;
    deliver(conn, buf_bytes(&whole));
    buf_free(&whole);
}
