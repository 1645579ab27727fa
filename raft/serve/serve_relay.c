/* raft/serve/serve_relay.c -- relays a connection to a node that the client cannot reach directly.
 *
 * The client sends WIRE_RELAY. This node connects to the target's peer address, sends LINK_RELAY,
 * and from then on copies bytes in both directions. The target serves the connection like any other
 * (serve_adopt), so requests, subscriptions and sessions need no special handling, and leadership
 * does not have to move.
 *
 * Both connections are struct serve_conn in state CONN_RELAY, so the limit on connections and the
 * idle timeout apply to them. When one closes, the other is closed too. */
#include "raft/serve/serve_impl.h"

/* Stop reading from one side of a relay when the other side has this many unsent bytes. */
enum { RELAY_BACKLOG_BYTES = 128 * 1024 };

int serve_take_relay(struct serve_conn *c, const struct wire_relay *m)
{
    struct serve *serve = c->serve;
    const X509 *x509;
    bool certified = env_conn_certificate(serve->env, c->conn, &x509);
    struct link_relay relay = {.to = m->node,
                               .role = (uint8_t)(certified ? c->role : CERT_NONE),
                               .client = slice_str(env_conn_peer(serve->env, c->conn)),
                               .hello = m->hello};
    struct env_address address;
    /* Refuse without logging, because clients also request relays to nodes that are down. */
    if (serve->stats.connections_count >= SERVE_CONNECTIONS_MAX || serve->config.relay == NULL ||
        !serve->config.relay(serve->config.arg, &relay, &address))
        return serve_conn_close(c, ERR_CONNECT);
    struct serve_conn *target = serve_connect(serve, &address);
    c->state = target->state = CONN_RELAY;
    c->partner = target;
    target->partner = c;
    struct buf *out = env_conn_out(serve->env, target->conn);
    size_t at = frame_begin(out, LINK_RELAY);
    link_relay_encode(&relay, out);
    frame_end(out, at);
    return 0;
}

void relay_received(struct serve_conn *c, struct slice bytes)
{
    struct env *env = c->serve->env;
    if (c->partner->state != CONN_RELAY) return;
    buf_put(env_conn_out(env, c->partner->conn), bytes.data, bytes.len);
    if (env_conn_backlog(env, c->partner->conn) <= RELAY_BACKLOG_BYTES) return;
    c->paused = true;
    env_conn_hold(env, c->conn, true);
}

void relay_drained(struct serve_conn *c)
{
    struct serve_conn *source = c->partner;
    if (source->state != CONN_RELAY || !source->paused) return;
    source->paused = false;
    env_conn_hold(c->serve->env, source->conn, false);
}

void relay_closed(struct serve_conn *c)
{
    c->partner->partner = NULL;
    (void)serve_conn_close(c->partner, ERR_CLOSED);
}
