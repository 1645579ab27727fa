/* jepsen/sim/grid_move.c -- nodes get other addresses; an operator tells the cluster.
 *
 * Happy path: what `parley cluster move` does (admin/cluster/move.c). The cluster map gets the
 * addresses that the nodes have now; when nobody can be found to lead, each node is told first
 * where the others are, and so is one that was down and has an older map. Failure modes: a node is
 * down, or the map is changed by somebody else: the next call goes on. */
#include <stdio.h>

#include "jepsen/sim/grid.h"

enum { ASK_MS = 2000 };

struct env_address grid_address(const struct grid_node *node, uint16_t port)
{
    unsigned other = port == GRID_CLIENT_PORT ? node->place & 1 : node->place >> 1;
    struct env_address address = {.port = (uint16_t)(port + other)};
    snprintf(address.host, sizeof(address.host), "%s", node->name);
    return address;
}

void grid_move(struct grid *grid, unsigned n, uint64_t dice)
{
    CHECK(grid->nodes[n].node == NULL);
    grid->nodes[n].place ^= 1 + (unsigned)(dice % (GRID_PLACES - 1));
    grid->moved = true;
    grid->client_lost = true;
}

static void old_closed(void *arg)
{
    ((struct grid *)arg)->clients_closing--;
}

void grid_client_renew(struct grid *grid)
{
    struct env_address addresses[GRID_NODES_MAX];
    struct client_config config = {.nodes = addresses, .nodes_count = grid->nodes_count};
    for (unsigned i = 0; i < grid->nodes_count; i++)
        addresses[i] = grid_address(&grid->nodes[i], GRID_CLIENT_PORT);
    grid->client_lost = false;
    grid->clients_closing++;
    struct client *old = grid->client;
    CHECK(client_create(grid->env, &config, &grid->client) == 0);
    client_destroy(old, old_closed, grid);
}

static bool address_set(struct env_address *address, const struct grid_node *node, uint16_t port)
{
    uint16_t old = address->port;
    *address = grid_address(node, port);
    return old != address->port;
}

/* Put into map where the nodes are. False: it has that. */
static bool map_correct(const struct grid *grid, struct identity *map)
{
    bool wrong = false;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        const struct grid_node *node = &grid->nodes[i];
        struct identity_node *its = identity_find(map, (uint8_t)node->number);
        if (address_set(&its->client, node, GRID_CLIENT_PORT)) wrong = true;
        if (address_set(&its->peer, node, GRID_PEER_PORT)) wrong = true;
    }
    return wrong;
}

static void node_told(struct client_form *form, int err, struct slice text)
{
    (void)err; /* The next call sees what came of it. */
    (void)text;
    CONTAINER_OF(form, struct grid_node, tell)->telling = false;
}

static void node_tell(struct grid *grid, unsigned n, const struct identity *map)
{
    static const char members[] = ",\"formed\":true}"; /* Nobody is formed by it. */
    struct grid_node *node = &grid->nodes[n];
    struct buf text = {0};
    if (node->telling) return;
    identity_put_map(map, &text);
    text.len--; /* Its last brace. */
    buf_put(&text, members, strlen(members));
    node->telling = true;
    node->tell = (struct client_form){
        .node = n, .map = buf_bytes(&text), .deadline_ms = ASK_MS, .done = node_told};
    client_form(grid->client, &node->tell);
    buf_free(&text);
}

static void map_told(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)err;
    (void)outcome;
    (void)after_ms;
    CONTAINER_OF(txn, struct grid, move)->moving = false;
}

static void map_change(struct grid *grid, struct identity *map)
{
    struct buf text = {0};
    map->version++;
    identity_put_map(map, &text);
    grid->moving = true;
    grid->move = (struct client_txn){.deadline_ms = ASK_MS, .done = map_told};
    client_map_put(grid->client, buf_bytes(&text), map->version, &grid->move);
    buf_free(&text);
}

/* The map that a node goes by; NULL: it is down, or of no cluster. */
static const struct identity *map_of(const struct grid_node *node)
{
    struct node_view view = {0};
    if (node->node != NULL) node_view(node->node, &view);
    return view.identity;
}

bool grid_moved(struct grid *grid)
{
    struct identity newest = {0}, map;
    bool all = true;
    if (!grid->moved) return true;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        const struct identity *its = map_of(&grid->nodes[i]);
        if (its != NULL && its->version > newest.version) newest = *its;
    }
    if (newest.version == 0) return false;
    if (grid->client_lost) grid_client_renew(grid);
    bool led = grid_leader(grid, 0) >= 0;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        const struct identity *its = map_of(&grid->nodes[i]);
        if (its == NULL) {
            all = false;
            continue;
        }
        map = *its;
        bool wrong = map_correct(grid, &map);
        if (wrong) all = false;
        if (!led || (wrong && its->version < newest.version)) node_tell(grid, i, &map);
    }
    if (!grid->moving && map_correct(grid, &newest)) map_change(grid, &newest);
    return all;
}
