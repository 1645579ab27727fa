/* raft/node/links_in.c -- the connections that peers make: greetings, refusals, items; see links.h.
 *
 * Happy path: HELLO -> WELCOME, and the peer's address is asked which node is there -> the same
 * start answers: the caller is believed, and takes the place of the peer's connection before.
 *
 *     NEW -> WAITING -> BELIEVED        NEW -> STRANGER        NEW -> RELAYED
 *
 * Failure modes: another start answers, or nothing does within LINK_OPEN_MS: refused, and tried
 * again by the peer. Until this node has met the others, items wait unread. */
#include <stdio.h>

#include "log/base/mutant.h"
#include "raft/node/links_impl.h"
#include "raft/wire/identity.h"

static void caller_move(struct link_caller *caller, enum link_caller_state state)
{
    static const bool allowed[CALLER_STATES][CALLER_STATES] = {
        [CALLER_NEW] = {[CALLER_WAITING] = true, [CALLER_STRANGER] = true, [CALLER_RELAYED] = true},
        [CALLER_WAITING] = {[CALLER_BELIEVED] = true},
    };
    CHECK(allowed[caller->state][state]);
    caller->state = state;
}

static void in_refuse_for(struct link_conn *c, const char *reason, struct link_refused refusal)
{
    struct links *links = c->links;
    uint64_t now_ms = env_now_ms(links->env);
    links->accepting.refused_count++;
    if (links->accepting.refusal_ms == 0 ||
        now_ms - links->accepting.refusal_ms >= REFUSAL_LOG_MS) {
        links->accepting.refusal_ms = now_ms;
        diag_warn(links->diag, "links", "peer connection refused from=%s reason=\"%s\"",
                  env_conn_peer(links->env, c->conn), reason);
    }
    struct buf *out = env_conn_out(links->env, c->conn);
    size_t at = frame_begin(out, LINK_REFUSED);
    refusal.reason = slice_str(reason);
    link_refused_encode(&refusal, out);
    frame_end(out, at);
}

static void in_refuse(struct link_conn *c, const char *reason)
{
    in_refuse_for(c, reason, (struct link_refused){0});
}

/* WELCOME or REPLACED. */
static void frame_say_id(struct buf *out, enum link_frame kind, uint64_t id)
{
    size_t at = frame_begin(out, (uint8_t)kind);
    link_welcome_encode(&(struct link_welcome){id}, out);
    frame_end(out, at);
}

static const char in_older[] = "a newer connection from the same node has replaced this one";

/* Why this HELLO is refused; NULL: it is not. text: memory for the reason. */
static const char *in_objection(struct links *links, const struct link_hello *hello, char *text,
                                size_t text_bytes)
{
    if (hello->cluster != links->self.cluster) {
        snprintf(text, text_bytes,
                 "the connecting node belongs to cluster %016llx, but the receiving node belongs "
                 "to %016llx",
                 (unsigned long long)hello->cluster, (unsigned long long)links->self.cluster);
        return text;
    }
    if (hello->to != node_of(links->self.id)) {
        snprintf(text, text_bytes, "the connecting node expected node %u, but reached node %u",
                 (unsigned)hello->to, (unsigned)node_of(links->self.id));
        return text;
    }
    const struct link_peer *peer = link_peer_find(links, node_of(hello->from));
    if (peer == NULL) return "the connecting node is not in this cluster's map";
    unsigned level = *links->self.level;
    if (hello->level > links->self.level_max) {
        snprintf(text, text_bytes,
                 "the connecting node is at cluster level %u, but the receiving node supports only "
                 "up to level %u",
                 (unsigned)hello->level, links->self.level_max);
        return text;
    }
    if (hello->level_max < level) {
        snprintf(text, text_bytes,
                 "the cluster needs level %u, which the connecting node does not support", level);
        return text;
    }
    const struct link_in *in = &peer->in[hello->class];
    return hello->start == in->start && hello->count <= in->count ? in_older : NULL;
}

/* Refuse a node that has forgotten, and tell it why. False: it has not, as far as is known here. */
static bool in_forgotten(struct link_conn *c, const struct link_hello *hello)
{
    char text[LINK_REASON_BYTES_MAX / 2];
    struct seen_place last;
    if (!seen_beyond(c->links->seen, hello->from, hello->start, hello->boot, &last)) return false;
    snprintf(
        text, sizeof text,
        "restored from an older copy: the log ends before batch %llu, but had reached batch %llu",
        (unsigned long long)hello->boot, (unsigned long long)last.batch);
    in_refuse_for(c, text, (struct link_refused){.beyond = last.batch});
    return true;
}

