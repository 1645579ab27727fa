/* raft/serve/serve.c -- see serve.h.
 *
 * Happy path: accept -> HELLO, WELCOME, MAP, LEADERS -> requests. Each becomes a request struct
 * that a partition holds until it is done; its answer is appended to the connection's buffer, which
 * env sends at the end of the turn. Answers that need nothing are written at once.
 *
 * Failure: a connection that closes leaves its open requests behind (conn NULL); their answers are
 * dropped, what they did stays done. A connection that breaks a rule is closed by conn_refuse.
 *
 * Invariants: a request is open exactly while a partition holds it. Only transactions that decode
 * reach a partition: what is in a raft entry is read by every replica. */
#include <stdio.h>
#include <stdlib.h>

#include "log/base/cost.h"
#include "log/env/timer_grid.h"
#include "raft/program/drill.h"
#include "raft/serve/serve_impl.h"

enum { SWEEP_MS = 1000 }; /* How often silent connections are looked for. */

struct wire_leader serve_leader_of(const struct serve *serve, const struct part *part)
{
    uint8_t node = part_leader_node(part);
    if (node == serve->node && !part_leads(part)) node = 0;
    return (struct wire_leader){part_number(part), node, part_term(part)};
}

static void unread_set(struct serve_conn *c, size_t bytes)
{
    c->serve->unread_bytes += bytes - c->unread_bytes;
    c->unread_bytes = bytes;
}

/* The connection must not be touched by the caller's frame loop afterwards: it returns err. */
int serve_conn_close(struct serve_conn *c, int err)
{
    if (c->state == CONN_CLOSED) return err;
    if (c->state == CONN_OPEN) tails_conn_end(&c->tails);
    c->state = CONN_CLOSED;
    unread_set(c, 0);
    env_conn_close(c->serve->env, c->conn);
    return err;
}

/* Refused clients keep reconnecting, so their warnings are rate limited. */
static enum diag_level warning_level(struct serve *serve)
{
    const uint64_t interval_ms = 10000, now_ms = env_now_ms(serve->env);
    if (now_ms < serve->next_warning_ms) return DIAG_DEBUG;
    serve->next_warning_ms = now_ms + interval_ms;
    return DIAG_WARN;
}

int serve_refuse(struct serve_conn *c, int err, const char *text)
{
    if (c->state == CONN_CLOSED) return err;
    struct serve *serve = c->serve;
    /* Old clients do not show the text, so the operator needs it here. */
    enum diag_level level = err == ERR_VERSION ? warning_level(serve) : DIAG_DEBUG;
    diag_write(serve->config.diag, level, "serve", "client refused peer=%s why=\"%s\" error=%s",
               env_conn_peer(serve->env, c->conn), text, err_name(err));
    struct buf *out = env_conn_out(serve->env, c->conn);
    size_t at = frame_begin(out, WIRE_ERROR);
    wire_error_encode(&(struct wire_error){err, slice_str(text)}, out);
    frame_end(out, at);
    serve->stats.closed_count++;
    return serve_conn_close(c, err);
}

/* Clients have read since, and tails have told. */
static void unread_count(struct serve *serve)
{
    COST(serve->stats.connections_count);
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next)
        if (c->state != CONN_CLOSED) unread_set(c, env_conn_backlog(serve->env, c->conn));
}

/* Whether one that has so much unread leaves as much free to the others. */
static bool backlog_fits(struct serve *serve, size_t bytes)
{
    if (serve->unread_bytes + bytes <= SERVE_BACKLOGS_BYTES_MAX) return true;
    unread_count(serve); /* Nobody is refused for what was read. */
    return serve->unread_bytes + bytes <= SERVE_BACKLOGS_BYTES_MAX;
}

void serve_bound(struct serve_conn *c)
{
    const size_t little_bytes = 1024 * 1024; /* Of so much nobody is refused. */
    size_t bytes = env_conn_backlog(c->serve->env, c->conn);
    unread_set(c, bytes);
    if (bytes <= little_bytes) return;
    if (bytes > SERVE_BACKLOG_BYTES_MAX || !backlog_fits(c->serve, bytes))
        (void)serve_refuse(c, ERR_BUSY, "the client is not reading its responses");
}

/* ---- greeting, map and leaders ---- */

