/* jepsen/sim/grid_backup.c -- see grid_backup.h.
 *
 * A partition's backup is a chain of deltas (`struct link`). Adding a delta takes four phases: get
 * the partition's current index (POINT), open the changes since the previous delta (OPEN), read
 * them (READ), and release them on the node (RELEASE). A busy node is retried. After any other
 * error, the partition starts over on the next node. */
#include "jepsen/sim/grid_backup.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/level.h"

enum {
    LINKS_MAX = 8,
    REQUEST_TIMEOUT_MS = 500,
    RETRY_US = 20000,
    WAIT_US = 20000000,
    TRIES_MAX = 1000
};
/* The id of the restored cluster. identity.h requires restored clusters to have even ids. */
static const uint64_t RESTORED = 0xb0;

struct link {
    index_t from, to;
    struct buf facts, run;
};

struct grid_backup {
    struct grid *grid;
    struct chain {
        struct link links[LINKS_MAX];
        unsigned count;
    } chains[GRID_PARTS];
    enum { POINT, OPEN, READ, RELEASE } phase;
    struct client_point point; /* point.part is the current partition. */
    struct client_rows rows;
    struct link link; /* The delta that is being read. */
    bool asking, ended;
    uint64_t ask_us; /* Earliest time of the next request. */
};

static void link_free(struct link *link)
{
    buf_free(&link->facts);
    buf_free(&link->run);
}

static void chain_free(struct chain *chain)
{
    while (chain->count > 0)
        link_free(&chain->links[--chain->count]);
}

struct grid_backup *grid_backup_create(struct grid *grid)
{
    struct grid_backup *backup = mem_zero(sizeof(*backup));
    backup->grid = grid;
    return backup;
}

void grid_backup_free(struct grid_backup *backup)
{
    for (part_t p = 0; p < GRID_PARTS; p++)
        chain_free(&backup->chains[p]);
    link_free(&backup->link);
    buf_free(&backup->rows.answer);
    free(backup);
}

/* ---- backing up ---- */

static void answered(struct grid_backup *backup, int err)
{
    backup->asking = false;
    if (err != 0) backup->ask_us = world_now_us(backup->grid->world) + RETRY_US;
}

static void part_next(struct grid_backup *backup)
{
    backup->phase = POINT;
    backup->point.part = (part_t)((backup->point.part + 1) % GRID_PARTS);
    backup->ended = backup->point.part == 0;
}

static void point_done(struct client_point *point, int err)
{
    struct grid_backup *backup = CONTAINER_OF(point, struct grid_backup, point);
    const struct chain *chain = &backup->chains[point->part];
    index_t last = chain->count == 0 ? 0 : chain->links[chain->count - 1].to;
    answered(backup, err);
    if (err != 0) return;
    backup->rows.part = point->part;
    backup->rows.from = chain->count == LINKS_MAX ? 0 : last;
    backup->rows.at_least = point->index;
    backup->phase = OPEN;
    if (point->index <= last) part_next(backup);
}

static void link_begin(struct grid_backup *backup)
{
    struct store_facts facts;
    struct reader r = reader_of(buf_bytes(&backup->rows.answer));
    facts_decode(&r, &facts);
    CHECK(reader_done(&r));
    link_free(&backup->link);
    backup->link = (struct link){backup->rows.from, facts.index, backup->rows.answer, {0}};
    backup->rows.answer = (struct buf){0};
    backup->rows.offset = 0;
    backup->phase = READ;
}

static void link_end(struct grid_backup *backup)
{
    struct chain *chain = &backup->chains[backup->rows.part];
    if (backup->link.from == 0) chain_free(chain);
    chain->links[chain->count++] = backup->link;
    backup->link = (struct link){0};
    part_next(backup);
}

static void rows_done(struct client_rows *rows, int err)
{
    struct grid_backup *backup = CONTAINER_OF(rows, struct grid_backup, rows);
    answered(backup, err);
    if (backup->phase == RELEASE) {
        link_end(backup);
    } else if (err != 0 && (err != ERR_BUSY || backup->phase == READ)) {
        rows->node = (rows->node + 1) % backup->grid->nodes_count;
        backup->phase = POINT;
    } else if (err == 0 && backup->phase == OPEN) {
        link_begin(backup);
    } else if (err == 0) {
        buf_put(&backup->link.run, rows->answer.data, rows->answer.len);
        rows->offset += rows->answer.len;
        if (rows->offset == rows->run_bytes) backup->phase = RELEASE;
    }
}