/* Refuse the node if its cluster is superseded, whichever node it expected to reach here. */
static bool in_superseded(struct link_conn *c, const struct link_hello *hello)
{
    const struct links_handlers *handlers = &c->links->handlers;
    char text[LINK_REASON_BYTES_MAX / 2];
    if (handlers->successor_of == NULL) return false;
    struct link_successor successor = handlers->successor_of(handlers->arg, hello);
    if (successor.cluster == 0) return false;
    snprintf(text, sizeof text,
             "node %u belongs to cluster %016llx, which was superseded by %016llx",
             (unsigned)node_of(hello->from), (unsigned long long)hello->cluster,
             (unsigned long long)successor.cluster);
    in_refuse_for(c, text, (struct link_refused){.successor = successor});
    return true;
}

/* An earlier start of a healthy node also looks as if it had forgotten, so a start that took part
 * is reported only if it is the one that answers at the peer's address. */
static void voter_report(struct links *links, struct link_peer *peer)
{
    if (peer->forgetful_start == 0 || peer->forgetful_start != peer->target.start) return;
    peer->forgetful_start = 0;
    if (links->handlers.forgetful_voted != NULL)
        links->handlers.forgetful_voted(links->handlers.arg, node_of(peer->who.id));
}

/* Tell a node that a later incarnation has its place. False: none has. */
static bool in_replaced(struct link_conn *c, const struct link_hello *hello)
{
    struct links *links = c->links;
    const struct link_peer *peer = link_peer_find(links, node_of(hello->from));
    if (hello->cluster != links->self.cluster || peer == NULL || hello->from >= peer->who.id)
        return false;
    links->accepting.refused_count++;
    frame_say_id(env_conn_out(links->env, c->conn), LINK_REPLACED, peer->who.id);
    return true;
}

/* Exchange maps with a node that is not in ours. False: it is. */
static bool in_stranger(struct link_conn *c, const struct link_hello *hello)
{
    const struct links *links = c->links;
    const struct links_self *self = &links->self;
    uint8_t node = node_of(hello->from);
    if (hello->cluster != self->cluster || hello->to != node_of(self->id)) return false;
    if (node == node_of(self->id) || link_peer_find(links, node) != NULL) return false;
    caller_move(&c->caller, CALLER_STRANGER);
    link_conn_say_map(c);
    return true;
}

static void alive_say(struct link_conn *c)
{
    const struct links *links = c->links;
    const struct links_self *self = &links->self;
    c->caller.owes_alive = false;
    c->caller.alive_ms = env_now_ms(links->env);
    struct buf *out = env_conn_out(links->env, c->conn);
    size_t at = frame_begin(out, LINK_ALIVE);
    struct link_alive alive = {(uint16_t)self->level_max, self->boot, self->start,
                               c->caller.state == CALLER_BELIEVED};
    link_alive_encode(&alive, out);
    frame_end(out, at);
}

/* ---- which node it is ---- */

static void in_believe(struct link_conn *c)
{
    struct links *links = c->links;
    const struct link_hello *hello = &c->caller.hello;
    struct link_in *in = &link_peer_find(links, node_of(hello->from))->in[hello->class];
    if (in->conn != NULL) link_conn_close(in->conn);
    *in = (struct link_in){.conn = c,
                           .from = hello->from,
                           .boot = hello->boot,
                           .start = hello->start,
                           .count = hello->count};
    caller_move(&c->caller, CALLER_BELIEVED);
    CHECK(links->accepting.greetings > 0);
    links->accepting.greetings--;
    struct seen_place place = {hello->from, hello->start, hello->boot - 1};
    seen_note(links->seen, &place, true);
    if (links_met(links)) env_conn_hold(links->env, c->conn, false);
    alive_say(c);
}

static void in_drop(struct link_conn *c, const char *reason)
{
    in_refuse(c, reason);
    link_conn_close(c);
}