static void say_map(struct serve_conn *c)
{
    struct buf *out = env_conn_out(c->serve->env, c->conn);
    size_t at = frame_begin(out, WIRE_MAP);
    wire_map_encode(&c->serve->map, out);
    frame_end(out, at);
    serve_bound(c);
}

/* In a large cluster, a node may have given most of its open partitions away. */
static bool is_listed(const struct serve *serve, const struct part *part)
{
    return part != NULL && (serve->map.nodes_count <= LEGACY_NODES_MAX || !part_dormant(part));
}

/* Of the partitions chosen, or of all when chosen is NULL. */
static void say_leaders(struct serve_conn *c, const bool *chosen)
{
    const struct serve *serve = c->serve;
    struct wire_leader leaders[PARTITIONS_MAX];
    unsigned count = 0;
    for (unsigned i = 0; i < serve->map.parts_count; i++)
        if (chosen != NULL ? chosen[i] : is_listed(serve, serve->parts[i]))
            leaders[count++] = serve_leader_of(serve, serve->parts[i]);
    struct buf *out = env_conn_out(serve->env, c->conn);
    size_t at = frame_begin(out, WIRE_LEADERS);
    wire_leaders_encode(leaders, count, out);
    frame_end(out, at);
    serve_bound(c);
}

void serve_set_supersedes(struct serve *serve, const struct supersedes *list)
{
    CHECK(serve->node == 0);
    serve->supersedes = *list;
}

static void say_supersedes(struct serve_conn *c)
{
    if (c->serve->supersedes.count == 0) return;
    struct buf *out = env_conn_out(c->serve->env, c->conn);
    size_t at = frame_begin(out, WIRE_SUPERSEDES);
    supersedes_encode(&c->serve->supersedes, out);
    frame_end(out, at);
}

int64_t serve_time_ms(const struct serve *serve)
{
    const struct serve_config *config = &serve->config;
    return config->time_ms != NULL ? config->time_ms(config->arg) : env_wall_ms(serve->env);
}

static void say_time(struct serve_conn *c)
{
    uint8_t time[8];
    if (c->version < WIRE_VERSION_TIME) return;
    put_u64(time, (uint64_t)serve_time_ms(c->serve));
    frame_put(env_conn_out(c->serve->env, c->conn), WIRE_TIME, (struct slice){time, sizeof(time)});
}

static void say_welcome(struct serve_conn *c)
{
    const struct serve *serve = c->serve;
    struct wire_welcome m = {c->version, serve->node, serve->map.cluster};
    say_supersedes(c);
    struct buf *out = env_conn_out(serve->env, c->conn);
    size_t at = frame_begin(out, WIRE_WELCOME);
    wire_welcome_encode(&m, out);
    frame_end(out, at);
    if (serve->node == 0) return;
    say_time(c);
    say_map(c);
    if (c->state == CONN_OPEN) say_leaders(c, NULL);
}

/* For a relayed client, this checks the relaying node, which in turn checks the client. */
static int refuse_if_revoked(struct serve_conn *c)
{
    struct serve *serve = c->serve;
    const X509 *x509;
    char holder[CERT_TEXT_BYTES];
    if (serve->config.is_revoked == NULL || !env_conn_certificate(serve->env, c->conn, &x509) ||
        x509 == NULL || !serve->config.is_revoked(serve->config.arg, x509))
        return 0;
    cert_text(x509, holder);
    diag_write(serve->config.diag, warning_level(serve), "serve",
               "refused a revoked certificate holder=\"%s\" peer=%s", holder,
               env_conn_peer(serve->env, c->conn));
    return c->state == CONN_RELAY ? serve_conn_close(c, ERR_CERT)
                                  : serve_refuse(c, ERR_CERT, "the certificate was revoked");
}

void serve_drop_revoked(struct serve *serve)
{
    /* A connection without a role may still be in its handshake, and is checked after that. */
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next)
        if (c->role != CERT_NONE && c->state != CONN_CLOSED) (void)refuse_if_revoked(c);
}

/* 0, or why it is refused. */
static int take_role(struct serve_conn *c)
{
    const X509 *x509;
    unsigned node;
    c->role = CERT_OPERATOR;
    if (!env_conn_certificate(c->serve->env, c->conn, &x509)) return 0;
    if (x509 == NULL)
        return serve_refuse(c, ERR_TLS_ONLY,
                            "the client does not use TLS, which cluster-tls requires");
    c->role = cert_role(x509, &node);
    return c->role != CERT_NONE
               ? refuse_if_revoked(c)
               : serve_refuse(c, ERR_ROLE, "the client's certificate has no cluster role");
}

