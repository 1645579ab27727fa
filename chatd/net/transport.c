/* chatd/net/transport.c -- limits, keepalive, drain, the end. */
#include "chatd/net/transport.h"

#include <stdlib.h>

#include "chatd/net/sock.h"
#include "chatd/net/transport_impl.h"
#include "log/base/bytes.h"

enum {
    TICK_MS_MAX = 100,
    TICK_MS_MIN = 5,
};

struct transport_limits transport_limits_default(void)
{
    return (struct transport_limits){
        .conns_max = 10000,
        .handshakes_per_ip = 4096, /* An office behind one address comes back all at once. */
        .handshake_ms = 10 * 1000,
        .body_ms = 30 * 1000,
        .idle_ms = 75 * 1000,
        .ping_ms = 25 * 1000,
        .needed_ms = 5 * 1000,
        .silent_ms = 75 * 1000,
        .stall_ms = 30 * 1000,
        .close_ms = 5 * 1000,
        .walk_ms = 1000,
    };
}

/* ---- keepalive: every connection is looked at once in walk_ms ---- */

/* A slow network is not cut, a socket that takes nothing is. What tells them apart is what the
 * peer's host acknowledges, wherever our bytes wait: in the queue, the library or the kernel. The
 * kernel is asked only when it matters. True: bytes wait, so silence means nothing. */
static bool judge_backlog(struct conn *conn, uint64_t now_ms)
{
    struct transport *t = conn->t;
    bool ask = conn->times.stall_ms != 0 || now_ms - conn->times.heard_ms >= t->limits.ping_ms;
    bool ours = conn_backlog(conn);
    if (!ours && !ask) return false;
    int fd = conn->websocket == NULL ? conn->link->fd : websocket_fd(conn);
    struct sock_progress progress = sock_progress(fd);
    if (!ours && !progress.pending) {
        conn->times.stall_ms = 0;
        return false;
    }
    if (conn->times.stall_ms == 0 || progress.acked_bytes != conn->times.acked_bytes) {
        if (conn->times.stall_ms != 0)
            conn->times.heard_ms = now_ms; /* Acknowledging is a sign of life. */
        conn->times.stall_ms = now_ms;
        conn->times.acked_bytes = progress.acked_bytes;
    } else if (now_ms - conn->times.stall_ms >= t->limits.stall_ms) {
        t->stats.stalled++;
        conn_destroy(conn);
    }
    return true;
}

static void judge_silence(struct conn *conn, uint64_t now_ms)
{
    struct transport *t = conn->t;
    if (conn->websocket == NULL) { /* An event stream: its client cannot say anything. */
        if (now_ms - conn->times.said_ms >= t->limits.ping_ms)
            (void)!conn_send(conn, t->probes.alive);
        return;
    }
    if (conn->paused) conn_heard(conn); /* Its signs of life are not being read. */
    uint64_t silent_ms = now_ms - conn->times.heard_ms;
    uint64_t ping_ms = conn->times.needed ? t->limits.needed_ms : t->limits.ping_ms;
    bool ask = silent_ms >= ping_ms && !conn->times.pinged;
    if (silent_ms >= t->limits.silent_ms) {
        t->stats.silent++;
        conn_close(conn, CLOSE_SILENT, "idle timeout");
    } else if (conn->framing.slack) {
        /* Slack's library reconnects after 30 s without a ping, however busy the socket is. */
        if (now_ms - conn->times.ping_ms < t->limits.needed_ms) return;
        if (conn_send(conn, t->probes.bare_ping) == 0) conn->times.ping_ms = now_ms;
    } else if (ask || now_ms - conn->times.said_ms >= t->limits.ping_ms) {
        conn->times.pinged = conn_send(conn, t->probes.ping) == 0; /* Full: next time. */
    }
}

static void judge(struct conn *conn, uint64_t now_ms)
{
    const struct transport_limits *limits = &conn->t->limits;
    uint64_t age_ms = now_ms - conn->times.since_ms;
    switch (conn->phase) {
        case CONN_HANDSHAKE:
            if (age_ms >= http_limit_ms(conn)) http_late(conn);
            break;
        case CONN_HTTP:
            if (age_ms >= HTTP_REPLY_MS) conn_destroy(conn);
            break;
        case CONN_OPEN:
            if (!judge_backlog(conn, now_ms)) judge_silence(conn, now_ms);
            break;
        case CONN_ANSWERED:
        case CONN_CLOSING:
            if (age_ms >= limits->close_ms) conn_destroy(conn);
            break;
        case CONN_GONE:
            break;
    }
}

