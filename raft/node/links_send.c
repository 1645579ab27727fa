/* raft/node/links_send.c -- sends urgent and queued items to peers; see links.h.
 *
 * Items are appended to one open frame at the end of the connection's buffer. Non-urgent items
 * first wait in a queue (links_queue.h). They move into the frame while the connection has at most
 * LINK_PROMPT_BYTES left to send.
 *
 * Invariants: every frame is closed by the end of the event loop iteration. After that, a
 * non-deferred item remains queued only if the connection has unsent data. This guarantees a later
 * call to drained(). */
#include "raft/node/links_impl.h"

enum {
    FRAME_SPLIT_BYTES = 64 * 1024, /* A frame beyond this size is closed before the next item. */
    /* Lazy or deferred items stop waiting and are sent once they add up to this many bytes. */
    LAZY_BYTES = 16 * 1024,
};

#define NO_FRAME SIZE_MAX

void link_send_reset(struct link_sending *sending)
{
    link_queue_free(&sending->patient);
    buf_free(&sending->lazy);
    *sending = (struct link_sending){.frame_at = NO_FRAME};
}

void link_send_answered(struct link_sending *sending)
{
    sending->unanswered_ms = 0;
}

void link_send_cut(struct link_conn *c)
{
    struct link_sending *sending = &c->out->sending;
    if (sending->frame_at == NO_FRAME) return;
    env_conn_out(c->links->env, c->conn)->len = sending->frame_at;
    sending->frame_at = NO_FRAME;
}

void links_set_durable(struct links *links, batch_t durable)
{
    links->sending.durable = durable;
}

void links_set_flags(struct links *links, uint8_t flags)
{
    links->sending.flags = flags;
}

/* ---- frames ---- */

static void send_frame_end(struct links *links, struct link_sending *sending, struct buf *buf)
{
    CHECK(sending->frame_at < buf->len);
    links->sending.frames_sent++;
    links->sending.bytes_sent += buf->len - sending->frame_at;
    frame_end(buf, sending->frame_at);
    sending->frame_at = NO_FRAME;
}

static void position_put(struct buf *buf, const struct seen_place *place)
{
    buf_u64(buf, place->id);
    buf_u64(buf, place->start);
    buf_u64(buf, place->batch);
}

/* If our WAL position has changed, send it before any item that may depend on it. */
static void send_own_position(const struct links *links, struct link_out *out, struct buf *buf)
{
    batch_t durable = links->sending.durable;
    if (out->sending.told == durable) return;
    struct seen_place own = {links->self.id, links->self.start, durable};
    out->sending.told = durable;
    buf_u8(buf, LINK_ITEM_PLACES);
    buf_u32(buf, LINK_PLACE_BYTES);
    position_put(buf, &own);
}

/* Open a frame if necessary, and return the connection's buffer for appending to it. */
static struct buf *send_frame(struct links *links, struct link_out *out)
{
    struct link_sending *sending = &out->sending;
    CHECK(out->state >= OUT_GREETED);
    CHECK(!out->conn->closing);
    struct buf *buf = env_conn_out(links->env, out->conn->conn);
    if (sending->frame_at != NO_FRAME && buf->len - sending->frame_at > FRAME_SPLIT_BYTES)
        send_frame_end(links, sending, buf);
    if (sending->frame_at == NO_FRAME) {
        sending->frame_at = frame_begin(buf, LINK_ITEMS);
        struct link_state state = {.wall_ms = env_wall_ms(links->env),
                                   .flags = links->sending.flags};
        link_items_begin(&state, buf);
        links_defer(links, out->peer);
    }
    if (sending->unanswered_ms == 0) sending->unanswered_ms = env_now_ms(links->env);
    send_own_position(links, out, buf);
    buf_put(buf, sending->lazy.data, sending->lazy.len);
    sending->lazy.len = 0;
    return buf;
}