static int take_hello(struct serve_conn *c, struct slice body)
{
    const struct serve *serve = c->serve;
    struct wire_hello m;
    if (wire_hello_decode(body, &m) != 0)
        return serve_refuse(c, ERR_CORRUPT, "invalid hello message");
    int err = c->relayed ? 0 : take_role(c);
    if (err != 0) return err;
    c->version = wire_version_common(&m, WIRE_VERSION_MIN, WIRE_VERSION_MAX);
    if (c->version == 0)
        return serve_refuse(
            c, ERR_VERSION,
            "no protocol version in common: this node serves clients of version 0.5 and later");
    if (m.cluster != 0 && serve->node != 0 && m.cluster != serve->map.cluster) {
        say_supersedes(c);
        return serve_refuse(c, ERR_FOREIGN, "this node belongs to another cluster");
    }
    c->client = m.client;
    c->state = CONN_OPEN;
    tails_conn_begin(&c->tails, serve->tails, c->conn, m.client);
    say_welcome(c);
    return 0;
}

static int take_relay(struct serve_conn *c, struct slice body)
{
    struct wire_relay m;
    if (wire_relay_decode(body, &m) != 0)
        return serve_refuse(c, ERR_CORRUPT, "invalid hello message");
    int err = take_role(c);
    return err != 0 ? err : serve_take_relay(c, &m);
}

static void tell_run(struct env_task *task)
{
    struct serve *serve = CONTAINER_OF(task, struct serve, tell);
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next)
        if (c->state == CONN_OPEN) say_leaders(c, serve->changed);
    memset(serve->changed, 0, sizeof(serve->changed));
}

/* ---- connections ---- */

static int take_frame(void *arg, uint8_t kind, struct slice body)
{
    struct serve_conn *c = arg;
    if (c->state == CONN_RELAY) return serve_conn_close(c, ERR_CORRUPT); /* It did not wait. */
    if (c->state == CONN_HELLO) {
        if (kind == WIRE_RELAY) return take_relay(c, body);
        if (kind != WIRE_HELLO)
            return serve_refuse(c, ERR_CORRUPT, "the first message must be a hello");
        return take_hello(c, body);
    }
    CHECK(c->state == CONN_OPEN);
    if (kind == WIRE_STATUS || kind == WIRE_FORM || kind == WIRE_SEED) {
        int err = serve_take_ask(c, kind, body);
        return c->state == CONN_OPEN ? err : ERR_CLOSED;
    }
    if (c->serve->node == 0 && kind == WIRE_PROBE) return say_welcome(c), 0;
    if (c->serve->node == 0)
        return serve_refuse(c, ERR_NOT_FORMED, "this node has not joined a cluster yet");
    int err = 0;
    switch (kind) {
        case WIRE_PROBE:
            say_time(c);
            say_leaders(c, NULL);
            break;
        case WIRE_TXN:
        case WIRE_TXN_TIMED:
            err = serve_take_txn(c, kind, body);
            break;
        case WIRE_QUERY:
            err = serve_take_query(c, body);
            break;
        case WIRE_HEADS:
            err = serve_take_heads(c, body);
            break;
        case WIRE_CHANGED:
            err = serve_take_changed(c, body);
            break;
        case WIRE_ROWS:
        case WIRE_CUT:
            if (drill_is_cluster(c->serve->map.cluster))
                return serve_refuse(c, ERR_ROLE, "backups are " DRILL_REFUSAL);
            err = kind == WIRE_ROWS ? serve_take_rows(c, body) : serve_take_cut(c, body);
            break;
        case WIRE_TAIL_OPEN:
            err = serve_take_tail_open(c, body);
            break;
        case WIRE_TAIL_CLOSE:
            err = serve_take_tail_close(c, body);
            break;
        case WIRE_SIGNAL:
            err = serve_take_signal(c, body);
            break;
        case WIRE_CLAIMS:
            err = serve_take_claims(c, body);
            break;
        default:
            return serve_refuse(c, ERR_INVAL, "unknown message type");
    }
    return c->state == CONN_OPEN ? err : ERR_CLOSED;
}

