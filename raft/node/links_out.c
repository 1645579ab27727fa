/* raft/node/links_out.c -- the connections that this node makes to its peers; see links.h.
 *
 * We connect and send HELLO. The peer identifies itself with WELCOME. It then sends ALIVE, which
 * gives its supported cluster level. After a startup, we also wait for the peers to accept this
 * node (links_met) before we send items.
 *
 *     DOWN -> DIALING -> GREETING -> GREETED -> UP
 *
 * A connection that ends goes to DOWN from any state.
 *
 * Failure modes:
 * - The peer does not respond. We retry with a backoff of up to LINK_BACKOFF_MS_MAX.
 * - The peer refuses the connection (REFUSED), which both nodes log.
 * - The peer says that this node was replaced (REPLACED), or is not in its cluster map (MAP).
 * - The peer is silent for LINK_SILENT_MS, or DNS is slow.
 * - A connection attempt hangs because it began while the peer's machine was off. We restart it. */
#include "raft/node/links_impl.h"
#include "raft/wire/identity.h"

enum { LINK_LOOKUP_MS = 1000 }; /* DNS lookups that take longer than this are logged. */

static void out_move(struct link_out *out, enum link_out_state state)
{
    static const bool allowed[OUT_STATES][OUT_STATES] = {
        [OUT_DOWN] = {[OUT_DIALING] = true},
        [OUT_DIALING] = {[OUT_DOWN] = true, [OUT_GREETING] = true},
        [OUT_GREETING] = {[OUT_DOWN] = true, [OUT_GREETED] = true},
        [OUT_GREETED] = {[OUT_DOWN] = true, [OUT_UP] = true},
        [OUT_UP] = {[OUT_DOWN] = true},
    };
    CHECK(allowed[out->state][state]);
    out->state = state;
}

void link_out_init(struct link_peer *peer)
{
    for (int class = 0; class < LINK_CLASSES; class ++) {
        struct link_out *out = &peer->out[class];
        *out = (struct link_out){
            .peer = peer, .class = (enum link_class) class, .backoff_ms = LINK_BACKOFF_MS_MIN};
        link_send_reset(&out->sending);
    }
}

void link_out_free(struct link_peer *peer)
{
    for (int class = 0; class < LINK_CLASSES; class ++)
        link_send_reset(&peer->out[class].sending);
}

void link_out_placed(struct link_peer *peer)
{
    for (int class = 0; class < LINK_CLASSES; class ++) {
        struct link_out *out = &peer->out[class];
        out->peer = peer;
        if (out->conn != NULL) out->conn->out = out;
    }
}

/* ---- links coming up and going down ---- */

/* Bring the link up if the cluster has accepted this node (links_met), and the peer has reported
 * which cluster level it supports. */
static void out_open(struct links *links, struct link_out *out)
{
    if (!links_met(links) || out->state != OUT_GREETED) return;
    if (out->said.level == 0 || out->conn->closing) return;
    out_move(out, OUT_UP);
    if (out->class == LINK_MESSAGES)
        diag_info(links->diag, "links", "connected peer=%u", (unsigned)node_of(out->peer->who.id));
    links->handlers.up(links->handlers.arg, out->peer_id, out->class, true);
}

void link_out_met(struct links *links)
{
    for (unsigned i = 0; i < links->peers_count; i++)
        for (int class = 0; class < LINK_CLASSES; class ++)
            out_open(links, &links->peers[i].out[class]);
}

/* Log a connection failure, unless the reason is the same as last time. */
static void out_failed(const struct links *links, struct link_peer *peer, int err)
{
    if (err == 0 || err == peer->target.down_err) return;
    peer->target.down_err = err;
    diag_warn(links->diag, "links", "cannot connect peer=%u address=%s:%u reason=\"%s\"",
              (unsigned)node_of(peer->who.id), peer->who.address.host,
              (unsigned)peer->who.address.port, err_text(err));
}

static void out_lost(const struct links *links, struct link_peer *peer, int err)
{
    diag_warn(links->diag, "links", "connection lost peer=%u reason=\"%s\"",
              (unsigned)node_of(peer->who.id), err_text(err));
    /* Close an idle bulk link too. It would not notice that the peer is gone, and would lose the
     * first item after the peer returns. */
    const struct link_out *bulk = &peer->out[LINK_BULK];
    if (bulk->conn != NULL && bulk->sending.unanswered_ms == 0) link_conn_close(bulk->conn);
}

