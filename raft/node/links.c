/* raft/node/links.c -- peers, their connections, and the life of both; see links.h.
 *
 * Each tick makes the connections that are missing (links_out.c) and looks at the time-outs of all;
 * accepted ones are links_in.c's. At the end of a turn, what was sent in it is written
 * (links_send.c).
 *
 *     MEETING -> MET, FORGOTTEN        MET -> FORGOTTEN        any -> FENCED
 *
 * Failure modes: a connection that ends is made again; a connection to a peer that moved, was
 * replaced or removed, or runs a build that is too old for the cluster's level is closed.
 * Invariants: a connection is in `conns` until its closed(); links are freed after the last one. */
#include "raft/node/links.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/level.h"
#include "raft/node/links_impl.h"
#include "raft/program/cert.h"

static_assert(NODES_MAX <= 64, "links.unflushed has a bit for each peer");

struct link_peer *link_peer_find(const struct links *links, uint8_t node)
{
    unsigned position = links->positions[node];
    return position == 0 ? NULL : (struct link_peer *)&links->peers[position - 1];
}

/* ---- connections ---- */

struct link_conn *link_conn_add(struct links *links, struct link_out *out)
{
    struct link_conn *c = mem_zero(sizeof *c);
    CHECK(!links->closing);
    c->links = links;
    c->out = out;
    c->next = links->conns;
    links->conns = c;
    return c;
}

static void conn_free(struct link_conn *c)
{
    frame_parser_free(&c->parser);
    if (c->out == NULL) link_in_free(c);
    free(c);
}

int link_conn_feed(struct link_conn *c, struct slice bytes, size_t body_max, frame_cb take)
{
    if (c->closing) return 0;
    c->links->bytes_received += bytes.len;
    return frame_feed(&c->parser, bytes, body_max, take, c);
}

const char *link_conn_impostor(const struct link_conn *c, uint8_t node,
                               char text[LINK_REASON_BYTES_MAX])
{
    const X509 *x509;
    char who[CERT_TEXT_BYTES];
    unsigned number;
    if (!env_conn_certificate(c->links->env, c->conn, &x509)) return NULL;
    if (x509 == NULL) return "the peer does not use TLS, which cluster-tls requires";
    if (cert_role(x509, &number) == CERT_NODE && number == node) return NULL;
    cert_text(x509, who);
    snprintf(text, LINK_REASON_BYTES_MAX,
             "the peer claims to be node %u, but has the certificate of %s", (unsigned)node, who);
    return text;
}

bool link_conn_is_revoked(const struct link_conn *c)
{
    const struct links_handlers *handlers = &c->links->handlers;
    const X509 *x509;
    return handlers->is_revoked != NULL && env_conn_certificate(c->links->env, c->conn, &x509) &&
           x509 != NULL && handlers->is_revoked(handlers->arg, x509);
}

void link_conn_say_map(struct link_conn *c)
{
    const struct links_handlers *handlers = &c->links->handlers;
    struct buf *out = env_conn_out(c->links->env, c->conn);
    size_t at = frame_begin(out, LINK_MAP);
    handlers->map_put(handlers->arg, out);
    frame_end(out, at);
}

void link_conn_close(struct link_conn *c)
{
    if (c->closing) return;
    c->closing = true;
    if (c->out != NULL) link_send_cut(c);
    env_conn_close(c->links->env, c->conn);
}

static void links_free(struct links *links)
{
    env_undefer(links->env, &links->work);
    for (unsigned i = 0; i < links->peers_count; i++)
        link_out_free(&links->peers[i]);
    while (links->conns != NULL) {
        struct link_conn *c = links->conns;
        links->conns = c->next;
        conn_free(c);
    }
    free(links);
}

/* After the last connection: free links, and tell the caller. */
static void links_over(struct links *links)
{
    if (!links->closing || links->conns != NULL) return;
    void (*closed)(void *) = links->closed;
    void *arg = links->closed_arg;
    links_free(links);
    closed(arg);
}

