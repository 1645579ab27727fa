/* raft/client/client_conn.c -- nodes: one connection each, kept up while the client lives.
 *
 *     DOWN -> GREETING -> UP -> DOWN      (CLOSING on the way, when we are who closes)
 *
 * Happy path: connect, HELLO; WELCOME makes it UP; MAP and LEADERS follow by themselves. Every
 * CLIENT_PROBE_MS a PROBE shows the node that we live, and its answer that it does.
 *
 * Failure: a connection that ends, or is silent for SILENT_MS, loses the calls in flight on it
 * (they are sent elsewhere, or end) and is made again after a pause that grows. */
#include <stdlib.h>

#include "raft/client/client_impl.h"
#include "raft/program/cert.h"

enum {
    SILENT_MS = 3 * CLIENT_PROBE_MS,     /* Three probes without an answer. */
    BUSY_PROBE_MS = 5 * CLIENT_PROBE_MS, /* Well below the node's limit for silent clients. */
};

static void node_connect(struct client_node *node);

/* A node that joins a cluster later welcomes a second time. */
static void node_move(struct client_node *node, enum node_state state)
{
    static const bool allowed[NODE_STATES][NODE_STATES] = {
        [NODE_DOWN] = {[NODE_GREETING] = true},
        [NODE_GREETING] = {[NODE_UP] = true, [NODE_CLOSING] = true, [NODE_DOWN] = true},
        [NODE_UP] = {[NODE_UP] = true, [NODE_CLOSING] = true, [NODE_DOWN] = true},
        [NODE_CLOSING] = {[NODE_DOWN] = true},
    };
    CHECK(allowed[node->state][state]);
    node->state = state;
}

/* It ends because of what it did, or by our wish; closed() does the rest. */
void client_node_drop(struct client_node *node, int err)
{
    if (node->state == NODE_CLOSING || node->conn == NULL) return;
    if (err != 0) node->err = err;
    node_move(node, NODE_CLOSING);
    env_timer_stop(node->client->env, &node->timer);
    env_conn_close(node->client->env, node->conn);
}

static void await_response(struct client_node *node)
{
    if (!node->asked) node->asked_ms = env_now_ms(node->client->env);
    node->asked = true;
}

void client_node_say(struct client_node *node, uint8_t kind, struct slice body)
{
    CHECK(node->conn != NULL);
    if (kind == WIRE_PROBE) await_response(node);
    frame_put(env_conn_out(node->client->env, node->conn), kind, body);
}

/* ---- what nodes say ---- */

static bool address_equal(const struct env_address *a, const struct env_address *b)
{
    return a->port == b->port && strcmp(a->host, b->host) == 0;
}

static bool map_names(const struct client *client, const struct env_address *address)
{
    for (unsigned i = 0; i < client->map.nodes_count; i++)
        if (address_equal(&client->map.nodes[i].address, address)) return true;
    return false;
}

/* A node that moved may still answer at its old address, without knowing a leader. */
void client_nodes_follow(struct client *client)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        bool mapped = map_names(client, &node->address);
        node->choice.removed = !mapped && (node->mapped || node->choice.removed);
        node->mapped = mapped;
    }
    for (unsigned i = 0; i < client->map.nodes_count; i++)
        if (client_node_at(client, &client->map.nodes[i].address) == NULL)
            (void)client_node_create(client, &client->map.nodes[i].address); /* Full: do without. */
}

/* A folder from the time when its node was alone, put back after the cluster grew, leads all by
 * itself: what it acknowledges would be lost. The node itself had every later map first. */
static bool is_lone_past(const struct wire_map *map, const struct wire_map *known)
{
    return map->version < known->version && map->nodes_count == 1 &&
           (known->nodes_count > 1 || known->nodes[0].number != map->nodes[0].number);
}

