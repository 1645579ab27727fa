/* jepsen/sim/grid.c -- see grid.h. */
#include "jepsen/sim/grid.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/level.h"
#include "raft/client/layout.h"
#include "raft/node/status.h"

enum { SECOND_US = 1000000 };

static void line_print(void *arg, struct slice line)
{
    struct grid_node *node = arg;
    if (node->grid->heard != NULL) node->grid->heard(node->grid->heard_arg, node, line);
    if (!node->grid->loud) return;
    fprintf(stderr, "%10llu %s %.*s", (unsigned long long)world_now_us(node->grid->world),
            node->name, (int)line.len, (const char *)line.data);
}

/* As logd does: the process ends, and says why. */
static void node_replaced(void *arg, const char *why)
{
    struct grid_node *node = arg;
    snprintf(node->why, sizeof(node->why), "%s", why);
    sim_node_crash(node->sim, SIM_KILL);
}

/* Small ones show more; one that is given much memory may be sent the largest entries. */
static uint64_t wal_file_bytes(size_t memory_bytes)
{
    const uint64_t small = 512 * 1024;
    return memory_bytes / 16 > small ? memory_bytes / 16 : small;
}

static void node_boot(void *arg, struct env *env)
{
    struct grid_node *node = arg;
    diag_init(&node->diag, DIAG_DEBUG, NULL, line_print, node);
    /* Cover file systems with and without fallocate. */
    if (node->number % 3 == 0) disk_refuse_allocation(sim_node_disk(node->sim));
    struct node_config config = {
        .dir = "/data",
        .node = (uint8_t)node->number,
        .client = grid_address(node, GRID_CLIENT_PORT),
        .peer = grid_address(node, GRID_PEER_PORT),
        .memory_bytes = node->grid->memory_bytes,
        .wal_file_bytes = wal_file_bytes(node->grid->memory_bytes),
        .data_keys = &node->keys,
        .cold_bucket = node->grid->has_bucket ? &node->grid->bucket.bucket : NULL,
        .replaced = node_replaced,
        .arg = node};
    if (node->own_bucket != NULL) config.cold_bucket = node->own_bucket;
    if (node->zone != 0) snprintf(config.zone, sizeof(config.zone), "z%u", node->zone);
    node->boots_count++;
    int err = node_create(env, &config, &node->diag, &node->node, node->why, sizeof(node->why));
    if (err == 0) {
        node->why[0] = '\0';
        return;
    }
    node->node = NULL;
    if (node->grid->loud) fprintf(stderr, "cannot start %s: %s\n", node->name, node->why);
}

static void node_died(void *arg)
{
    struct grid_node *node = arg;
    if (node->node != NULL) node_abandon(node->node);
    node->node = NULL;
    node->stopping = false;
}

/* Before a node has joined its peers and after it has left them, nobody waits for its loop. */
static bool node_is_serving(void *arg)
{
    const struct grid_node *node = arg;
    struct node_view view = {0};
    if (node->node != NULL) node_view(node->node, &view);
    return view.links != NULL && links_met(view.links);
}

static const struct sim_program program = {node_boot, node_died};

static void groups_form(const struct grid *grid, struct identity *map)
{
    char names[GRID_NODES_MAX][16], why[STATUS_POLL_WHY_BYTES];
    const char *zones[GRID_NODES_MAX] = {0};
    for (unsigned i = 0; i < map->nodes_count; i++) {
        snprintf(names[i], sizeof(names[i]), "z%u", grid->nodes[i].zone);
        if (grid->nodes[i].zone != 0) zones[i] = names[i];
    }
    map->replicas_count = (uint8_t)grid->replicas_count;
    CHECK(layout_new_cluster(map, zones, why) == 0);
}

/* All but the first node of a restored cluster join it, as those do that lost their disk. */
static void map_put(struct grid *grid, uint64_t cluster, bool filled, struct buf *out)
{
    struct identity map = {
        .cluster = cluster, .version = 1, .level = grid->level, .parts_count = grid->parts_count};
    for (unsigned i = 0; i < grid->nodes_count && !grid->nodes[i].spare; i++) {
        const struct grid_node *node = &grid->nodes[i];
        struct node_view view = {0};
        if (filled && i > 0) node_view(node->node, &view);
        map.nodes[map.nodes_count++] =
            (struct identity_node){.number = (uint8_t)(i + 1),
                                   .client = grid_address(node, GRID_CLIENT_PORT),
                                   .peer = grid_address(node, GRID_PEER_PORT),
                                   .incarnation = view.folder != 0 ? 2 : 1,
                                   .folder = view.folder};
    }
    if (grid_is_large(grid)) groups_form(grid, &map);
    identity_put_map(&map, out);
}