static void walk(struct transport *t, unsigned tick_ms)
{
    uint64_t now_ms = transport_now_ms(t);
    uint64_t count = (uint64_t)t->conns.sockets * tick_ms / t->limits.walk_ms + 1;
    for (; count > 0 && t->conns.first != NULL; count--) {
        struct conn *conn = t->conns.cursor != NULL ? t->conns.cursor : t->conns.first;
        t->conns.cursor = conn->next;
        judge(conn, now_ms);
    }
}

/* Close the oldest connections, as many as the rate allows since the last tick. */
static void drain_some(struct transport *t, unsigned tick_ms)
{
    t->drain.credit += (uint64_t)t->drain.per_second * tick_ms;
    for (struct conn *conn = t->conns.first; conn != NULL && t->drain.credit >= 1000;
         conn = conn->next) {
        if (conn->phase != CONN_OPEN) continue;
        if (conn->framing.slack) t->socket_handlers->draining(conn->user);
        conn_close(conn, CLOSE_DRAIN, "the server is shutting down");
        t->drain.credit -= 1000;
    }
    if (t->drain.credit > 1000) t->drain.credit = 1000; /* Nobody left to spend it on. */
}

static unsigned tick_of(const struct transport *t)
{
    unsigned tick_ms = t->limits.walk_ms / 10;
    if (tick_ms > TICK_MS_MAX) return TICK_MS_MAX;
    return tick_ms < TICK_MS_MIN ? TICK_MS_MIN : tick_ms;
}

static void ticked(uv_timer_t *timer);

/* On a multiple of the period, to share a wake-up with the timers of env_timer_start_aligned. */
static void tick_start(struct transport *t)
{
    CHECK(uv_timer_start(&t->turn.tick, ticked, tick_of(t) - uv_now(t->loop) % tick_of(t), 0) == 0);
}

static void ticked(uv_timer_t *timer)
{
    struct transport *t = timer->data;
    tick_start(t);
    walk(t, tick_of(t));
    if (t->drain.on) drain_some(t, tick_of(t));
}

static void check_ran(uv_check_t *check)
{
    line_turn(check->data);
    websockets_read_on(check->data);
    transport_flush(check->data);
}

static void prepare_ran(uv_prepare_t *prepare)
{
    transport_flush(prepare->data);
}

/* ---- start and end ---- */

static void handles_open(struct transport *t)
{
    CHECK(uv_timer_init(t->loop, &t->turn.tick) == 0);
    CHECK(uv_check_init(t->loop, &t->turn.check) == 0);
    CHECK(uv_prepare_init(t->loop, &t->turn.prepare) == 0);
    CHECK(uv_idle_init(t->loop, &t->turn.idle) == 0);
    CHECK(uv_idle_init(t->loop, &t->line.idle) == 0);
    CHECK(uv_idle_init(t->loop, &t->ws.idle) == 0);
    t->turn.tick.data = t->turn.check.data = t->turn.prepare.data = t->turn.idle.data = t;
    list_init(&t->conns.dirty.fresh);
    list_init(&t->conns.dirty.broadcast);
    tick_start(t);
    CHECK(uv_check_start(&t->turn.check, check_ran) == 0);
    CHECK(uv_prepare_start(&t->turn.prepare, prepare_ran) == 0);
}

static void origins_free(struct transport *t)
{
    for (size_t i = 0; i < t->origins.count; i++)
        free(t->origins.all[i]);
    free(t->origins.all);
}

void transport_origins(struct transport *t, const char *const *origins, size_t count)
{
    origins_free(t);
    t->origins.count = count;
    t->origins.all = mem_zero(count * sizeof(char *));
    for (size_t i = 0; i < count; i++)
        t->origins.all[i] = mem_string(slice_str(origins[i]));
}