void link_out_closed(struct link_conn *c, int err)
{
    struct links *links = c->links;
    struct link_out *out = c->out;
    enum link_out_state before = out->state;
    uint64_t peer_id = out->peer_id;
    CHECK(out->conn == c);
    out_move(out, OUT_DOWN);
    out->conn = NULL;
    out->peer_id = 0;
    out->said = (struct link_alive){0};
    link_send_reset(&out->sending);
    uint32_t limit_ms = out->peer->who.distant ? LINK_BACKOFF_MS_DISTANT : LINK_BACKOFF_MS_MAX;
    if (out->backoff_ms > limit_ms) out->backoff_ms = limit_ms;
    out->retry_ms = env_now_ms(links->env) + out->backoff_ms;
    out->backoff_ms *= 2;
    if (links->closing) return;
    if (before == OUT_DIALING && out->class == LINK_MESSAGES) out_failed(links, out->peer, err);
    if (before != OUT_UP) return;
    if (out->class == LINK_MESSAGES) out_lost(links, out->peer, err);
    links->handlers.up(links->handlers.arg, peer_id, out->class, false);
}

/* ---- peer responses ---- */

static void out_log_refusal(struct links *links, struct link_peer *peer, const char *what,
                            struct slice reason)
{
    uint64_t now_ms = env_now_ms(links->env);
    links->dialing.refused_count++;
    if (peer->target.refusal_ms != 0 && now_ms - peer->target.refusal_ms < REFUSAL_LOG_MS) return;
    peer->target.refusal_ms = now_ms;
    diag_error(links->diag, "links", "%s peer=%u reason=\"%.*s\"", what,
               (unsigned)node_of(peer->who.id), (int)reason.len, (const char *)reason.data);
}

static int out_welcomed(struct link_conn *c, struct slice body)
{
    struct link_welcome welcome;
    int err = link_welcome_decode(body, &welcome);
    if (err != 0) return err;
    struct link_out *out = c->out;
    struct link_peer *peer = out->peer;
    char text[LINK_REASON_BYTES_MAX];
    if (out->state != OUT_GREETING || node_of(welcome.from) != node_of(peer->who.id))
        return ERR_CORRUPT;
    const char *objection = link_conn_impostor(c, node_of(welcome.from), text);
    if (objection != NULL) {
        out->backoff_ms = LINK_BACKOFF_MS_MAX;
        out_log_refusal(c->links, peer, "not connected to", slice_str(objection));
        return ERR_FOREIGN;
    }
    /* Reject a replaced incarnation of the peer. It is told the reason when it connects to us. */
    if (welcome.from < peer->who.id) {
        out->backoff_ms = LINK_BACKOFF_MS_MAX;
        return ERR_FOREIGN;
    }
    out_move(out, OUT_GREETED);
    out->peer_id = welcome.from;
    out->backoff_ms = LINK_BACKOFF_MS_MIN;
    peer->target.down_err = 0;
    return 0;
}

static int out_refused(struct link_conn *c, struct slice body)
{
    struct link_refused said;
    int err = link_refused_decode(body, &said);
    if (err != 0) return err;
    struct links *links = c->links;
    struct link_peer *peer = c->out->peer;
    c->out->backoff_ms = LINK_BACKOFF_MS_MAX;
    out_log_refusal(links, peer, "refused by", said.reason);
    /* TLS has checked that the sender has a node's certificate. Its number does not matter, because
     * the successor may use another one at this address. */
    if (said.successor.cluster != 0 && links->handlers.superseded != NULL)
        links->handlers.superseded(links->handlers.arg, said.successor);
    else if (said.beyond != 0 && links_forget(links))
        links->handlers.forgotten(links->handlers.arg, node_of(peer->who.id), said.beyond);
    return ERR_CLOSED;
}

static int out_replaced(struct link_conn *c, struct slice body)
{
    struct link_welcome now;
    int err = link_welcome_decode(body, &now);
    if (err != 0) return err;
    struct links *links = c->links;
    uint64_t self = links->self.id;
    if (node_of(now.from) != node_of(self) || now.from <= self) return ERR_CORRUPT;
    c->out->backoff_ms = LINK_BACKOFF_MS_MAX;
    links->handlers.replaced(links->handlers.arg, now.from);
    return ERR_CLOSED;
}

