/* jepsen/sim/grid_resize.c -- an operator adds nodes, removes them, and moves replicas.
 *
 * Happy path: what `parley cluster add` and the others do: client_resize, until it is over.
 * Failure modes: whatever is refused is asked for again. */
#include <stdio.h>

#include "jepsen/sim/grid.h"

enum { ASK_MS = 500, AGAIN_US = 50000 };

static unsigned count_of(unsigned nodes)
{
    return (unsigned)__builtin_popcount(nodes);
}

unsigned grid_members(const struct grid *grid)
{
    unsigned members = 0;
    for (unsigned i = 0; i < grid->nodes_count; i++)
        if (!grid->nodes[i].spare) members |= 1u << i;
    return members;
}

static unsigned replicas_of(unsigned wanted_count, unsigned usable)
{
    return wanted_count != 0 && wanted_count < count_of(usable) ? wanted_count : count_of(usable);
}

unsigned grid_bears(const struct grid *grid)
{
    const struct grid_resizing *resizing = &grid->resizing;
    unsigned usable = grid_members(grid) & ~resizing->nodes & ~grid->drained;
    unsigned count = replicas_of(grid->replicas_count, usable);
    if (resizing->on && resizing->req.kind == RESIZE_REPLICAS &&
        replicas_of(resizing->req.replicas_count, usable) < count)
        count = resizing->req.replicas_count;
    return (count - 1) / 2;
}

static bool is_allowed(const struct grid *grid, enum resize_kind kind, unsigned nodes)
{
    unsigned members = grid_members(grid), drained = grid->drained;
    const unsigned choices[] = {[RESIZE_ADD] = ~members,
                                [RESIZE_REMOVE] = members,
                                [RESIZE_DRAIN] = members & ~drained,
                                [RESIZE_UNDRAIN] = drained};
    if ((nodes & ~choices[kind]) != 0) return false;
    *(kind == RESIZE_ADD || kind == RESIZE_REMOVE ? &members : &drained) ^= nodes;
    return count_of(members & ~drained) >= 3 ||
           (count_of(members) == 1 && (members & drained) == 0);
}

unsigned grid_pick(const struct grid *grid, enum resize_kind kind, uint64_t dice)
{
    unsigned sets[1 << GRID_NODES_MAX], count = 0;
    for (unsigned nodes = 1; nodes < 1u << grid->nodes_count; nodes++)
        if (is_allowed(grid, kind, nodes)) sets[count++] = nodes;
    return count == 0 ? 0 : sets[dice % count];
}

void grid_place(struct grid *grid, enum resize_kind kind, unsigned nodes, unsigned replicas_count)
{
    struct grid_resizing *resizing = &grid->resizing;
    CHECK(!resizing->asking);
    *resizing = (struct grid_resizing){.on = true, .nodes = nodes, .count = resizing->count + 1};
    struct client_resize *req = &resizing->req;
    req->kind = kind;
    req->replicas_count = replicas_count;
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        req->at[req->count] = grid_address(&grid->nodes[i], GRID_CLIENT_PORT);
        req->numbers[req->count++] = (uint8_t)grid->nodes[i].number;
    }
}

void grid_add(struct grid *grid, unsigned nodes)
{
    CHECK((nodes & grid_members(grid)) == 0);
    grid_place(grid, RESIZE_ADD, nodes, 0);
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        grid_replace(grid, i); /* Of a spare node: a new disk, and no more. */
        grid->nodes[i].spare = false;
    }
}

void grid_remove(struct grid *grid, unsigned nodes)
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
    resizing->ask_us = now_us + AGAIN_US;
    resizing->req.deadline_ms = ASK_MS;
    resizing->req.done = resize_done;
    client_resize(grid->client, &resizing->req);
    return false;
}