void transport_frames(struct transport *t, const char *const *origins, size_t count)
{
    buf_free(&t->frames);
    for (size_t i = 0; i < count; i++) {
        buf_put(&t->frames, " ", 1);
        buf_str(&t->frames, origins[i]);
    }
}

void transport_compression(struct transport *t, bool on)
{
    t->compresses = on;
}

static void transport_free(struct transport *t)
{
    accept_free(t);
    origins_free(t);
    buf_free(&t->frames);
    buf_free(&t->csp);
    compressor_free(&t->compressor);
    message_unref(t->probes.ping);
    message_unref(t->probes.bare_ping);
    message_unref(t->probes.alive);
    free(t->ws.log);
    free(t);
}

void conn_ping(struct conn *conn, struct slice payload)
{
    uint8_t frame[2 + 125] = {0x89, (uint8_t)payload.len};
    CHECK(payload.len <= sizeof(frame) - 2);
    memcpy(frame + 2, payload.data, payload.len);
    struct message *ping = message_raw((struct slice){frame, 2 + payload.len});
    (void)!conn_send(conn, ping);
    message_unref(ping);
}

void transport_sockets(struct transport *t, const struct socket_handlers *handlers)
{
    t->socket_handlers = handlers;
}

int transport_create(uv_loop_t *loop, const struct transport_config *config,
                     const struct transport_handlers *handlers, void *arg, struct transport **out)
{
    static const uint8_t ping[] = {0x89, 4, 'p', 'i', 'n', 'g', 0x81, 2, '{', '}'};
    struct transport *t = mem_zero(sizeof(*t));
    t->loop = loop;
    t->limits = config->limits;
    t->handlers = *handlers;
    t->arg = arg;
    t->files = config->files;
    t->https = config->https;
    t->door.own_group.transports = 1;
    t->door.group = config->group != NULL ? config->group : &t->door.own_group;
    t->probes.ping = message_raw((struct slice){ping, sizeof(ping)});
    t->probes.bare_ping = message_raw((struct slice){ping, 2 + (size_t)ping[1]});
    t->probes.alive = message_text(slice_str("{}"));
    transport_origins(t, config->origins, config->origins_count);
    t->proxies.plain_for_all = config->plain_for_all;
    CHECK(config->proxies_count <= TRANSPORT_PROXIES_MAX);
    for (; t->proxies.count < config->proxies_count; t->proxies.count++)
        CHECK(transport_proxy_parse(config->proxies[t->proxies.count],
                                    &t->proxies.all[t->proxies.count]) == 0);

    int rv = accept_open(t, config->host, config->port);
    if (rv == 0) rv = websockets_open(t);
    if (rv != 0) {
        transport_free(t);
        return rv;
    }
    handles_open(t);
    accept_start(t);
    *out = t;
    return 0;
}

uint16_t transport_port(const struct transport *t)
{
    return t->door.port;
}

unsigned transport_conns(const struct transport *t)
{
    return t->conns.open;
}

struct transport_stats transport_stats(const struct transport *t)
{
    return t->stats;
}

void transport_drain(struct transport *t, unsigned per_second)
{
    if (!t->drain.on) accept_stop(t);
    t->drain.on = true;
    t->drain.per_second = per_second;
}

void transport_close(struct transport *t)
{
    CHECK(!t->ended);
    t->ended = true;
    accept_stop(t);
    uv_close((uv_handle_t *)&t->turn.tick, NULL);
    uv_close((uv_handle_t *)&t->turn.check, NULL);
    uv_close((uv_handle_t *)&t->turn.prepare, NULL);
    uv_close((uv_handle_t *)&t->turn.idle, NULL);
    uv_close((uv_handle_t *)&t->line.idle, NULL);
    while (t->conns.first != NULL)
        conn_destroy(t->conns.first);
    uv_close((uv_handle_t *)&t->ws.idle, NULL);
    websockets_close(t);
    CHECK(t->conns.open == 0);
}

void transport_destroy(struct transport *t)
{
    CHECK(t->ended);
    websockets_free(t);
    CHECK(t->conns.sockets == 0);
    CHECK(t->conns.queue_bytes == 0);
    CHECK(t->conns.rx_bytes == 0);
    CHECK(t->conns.tls_bytes == 0);
    transport_free(t);
}