/* Exchange cluster maps with a peer whose map lacks this node. Send our map first, because adopting
 * the peer's map may remove that peer from our links. */
static int out_unknown(struct link_conn *c, struct slice map)
{
    const struct links_handlers *handlers = &c->links->handlers;
    char text[LINK_REASON_BYTES_MAX];
    if (c->out->state != OUT_GREETING) return ERR_CORRUPT;
    if (link_conn_impostor(c, node_of(c->out->peer->who.id), text) != NULL) return ERR_FOREIGN;
    link_conn_say_map(c);
    handlers->map_heard(handlers->arg, map);
    return ERR_CLOSED;
}

static int out_alive(struct link_conn *c, struct slice body)
{
    struct links *links = c->links;
    struct link_out *out = c->out;
    struct link_peer *peer = out->peer;
    if (out->state < OUT_GREETED) return ERR_CORRUPT;
    int err = link_alive_decode(body, &out->said);
    if (err != 0) return err;
    if (out->class == LINK_MESSAGES) {
        peer->target.start = out->said.start;
        peer->target.answers++;
        link_in_answered(links, peer);
        links_meet(links);
    }
    struct seen_place last;
    if (out->said.start != 0 &&
        seen_beyond(links->seen, out->peer_id, out->said.start, out->said.boot, &last)) {
        /* Reject a peer that was restored from an older copy of its data. It is told the reason
         * when it connects to us. */
        out->backoff_ms = LINK_BACKOFF_MS_MAX;
        return ERR_FOREIGN;
    }
    out_open(links, out);
    return 0;
}

static int out_frame(void *arg, uint8_t kind, struct slice body)
{
    struct link_conn *c = arg;
    if (c->closing) return ERR_CLOSED;
    if (c->out->state < OUT_GREETED && link_conn_is_revoked(c)) {
        c->out->backoff_ms = LINK_BACKOFF_MS_MAX;
        out_log_refusal(c->links, c->out->peer, "not connected to",
                        slice_str("its certificate was revoked"));
        return ERR_FOREIGN;
    }
    link_send_answered(&c->out->sending);
    switch (kind) {
        case LINK_WELCOME:
            return out_welcomed(c, body);
        case LINK_REFUSED:
            return out_refused(c, body);
        case LINK_REPLACED:
            return out_replaced(c, body);
        case LINK_ALIVE:
            return out_alive(c, body);
        case LINK_MAP:
            return out_unknown(c, body);
        default:
            return ERR_CORRUPT;
    }
}

/* ---- the connection ---- */

static void out_opened(struct env_conn *conn, void *arg)
{
    (void)conn;
    struct link_conn *c = arg; /* HELLO was already queued by out_connect. */
    out_move(c->out, OUT_GREETING);
    c->out->since_ms = env_now_ms(c->links->env);
}

static void out_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    (void)conn;
    struct link_conn *c = arg;
    if (link_conn_feed(c, bytes, IDENTITY_MAP_BYTES_MAX, out_frame) != 0) link_conn_close(c);
}

static void out_drained(struct env_conn *conn, void *arg)
{
    (void)conn;
    struct link_conn *c = arg;
    if (!c->closing) link_send_patient(c->links, c->out);
}

static const struct env_conn_ops out_ops = {.opened = out_opened,
                                            .received = out_received,
                                            .drained = out_drained,
                                            .closed = link_conn_closed};

static void out_connect(struct links *links, struct link_out *out)
{
    const struct links_self *self = &links->self;
    const struct link_peer *peer = out->peer;
    struct link_conn *c = link_conn_add(links, out);
    out_move(out, OUT_DIALING);
    out->since_ms = out->dial_ms = env_now_ms(links->env);
    out->slow_told = false;
    c->conn = env_connect(links->env, &peer->who.address, &out_ops, c);
    out->conn = c;
    struct link_hello hello = {.cluster = self->cluster,
                               .from = self->id,
                               .to = node_of(peer->who.id),
                               .class = out->class,
                               .boot = self->boot,
                               .start = self->start,
                               .count = ++links->dialing.count,
                               .level = (uint16_t)*self->level,
                               .level_max = (uint16_t)self->level_max,
                               .met = links_met(links)};
    struct buf *buf = env_conn_out(links->env, c->conn);
    size_t at = frame_begin(buf, LINK_HELLO);
    link_hello_encode(&hello, buf);
    frame_end(buf, at);
}