struct forming {
    struct client_form form;
    int err;
    bool done;
};

static void form_done(struct client_form *form, int err, struct slice text)
{
    struct forming *forming = CONTAINER_OF(form, struct forming, form);
    if (err != 0) fprintf(stderr, "bootstrap: %.*s\n", (int)text.len, (const char *)text.data);
    forming->err = err;
    forming->done = true;
}

static bool is_true(void *arg)
{
    return *(bool *)arg;
}

static bool settled(void *arg)
{
    return grid_settled(arg);
}

static void map_give(struct grid *grid, uint64_t cluster, bool filled)
{
    struct buf map = {0};
    map_put(grid, cluster, filled, &map);
    for (unsigned i = 0; i < grid->nodes_count && !grid->nodes[i].spare; i++) {
        struct forming forming = {
            .form = {.node = i, .map = buf_bytes(&map), .deadline_ms = 5000, .done = form_done}};
        client_form(grid->client, &forming.form);
        CHECK(world_run_until(grid->world, is_true, &forming.done, 10 * SECOND_US));
        CHECK(forming.err == 0);
    }
    buf_free(&map);
}

static void grid_form(struct grid *grid)
{
    map_give(grid, 0xab, false); /* An even id would be that of a restored cluster. */
    /* Looking at every replica after every event would take a large grid minutes. */
    for (unsigned ms = 0; grid->parts_count > GRID_PARTS && !grid_settled(grid); ms += 50) {
        CHECK(ms < 20000);
        world_run_for(grid->world, 50000);
    }
    CHECK(world_run_until(grid->world, settled, grid, 20 * SECOND_US));
}

void grid_form_filled(struct grid *grid, uint64_t cluster)
{
    grid->level = LEVEL_MAX;
    map_give(grid, cluster, true);
}

void grid_wipe(struct grid *grid, unsigned members_count)
{
    CHECK(!grid->resizing.on);
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        struct grid_node *node = &grid->nodes[i];
        node->spare = i >= members_count;
        node->disks_count++;
        grid_replace(grid, i);
        node->replacing = false;
    }
    grid->moved = false;
    grid_client_renew(grid);
    world_run_for(grid->world, SECOND_US / 10); /* They start. */
}

void grid_set_up_with(struct grid *grid, const struct grid_options *options)
{
    unsigned nodes_count = options->nodes_count;
    CHECK(nodes_count <= GRID_NODES_MAX);
    *grid =
        (struct grid){.world = world_create(options->seed),
                      .nodes_count = nodes_count,
                      .parts_count = options->parts_count != 0 ? options->parts_count : GRID_PARTS,
                      .memory_bytes = options->memory_bytes,
                      .has_bucket = options->has_bucket,
                      .level = options->level,
                      .loud = getenv("GRID_LOUD") != NULL};
    if (grid_is_large(grid)) grid->replicas_count = 3;
    sim_bucket_init(&grid->bucket, grid->world, options->seed);
    world_observe_writes(grid->world, options->written, options->written_arg);
    struct env_address addresses[GRID_NODES_MAX];
    for (unsigned i = 0; i < nodes_count; i++) {
        struct grid_node *node = &grid->nodes[i];
        *node = (struct grid_node){.grid = grid, .number = i + 1};
        node->spare = i >= nodes_count - options->spare_count;
        if (options->zones_count != 0) node->zone = 1 + i % options->zones_count;
        if (options->keys != NULL) node->keys = options->keys[i];
        snprintf(node->name, sizeof(node->name), "n%u", i + 1);
        node->sim = sim_node_create(grid->world, node->name, &program, node);
        sim_node_forbid_blocking(node->sim, node_is_serving);
        sim_node_start(node->sim);
        addresses[i] = grid_address(node, GRID_CLIENT_PORT);
    }
    grid->client_sim = sim_node_create(grid->world, "cli", NULL, NULL);
    grid->env = sim_node_env(grid->client_sim);
    struct client_config config = {.nodes = addresses, .nodes_count = nodes_count};
    CHECK(client_create(grid->env, &config, &grid->client) == 0);
    grid_form(grid);
}

void grid_set_up(struct grid *grid, uint64_t seed, unsigned nodes_count, size_t memory_bytes)
{
    grid_set_up_at(grid, LEVEL_MAX, seed, nodes_count, memory_bytes);
}

void grid_set_up_at(struct grid *grid, unsigned level, uint64_t seed, unsigned nodes_count,
                    size_t memory_bytes)
{
    grid_set_up_with(grid, &(struct grid_options){.level = level,
                                                  .seed = seed,
                                                  .nodes_count = nodes_count,
                                                  .memory_bytes = memory_bytes});
}