bool grid_backup_step(struct grid_backup *backup)
{
    struct client *client = backup->grid->client;
    if (backup->ended) {
        backup->ended = false;
        return true;
    }
    if (backup->asking || world_now_us(backup->grid->world) < backup->ask_us) return false;
    if (client_partitions(client) == 0) return false;
    backup->asking = true;
    backup->point.done = point_done;
    backup->rows.done = rows_done;
    backup->rows.deadline_ms = REQUEST_TIMEOUT_MS;
    if (backup->phase == POINT)
        client_point(client, &backup->point);
    else
        (backup->phase == OPEN ? client_rows_open : client_rows_read)(client, &backup->rows);
    return false;
}

/* ---- restoring ---- */

struct restore_step {
    struct client_seed request;
    bool done;
    int err;
};

static void step_done(struct client_seed *request, int err)
{
    struct restore_step *restore_step = CONTAINER_OF(request, struct restore_step, request);
    restore_step->err = err;
    restore_step->done = true;
}

static bool is_done(void *arg)
{
    return ((struct restore_step *)arg)->done;
}

static bool step_take(struct grid *grid, struct seed seed)
{
    for (unsigned try = 0; try < TRIES_MAX; try++) {
        struct restore_step restore_step = {
            .request = {.seed = seed, .deadline_ms = 10 * REQUEST_TIMEOUT_MS, .done = step_done}};
        client_seed(grid->client, &restore_step.request);
        CHECK(world_run_until(grid->world, is_done, &restore_step, WAIT_US));
        if (restore_step.err != ERR_BUSY) return restore_step.err == 0;
        world_run_for(grid->world, RETRY_US);
    }
    return false;
}

static bool step_finish(struct grid *grid, enum seed_step step)
{
    return step_take(grid, (struct seed){.step = step}) &&
           step_take(grid, (struct seed){.step = SEED_WAIT});
}

static bool link_send(struct grid *grid, const struct link *link)
{
    bool taken = step_take(
        grid,
        (struct seed){.step = SEED_LINK, .from = link->from, .bytes = buf_bytes(&link->facts)});
    for (size_t at = 0; at < link->run.len && taken; at += SEED_BYTES_MAX) {
        size_t left = link->run.len - at;
        struct slice bytes = {link->run.data + at, left < SEED_BYTES_MAX ? left : SEED_BYTES_MAX};
        taken = step_take(grid, (struct seed){.step = SEED_BYTES, .bytes = bytes});
    }
    return taken && step_finish(grid, SEED_TAKE);
}

static bool chains_send(const struct grid_backup *backup)
{
    bool taken = true;
    for (part_t p = 0; p < GRID_PARTS && taken; p++) {
        taken = step_take(backup->grid, (struct seed){SEED_PART, RESTORED, p, LEVEL_MAX, {0}});
        for (unsigned i = 0; i < backup->chains[p].count && taken; i++)
            taken = link_send(backup->grid, &backup->chains[p].links[i]);
        taken = taken && step_finish(backup->grid, SEED_END);
    }
    return taken;
}

bool grid_backup_restore(struct grid_backup *backup, unsigned members_count, uint64_t dice)
{
    struct grid *grid = backup->grid;
    struct disk *disk = sim_node_disk(grid->nodes[0].sim);
    CHECK(backup->phase == POINT && !backup->asking);
    grid_wipe(grid, members_count);
    unsigned boots_count = grid->nodes[0].boots_count;
    disk_cut_before(disk, dice % 2 == 0 ? 0 : 1 + dice / 2 % 64);
    bool taken = chains_send(backup);
    disk_cut_before(disk, 0);
    if (!sim_node_up(grid->nodes[0].sim) || grid->nodes[0].boots_count != boots_count) {
        grid_wipe(grid, members_count);
        taken = chains_send(backup);
    }
    if (taken) grid_form_filled(grid, RESTORED);
    return taken;
}
