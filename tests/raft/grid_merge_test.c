/* tests/raft/grid_merge_test.c -- a leader whose files cannot be merged as fast as they come. */
#include <criterion/criterion.h>

#include <stdio.h>

#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "tests/raft/grid_rig.h"

enum { RUNS_MORE = 3 * PART_RUNS_SLOW, RECORD_BYTES = 30000, ROOM_BYTES = 100000 };

static void set_up(void)
{
    grid_set_up(&grid, 3, 1, 1024 * 1024);
}
static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_merge, .init = set_up, .fini = tear_down, .timeout = 120);

static const struct slice stream = {"s", 1};
static uint8_t payload[RECORD_BYTES];
static struct client_txn write_req;
static bool writing;
static uint64_t written_count;

static void write_one(void);

static void write_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert(err == ERR_NO_SPACE || (err == 0 && outcome->status == 0), "%s", err_text(err));
    written_count += err == 0;
    if (writing) write_one();
}

static void write_one(void)
{
    struct txn_record record = {.payload = {payload, sizeof(payload)}};
    struct txn txn = {.stream = stream, .records = &record, .records_count = 1};
    write_req = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = write_done};
    client_txn(grid.client, &write_req);
}

static struct part *the_part(void)
{
    return grid_part(&grid, 0, (part_t)(hash64(stream) % GRID_PARTS));
}

/* Until there are so many runs. Between two looks the disk has room for the log and a checkpoint,
 * and for no merge. */
static void gather_runs(unsigned count)
{
    struct store_stats stats = {0};
    struct node_view view;
    struct disk *disk = sim_node_disk(grid.nodes[0].sim);
    node_view(grid.nodes[0].node, &view);
    while (stats.runs_count < count) {
        disk_set_capacity(disk, disk_used(disk) + 2 * view.config->wal_file_bytes + ROOM_BYTES);
        world_run_for(grid.world, SECOND_US / 100);
        part_checkpoint(the_part());
        store_stats(part_store(the_part()), &stats);
    }
}

static bool slowed(void)
{
    struct part_stats stats;
    part_stats(the_part(), &stats);
    return stats.slowed;
}

static bool is_fast(void *arg)
{
    (void)arg;
    return !slowed();
}

static uint64_t written_in_a_second(void)
{
    uint64_t before = written_count;
    world_run_for(grid.world, SECOND_US);
    return written_count - before;
}

Test(grid_merge, writers_are_slowed_until_it_caught_up)
{
    for (size_t i = 0; i < sizeof(payload); i++)
        payload[i] = (uint8_t)env_random(grid.env); /* Nothing that packs well. */
    writing = true;
    write_one();
    uint64_t full_count = written_in_a_second();
    gather_runs(PART_RUNS_SLOW / 2);
    cr_expect_not(slowed());
    gather_runs(RUNS_MORE);
    cr_expect(slowed());
    uint64_t slowed_count = written_in_a_second();
    cr_expect_lt(slowed_count * 2, full_count, "%u of %u", (unsigned)slowed_count,
                 (unsigned)full_count);
    cr_expect_gt(slowed_count, 0);
    disk_set_capacity(sim_node_disk(grid.nodes[0].sim), UINT64_MAX / 2);
    cr_expect(world_run_until(grid.world, is_fast, NULL, 30 * (uint64_t)SECOND_US));
    writing = false;
    world_run_for(grid.world, SECOND_US);
}

/* ---- the pace of merges ---- */

enum { BATCH_RECORDS = 6, BATCHES = 900 };

static void batch_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0, "%s", err_text(err));
    written_count++;
}

