/* raft/client/client_choice.c -- see choice.h.
 *
 * While the client waits for all nodes, it sets their greetings aside, and the connections stay in
 * the state GREETING. When the wait ends, it replays the greetings in the order of the nodes. */
#include <stdatomic.h>

#include "raft/client/client_impl.h"
#include "raft/program/drill.h"

enum { DEFERRED_BYTES_MAX = 256 * 1024 }; /* Per node. The wait ends early beyond this. */

void client_pin_cluster(struct client *client, uint64_t cluster)
{
    CHECK(!client->mapped);
    client->choice.shared->cluster = cluster;
}

void client_share_choice(struct client *client, struct cluster_choice *shared)
{
    CHECK(!client->mapped);
    client->choice.shared = shared;
}

void client_await_all_nodes(struct client *client, uint32_t wait_ms)
{
    CHECK(!client->mapped);
    CHECK(wait_ms <= CHOICE_WAIT_MS_MAX);
    client->choice.wait_ms = wait_ms;
}

/* ---- which clusters are acceptable ---- */

uint64_t client_superseded_at(const struct client *client, unsigned place)
{
    CHECK(place < client->nodes.config_count);
    uint64_t cluster = client->nodes.all[place]->choice.cluster;
    return supersedes_has(&client->choice.superseded, cluster) ? cluster : 0;
}

bool client_is_superseded(const struct client *client)
{
    for (unsigned i = 0; !client->mapped && i < client->nodes.config_count; i++)
        if (client_superseded_at(client, i) != 0) return true;
    return client->choice.shared->superseded;
}

bool client_refused_drill(const struct client *client)
{
    for (unsigned i = 0; !drill_is_active() && i < client->nodes.config_count; i++)
        if (drill_is_cluster(client->nodes.all[i]->choice.cluster)) return true;
    return false;
}

bool choice_accept(struct client_node *node, uint64_t cluster)
{
    struct client_choice *choice = &node->client->choice;
    uint64_t chosen = 0;
    node->choice.cluster = cluster;
    if (cluster == 0) return true;
    if (drill_is_cluster(cluster) != drill_is_active()) return false;
    if (choice->shared->superseded || supersedes_has(&choice->superseded, cluster)) return false;
    if (node->choice.unlisted) return choice->shared->cluster == cluster;
    return atomic_compare_exchange_strong(&choice->shared->cluster, &chosen, cluster) ||
           chosen == cluster;
}

bool choice_revoked(const struct client_node *node)
{
    return node->state == NODE_UP && node->number != 0 && node->client->choice.shared->superseded;
}

int choice_take_supersedes(struct client_node *node, struct slice body)
{
    /* A machine that has left the cluster may be reused for a trial recovery. */
    if (node->choice.removed) return 0;
    struct client *client = node->client;
    struct client_choice *choice = &client->choice;
    int err = supersedes_decode(body, &choice->superseded);
    if (supersedes_has(&choice->superseded, choice->shared->cluster))
        choice->shared->superseded = true;
    for (unsigned i = 0; i < client->nodes.count; i++)
        if (choice_revoked(client->nodes.all[i]))
            client_node_drop(client->nodes.all[i], ERR_FOREIGN);
    return err;
}

/* ---- waiting for all nodes ---- */

/* The successor may be at an address that only the old cluster's map lists. */
static void connect_to_map(struct client *client, struct slice body)
{
    struct wire_map map;
    if (wire_map_decode(body, &map) != 0) return; /* The replay reports the error. */
    for (unsigned i = 0; i < map.nodes_count; i++) {
        if (client_node_at(client, &map.nodes[i].address) != NULL) continue;
        struct client_node *node = client_node_create(client, &map.nodes[i].address);
        if (node != NULL) node->choice.unlisted = true;
    }
}

bool choice_defer(struct client_node *node, uint8_t kind, struct slice body)
{
    struct client *client = node->client;
    struct client_choice *choice = &client->choice;
    struct wire_welcome welcome;
    if (choice->wait_ms == 0 || client->mapped || node->state != NODE_GREETING) return false;
    if (node->choice.deferred.len == 0 &&
        (kind != WIRE_WELCOME || wire_welcome_decode(body, &welcome) != 0 || welcome.cluster == 0))
        return false;
    frame_put(&node->choice.deferred, kind, body);
    if (kind == WIRE_MAP && !node->choice.unlisted) connect_to_map(client, body);
    node->choice.has_map |= kind == WIRE_MAP;
    if (!env_timer_started(&choice->timer))
        env_timer_start(client->env, &choice->timer, choice->wait_ms);
    return true;
}

static void wait_ended(struct env_timer *timer)
{
    struct client *client = CONTAINER_OF(timer, struct client, choice.timer);
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node->state == NODE_GREETING && node->choice.deferred.len > 0)
            client_node_replay(node, buf_bytes(&node->choice.deferred));
        choice_forget(node);
    }
}

void choice_progress(struct client *client)
{
    bool pending = false, full = false;
    if (!env_timer_started(&client->choice.timer)) return;
    for (unsigned i = 0; i < client->nodes.count; i++) {
        const struct client_node *node = client->nodes.all[i];
        pending |= node->state == NODE_GREETING && !node->choice.has_map;
        full |= node->choice.deferred.len > DEFERRED_BYTES_MAX;
    }
    if (pending && !full && !client->mapped) return;
    env_timer_stop(client->env, &client->choice.timer);
    wait_ended(&client->choice.timer);
}

void choice_forget(struct client_node *node)
{
    buf_free(&node->choice.deferred);
    node->choice.has_map = false;
}

void choice_init(struct client *client)
{
    client->choice.shared = &client->choice.own;
    env_timer_init(&client->choice.timer, wait_ended);
}

void choice_close(struct client *client)
{
    env_timer_stop(client->env, &client->choice.timer);
    for (unsigned i = 0; i < client->nodes.count; i++)
        choice_forget(client->nodes.all[i]);
}
