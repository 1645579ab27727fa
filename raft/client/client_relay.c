/* raft/client/client_relay.c -- reaches a node through another node when the direct path is broken.
 *
 * A firewall can block a node's client port while its peers still reach it. The node then stays the
 * leader, because Raft sees nothing wrong. Transferring leadership away would let one client with a
 * bad network disturb all other clients, so the client uses a relay instead:
 *
 * 1. When a possible leader (the target) stops responding, connect to another node and send
 *    WIRE_RELAY.
 * 2. If the target completes the handshake through the relay, drop the direct connection and use
 *    the relay. A target that is down or just slow never gets this far.
 * 3. Once the direct connection has worked again for RETURN_TICKS, stop sending on the relay, and
 *    close the relay when its pending requests are answered.
 *
 * Requests for a specific node, such as a status request, always use the direct connection. */
#include "log/base/mutant.h"
#include "raft/client/client_impl.h"

enum {
    RELAY_TICK_MS = 500,
    /* A connected node counts as unreachable once it has left a probe unanswered for 1 s. */
    UP_SILENT_MS = CLIENT_PROBE_MS + 1000,
    /* A disconnected node counts as unreachable after this long, which allows several connection
     * attempts. */
    DOWN_SILENT_MS = 1000,
    /* The direct connection must work for this many ticks before the client switches back to it.
     * Switching is costly, because it reopens all subscriptions on that node. */
    RETURN_TICKS = 10,
};

static uint64_t silent_ms(const struct client_node *node)
{
    return env_now_ms(node->client->env) - node->heard_ms;
}

static bool answers(const struct client_node *node)
{
    return node->state == NODE_UP && silent_ms(node) <= UP_SILENT_MS;
}

static bool answers_directly(const struct client *client, uint8_t number)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        const struct client_node *node = client->nodes.all[i];
        if (node->relay.to == 0 && node->number == number && answers(node)) return true;
    }
    return false;
}

/* Return whether the direct path to a node is broken. A node that rejects this client's certificate
 * or version still counts as reachable. */
static bool is_unreachable(const struct client *client, const struct wire_node *target)
{
    const struct client_node *node = client_node_at(client, &target->address);
    if (node == NULL || answers_directly(client, target->number)) return false;
    if (node->state == NODE_UP) return !answers(node);
    int err = node->err;
    return silent_ms(node) > DOWN_SILENT_MS &&
           (err == 0 || err == ERR_TIMEOUT || err == ERR_CONNECT || err == ERR_CLOSED ||
            err == ERR_NAME);
}

/* Return whether the node leads a partition, or might do so because some leader is unknown. */
static bool may_lead(const struct client *client, uint8_t number)
{
    for (unsigned i = 0; i < client_partitions(client); i++) {
        uint8_t leader = client->routes.all[i].leader;
        if (leader == number || leader == 0) return true;
    }
    return false;
}

static bool has_relay(const struct client *client, uint8_t number)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        const struct client_node *node = client->nodes.all[i];
        if (node->relay.to == number && node->state != NODE_DOWN) return true;
    }
    return false;
}

/* Choose a node to relay through. Try the nodes round-robin, because a node that we can reach may
 * itself be unable to reach the target. */
static const struct client_node *next_via(struct client *client)
{
    for (unsigned i = 0; i < client->nodes.count; i++) {
        const struct client_node *node =
            client->nodes.all[client->relays.cursor++ % client->nodes.count];
        if (node->relay.to == 0 && node->number != 0 && answers(node)) return node;
    }
    return NULL;
}

static void relays_open(struct client *client)
{
    for (unsigned i = 0; i < client->map.nodes_count; i++) {
        const struct wire_node *target = &client->map.nodes[i];
        if (!is_unreachable(client, target) || has_relay(client, target->number)) continue;
        const struct client_node *via = may_lead(client, target->number) ? next_via(client) : NULL;
        if (via != NULL) client_node_relay(client, target->number, &via->address);
    }
}

bool relay_draining(const struct client_node *node)
{
    return node->relay.direct_ticks >= RETURN_TICKS;
}

void relay_answered(struct client_node *node)
{
    if (relay_draining(node) && node->calls.sent.first == NULL) client_node_drop(node, 0);
}

static void relay_check(struct client_node *node)
{
    /* Drop the relay if it is silent, or still draining after a full tick. Its pending requests are
     * then resent, so that they do not block later requests. */
    if (!answers(node) || relay_draining(node)) {
        client_node_drop(node, ERR_TIMEOUT);
        return;
    }
    bool direct = answers_directly(node->client, node->relay.to);
    node->relay.direct_ticks = direct ? node->relay.direct_ticks + 1 : 0;
    relay_answered(node);
}

static void tick_fired(struct env_timer *timer)
{
    struct client *client = CONTAINER_OF(timer, struct client, relays.tick);
    env_timer_start(client->env, timer, RELAY_TICK_MS);
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node->relay.to != 0 && node->state == NODE_UP) relay_check(node);
    }
    relays_open(client);
}

int relay_welcomed(struct client_node *relay, uint8_t number)
{
    struct client *client = relay->client;
    if (number != relay->relay.to) return ERR_FOREIGN;
    if (answers_directly(client, number)) return ERR_CANCELED;
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node != relay && node->number == number && node->state == NODE_UP)
            client_node_drop(node, ERR_TIMEOUT);
    }
    return 0;
}

void relays_init(struct client *client)
{
    env_timer_init(&client->relays.tick, tick_fired);
}

void relays_mapped(struct client *client)
{
    if (client->closing || MUTANT(relay_off)) return;
    if (!env_timer_started(&client->relays.tick))
        env_timer_start(client->env, &client->relays.tick, RELAY_TICK_MS);
}

void relays_close(struct client *client)
{
    env_timer_stop(client->env, &client->relays.tick);
}