static void conn_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct serve_conn *c = arg;
    (void)conn;
    c->heard_ms = env_now_ms(c->serve->env);
    if (c->state == CONN_RELAY) {
        relay_received(c, bytes);
        return;
    }
    int err = frame_feed(&c->parser, bytes, FRAME_BYTES_MAX, take_frame, c);
    if (err != 0) (void)serve_refuse(c, err, "invalid frame");
}

static void conn_closed(struct env_conn *conn, void *arg, int err)
{
    struct serve_conn *c = arg;
    struct serve *serve = c->serve;
    (void)conn;
    (void)err;
    if (c->state == CONN_OPEN) tails_conn_end(&c->tails);
    if (c->partner != NULL) relay_closed(c);
    if (c->relayed) serve->stats.relayed_count--;
    unread_set(c, 0);
    serve_requests_orphan(c);
    if (c->next != NULL) c->next->prev = c->prev;
    if (c->prev != NULL)
        c->prev->next = c->next;
    else
        serve->conns = c->next;
    serve->stats.connections_count--;
    frame_parser_free(&c->parser);
    buf_free(&c->rows_open);
    free(c);
}

static void conn_drained(struct env_conn *conn, void *arg)
{
    struct serve_conn *c = arg;
    (void)conn;
    if (c->state == CONN_OPEN) tails_conn_drained(&c->tails);
    if (c->state == CONN_RELAY) relay_drained(c);
}

static void conn_opened(struct env_conn *conn, void *arg)
{
    (void)conn;
    (void)arg;
}

static const struct env_conn_ops conn_ops = {
    .opened = conn_opened,
    .received = conn_received,
    .drained = conn_drained,
    .closed = conn_closed,
};

static struct serve_conn *conn_add(struct serve *serve, struct env_conn *conn)
{
    struct serve_conn *c = mem_zero(sizeof(*c));
    *c = (struct serve_conn){.serve = serve, .conn = conn, .next = serve->conns};
    c->heard_ms = env_now_ms(serve->env);
    if (c->next != NULL) c->next->prev = c;
    serve->conns = c;
    serve->stats.connections_count++;
    return c;
}

static void conn_accepted(void *arg, struct env_conn *conn)
{
    struct serve *serve = arg;
    if (serve->stats.connections_count >= SERVE_CONNECTIONS_MAX) {
        diag_write(serve->config.diag, warning_level(serve), "serve", "too many clients refused=%s",
                   env_conn_peer(serve->env, conn));
        serve->stats.closed_count++;
        env_conn_close(serve->env, conn);
        return;
    }
    env_conn_accept(serve->env, conn, &conn_ops, conn_add(serve, conn));
}

struct serve_conn *serve_connect(struct serve *serve, const struct env_address *address)
{
    struct serve_conn *c = conn_add(serve, NULL);
    c->conn = env_connect(serve->env, address, &conn_ops, c);
    return c;
}

bool serve_adopt(struct serve *serve, struct env_conn *conn, const struct link_relay *relay)
{
    struct serve_stats *stats = &serve->stats;
    if (serve->closed || serve->node == 0 || stats->connections_count >= SERVE_CONNECTIONS_MAX)
        return false;
    /* A peer that still accepts plain clients must not open this node to them. */
    const X509 *x509;
    bool plain = relay->role == CERT_NONE;
    if (relay->role >= CERT_ROLES || (plain && env_conn_certificate(serve->env, conn, &x509)))
        return false;
    struct serve_conn *c = conn_add(serve, conn);
    c->relayed = true;
    c->role = plain ? CERT_OPERATOR : (enum cert_role)relay->role;
    stats->relayed_count++;
    snprintf(stats->relayed_from, sizeof(stats->relayed_from), "%.*s", (int)relay->client.len,
             (const char *)relay->client.data);
    env_conn_accept(serve->env, conn, &conn_ops, c);
    (void)take_hello(c, relay->hello); /* It closes the connection if that fails. */
    return true;
}