/* Write about 80 MB/s to all partitions for two seconds. */
static void write_batches(void)
{
    static struct client_txn reqs[BATCHES];
    struct txn_record records[BATCH_RECORDS];
    for (size_t i = 0; i < BATCH_RECORDS; i++)
        records[i] = (struct txn_record){.payload = {payload, sizeof(payload)}};
    for (unsigned i = 0; i < BATCHES; i++) {
        char name[16];
        snprintf(name, sizeof(name), "s%u", i % 64);
        struct txn txn = {.stream = slice_str(name),
                          .records = records,
                          .records_count = BATCH_RECORDS,
                          .packed = true};
        reqs[i] = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = batch_done};
        client_txn(grid.client, &reqs[i]);
        world_run_for(grid.world, 2200);
    }
}

static bool is_merging(void *arg)
{
    (void)arg;
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (store_compaction(part_store(grid_part(&grid, 0, p))) != STORE_IDLE) return true;
    return false;
}

/* The remaining merges must take less time than the writes did. */
Test(grid_merge, merges_keep_up_with_fast_writes)
{
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, 1, 32 * 1024 * 1024);
    write_batches();
    cr_expect(world_run_until(grid.world, is_merging, NULL, SECOND_US));
    world_run_for(grid.world, 2 * SECOND_US);
    cr_expect_eq(written_count, BATCHES);
    cr_expect_not(world_run_until(grid.world, is_merging, NULL, SECOND_US), "merges are behind");
}

/* ---- erasure beside merges ---- */

static void txn_done(struct client_txn *req, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0, "%s", err_text(err));
    writing = false;
}

static bool is_written(void *part)
{
    return !writing && !part_checkpointing(part);
}

/* Commit txn to a stream of this partition, and write it to a run of its own. */
static void commit_run(part_t number, struct txn txn)
{
    char name[16];
    struct part *part = grid_part(&grid, 0, number);
    for (unsigned i = 0; i == 0 || partition_of(txn.stream, GRID_PARTS) != number; i++)
        txn.stream = (struct slice){name, (size_t)snprintf(name, sizeof(name), "s%u", i)};
    write_req = (struct client_txn){.txn = &txn, .done = txn_done};
    writing = true;
    client_txn(grid.client, &write_req);
    cr_assert(world_run_until(grid.world, is_written, part, SECOND_US));
    part_checkpoint(part);
    cr_assert(world_run_until(grid.world, is_written, part, SECOND_US));
}

static unsigned erasing_max; /* The most erasures that were under way at once. */
static bool merged_meanwhile;

static bool is_erased(void *arg)
{
    unsigned waiting = 0, erasing = 0, merging = 0;
    (void)arg;
    for (part_t p = 0; p < GRID_PARTS; p++) {
        enum store_compaction state = store_compaction(part_store(grid_part(&grid, 0, p)));
        waiting += state == STORE_ERASURE_DUE;
        erasing += state == STORE_ERASING;
        merging += state == STORE_MERGING;
    }
    if (erasing > erasing_max) erasing_max = erasing;
    merged_meanwhile |= merging > 0 && erasing > 0 && waiting > 0;
    return waiting + erasing == 0;
}

/* Three partitions have an erasure due when the fourth needs a merge. */
static void erase_beside_merge(void)
{
    struct txn_record record = {.payload = slice_str("text")};
    struct txn append = {.records = &record, .records_count = 1};
    for (part_t p = 0; p < GRID_PARTS; p++) {
        for (unsigned i = 0; i < (p < 3 ? 2 : 3); i++)
            commit_run(p, append);
        if (p < 3) commit_run(p, (struct txn){.erases = &(seq_t){1}, .erases_count = 1});
    }
    sim_node_wall_shift(grid.nodes[0].sim, 13 * 3600 * 1000);
    commit_run(3, append);
    cr_assert(world_run_until(grid.world, is_erased, NULL, 10 * SECOND_US));
}

Test(grid_merge, erasure_leaves_a_slot_for_merges)
{
    erase_beside_merge();
    cr_expect_eq(erasing_max, 1);
    cr_expect(merged_meanwhile);
}

Test(grid_merge, the_check_notices_erasure_that_takes_both_slots)
{
    mutant_plant("erasure_first");
    erase_beside_merge();
    cr_expect_eq(erasing_max, 2);
}
