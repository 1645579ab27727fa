/* jepsen/sim/grid_resize.c -- a simulated operator who adds and removes nodes, and moves replicas.
 *
 * Like `parley cluster add` and related commands, this code calls client_resize until the change is
 * complete. Refused requests are retried. */
#include <stdio.h>

#include "jepsen/sim/grid.h"
#include "jepsen/sim/splitmix.h"

enum {
    REQUEST_TIMEOUT_MS = 500,
    RETRY_US = 50000, /* The polling interval is RETRY_US * (1 + nodes * partitions / 1024). */
    UNUSED_MAX = 7,   /* The maximum number of unused machines in a large cluster. */
};

bool grid_is_large(const struct grid *grid)
{
    return grid->nodes_count > LEGACY_NODES_MAX;
}

unsigned grid_status_size(const struct grid *grid)
{
    return grid->nodes_count * grid->parts_count;
}

nodes_t grid_members(const struct grid *grid)
{
    nodes_t members = 0;
    for (unsigned i = 0; i < grid->nodes_count; i++)
        if (!grid->nodes[i].spare) members |= nodes_one(i);
    return members;
}

static unsigned replicas_of(unsigned wanted_count, nodes_t usable)
{
    return wanted_count != 0 && wanted_count < nodes_size(usable) ? wanted_count
                                                                  : nodes_size(usable);
}

unsigned grid_tolerated_failures(const struct grid *grid)
{
    const struct grid_resizing *resizing = &grid->resizing;
    nodes_t usable = grid_members(grid) & ~resizing->nodes & ~grid->drained;
    unsigned count = replicas_of(grid->replicas_count, usable);
    if (resizing->on && resizing->req.kind == RESIZE_REPLICAS &&
        replicas_of(resizing->req.replicas_count, usable) < count)
        count = resizing->req.replicas_count;
    return (count - 1) / 2;
}

static bool is_allowed(const struct grid *grid, enum resize_kind kind, nodes_t nodes)
{
    nodes_t members = grid_members(grid), drained = grid->drained;
    const nodes_t choices[] = {[RESIZE_ADD] = ~members,
                               [RESIZE_REMOVE] = members,
                               [RESIZE_DRAIN] = members & ~drained,
                               [RESIZE_UNDRAIN] = drained};
    if ((nodes & ~choices[kind]) != 0) return false;
    *(kind == RESIZE_ADD || kind == RESIZE_REMOVE ? &members : &drained) ^= nodes;
    return nodes_size(members & ~drained) >= 3 ||
           (nodes_size(members) == 1 && (members & drained) == 0);
}

/* Return up to `count` randomly chosen nodes of the set `from`. */
static nodes_t some_of(nodes_t from, unsigned count, struct splitmix *chance)
{
    while (nodes_size(from) > count)
        from &= ~nodes_one((unsigned)splitmix_below(chance, GRID_NODES_MAX));
    return from;
}

/* Return the node in the set `one`, plus the other members of its node group. */
static nodes_t with_its_group(const struct grid *grid, nodes_t one)
{
    const struct identity *map = grid_map(grid);
    nodes_t groups[UINT8_MAX + 1] = {0};
    for (unsigned i = 0; map != NULL && i < map->nodes_count; i++)
        groups[map->nodes[i].group] |= nodes_one(map->nodes[i].number - 1u);
    for (unsigned group = 1; group < ARRAY_COUNT(groups); group++)
        if (groups[group] & one) return groups[group] & grid_members(grid);
    return one;
}

/* Pick a whole node group 75% of the time, and a single node otherwise. */
static nodes_t pick_in_large(const struct grid *grid, enum resize_kind kind, uint64_t dice)
{
    struct splitmix chance = {dice};
    bool whole = dice % 4 != 1;
    nodes_t members = grid_members(grid), usable = members & ~grid->drained;
    nodes_t spare = (UINT64_MAX >> (64 - grid->nodes_count)) & ~members;
    if (kind == RESIZE_ADD) return some_of(spare, whole ? grid->replicas_count : 1, &chance);
    if (kind == RESIZE_UNDRAIN) return grid->drained;
    nodes_t nodes = some_of(kind == RESIZE_REMOVE ? members : usable, 1, &chance);
    if (whole) nodes = with_its_group(grid, nodes) & (kind == RESIZE_REMOVE ? members : usable);
    unsigned left_count = nodes_size(usable & ~nodes);
    return left_count >= 3 && left_count + UNUSED_MAX >= grid->nodes_count ? nodes : 0;
}