void grid_set_up_spare(struct grid *grid, unsigned level, uint64_t seed, unsigned members_count,
                       size_t memory_bytes)
{
    grid_set_up_with(grid, &(struct grid_options){.level = level,
                                                  .seed = seed,
                                                  .nodes_count = GRID_MACHINES,
                                                  .spare_count = GRID_MACHINES - members_count,
                                                  .memory_bytes = memory_bytes});
}

static void set_true(void *arg)
{
    *(bool *)arg = true;
}

static bool none_closing(void *arg)
{
    return ((struct grid *)arg)->clients_closing == 0;
}

void grid_tear_down(struct grid *grid)
{
    bool closed = false;
    client_destroy(grid->client, set_true, &closed);
    CHECK(world_run_until(grid->world, is_true, &closed, SECOND_US));
    CHECK(world_run_until(grid->world, none_closing, grid, SECOND_US));
    world_destroy(grid->world);
    sim_bucket_close(&grid->bucket);
}

void grid_crash(struct grid *grid, unsigned node, enum sim_crash how)
{
    sim_node_crash(grid->nodes[node].sim, how);
}

void grid_start(struct grid *grid, unsigned node)
{
    bool refused = sim_node_up(grid->nodes[node].sim) && grid->nodes[node].why[0] != '\0';
    if (refused) sim_node_crash(grid->nodes[node].sim, SIM_KILL);
    if (!sim_node_up(grid->nodes[node].sim)) sim_node_start(grid->nodes[node].sim);
}

static void node_exits(struct env_timer *timer)
{
    sim_node_crash(CONTAINER_OF(timer, struct grid_node, exit)->sim, SIM_KILL);
}

/* The process ends with its next turn, which comes when its loop has waited for all its writes. */
static void node_stopped(void *arg)
{
    struct grid_node *node = arg;
    node->node = NULL; /* It freed itself. */
    env_timer_init(&node->exit, node_exits);
    env_timer_start(sim_node_env(node->sim), &node->exit, 0);
}

void grid_stop(struct grid *grid, unsigned node)
{
    struct grid_node *at = &grid->nodes[node];
    if (at->node == NULL || at->stopping) return;
    at->stopping = true;
    node_stop(at->node, node_stopped, at);
}

/* ---- a lost disk ---- */

static void replace_done(struct client_replace *req, int err, const char *why)
{
    struct grid_node *node = CONTAINER_OF(req, struct grid_node, replace);
    node->asking = false;
    if (err == 0) node->replacing = !node->spare && req->voting_count < req->partitions_count;
    if (err != 0 && node->grid->loud) fprintf(stderr, "replace %s: %s\n", node->name, why);
}

void grid_replace(struct grid *grid, unsigned n)
{
    struct grid_node *node = &grid->nodes[n];
    sim_node_crash(node->sim, SIM_KILL);
    disk_wipe(sim_node_disk(node->sim));
    node->replacing = !node->spare;
    grid_start(grid, n);
}

bool grid_replaced(struct grid *grid, unsigned n)
{
    struct grid_node *node = &grid->nodes[n];
    uint64_t now_us = world_now_us(grid->world);
    if (!node->replacing || node->asking || now_us < node->ask_us) return !node->replacing;
    node->asking = true;
    node->ask_us = now_us + (uint64_t)SECOND_US / 10 * (1 + grid_status_size(grid) / 4096);
    node->replace = (struct client_replace){
        .node = (uint8_t)node->number, .deadline_ms = 2000, .done = replace_done};
    if (grid->moved) node->replace.at = grid_address(node, GRID_CLIENT_PORT);
    client_replace(grid->client, &node->replace);
    return false;
}

/* ---- a higher level ---- */

static void raise_done(struct client_txn *txn, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)err; /* The next call sees what came of it. */
    (void)outcome;
    (void)after_ms;
    CONTAINER_OF(txn, struct grid, raise)->raising = false;
}

bool grid_raised(struct grid *grid)
{
    const struct identity *newest = grid_map(grid);
    bool all = client_map_level(grid->client) == LEVEL_MAX;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        struct node_view view = {0};
        if (grid->nodes[i].spare) continue;
        if (grid->nodes[i].node != NULL) node_view(grid->nodes[i].node, &view);
        all = all && view.identity != NULL && view.identity->level == LEVEL_MAX;
    }
    if (all || grid->raising || newest == NULL || newest->level == LEVEL_MAX) return all;
    struct identity map = *newest;
    struct buf text = {0};
    map.level = LEVEL_MAX;
    map.version++;
    identity_put_map(&map, &text);
    grid->raising = true;
    grid->raise = (struct client_txn){.deadline_ms = 2000, .done = raise_done};
    client_map_put(grid->client, buf_bytes(&text), map.version, &grid->raise);
    buf_free(&text);
    return false;
}