/* Believe a caller that waits, refuse it, or let it wait on. */
static void in_judge(struct link_conn *c)
{
    const struct link_hello *hello = &c->caller.hello;
    const struct link_peer *peer = link_peer_find(c->links, node_of(hello->from));
    const struct link_in *in = &peer->in[hello->class];
    bool answered = peer->target.answers > c->caller.answers;
    char text[LINK_REASON_BYTES_MAX];
    if (hello->start == in->start && hello->count <= in->count) {
        in_drop(c, in_older);
    } else if (peer->target.start == hello->start || MUTANT(copy_believed)) {
        in_believe(c);
    } else if (answered) {
        snprintf(text, sizeof text,
                 "a different process responds as node %u at %s:%u, its address in the cluster map",
                 (unsigned)node_of(hello->from), peer->who.address.host,
                 (unsigned)peer->who.address.port);
        in_drop(c, text);
    }
}

static bool in_waits(const struct link_conn *c)
{
    return c->out == NULL && c->caller.state == CALLER_WAITING && !c->closing;
}

void link_in_answered(struct links *links, struct link_peer *peer)
{
    voter_report(links, peer);
    for (struct link_conn *c = links->conns; c != NULL; c = c->next)
        if (in_waits(c) && node_of(c->caller.hello.from) == node_of(peer->who.id)) in_judge(c);
}

void link_in_dismiss(struct links *links, uint8_t node)
{
    for (struct link_conn *c = links->conns; c != NULL; c = c->next)
        if (c->out == NULL && node_of(c->caller.hello.from) == node) link_conn_close(c);
}

static void in_time_out(struct link_conn *c)
{
    char text[LINK_REASON_BYTES_MAX];
    if (in_waits(c)) {
        uint8_t node = node_of(c->caller.hello.from);
        const struct link_peer *peer = link_peer_find(c->links, node);
        snprintf(text, sizeof text,
                 "no response from %s:%u, the address of node %u in the cluster map",
                 peer->who.address.host, (unsigned)peer->who.address.port, (unsigned)node);
        in_refuse(c, text);
    }
    link_conn_close(c);
}

void link_in_tick(struct link_conn *c, uint64_t now_ms)
{
    const struct link_caller *caller = &c->caller;
    bool believed = caller->state == CALLER_BELIEVED;
    if (c->closing) return;
    if (!believed && now_ms - caller->since_ms > LINK_OPEN_MS) {
        in_time_out(c);
        return;
    }
    /* A peer that waits until we take part must hear that we are alive. */
    bool owes = caller->owes_alive || (believed && !links_met(c->links));
    if (owes && now_ms - caller->alive_ms >= LINK_ALIVE_MS) alive_say(c);
}

void link_in_met(struct links *links)
{
    for (struct link_conn *c = links->conns; c != NULL; c = c->next)
        if (c->out == NULL && c->caller.state == CALLER_BELIEVED && !c->closing)
            env_conn_hold(links->env, c->conn, false);
}

static int in_hello(struct link_conn *c, struct slice body)
{
    struct links *links = c->links;
    struct link_hello hello;
    int err = link_hello_decode(body, &hello);
    char text[LINK_REASON_BYTES_MAX];
    if (err == ERR_VERSION) in_refuse(c, "incompatible version of the peer protocol");
    if (err != 0) return err;
    const char *objection = link_conn_impostor(c, node_of(hello.from), text);
    if (objection != NULL) {
        in_refuse(c, objection);
        return ERR_FOREIGN;
    }
    if (in_superseded(c, &hello) || in_replaced(c, &hello)) return ERR_FOREIGN;
    if (in_stranger(c, &hello)) return 0;
    /* This comes last, so that a node that was replaced or removed still learns of it. */
    if (link_conn_is_revoked(c)) {
        in_refuse(c, "the certificate of the connecting node was revoked");
        return ERR_FOREIGN;
    }
    struct link_peer *peer = link_peer_find(links, node_of(hello.from));
    if (peer != NULL && hello.cluster == links->self.cluster) {
        link_out_there(links, peer);
        /* Before its level: a folder of the past may be of a lower one, and must hear why. */
        if (in_forgotten(c, &hello)) {
            if (hello.met) peer->forgetful_start = hello.start;
            voter_report(links, peer);
            return ERR_FOREIGN;
        }
    }
    objection = in_objection(links, &hello, text, sizeof text);
    if (objection != NULL) {
        in_refuse(c, objection);
        return ERR_FOREIGN;
    }
    c->caller.hello = hello;
    c->caller.answers = peer->target.answers;
    caller_move(&c->caller, CALLER_WAITING);
    env_conn_hold(links->env, c->conn, true);
    frame_say_id(env_conn_out(links->env, c->conn), LINK_WELCOME, links->self.id);
    alive_say(c);
    in_judge(c);
    if (in_waits(c)) link_out_ask(links, peer);
    return 0;
}

