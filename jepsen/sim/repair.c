/* jepsen/sim/repair.c -- see repair.h. */
#include "jepsen/sim/repair.h"

#include <stdio.h>

#include "jepsen/sim/splitmix.h"
#include "log/store/manifest.h"

enum { DIR_BYTES = 32, FIRST_BLOCK_BYTE = 60 };

void repair_checkpoint(struct grid *grid)
{
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        for (part_t p = 0; p < grid->parts_count; p++) {
            struct part *part = grid_part(grid, i, p);
            if (part != NULL && part_can_checkpoint(part) && !part_checkpointing(part))
                part_checkpoint(part);
        }
    }
}

static const char *part_dir(part_t part, char out[DIR_BYTES])
{
    snprintf(out, DIR_BYTES, "/data/part-%03u", (unsigned)part);
    return out;
}

void repair_begin(struct repair *repair, struct grid *grid, struct trace *trace, uint64_t dice)
{
    struct splitmix chance = {dice};
    *repair = (struct repair){.grid = grid};
    if (grid_tolerated_failures(grid) == 0) return;
    do
        repair->node = (unsigned)splitmix_below(&chance, grid->nodes_count);
    while (grid->nodes[repair->node].spare);
    const struct grid_node *node = &grid->nodes[repair->node];
    for (part_t p = 0; p < grid->parts_count; p++) {
        char dir[DIR_BYTES], path[STORE_PATH_BYTES_MAX];
        struct manifest manifest;
        if (manifest_read(sim_node_env(node->sim), part_dir(p, dir), &manifest) != 0) continue;
        if (manifest.runs_count > 0)
            repair->runs[p] = manifest.runs[splitmix_below(&chance, manifest.runs_count)].number;
        manifest_free(&manifest);
        if (repair->runs[p] == 0) continue;
        run_path(path, dir, repair->runs[p]);
        CHECK(disk_flip(sim_node_disk(node->sim), path, FIRST_BLOCK_BYTE, 1) == 0);
        trace_put(trace, world_now_us(grid->world), node->name, "%s has a flipped bit", path);
    }
}

static bool has_run(struct env *env, part_t part, uint64_t number)
{
    char dir[DIR_BYTES];
    struct manifest manifest;
    bool found = false;
    CHECK(manifest_read(env, part_dir(part, dir), &manifest) == 0);
    for (unsigned i = 0; i < manifest.runs_count; i++)
        found |= manifest.runs[i].number == number;
    manifest_free(&manifest);
    return found;
}

bool repair_step(struct repair *repair)
{
    struct env *env = sim_node_env(repair->grid->nodes[repair->node].sim);
    bool done = true;
    for (part_t p = 0; p < repair->grid->parts_count; p++) {
        index_t from, to;
        if (repair->runs[p] != 0 && !has_run(env, p, repair->runs[p])) repair->runs[p] = 0;
        if (repair->runs[p] == 0) continue;
        done = false;
        /* Scrub now, because the node's background scrub would take minutes to find the damage. */
        struct store *store = part_store(grid_part(repair->grid, repair->node, p));
        if (!store_damaged(store, &from, &to)) (void)store_scrub(store);
    }
    return done;
}