void link_conn_closed(struct env_conn *conn, void *arg, int err)
{
    struct link_conn *c = arg;
    struct links *links = c->links;
    struct link_conn **at = &links->conns;
    CHECK(c->conn == conn);
    while (*at != c)
        at = &(*at)->next;
    *at = c->next;
    if (c->out != NULL)
        link_out_closed(c, err);
    else if (!c->orphan)
        link_in_closed(c);
    conn_free(c);
    links_over(links);
}

/* ---- the end of a turn ---- */

void links_defer(struct links *links, const struct link_peer *peer)
{
    links->unflushed |= (uint64_t)1 << (peer - links->peers);
    env_defer(links->env, &links->work);
}

static void links_work(struct env_task *task)
{
    struct links *links = CONTAINER_OF(task, struct links, work);
    for (unsigned i = 0; i < links->peers_count; i++)
        for (int class = 0; class < LINK_CLASSES && (links->unflushed >> i & 1) != 0; class ++)
            link_send_flush(links, &links->peers[i].out[class]);
    links->unflushed = 0;
    links_over(links);
}

/* ---- taking part, see raft/node/seen.h ---- */

static void links_move(struct links *links, enum links_state state)
{
    static const bool allowed[LINKS_STATES][LINKS_STATES] = {
        [LINKS_MEETING] = {[LINKS_MET] = true, [LINKS_FORGOTTEN] = true},
        [LINKS_MET] = {[LINKS_FORGOTTEN] = true},
    };
    CHECK(state == LINKS_FENCED || allowed[links->state][state]);
    links->state = state;
}

/* All nodes have met; or, after LINK_MEET_MS, a majority of them, or of those that vote: nodes that
 * were added and never came must not keep the others from starting. */
static bool enough_met(const struct links *links)
{
    unsigned met = 1, count = links->peers_count + 1, voters_met = 1, voters_count = 1;
    for (unsigned i = 0; i < links->peers_count; i++)
        if (link_out_vouches(&links->peers[i])) met++;
    if (met == count) return true;
    if (met == 1 || env_now_ms(links->env) - links->created_ms < LINK_MEET_MS) return false;
    if (2 * met > count) return true;
    for (unsigned i = 0; i < links->peers_count; i++) {
        const struct link_peer *peer = &links->peers[i];
        if (!links->handlers.votes(links->handlers.arg, node_of(peer->who.id))) continue;
        voters_count++;
        if (link_out_vouches(peer)) voters_met++;
    }
    return 2 * voters_met > voters_count;
}

uint8_t links_copy_awaits(const struct links *links)
{
    if (links->state != LINKS_MEETING || !seen_is_copy(links->seen)) return 0;
    for (unsigned i = 0; i < links->peers_count; i++) {
        uint8_t node = node_of(links->peers[i].who.id);
        if (!link_out_vouches(&links->peers[i]) && links->handlers.votes(links->handlers.arg, node))
            return node;
    }
    return 0;
}

/* A copy waits for all voters, and then lets them elect leaders among themselves: one that crashed
 * within SEEN_SAVE_MS has no record of this node's last acknowledgements, but has the entries. */
static bool copy_waits(struct links *links)
{
    uint64_t now_ms = env_now_ms(links->env);
    if (!seen_is_copy(links->seen) || links->peers_count == 0) return false;
    if (links_copy_awaits(links) != 0) links->copy_until_ms = now_ms + LINK_COPY_MS;
    return now_ms < links->copy_until_ms;
}

void links_meet(struct links *links)
{
    if (links->state != LINKS_MEETING || links->closing) return;
    if (copy_waits(links) || !enough_met(links)) return;
    links_move(links, LINKS_MET);
    link_out_met(links);
    link_in_met(links);
}