static int take_map(struct client_node *node, struct slice body)
{
    struct client *client = node->client;
    struct wire_map map;
    int err = wire_map_decode(body, &map);
    if (err != 0) return err;
    if (!choice_accept(node, map.cluster)) return ERR_FOREIGN;
    if (client->mapped) {
        if (map.parts_count != client->map.parts_count) return ERR_CORRUPT;
        if (is_lone_past(&map, &client->map)) return ERR_FOREIGN;
        if (map.version <= client->map.version) return 0;
    }
    client_map_take(client, &map);
    return 0;
}

static int take_leaders(struct client_node *node, struct slice body)
{
    struct client *client = node->client;
    struct wire_leader leaders[PARTITIONS_MAX];
    unsigned count;
    int err = wire_leaders_decode(body, leaders, &count);
    if (err != 0) return err;
    if (!client->mapped) return ERR_CORRUPT;
    for (unsigned i = 0; i < count; i++) {
        const struct wire_leader *one = &leaders[i];
        if (one->part >= client->map.parts_count) return ERR_CORRUPT;
        part_set_add(&node->listed, one->part);
        route_learn(&client->routes.all[one->part], one->node, one->term, node->number);
    }
    return 0;
}

static int take_welcome(struct client_node *node, struct slice body)
{
    struct client *client = node->client;
    struct wire_welcome m;
    int err = wire_welcome_decode(body, &m);
    if (err != 0) return err;
    if (m.version < WIRE_VERSION_MIN || m.version > WIRE_VERSION_MAX) return ERR_VERSION;
    if (!choice_accept(node, m.cluster)) return ERR_FOREIGN;
    if (node->relay.to != 0) err = relay_welcomed(node, m.node);
    if (err != 0) return err;
    node->number = m.node;
    node->version = m.version;
    node->listed = (struct part_set){0};
    node_move(node, NODE_UP);
    node->attempts = 0;
    node->err = 0;
    while (node->calls.asks.first != NULL)
        call_send(node->calls.asks.first, node);
    client_flush(client);
    client_claims_say(client, node, NULL);
    client_tails_open_all(client);
    return 0;
}

/* Use the latest time that any node has sent recently, so that no leader sees a new deadline as
 * passed. */
static int take_time(struct client_node *node, struct slice body)
{
    struct client *client = node->client;
    struct reader r = reader_of(body);
    int64_t time_ms = (int64_t)read_u64(&r);
    if (!reader_done(&r) || time_ms < 0 || time_ms > INT64_MAX / 2) return ERR_CORRUPT;
    uint64_t now_ms = env_now_ms(client->env);
    int64_t offset_ms = time_ms - (int64_t)now_ms;
    bool held = client->time_offset_ms != 0 && now_ms - client->time_heard_ms <= BUSY_PROBE_MS;
    if (held && offset_ms < client->time_offset_ms) return 0;
    client->time_offset_ms = offset_ms;
    client->time_heard_ms = now_ms;
    return 0;
}

static int take_error(struct client_node *node, struct slice body)
{
    struct wire_error m;
    int err = wire_error_decode(body, &m);
    return err != 0 ? err : (node->err = m.err);
}

static int take_txn_done(struct client_node *node, struct slice body)
{
    struct wire_txn_done m;
    int err = wire_txn_done_decode(body, &m);
    if (err != 0) return err;
    struct call *call = call_of(node, m.end.id);
    if (call == NULL) return 0;
    if (call->kind != CALL_TXN) return ERR_CORRUPT;
    answer_txn(call, &m);
    return 0;
}

static int take_query_done(struct client_node *node, struct slice body)
{
    struct wire_query_done m;
    int err = wire_query_done_decode(body, &m);
    if (err != 0) return err;
    struct call *call = call_of(node, m.end.id);
    if (call == NULL) return 0;
    if (call->kind != CALL_QUERY) return ERR_CORRUPT;
    answer_query(call, &m);
    return 0;
}

static int take_heads_done(struct client_node *node, struct slice body)
{
    struct wire_heads_done m;
    int err = wire_heads_done_decode(body, &m);
    if (err != 0) return err;
    struct call *call = call_of(node, m.end.id);
    if (call == NULL) return 0;
    if (call->kind != CALL_HEADS) return ERR_CORRUPT;
    answer_heads(call, &m);
    return 0;
}