void link_out_dial(struct links *links, struct link_out *out, uint64_t now_ms)
{
    if (out->state == OUT_DOWN && now_ms >= out->retry_ms) out_connect(links, out);
}

/* ---- timeouts ---- */

/* Keep resetting the connect timer while DNS is resolving, and log a slow lookup. With a dead name
 * server, each lookup takes 5 s. */
static void out_dns_tick(const struct link_conn *c, uint64_t now_ms)
{
    const struct links *links = c->links;
    struct link_out *out = c->out;
    const struct links_peer *who = &out->peer->who;
    if (c->closing || !env_conn_looks_up(links->env, c->conn)) return;
    out->dial_ms = now_ms;
    if (out->slow_told || now_ms - out->since_ms < LINK_LOOKUP_MS) return;
    out->slow_told = true;
    if (out->class == LINK_MESSAGES)
        diag_warn(links->diag, "links", "waiting for a DNS lookup peer=%u host=%s",
                  (unsigned)node_of(who->id), who->address.host);
}

/* Return whether to abandon a pending connection attempt. If the peer has connected to us in the
 * meantime, our attempt probably began while the peer was down. Such an attempt would only time
 * out. */
static bool out_connect_is_stale(const struct link_out *out, uint64_t now_ms)
{
    return out->peer->target.there_ms >= out->dial_ms && now_ms - out->dial_ms > LINK_GREET_MS;
}

void link_out_tick(struct link_conn *c, uint64_t now_ms)
{
    struct link_out *out = c->out;
    if (out->state == OUT_DIALING) {
        out_dns_tick(c, now_ms);
        if (!out_connect_is_stale(out, now_ms)) return;
        out->backoff_ms = LINK_BACKOFF_MS_MIN;
        link_conn_close(c);
        return;
    }
    uint64_t unanswered_ms = out->sending.unanswered_ms;
    bool hello_timed_out = out->state == OUT_GREETING && now_ms - out->since_ms > LINK_OPEN_MS;
    bool silent = unanswered_ms != 0 && now_ms - unanswered_ms > LINK_SILENT_MS;
    if (hello_timed_out || silent) link_conn_close(c);
}

/* ---- peer status and events ---- */

void link_out_moved(struct link_peer *peer)
{
    peer->target.start = 0;
}

unsigned link_out_knows(const struct link_peer *peer)
{
    return peer->out[LINK_MESSAGES].said.level;
}

bool link_out_vouches(const struct link_peer *peer)
{
    const struct link_out *out = &peer->out[LINK_MESSAGES];
    return out->state >= OUT_GREETED && out->said.taken;
}

void link_out_there(struct links *links, struct link_peer *peer)
{
    peer->target.there_ms = env_now_ms(links->env);
    for (int class = 0; class < LINK_CLASSES; class ++)
        if (peer->out[class].state == OUT_DOWN) peer->out[class].retry_ms = peer->target.there_ms;
}

void link_out_ask(struct links *links, struct link_peer *peer)
{
    struct link_out *out = &peer->out[LINK_MESSAGES];
    if (out->state == OUT_DOWN) out_connect(links, out);
    /* Send an empty frame, which makes the peer respond with ALIVE. */
    if (out->state >= OUT_GREETED && !out->conn->closing) link_send_state(links, out);
}

uint64_t links_peer_id(const struct links *links, uint8_t node)
{
    const struct link_peer *peer = link_peer_find(links, node);
    return peer != NULL && peer->out[LINK_MESSAGES].state == OUT_UP
               ? peer->out[LINK_MESSAGES].peer_id
               : 0;
}

bool links_said(const struct links *links, uint8_t node, struct link_alive *out)
{
    const struct link_peer *peer = link_peer_find(links, node);
    if (peer == NULL || link_out_knows(peer) == 0) return false;
    *out = peer->out[LINK_MESSAGES].said;
    return true;
}