nodes_t grid_pick(const struct grid *grid, enum resize_kind kind, uint64_t dice)
{
    if (grid_is_large(grid)) return pick_in_large(grid, kind, dice);
    nodes_t sets[1 << LEGACY_NODES_MAX];
    unsigned count = 0;
    for (nodes_t nodes = 1; nodes < nodes_one(grid->nodes_count); nodes++)
        if (is_allowed(grid, kind, nodes)) sets[count++] = nodes;
    return count == 0 ? 0 : sets[dice % count];
}

void grid_place(struct grid *grid, enum resize_kind kind, nodes_t nodes, unsigned replicas_count)
{
    struct grid_resizing *resizing = &grid->resizing;
    CHECK(!resizing->asking);
    *resizing = (struct grid_resizing){.on = true,
                                       .nodes = nodes,
                                       .count = resizing->count + 1,
                                       .placed_count = resizing->placed_count,
                                       .added_count = resizing->added_count,
                                       .removed_count = resizing->removed_count};
    struct client_resize *req = &resizing->req;
    req->kind = kind;
    req->replicas_count = replicas_count;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        req->at[req->count] = grid_address(&grid->nodes[i], GRID_CLIENT_PORT);
        req->numbers[req->count++] = (uint8_t)grid->nodes[i].number;
    }
}

void grid_add(struct grid *grid, nodes_t nodes)
{
    CHECK((nodes & grid_members(grid)) == 0);
    grid_place(grid, RESIZE_ADD, nodes, 0);
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        grid_replace(grid, i); /* The node is still a spare, so this only replaces its disk. */
        grid->nodes[i].spare = false;
    }
}

void grid_remove(struct grid *grid, nodes_t nodes)
{
    grid_place(grid, RESIZE_REMOVE, nodes, 0);
}

static void resize_done(struct client_resize *req, int err, const char *why)
{
    struct grid *grid = CONTAINER_OF(req, struct grid, resizing.req);
    struct grid_resizing *resizing = &grid->resizing;
    resizing->asking = false;
    resizing->err = err;
    snprintf(resizing->why, sizeof(resizing->why), "%s", why);
    if (why[0] != '\0' && grid->loud) fprintf(stderr, "resize: %s\n", why);
    if (err != 0 || !req->over) return;
    for (unsigned i = 0; i < grid->nodes_count && req->kind == RESIZE_REMOVE; i++) {
        if ((resizing->nodes >> i & 1) == 0) continue;
        grid->nodes[i].spare = true;
        grid->nodes[i].replacing = false;
    }
    if (req->kind == RESIZE_ADD) resizing->added_count += nodes_size(resizing->nodes);
    if (req->kind == RESIZE_REMOVE) resizing->removed_count += nodes_size(resizing->nodes);
    if (req->kind != RESIZE_ADD && req->kind != RESIZE_REMOVE) resizing->placed_count++;
    if (req->kind == RESIZE_REPLICAS) grid->replicas_count = req->replicas_count;
    grid->drained = req->kind == RESIZE_DRAIN ? grid->drained | resizing->nodes
                                              : grid->drained & ~resizing->nodes;
    resizing->nodes = 0;
    resizing->on = false;
}

bool grid_resized(struct grid *grid)
{
    struct grid_resizing *resizing = &grid->resizing;
    uint64_t now_us = world_now_us(grid->world);
    if (!resizing->on) return true;
    if (resizing->asking || now_us < resizing->ask_us) return false;
    if (client_partitions(grid->client) == 0) return false;
    resizing->asking = true;
    resizing->ask_us = now_us + (uint64_t)RETRY_US * (1 + grid_status_size(grid) / 1024);
    resizing->req.deadline_ms = REQUEST_TIMEOUT_MS;
    resizing->req.done = resize_done;
    client_resize(grid->client, &resizing->req);
    return false;
}