/* ---- clients that a peer relays ---- */

bool links_relay(const struct links *links, struct link_relay *relay, struct env_address *address)
{
    if (links->closing) return false;
    if (links_peer_id(links, relay->to) == 0) return false;
    relay->cluster = links->self.cluster;
    relay->from = links->self.id;
    relay->start = links->self.start;
    *address = link_peer_find(links, relay->to)->who.address;
    return true;
}

/* The peer vouches for the client's role, so it must be the process whose link is trusted. */
static bool in_may_relay(const struct links *links, const struct link_relay *relay)
{
    const struct link_peer *peer = link_peer_find(links, node_of(relay->from));
    if (peer == NULL || relay->cluster != links->self.cluster) return false;
    const struct link_in *in = &peer->in[LINK_MESSAGES];
    return relay->to == node_of(links->self.id) && in->conn != NULL && in->from == relay->from &&
           in->start == relay->start;
}

/* Never returns 0: no further frame of this connection is read here. */
static int in_relay(struct link_conn *c, struct slice body)
{
    struct links *links = c->links;
    struct link_relay relay;
    char text[LINK_REASON_BYTES_MAX];
    int err = link_relay_decode(body, &relay);
    if (err != 0) return err;
    if (link_conn_impostor(c, node_of(relay.from), text) != NULL || link_conn_is_revoked(c) ||
        !in_may_relay(links, &relay) || links->handlers.relayed == NULL ||
        !links->handlers.relayed(links->handlers.arg, c->conn, &relay)) {
        links->accepting.refused_count++;
        return ERR_FOREIGN;
    }
    caller_move(&c->caller, CALLER_RELAYED);
    uint64_t now_ms = env_now_ms(links->env), *logged_ms = &links->accepting.relayed_ms;
    if (*logged_ms != 0 && now_ms - *logged_ms < REFUSAL_LOG_MS) return ERR_CLOSED;
    *logged_ms = now_ms;
    diag_warn(links->diag, "links", "a client cannot reach this node directly client=%.*s via=%u",
              (int)relay.client.len, (const char *)relay.client.data,
              (unsigned)node_of(relay.from));
    return ERR_CLOSED;
}

/* ---- items ---- */

/* How far logs were seen: a node that is connected here may turn out to have forgotten. */
static int in_places(struct link_conn *c, struct slice bytes)
{
    struct links *links = c->links;
    uint64_t from = c->caller.hello.from;
    struct reader r = reader_of(bytes);
    while (reader_left(&r) > 0) {
        struct seen_place place;
        place.id = read_u64(&r);
        place.start = read_u64(&r);
        place.batch = read_u64(&r);
        if (r.failed) return ERR_CORRUPT;
        if (link_peer_find(links, node_of(place.id)) == NULL) continue; /* Ours, or a stranger's. */
        seen_note(links->seen, &place, place.id == from);
        for (int class = 0; place.id != from && class < LINK_CLASSES; class ++) {
            const struct link_in *in = &link_peer_find(links, node_of(place.id))->in[class];
            if (in->conn == NULL || in->conn->closing) continue;
            /* This may be left over from an earlier start. One that is alive connects again, and
             * is refused then. */
            struct seen_place last;
            if (seen_beyond(links->seen, in->from, in->start, in->boot, &last))
                link_conn_close(in->conn);
        }
    }
    return 0;
}

/* An item, or a piece of one. */
static int in_item(struct link_conn *c, uint8_t kind, struct slice bytes)
{
    const struct links_handlers *handlers = &c->links->handlers;
    const struct link_hello *hello = &c->caller.hello;
    struct buf *pieces = &c->caller.pieces;
    const uint8_t kinds = LINK_ITEM_LAST - 1;
    if (kind == LINK_ITEM_PLACES) return in_places(c, bytes);
    if (kind <= kinds) {
        handlers->received(handlers->arg, hello->from, hello->class, kind, bytes);
        return 0;
    }
    if (pieces->len + bytes.len > LINK_ITEM_BYTES_MAX) return ERR_CORRUPT;
    buf_put(pieces, bytes.data, bytes.len);
    if (kind == LINK_ITEM_PIECE) return 0;
    struct buf whole = *pieces;
    *pieces = (struct buf){0};
    handlers->received(handlers->arg, hello->from, hello->class, kind & kinds, buf_bytes(&whole));
    buf_free(&whole);
    return 0;
}