void link_send_lazy(struct links *links, struct link_out *out)
{
    if (out->sending.deferred) links_defer(links, out->peer);
    out->sending.deferred = false;
    if (out->sending.lazy.len > 0 && !out->conn->closing) (void)send_frame(links, out);
}

void link_send_state(struct links *links, struct link_out *out)
{
    (void)send_frame(links, out);
}

void link_send_places(struct links *links, struct link_out *out, uint64_t now_ms)
{
    struct link_sending *sending = &out->sending;
    struct seen_place places[NODES_MAX];
    uint64_t version = seen_version(links->seen);
    if (out->state != OUT_UP || out->conn->closing) return;
    if (sending->told == links->sending.durable && sending->told_version == version) return;
    if (sending->told_ms != 0 && now_ms - sending->told_ms < SEEN_TELL_MS) return;
    struct buf *buf = send_frame(links, out);
    unsigned count = 0, known_count = seen_places(links->seen, places);
    for (unsigned i = 0; i < known_count; i++) {
        const struct link_peer *peer = link_peer_find(links, node_of(places[i].id));
        if (peer != NULL && !peer->who.distant) places[count++] = places[i];
    }
    buf_u8(buf, LINK_ITEM_PLACES);
    buf_u32(buf, count * LINK_PLACE_BYTES);
    for (unsigned i = 0; i < count; i++)
        position_put(buf, &places[i]);
    sending->told_version = version;
    sending->told_ms = now_ms;
}

/* ---- items ---- */

/* Return the usable connection to this Raft id, or NULL. */
static struct link_out *out_find(const struct links *links, uint64_t to, enum link_class class)
{
    struct link_peer *peer = link_peer_find(links, node_of(to));
    if (peer == NULL) return NULL;
    struct link_out *out = &peer->out[class];
    bool usable =
        out->state == OUT_UP && out->peer_id == to && !out->conn->closing && !links->closing;
    return usable ? out : NULL;
}

static size_t out_room(const struct links *links, const struct link_out *out)
{
    /* Frame and item headers, plus some slack. */
    const size_t overhead = 64;
    size_t backlog = env_conn_backlog(links->env, out->conn->conn) + overhead;
    if (backlog >= LINK_BACKLOG_BYTES_MAX) return 0;
    size_t room = LINK_BACKLOG_BYTES_MAX - backlog;
    return room < LINK_ITEM_BYTES_MAX ? room : LINK_ITEM_BYTES_MAX;
}

size_t links_room(struct links *links, uint64_t to, enum link_class class)
{
    const struct link_out *out = out_find(links, to, class);
    return out == NULL ? 0 : out_room(links, out);
}

static struct buf *item_begin(struct links *links, struct buf *buf, uint8_t kind)
{
    CHECK(links->sending.open == NULL);
    CHECK(kind < LINK_ITEM_LAST);
    buf_u8(buf, kind);
    buf_u32(buf, 0);
    links->sending.open = buf;
    links->sending.item_at = buf->len;
    return buf;
}

struct buf *links_begin(struct links *links, uint64_t to, enum link_class class, uint8_t kind)
{
    struct link_out *out = out_find(links, to, class);
    if (out == NULL || out_room(links, out) == 0) return NULL;
    return item_begin(links, send_frame(links, out), kind);
}

struct buf *links_lazy_begin(struct links *links, uint64_t to, uint8_t kind)
{
    struct link_out *out = out_find(links, to, LINK_MESSAGES);
    if (out == NULL || out_room(links, out) == 0) return NULL;
    if (out->sending.lazy.len > LAZY_BYTES) link_send_lazy(links, out);
    return item_begin(links, &out->sending.lazy, kind);
}

void links_end(struct links *links)
{
    struct buf *buf = links->sending.open;
    CHECK(buf != NULL);
    CHECK(buf->len >= links->sending.item_at);
    size_t bytes = buf->len - links->sending.item_at;
    CHECK(bytes <= LINK_ITEM_BYTES_MAX);
    put_u32(buf->data + links->sending.item_at - 4, (uint32_t)bytes);
    if (links->sending.queue != NULL)
        link_queue_added(links->sending.queue, LINK_ITEM_HEAD_BYTES + bytes);
    links->sending.queue = NULL;
    links->sending.open = NULL;
}