/* Who said no hello, or nothing for long, is let go. */
static void sweep_fired(struct env_timer *timer)
{
    struct serve *serve = CONTAINER_OF(timer, struct serve, sweep);
    uint64_t now_ms = env_now_ms(serve->env);
    unread_count(serve);
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next) {
        uint64_t silent_ms = now_ms - c->heard_ms;
        if (c->state == CONN_HELLO && silent_ms > SERVE_HELLO_MS)
            (void)serve_refuse(c, ERR_TIMEOUT, "timed out waiting for a hello");
        if (c->state == CONN_OPEN && silent_ms > SERVE_SILENT_MS)
            (void)serve_refuse(c, ERR_TIMEOUT, "the client was idle for too long");
        if (c->state == CONN_RELAY && silent_ms > SERVE_SILENT_MS)
            (void)serve_conn_close(c, ERR_TIMEOUT);
    }
    env_timer_start_aligned(serve->env, timer, SWEEP_MS, SWEEP_MS);
}

/* ---- life ---- */

int serve_create(struct env *env, const struct serve_config *config, struct serve **out)
{
    struct serve *serve = mem_zero(sizeof(*serve));
    serve->env = env;
    serve->config = *config;
    int err = env_listen(env, &config->address, conn_accepted, serve, &serve->listener);
    if (err != 0) {
        free(serve);
        return err;
    }
    env_timer_init(&serve->sweep, sweep_fired);
    env_task_init(&serve->tell, ENV_PHASE_WORK, tell_run);
    serve->tails = tails_create(env, config->tails_limit);
    env_timer_start(env, &serve->sweep, SWEEP_MS);
    *out = serve;
    return 0;
}

uint16_t serve_port(const struct serve *serve)
{
    return env_listener_port(serve->env, serve->listener);
}

static void part_leading(void *arg, struct part *part, bool leading)
{
    struct serve *serve = arg;
    tails_leading(serve->tails, part_number(part), leading);
    if (serve->closed) return;
    serve->changed[part_number(part)] = true;
    env_defer(serve->env, &serve->tell);
}

static void part_applied_txn(void *arg, const struct applied_txn *applied)
{
    struct serve *serve = arg;
    tails_applied(serve->tails, applied);
}

void serve_add_part(struct serve *serve, struct part *part)
{
    part_t number = part_number(part);
    CHECK(serve->parts[number] == NULL);
    serve->parts[number] = part;
    part_observe(part, &(struct part_observer){part_applied_txn, part_leading, serve});
    tails_leading(serve->tails, number, part_leads(part));
}

void serve_join(struct serve *serve, const struct wire_map *map, uint8_t node,
                struct part *const *parts)
{
    CHECK(serve->node == 0);
    CHECK(node != 0);
    serve->map = *map;
    serve->node = node;
    tails_join(serve->tails, serve->parts, map->parts_count);
    for (unsigned i = 0; i < map->parts_count; i++)
        if (parts[i] != NULL) serve_add_part(serve, parts[i]);
    /* Who asked before greets again, as of a node with a number. */
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next)
        if (c->state == CONN_OPEN) say_welcome(c);
}

void serve_map_changed(struct serve *serve, const struct wire_map *map)
{
    CHECK(map->cluster == serve->map.cluster);
    CHECK(map->parts_count == serve->map.parts_count);
    serve->map = *map;
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next)
        if (c->state == CONN_OPEN) say_map(c);
}

void serve_close(struct serve *serve)
{
    CHECK(!serve->closed);
    serve->closed = true;
    env_listener_close(serve->env, serve->listener);
    env_timer_stop(serve->env, &serve->sweep);
    tails_stop(serve->tails);
    for (struct serve_conn *c = serve->conns; c != NULL; c = c->next)
        (void)serve_conn_close(c, ERR_CLOSED);
}

void serve_destroy(struct serve *serve)
{
    CHECK(serve->closed);
    CHECK(serve->conns == NULL);
    CHECK(serve->stats.requests_open == 0);
    CHECK(!serve->tell.queued);
    tails_destroy(serve->tails);
    serve_requests_free(serve, false);
    free(serve);
}

void serve_abandon(struct serve *serve)
{
    while (serve->conns != NULL) {
        struct serve_conn *c = serve->conns;
        serve->conns = c->next;
        if (c->state == CONN_OPEN) tails_conn_end(&c->tails);
        serve_requests_orphan(c);
        frame_parser_free(&c->parser);
        buf_free(&c->rows_open);
        free(c);
    }
    tails_destroy(serve->tails);
    serve_requests_free(serve, true);
    free(serve);
}

void serve_stats(const struct serve *serve, struct serve_stats *out)
{
    *out = serve->stats;
    tails_stats(serve->tails, &out->tails);
}