static int in_items(struct link_conn *c, struct slice body)
{
    const struct links *links = c->links;
    uint64_t from = c->caller.hello.from;
    struct link_heard *heard = &link_peer_find(links, node_of(from))->heard;
    struct reader r;
    struct link_state state;
    int err = link_items_open(body, &state, &r);
    if (err != 0) return err;
    *heard = (struct link_heard){.from = from, .ms = env_passed_ms(links->env), .state = state};
    c->caller.owes_alive = true;
    uint8_t kind;
    struct slice bytes;
    while (err == 0 && !c->closing && !links->closing && link_item_next(&r, &kind, &bytes))
        err = in_item(c, kind, bytes);
    return r.failed ? ERR_CORRUPT : err;
}

bool links_heard(const struct links *links, uint64_t from, int64_t *wall_ms, uint8_t *flags)
{
    const struct link_peer *peer = link_peer_find(links, node_of(from));
    if (peer == NULL || peer->heard.ms == 0 || peer->heard.from != from) return false;
    uint64_t ago_ms = env_passed_ms(links->env) - peer->heard.ms;
    if (ago_ms > LINK_CLOCK_MS_MAX) return false;
    *wall_ms = peer->heard.state.wall_ms + (int64_t)ago_ms;
    *flags = peer->heard.state.flags;
    return true;
}

/* ---- the connection ---- */

static int in_frame(void *arg, uint8_t kind, struct slice body)
{
    struct link_conn *c = arg;
    if (c->closing) return ERR_CLOSED;
    switch (c->caller.state) {
        case CALLER_NEW:
            if (kind == LINK_RELAY) return in_relay(c, body);
            return kind == LINK_HELLO ? in_hello(c, body) : ERR_CORRUPT;
        case CALLER_BELIEVED:
            return kind == LINK_ITEMS ? in_items(c, body) : ERR_CORRUPT;
        case CALLER_STRANGER:
            if (kind != LINK_MAP) return ERR_CORRUPT;
            if (!link_conn_is_revoked(c))
                c->links->handlers.map_heard(c->links->handlers.arg, body);
            return ERR_FOREIGN;
        default:
            return ERR_CORRUPT;
    }
}

static void in_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct link_conn *c = arg;
    const struct links *links = c->links;
    /* A connection gets no memory before HELLO. */
    static const size_t BODY_MAX[CALLER_STATES] = {[CALLER_NEW] = LINK_HELLO_BODY_MAX,
                                                   [CALLER_WAITING] = LINK_HELLO_BODY_MAX,
                                                   [CALLER_BELIEVED] = FRAME_BYTES_MAX,
                                                   [CALLER_STRANGER] = IDENTITY_MAP_BYTES_MAX};
    int err = link_conn_feed(c, bytes, BODY_MAX[c->caller.state], in_frame);
    if (c->caller.state == CALLER_RELAYED) {
        link_conn_closed(conn, c, 0); /* Forgets it, and leaves it open. */
        return;
    }
    if (err == 0 || c->closing) return;
    if (c->caller.state == CALLER_BELIEVED)
        diag_warn(links->diag, "links", "connection closed from=%u reason=\"%s\"",
                  (unsigned)node_of(c->caller.hello.from), err_text(err));
    else if (err != ERR_FOREIGN && err != ERR_VERSION)
        in_refuse(c, "invalid handshake");
    link_conn_close(c);
}

void link_in_closed(struct link_conn *c)
{
    struct links *links = c->links;
    const struct link_hello *hello = &c->caller.hello;
    if (c->caller.state != CALLER_BELIEVED) {
        CHECK(links->accepting.greetings > 0);
        links->accepting.greetings--;
        return;
    }
    struct link_peer *peer = link_peer_find(links, node_of(hello->from));
    if (peer != NULL && peer->in[hello->class].conn == c) peer->in[hello->class].conn = NULL;
}

void link_in_free(struct link_conn *c)
{
    buf_free(&c->caller.pieces);
}

static const struct env_conn_ops in_ops = {.received = in_received, .closed = link_conn_closed};

void link_in_accepted(void *arg, struct env_conn *conn)
{
    struct links *links = arg;
    if (links->accepting.greetings >= LINK_GREETINGS_MAX) {
        env_conn_close(links->env, conn);
        return;
    }
    struct link_conn *c = link_conn_add(links, NULL);
    c->conn = conn;
    c->caller.since_ms = env_now_ms(links->env);
    links->accepting.greetings++;
    env_conn_accept(links->env, conn, &in_ops, c);
}