bool links_forget(struct links *links)
{
    if (links->state == LINKS_FORGOTTEN) return false;
    links_move(links, LINKS_FORGOTTEN);
    return true;
}

void links_fence(struct links *links)
{
    links_move(links, LINKS_FENCED);
    for (struct link_conn *c = links->conns; c != NULL; c = c->next)
        link_conn_close(c);
}

bool links_met(const struct links *links)
{
    return links->state == LINKS_MET;
}

/* ---- peers come and go ---- */

/* Places of nodes that were removed make room for those of new ones. */
static void places_prune(struct links *links)
{
    struct seen_place places[NODES_MAX];
    for (unsigned i = seen_places(links->seen, places); i-- > 0;)
        if (link_peer_find(links, node_of(places[i].id)) == NULL)
            seen_forget(links->seen, places[i].id);
}

static void peer_drop(struct links *links, struct link_peer *peer)
{
    link_in_dismiss(links, node_of(peer->who.id));
    for (int class = 0; class < LINK_CLASSES; class ++) {
        struct link_conn *c = peer->out[class].conn;
        if (c == NULL) continue;
        link_conn_close(c);
        c->out = NULL;
        c->orphan = true;
    }
    link_out_free(peer);
}

static bool is_listed(const struct links_peer *peers, unsigned count, uint8_t node)
{
    for (unsigned i = 0; i < count; i++)
        if (node_of(peers[i].id) == node) return true;
    return false;
}

/* Drop the peers whose numbers are not listed, and add those that are missing. */
static void peers_match(struct links *links, const struct links_peer *peers, unsigned count)
{
    unsigned kept = 0;
    CHECK(count <= NODES_MAX);
    for (unsigned i = 0; i < links->peers_count; i++) {
        struct link_peer *peer = &links->peers[i];
        if (!is_listed(peers, count, node_of(peer->who.id))) {
            peer_drop(links, peer);
            continue;
        }
        if (kept != i) links->peers[kept] = *peer;
        link_out_placed(&links->peers[kept++]);
    }
    links->peers_count = kept;
    links->unflushed = UINT64_MAX; /* The indexes have changed. */
    memset(links->positions, 0, sizeof(links->positions));
    for (unsigned i = 0; i < kept; i++)
        links->positions[node_of(links->peers[i].who.id)] = (uint8_t)(i + 1);
    for (unsigned i = 0; i < count; i++) {
        CHECK(node_of(peers[i].id) != node_of(links->self.id));
        if (link_peer_find(links, node_of(peers[i].id)) != NULL) continue;
        struct link_peer *peer = &links->peers[links->peers_count++];
        *peer = (struct link_peer){.who = peers[i]};
        links->positions[node_of(peer->who.id)] = (uint8_t)links->peers_count;
        link_out_init(peer);
    }
    places_prune(links);
}

/* ---- life ---- */

int links_create(struct env *env, const struct links_config *config, struct links **out)
{
    CHECK(config->self != 0);
    struct links *links = mem_zero(sizeof *links);
    *links = (struct links){
        .env = env,
        .diag = config->diag,
        .handlers = config->handlers,
        .seen = config->seen,
        .self = {.cluster = config->cluster,
                 .id = config->self,
                 .boot = config->boot,
                 .start = env_random(env),
                 .level = config->level,
                 .level_max = config->level_max != 0 ? config->level_max : LEVEL_MAX},
        .created_ms = env_now_ms(env),
        .level_checked = *config->level,
        .sending = {.durable = config->boot - 1}};
    env_task_init(&links->work, ENV_PHASE_LOG, links_work);
    peers_match(links, config->peers, config->peers_count);
    int err = env_listen(env, &config->listen, link_in_accepted, links, &links->listener);
    if (err != 0) {
        free(links);
        return err;
    }
    if (config->fenced)
        links_fence(links);
    else if (seen_is_copy(links->seen) && links->peers_count > 0)
        diag_warn(links->diag, "links",
                  "the data directory is a copy; waiting for all other nodes");
    *out = links;
    links_tick(links);
    return 0;
}