static int take_changed_done(struct client_node *node, struct slice body)
{
    struct wire_changed_done m;
    int err = wire_changed_done_decode(body, &m);
    if (err != 0) return err;
    struct call *call = call_of(node, m.end.id);
    if (call == NULL) return 0;
    if (call->kind != CALL_CHANGED) return ERR_CORRUPT;
    answer_changed(call, &m);
    return 0;
}

static int take_text_done(struct client_node *node, struct slice body)
{
    struct wire_text_done m;
    int err = wire_text_done_decode(body, &m);
    if (err != 0) return err;
    struct call *call = call_of(node, m.end.id);
    if (call == NULL) return 0;
    if (call->kind != CALL_ASK) return ERR_CORRUPT;
    answer_text(call, &m);
    return 0;
}

static int take_frame_up(struct client_node *node, uint8_t kind, struct slice body)
{
    switch (kind) {
        case WIRE_WELCOME:
            return take_welcome(node, body);
        case WIRE_MAP:
            return take_map(node, body);
        case WIRE_LEADERS:
            return take_leaders(node, body);
        case WIRE_TIME:
            return take_time(node, body);
        case WIRE_TXN_DONE:
            return take_txn_done(node, body);
        case WIRE_QUERY_DONE:
            return take_query_done(node, body);
        case WIRE_HEADS_DONE:
            return take_heads_done(node, body);
        case WIRE_CHANGED_DONE:
            return take_changed_done(node, body);
        case WIRE_TAIL_EVENTS:
            return client_tails_take_events(node, body);
        case WIRE_TAIL_ENDED:
            return client_tails_take_ended(node, body);
        case WIRE_TEXT_DONE:
            return take_text_done(node, body);
        default:
            return ERR_CORRUPT;
    }
}

static int take_frame(void *arg, uint8_t kind, struct slice body)
{
    struct client_node *node = arg;
    if (node->state == NODE_GREETING && kind != WIRE_WELCOME) return ERR_CORRUPT;
    int err = take_frame_up(node, kind, body);
    if (err == 0 && node->state != NODE_UP) err = ERR_CLOSED; /* What it told made us close it. */
    return err;
}

/* Whether a node that the cluster has removed still responds at its former address. */
static bool is_former_node(const struct client_node *node)
{
    const struct wire_map *map = &node->client->map;
    const X509 *x509;
    unsigned number;
    if (!node->choice.removed || !env_conn_certificate(node->client->env, node->conn, &x509) ||
        x509 == NULL || cert_role(x509, &number) != CERT_NODE)
        return false;
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (map->nodes[i].number == number) return false;
    return true;
}

static int frame_received(void *arg, uint8_t kind, struct slice body)
{
    struct client_node *node = arg;
    if (kind == WIRE_ERROR) return take_error(node, body);
    if (choice_revoked(node) || node->state == NODE_CLOSING) return ERR_FOREIGN;
    if (is_former_node(node)) return ERR_FOREIGN;
    if (kind == WIRE_SUPERSEDES) return choice_take_supersedes(node, body);
    return choice_defer(node, kind, body) ? 0 : take_frame(node, kind, body);
}

void client_node_replay(struct client_node *node, struct slice frames)
{
    struct frame_parser parser = {0};
    int err = frame_feed(&parser, frames, FRAME_BYTES_MAX, take_frame, node);
    frame_parser_free(&parser);
    if (err != 0) client_node_drop(node, err);
}

/* ---- the connection ---- */

static void node_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct client_node *node = arg;
    struct client *client = node->client;
    (void)conn;
    node->heard_ms = env_now_ms(client->env);
    node->asked = false;
    int err = frame_feed(&node->parser, bytes, FRAME_BYTES_MAX, frame_received, node);
    /* A peer address, or no port of ours. */
    if (node->state == NODE_GREETING && (err == ERR_CORRUPT || err == ERR_TOO_BIG))
        err = ERR_NOT_NODE;
    if (err != 0) client_node_drop(node, err);
    choice_progress(client);
    relay_answered(node);
    routes_room(client);
}