bool links_send(struct links *links, uint64_t to, enum link_class class, uint8_t kind,
                struct slice bytes)
{
    if (links_room(links, to, class) < bytes.len) return false;
    struct buf *buf = links_begin(links, to, class, kind);
    if (buf == NULL) return false;
    buf_put(buf, bytes.data, bytes.len);
    links_end(links);
    return true;
}

/* ---- non-urgent items, which are queued ---- */

size_t links_patient_room(struct links *links, uint64_t to)
{
    const struct link_out *out = out_find(links, to, LINK_MESSAGES);
    if (out == NULL) return 0;
    size_t room = out_room(links, out), waiting = out->sending.patient.bytes;
    if (waiting >= LINK_BACKLOG_BYTES_MAX) return 0;
    size_t left = LINK_BACKLOG_BYTES_MAX - waiting;
    return left < room ? left : room;
}

static struct buf *queued_begin(struct links *links, uint64_t to, uint16_t lane, uint8_t kind,
                                bool deferred)
{
    struct link_out *out = out_find(links, to, LINK_MESSAGES);
    if (out == NULL || links_patient_room(links, to) == 0) return NULL;
    struct link_sending *sending = &out->sending;
    sending->deferred = deferred && (sending->deferred || sending->patient.bytes == 0) &&
                        sending->patient.bytes < LAZY_BYTES;
    if (!sending->deferred) links_defer(links, out->peer);
    links->sending.queue = &sending->patient;
    return item_begin(links, link_queue_add(links->sending.queue, lane), kind);
}

struct buf *links_patient_begin(struct links *links, uint64_t to, uint16_t lane, uint8_t kind)
{
    return queued_begin(links, to, lane, kind, false);
}

struct buf *links_deferred_begin(struct links *links, uint64_t to, uint16_t lane, uint8_t kind)
{
    return queued_begin(links, to, lane, kind, true);
}

bool links_clogged(const struct links *links, uint64_t to)
{
    const struct link_out *out = out_find(links, to, LINK_MESSAGES);
    return out != NULL && env_conn_backlog(links->env, out->conn->conn) > 0;
}

/* Send the next item, or one piece of it if it is large. */
static void queued_send_next(struct links *links, struct link_out *out)
{
    struct link_sending *sending = &out->sending;
    const uint8_t *item = link_queue_front(&sending->patient).data;
    const uint8_t *bytes = item + LINK_ITEM_HEAD_BYTES + sending->piece_at;
    size_t all = get_u32(item + 1), left = all - sending->piece_at;
    CHECK(sending->piece_at <= all);
    bool last = left <= LINK_PIECE_BYTES;
    size_t some = last ? left : LINK_PIECE_BYTES;
    struct buf *buf = send_frame(links, out);
    buf_u8(buf, !last                   ? LINK_ITEM_PIECE
                : sending->piece_at > 0 ? item[0] | LINK_ITEM_LAST
                                        : item[0]);
    buf_u32(buf, (uint32_t)some);
    buf_put(buf, bytes, some);
    sending->piece_at = last ? 0 : sending->piece_at + some;
    if (last) link_queue_pop(&sending->patient);
}

void link_send_patient(struct links *links, struct link_out *out)
{
    while (out->sending.patient.bytes > 0 && !out->sending.deferred &&
           env_conn_backlog(links->env, out->conn->conn) <= LINK_PROMPT_BYTES)
        queued_send_next(links, out);
}

void link_send_flush(struct links *links, struct link_out *out)
{
    if (out->conn != NULL && !out->conn->closing) link_send_patient(links, out);
    if (out->sending.frame_at != NO_FRAME)
        send_frame_end(links, &out->sending, env_conn_out(links->env, out->conn->conn));
}