uint16_t links_port(const struct links *links)
{
    return env_listener_port(links->env, links->listener);
}

void links_tick(struct links *links)
{
    uint64_t now_ms = env_now_ms(links->env);
    for (struct link_conn *c = links->conns; c != NULL; c = c->next)
        if (c->out != NULL)
            link_out_tick(c, now_ms);
        else
            link_in_tick(c, now_ms);
    if (links->state == LINKS_FENCED) return;
    for (unsigned i = 0; i < links->peers_count; i++)
        for (int class = 0; class < LINK_CLASSES; class ++) {
            struct link_out *out = &links->peers[i].out[class];
            bool distant = links->peers[i].who.distant;
            if (class == LINK_MESSAGES || !distant) link_out_dial(links, out, now_ms);
            if (class == LINK_MESSAGES && !distant) link_send_places(links, out, now_ms);
            link_send_lazy(links, out);
        }
    links_meet(links);
    if (links_met(links)) seen_stamp(links->seen);
}

void links_set_peers(struct links *links, const struct links_peer *peers, unsigned count)
{
    unsigned level = *links->self.level;
    peers_match(links, peers, count);
    for (unsigned i = 0; i < count; i++) {
        struct link_peer *peer = link_peer_find(links, node_of(peers[i].id));
        CHECK(peer != NULL);
        bool moved = peer->who.address.port != peers[i].address.port ||
                     strcmp(peer->who.address.host, peers[i].address.host) != 0;
        if (peer->who.distant && !peers[i].distant) link_out_there(links, peer);
        peer->who = peers[i];
        if (moved) link_out_moved(peer);
        bool old = level > links->level_checked && link_out_knows(peer) < level;
        for (int class = 0; class < LINK_CLASSES; class ++) {
            const struct link_out *out = &peer->out[class];
            const struct link_in *in = &peer->in[class];
            bool past = out->state >= OUT_GREETED && out->peer_id < peer->who.id;
            bool unused = class == LINK_BULK && peer->who.distant;
            if (out->conn != NULL && (moved || past || old || unused)) link_conn_close(out->conn);
            if (in->conn != NULL && (in->from < peer->who.id || old)) link_conn_close(in->conn);
        }
    }
    links->level_checked = level;
}

void links_drop_revoked(struct links *links)
{
    for (struct link_conn *c = links->conns; c != NULL; c = c->next) {
        /* The others are checked when they greet. */
        bool greeted = c->out != NULL ? c->out->state >= OUT_GREETED
                                      : c->caller.state == CALLER_WAITING ||
                                            c->caller.state == CALLER_BELIEVED;
        if (!c->closing && greeted && link_conn_is_revoked(c)) link_conn_close(c);
    }
}

void links_close(struct links *links, void (*closed)(void *arg), void *arg)
{
    CHECK(!links->closing);
    links->closing = true;
    links->closed = closed;
    links->closed_arg = arg;
    env_listener_close(links->env, links->listener);
    for (struct link_conn *c = links->conns; c != NULL; c = c->next)
        link_conn_close(c);
    /* If there is no connection, the end of this turn calls closed. */
    env_defer(links->env, &links->work);
}

void links_abandon(struct links *links)
{
    if (!links->closing) env_listener_close(links->env, links->listener);
    links_free(links);
}

void links_stats(const struct links *links, struct links_stats *out)
{
    *out = (struct links_stats){
        .frames_sent = links->sending.frames_sent,
        .bytes_sent = links->sending.bytes_sent,
        .bytes_received = links->bytes_received,
        .refused_count = links->dialing.refused_count + links->accepting.refused_count};
    for (unsigned i = 0; i < links->peers_count; i++)
        for (int class = 0; class < LINK_CLASSES; class ++)
            if (links->peers[i].out[class].state == OUT_UP) out->up_count++;
}