static void node_opened(struct env_conn *conn, void *arg)
{
    struct client_node *node = arg;
    const struct client *client = node->client;
    env_timer_start(client->env, &node->timer, CLIENT_PROBE_MS);
    struct wire_hello hello = {.version_min = WIRE_VERSION_MIN,
                               .version_max = WIRE_VERSION_MAX,
                               .cluster = client->mapped ? client->map.cluster : 0,
                               .client = client->number};
    struct buf *out = env_conn_out(client->env, conn);
    size_t at = frame_begin(out, node->relay.to == 0 ? WIRE_HELLO : WIRE_RELAY);
    if (node->relay.to != 0) wire_relay_begin(node->relay.to, out);
    wire_hello_encode(&hello, out);
    frame_end(out, at);
}

/* Everything in flight is lost; from the last to the first, as recall does. */
static void node_lose(struct client_node *node)
{
    while (node->calls.sent.last != NULL)
        call_lost(node->calls.sent.last);
    client_tails_node_down(node->client, node);
    /* After a switch to a relay, or back, another connection is ready for what was lost. */
    if (client_node_by_number(node->client, node->number) != NULL) {
        client_tails_open_all(node->client);
        client_flush(node->client);
    }
    client_seek(node->client);
}

static void node_closed(struct env_conn *conn, void *arg, int err)
{
    struct client_node *node = arg;
    struct client *client = node->client;
    (void)conn;
    if (err != 0) node->err = err; /* Closed by us: node_drop knew why. */
    node->conn = NULL;
    node_move(node, NODE_DOWN);
    frame_parser_free(&node->parser);
    choice_forget(node);
    env_timer_stop(client->env, &node->timer);
    bool relay = node->relay.to != 0;
    if (!client->closing && !(relay && node->number == 0)) node_lose(node);
    if (client->closing || relay) return; /* client.c looks whether all are gone. */
    env_timer_start(client->env, &node->timer, client_backoff_ms(client, node->attempts++));
    choice_progress(client);
    client_nodes_follow(client);
}

static const struct env_conn_ops node_ops = {
    .opened = node_opened,
    .received = node_received,
    .closed = node_closed,
};

static void node_connect(struct client_node *node)
{
    struct env *env = node->client->env;
    node_move(node, NODE_GREETING);
    await_response(node);
    node->conn = env_connect(env, &node->address, &node_ops, node);
}

/* A stale DNS record can lead to another node that has taken over the IP address. That connection
 * works, so nothing else would make us look the name up again. It is given up only if the node that
 * it reached is also connected under its own address. */
static bool reached_wrong_node(const struct client_node *node)
{
    const struct wire_map *map = &node->client->map;
    if (!node->mapped || node->relay.to != 0 || node->calls.asks.first != NULL) return false;
    for (unsigned i = 0; i < map->nodes_count; i++) {
        if (map->nodes[i].number != node->number) continue;
        const struct client_node *own = client_node_at(node->client, &map->nodes[i].address);
        return own != NULL && own != node && own->state == NODE_UP && own->number == node->number;
    }
    return false;
}

static void timer_fired(struct env_timer *timer)
{
    struct client_node *node = CONTAINER_OF(timer, struct client_node, timer);
    struct env *env = node->client->env;
    if (node->state == NODE_DOWN) {
        node_connect(node);
        return;
    }
    /* Nothing is said to it before it welcomes us, so nothing tells when it is gone and back. */
    if (node->state == NODE_GREETING || env_now_ms(env) - node->heard_ms > SILENT_MS) {
        client_node_drop(node, ERR_TIMEOUT);
        return;
    }
    if (reached_wrong_node(node)) {
        client_node_drop(node, ERR_NAME);
        return;
    }
    /* Every client of a large cluster probes every node, so other answers count as well there. */
    uint64_t now_ms = env_now_ms(env), quiet_ms = now_ms - node->heard_ms;
    if (node->client->map.nodes_count > LEGACY_NODES_MAX && quiet_ms < CLIENT_PROBE_MS &&
        now_ms - node->probed_ms < BUSY_PROBE_MS) {
        env_timer_start(env, timer, CLIENT_PROBE_MS - quiet_ms);
        return;
    }
    node->probed_ms = now_ms;
    client_node_say(node, WIRE_PROBE, (struct slice){NULL, 0});
    env_timer_start(env, timer, CLIENT_PROBE_MS);
}