/* ---- other disks ---- */

void grid_put_back(struct grid *grid, unsigned n, struct disk *disk)
{
    struct grid_node *node = &grid->nodes[n];
    if (sim_node_up(node->sim)) sim_node_crash(node->sim, SIM_POWER);
    disk_swap(sim_node_disk(node->sim), disk);
    disk_destroy(disk);
    node->disks_count++;
}

void grid_copy_make(struct grid *grid)
{
    grid->copy = (struct grid_node){.grid = grid, .name = "copy"};
    grid->copy.sim = sim_node_create(grid->world, grid->copy.name, &program, &grid->copy);
}

void grid_copy_start(struct grid *grid, unsigned node)
{
    struct disk *disk = disk_clone(sim_node_disk(grid->nodes[node].sim));
    disk_swap(sim_node_disk(grid->copy.sim), disk);
    disk_destroy(disk);
    grid->copy.number = node + 1;
    grid->copy.keys = grid->nodes[node].keys;
    sim_node_start(grid->copy.sim);
}

void grid_copy_stop(struct grid *grid)
{
    if (sim_node_up(grid->copy.sim)) sim_node_crash(grid->copy.sim, SIM_POWER);
}

bool grid_takes_part(const struct grid_node *node)
{
    struct node_view view;
    struct links_stats stats;
    if (node->node == NULL) return false;
    node_view(node->node, &view);
    if (view.links == NULL) return false;
    links_stats(view.links, &stats);
    return stats.up_count > 0;
}

/* ---- what there is ---- */

struct part *grid_part(struct grid *grid, unsigned node, part_t part)
{
    struct node_view view;
    if (grid->nodes[node].node == NULL) return NULL;
    node_view(grid->nodes[node].node, &view);
    return view.identity == NULL ? NULL : view.parts[part];
}

const struct identity *grid_map(const struct grid *grid)
{
    const struct identity *newest = NULL;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        struct node_view view = {0};
        if (!grid->nodes[i].spare && grid->nodes[i].node != NULL)
            node_view(grid->nodes[i].node, &view);
        if (view.identity != NULL && (newest == NULL || view.identity->version > newest->version))
            newest = view.identity;
    }
    return newest;
}

bool grid_holds(struct grid *grid, unsigned node, part_t part)
{
    struct node_view view = {0};
    if (grid->nodes[node].node != NULL) node_view(grid->nodes[node].node, &view);
    return view.identity == NULL ||
           replicas_stay(&view.identity->placement.parts[part], view.identity->node);
}

int grid_leader(struct grid *grid, part_t part)
{
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        struct part *p = grid_part(grid, i, part);
        if (p != NULL && part_leads(p)) return (int)i;
    }
    return -1;
}

static bool part_settled(struct grid *grid, part_t number)
{
    int leader = grid_leader(grid, number);
    if (leader < 0) return false;
    struct part_stats stats;
    part_stats(grid_part(grid, (unsigned)leader, number), &stats);
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        struct part *part = grid_part(grid, i, number);
        if (grid->nodes[i].spare) continue;
        bool holds = grid_holds(grid, i, number);
        if (part == NULL ? holds : part_applied(part) != (holds ? stats.last : 0)) return false;
    }
    return true;
}

bool grid_settled(struct grid *grid)
{
    for (part_t p = 0; p < grid->parts_count; p++)
        if (!part_settled(grid, p)) return false;
    return true;
}

bool grid_balanced(struct grid *grid)
{
    for (part_t p = 0; p < grid->parts_count; p++) {
        struct node_view view;
        int leader = grid_leader(grid, p);
        if (leader < 0) return false;
        node_view(grid->nodes[leader].node, &view);
        if (identity_home(view.identity, p) != view.identity->node) return false;
    }
    return true;
}

void grid_check_history(struct grid *grid)
{
    for (part_t p = 0; p < grid->parts_count; p++) {
        const struct store_facts *first = NULL;
        for (unsigned i = 0; i < grid->nodes_count; i++) {
            struct part *part = grid_part(grid, i, p);
            if (part == NULL) continue;
            const struct store_facts *facts = store_facts(part_store(part));
            if (first == NULL) first = facts;
            if (first->index == facts->index) CHECK(first->history == facts->history);
        }
    }
}