/* ---- all nodes ---- */

/* One that does not answer, and that neither the config nor the map names. */
static struct client_node *node_unused(const struct client *client)
{
    for (unsigned i = client->nodes.config_count; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node->relay.to != 0) continue;
        if (node->state == NODE_DOWN && !node->mapped && node->calls.asks.first == NULL)
            return node;
    }
    return NULL;
}

static struct client_node *node_add(struct client *client)
{
    struct client_node *node = client->nodes.all[client->nodes.count++] = mem_zero(sizeof(*node));
    node->client = client;
    env_timer_init(&node->timer, timer_fired);
    return node;
}

void client_node_relay(struct client *client, uint8_t to, const struct env_address *via)
{
    struct client_node *node = NULL;
    for (unsigned i = 0; i < client->nodes.count; i++)
        if (client->nodes.all[i]->relay.to != 0 && client->nodes.all[i]->state == NODE_DOWN &&
            client->nodes.all[i]->calls.asks.first == NULL)
            node = client->nodes.all[i];
    if (node == NULL) {
        if (client->nodes.relays_count == NODES_MAX) return;
        client->nodes.relays_count++;
        node = node_add(client);
    }
    node->relay = (struct node_relay){.to = to};
    node->number = 0;
    node->address = *via;
    node_connect(node);
}

struct client_node *client_node_create(struct client *client, const struct env_address *address)
{
    struct client_node *node;
    if (client->nodes.count - client->nodes.relays_count < CLIENT_NODES_MAX) {
        node = node_add(client);
    } else {
        node = node_unused(client);
        if (node == NULL) return NULL;
        CHECK(node->calls.sent.first == NULL);
        node->number = 0;
        node->attempts = 0;
        node->asked = false;
        node->err = 0;
        node->choice = (struct node_choice){0};
    }
    node->address = *address;
    node->mapped = map_names(client, address);
    node->heard_ms = env_now_ms(client->env);
    node_connect(node);
    return node;
}

void client_nodes_open(struct client *client, const struct client_config *config)
{
    for (unsigned i = 0; i < config->nodes_count; i++)
        CHECK(client_node_create(client, &config->nodes[i]) != NULL);
    client->nodes.config_count = config->nodes_count;
}

void client_nodes_close(struct client *client)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        env_timer_stop(client->env, &client->nodes.all[i]->timer);
        client_node_drop(client->nodes.all[i], 0);
    }
}

bool client_nodes_closed(const struct client *client)
{
    for (unsigned i = 0; i < client->nodes.count; i++)
        if (client->nodes.all[i]->conn != NULL) return false;
    return true;
}

void client_nodes_abandon(struct client *client)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        env_timer_stop(client->env, &node->timer);
        frame_parser_free(&node->parser);
        node->conn = NULL;
    }
}

void client_nodes_free(struct client *client)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        CHECK(client->nodes.all[i]->conn == NULL);
        CHECK(client->nodes.all[i]->calls.sent.first == NULL);
        free(client->nodes.all[i]);
    }
}

struct client_node *client_node_at(const struct client *client, const struct env_address *address)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node->relay.to == 0 && address_equal(&node->address, address)) return node;
    }
    return NULL;
}

struct client_node *client_node_by_number(const struct client *client, uint8_t number)
{
    struct client_node *found = NULL;
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node->number != number || node->state != NODE_UP) continue;
        if (node->relay.to != 0) return node;
        if (found == NULL || node->mapped) found = node;
    }
    return found;
}
