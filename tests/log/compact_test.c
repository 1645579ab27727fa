/* tests/log/compact_test.c -- runs that become one: the same state in fewer files, and what was
 * erased leaves the disk. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/splitmix.h"
#include "log/store/compact.h"
#include "tests/log/store_rig.h"

enum { HOUR_MS = 3600 * 1000, NOISE_BYTES = 40000 };

static struct world *world;
static struct rig rig, source;
static seq_t extra_records;        /* Those beyond the first of each entry. */
static uint8_t noise[NOISE_BYTES]; /* Nothing packs it: it lies in the files as it is. */

static void set_up(void)
{
    struct splitmix chance = {1};
    for (size_t i = 0; i < sizeof(noise); i++)
        noise[i] = (uint8_t)splitmix_next(&chance);
    world = world_create(1);
    rig_open(&rig, world, "n1", 8 << 20);
    rig_open(&source, world, "n2", 8 << 20);
}
static void tear_down(void)
{
    rig_close(&rig);
    rig_close(&source);
    world_destroy(world);
}
TestSuite(compact, .init = set_up, .fini = tear_down, .timeout = 120);

static void append(struct rig *to, struct slice payload)
{
    struct txn_record record = {.payload = payload};
    struct txn txn = {.stream = slice_str("s"), .records = &record, .records_count = 1};
    cr_assert_eq(rig_txn(to, &txn, env_wall_ms(to->env)).status, 0);
}

static void erase(struct rig *to, seq_t seq)
{
    struct txn txn = {.stream = slice_str("s"), .erases = &seq, .erases_count = 1};
    cr_assert_eq(rig_txn(to, &txn, env_wall_ms(to->env)).status, 0);
}

static void checkpoint(struct rig *of)
{
    cr_assert_eq(rig_checkpoint(of), 0);
}

/* Each in a run of its own. */
static void append_runs(struct rig *to, unsigned count, size_t bytes)
{
    for (unsigned i = 0; i < count; i++) {
        append(to, (struct slice){noise, bytes});
        checkpoint(to);
    }
}

/* Until nothing happens any more, or one fails; how it ended. */
static int compact(struct rig *of)
{
    int answer = 0;
    for (int quiet = 0; quiet < 3 && answer >= 0; quiet = answer == 0 ? quiet + 1 : 0) {
        answer = store_compact(of->store, UINT64_MAX);
        world_run_for(world, 1000);
    }
    return answer;
}

static uint64_t runs_count(const struct rig *of)
{
    struct store_stats stats;
    store_stats(of->store, &stats);
    return stats.runs_count;
}

/* Every record can be read, and none is missing. */
static void expect_whole(struct rig *of)
{
    seq_t next = 1, last;
    do {
        struct store_query query = {.kind = STORE_RECORDS,
                                    .stream = slice_str("s"),
                                    .from = next,
                                    .limit_count = 1000,
                                    .limit_bytes = 1 << 20};
        cr_assert_eq(rig_query(of, &query), 0);
        next += query.rows_count;
        last = query.head.last;
        buf_free(&query.rows);
    } while (next <= last);
    cr_assert_eq(last, store_facts(of->store)->index + extra_records);
}

Test(compact, a_thousand_checkpoints_leave_few_runs_and_the_same_state)
{
    for (unsigned i = 0; i < 1000; i++) {
        append_runs(&rig, 1, 100);
        cr_assert_eq(compact(&rig), 0);
        cr_assert_lt(runs_count(&rig), 12);
    }
    uint64_t history = store_facts(rig.store)->history;
    expect_whole(&rig);
    rig_crash(&rig, SIM_POWER);
    cr_assert(rig_up(&rig), "%s", rig.why);
    cr_expect_eq(store_facts(rig.store)->history, history);
    expect_whole(&rig);
}

/* A large run of small records, as chats produce. */
static void append_large(struct rig *to)
{
    enum { BYTES = 730, RECORDS = 50 };
    struct txn_record records[RECORDS];
    struct txn txn = {.stream = slice_str("s"), .records = records, .records_count = RECORDS};
    for (size_t i = 0; i < RECORDS; i++)
        records[i] = (struct txn_record){.payload = {noise + i * BYTES, BYTES}};
    for (unsigned i = 0; i < 100; i++) {
        cr_assert_eq(rig_txn(to, &txn, env_wall_ms(to->env)).status, 0);
        extra_records += RECORDS - 1;
    }
    checkpoint(to); /* 3.8 MiB. */
}

static uint64_t compacted_bytes(void)
{
    struct store_stats stats;
    store_stats(rig.store, &stats);
    return stats.compacted_bytes;
}

/* Small ones count as a MiB each. */
Test(compact, a_large_run_waits_for_others_of_its_size)
{
    append_runs(&rig, 1, NOISE_BYTES);
    append_large(&rig);
    append_runs(&rig, 3, 100);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 5);
    append_runs(&rig, 1, 100);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 3, "the newest four became one");
    cr_expect_lt(compacted_bytes(), NOISE_BYTES);
    for (unsigned i = 0; i < 4; i++)
        append_large(&rig);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 7);
    append_large(&rig);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_lt(runs_count(&rig), 4);
    expect_whole(&rig);
}

/* What waited long is merged in wide steps: a byte is written about once for each factor of 8. */
Test(compact, what_gathered_is_merged_at_little_cost)
{
    enum { RUNS = 300, BYTES = 4000 };
    append_runs(&rig, RUNS, BYTES);
    cr_expect_eq(store_runs_count(rig.store), RUNS);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_lt(runs_count(&rig), 20);
    cr_expect_lt(compacted_bytes(), 4 * RUNS * BYTES, "%u MB", (unsigned)(compacted_bytes() >> 20));
    expect_whole(&rig);
}

/* ---- runs of large records ---- */

enum { BATCHES = 27, APPENDED_BYTES = BATCHES * NOISE_BYTES }; /* Just over 1 MiB. */

static void append_batches(void)
{
    for (unsigned i = 0; i < BATCHES; i++)
        append(&rig, (struct slice){noise, NOISE_BYTES});
    checkpoint(&rig);
    cr_assert_eq(compact(&rig), 0);
}

Test(compact, appended_runs_are_merged_only_to_bound_their_number)
{
    enum { RUNS = 70 };
    for (unsigned i = 1; i <= RUNS; i++) {
        append_batches();
        cr_assert_leq(runs_count(&rig), COMPACT_RUNS_TOLERATED, "too many runs");
        if (i <= COMPACT_RUNS_TOLERATED) cr_assert_eq(compacted_bytes(), 0);
    }
    cr_expect_lt(compacted_bytes(), RUNS * APPENDED_BYTES / 2);
    expect_whole(&rig);
}

/* Do what a node does within a minute, and return the size of the runs. */
static uint64_t bytes_a_minute_later(uint64_t room_bytes)
{
    struct store_stats stats;
    world_run_for(world, 60 * 1000 * 1000);
    if (store_wants_checkpoint(rig.store)) checkpoint(&rig);
    for (unsigned i = 0; i < 200; i++, world_run_for(world, 10000))
        (void)!store_compact(rig.store, room_bytes);
    store_stats(rig.store, &stats);
    return stats.runs_bytes;
}

static void trim_before(seq_t first)
{
    struct txn trim = {.stream = slice_str("s"), .trim = first};
    cr_assert_eq(rig_txn(&rig, &trim, env_wall_ms(rig.env)).status, 0);
}

Test(compact, trimmed_appends_leave_the_disk_within_a_minute)
{
    for (seq_t i = 1; i <= 20; i++) {
        append_batches();
        trim_before(i * BATCHES);
        cr_assert_lt(bytes_a_minute_later(UINT64_MAX), APPENDED_BYTES, "trimmed records pile up");
    }
    cr_expect_lt(compacted_bytes(), 2 * APPENDED_BYTES, "live records were copied too often");
}

Test(compact, only_runs_that_are_a_third_dead_are_rewritten_even_without_room)
{
    for (unsigned i = 0; i < 4; i++)
        append_batches();
    trim_before(BATCHES / 6);
    cr_expect_geq(bytes_a_minute_later(0), 4 * APPENDED_BYTES);
    cr_expect_eq(compacted_bytes(), 0);
    trim_before(5 * BATCHES / 2);
    cr_expect_lt(bytes_a_minute_later(0), 7 * APPENDED_BYTES / 4);
    cr_expect_lt(compacted_bytes(), APPENDED_BYTES);
}

Test(compact, unmerged_appends_leave_the_disk_within_half_a_day_of_a_trim)
{
    enum { RUNS = 10 };
    for (unsigned i = 0; i < RUNS; i++)
        append_batches();
    struct txn trim = {.stream = slice_str("s"), .trim = RUNS * BATCHES + 1};
    cr_assert_eq(rig_txn(&rig, &trim, env_wall_ms(rig.env)).status, 0);
    checkpoint(&rig);
    sim_node_wall_shift(rig.node, 12 * HOUR_MS);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_not(rig_holds(&rig, (struct slice){noise + 500, 64}));
}

/* ---- what was erased ---- */

static bool on_disk(void)
{
    return rig_holds(&rig, (struct slice){noise + 500, 64});
}

static uint64_t erased_ms(void)
{
    struct store_stats stats;
    store_stats(rig.store, &stats);
    return stats.erased_ms;
}

Test(compact, an_erased_payload_leaves_the_disk_within_half_a_day)
{
    append(&rig, (struct slice){noise, 2000});
    checkpoint(&rig);
    append(&rig, slice_str("after it"));
    checkpoint(&rig);
    world_run_for(world, 1000 * 1000);
    erase(&rig, 1);
    checkpoint(&rig);
    cr_expect_geq(erased_ms(), 1000);
    cr_assert_eq(compact(&rig), 0);
    cr_expect(on_disk(), "three runs are few");
    sim_node_wall_shift(rig.node, 11 * HOUR_MS);
    cr_assert_eq(compact(&rig), 0);
    cr_expect(on_disk());
    sim_node_wall_shift(rig.node, HOUR_MS);
    cr_assert_eq(compact(&rig), 0);
    cr_expect(!on_disk());
    cr_expect_eq(erased_ms(), 0);
    struct store_query query = {
        .kind = STORE_RECORDS, .stream = slice_str("s"), .limit_count = 9, .limit_bytes = 9000};
    cr_assert_eq(rig_query(&rig, &query), 0);
    cr_expect_eq(query.rows_count, 2);
    buf_free(&query.rows);
}

/* What was written and erased between two checkpoints never was in a run. */
Test(compact, only_the_run_with_the_payload_is_written_again)
{
    append(&rig, (struct slice){noise, 2000});
    erase(&rig, 1);
    checkpoint(&rig);
    cr_expect(!on_disk());
    cr_expect_eq(erased_ms(), 0);
    append(&rig, (struct slice){noise, 2000});
    checkpoint(&rig);
    world_run_for(world, 1000 * 1000);
    for (unsigned i = 0; i < 100; i++)
        append(&rig, (struct slice){noise + 1000, NOISE_BYTES - 1000});
    checkpoint(&rig);
    erase(&rig, 2);
    checkpoint(&rig);
    cr_expect(on_disk());
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 3, "nothing else was in it");
    cr_expect(!on_disk());
    cr_expect_eq(compacted_bytes(), 0);
    cr_expect_eq(erased_ms(), 0);
}

/* A search looks at what was erased since the last one, also after a start. */
Test(compact, what_was_dealt_with_is_not_searched_again)
{
    append_runs(&rig, 1, 2000);
    world_run_for(world, 1000 * 1000);
    append(&rig, (struct slice){noise, 100});
    erase(&rig, 1);
    checkpoint(&rig);
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    cr_assert_eq(compact(&rig), 0);
    cr_expect(!on_disk());
    append_runs(&rig, 1, 100); /* Its manifest says so. */
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    rig_crash(&rig, SIM_KILL);
    cr_expect_eq(erased_ms(), 0);
    uint64_t before = disk_changes(sim_node_disk(rig.node));
    cr_assert_eq(compact(&rig), 0);
    cr_expect_eq(disk_changes(sim_node_disk(rig.node)), before);
    erase(&rig, 2);
    checkpoint(&rig);
    cr_expect_gt(erased_ms(), 0);
}

/* A majority's clocks were a year ahead for a moment: entries have that time until it comes. */
Test(compact, payloads_go_also_when_clocks_were_ahead)
{
    append_runs(&rig, 1, 2000);
    struct txn_record record = {.payload = slice_str("from the future")};
    struct txn txn = {.stream = slice_str("s"), .records = &record, .records_count = 1};
    int64_t year_ms = (int64_t)365 * 24 * HOUR_MS;
    cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env) + year_ms).status, 0);
    checkpoint(&rig);
    for (unsigned seq = 1; seq <= 2; seq++) {
        erase(&rig, seq);
        checkpoint(&rig);
        cr_expect_geq(erased_ms(), seq == 1 ? 12 * HOUR_MS : 0, "it may have been long ago");
        world_run_for(world, (uint64_t)12 * HOUR_MS * 1000);
        cr_expect_geq(erased_ms(), 12 * HOUR_MS);
        cr_assert_eq(compact(&rig), 0);
        cr_expect(!on_disk());
    }
}

/* What a store with many runs starts with when an erasure is this old. */
static enum store_compaction first_choice(int64_t age_ms)
{
    append_runs(&rig, STORE_RUNS_MANY, 100);
    erase(&rig, 1);
    checkpoint(&rig);
    sim_node_wall_shift(rig.node, age_ms);
    cr_assert_eq(store_compact(rig.store, UINT64_MAX), 1);
    return store_compaction(rig.store);
}

Test(compact, many_runs_are_merged_before_erasure)
{
    cr_expect_eq(first_choice((int64_t)13 * HOUR_MS), STORE_MERGING);
}

Test(compact, erasure_that_is_nearly_late_goes_before_merges)
{
    cr_expect_eq(first_choice((int64_t)19 * HOUR_MS), STORE_ERASING);
}

Test(compact, need_grows_with_runs_then_erasure_then_work_under_way)
{
    append_runs(&rig, 2, 100);
    cr_expect_eq(store_compact_need(rig.store), 2);
    erase(&rig, 1);
    checkpoint(&rig);
    sim_node_wall_shift(rig.node, (int64_t)13 * HOUR_MS);
    cr_expect_eq(store_compact_need(rig.store), RUNS_MAX);
    cr_assert_eq(store_compact(rig.store, UINT64_MAX), 1);
    cr_expect_gt(store_compact_need(rig.store), RUNS_MAX);
}

/* Told once, and by the numbers for as long as it is so. */
Test(compact, an_erased_payload_without_room_is_told)
{
    struct store_stats stats;
    append(&rig, (struct slice){noise, 2000});
    append(&rig, (struct slice){noise + 2000, 20000}); /* A mostly dead run would need no room. */
    checkpoint(&rig);
    world_run_for(world, 1000 * 1000);
    append_runs(&rig, 1, 100);
    erase(&rig, 1);
    checkpoint(&rig);
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    unsigned told = 0;
    for (unsigned i = 0; i < 100; i++) {
        told += store_compact(rig.store, 1000) == ERR_NO_SPACE;
        world_run_for(world, 100 * 1000);
    }
    cr_expect_eq(told, 1);
    store_stats(rig.store, &stats);
    cr_expect(stats.no_room && stats.erased_ms >= 13 * HOUR_MS);
    cr_expect(on_disk());
    cr_assert_eq(compact(&rig), 0);
    store_stats(rig.store, &stats);
    cr_expect(!stats.no_room && !on_disk());
}

/* ---- when it goes wrong ---- */

static uint64_t cut_changes(uint64_t cut)
{
    append_runs(&rig, 4, 100);
    uint64_t history = store_facts(rig.store)->history, before;
    struct disk *disk = sim_node_disk(rig.node);
    before = disk_changes(disk);
    disk_cut_before(disk, cut);
    for (int quiet = 0; rig_up(&rig) && quiet < 3;) {
        quiet = store_compact(rig.store, UINT64_MAX) == 0 ? quiet + 1 : 0;
        world_run_for(world, 1000);
    }
    uint64_t changes = disk_changes(disk) - before;
    if (rig_up(&rig)) sim_node_crash(rig.node, SIM_POWER);
    disk_cut_before(disk, 0);
    rig_start(&rig);
    cr_assert(rig_up(&rig), "cut %d: %s", (int)cut, rig.why);
    cr_assert_eq(store_facts(rig.store)->history, history, "cut %d", (int)cut);
    expect_whole(&rig);
    return changes;
}

Test(compact, a_power_cut_at_any_moment_loses_nothing)
{
    uint64_t cut = 1;
    while (cut_changes(cut) >= cut) {
        cut++;
        tear_down();
        set_up();
    }
    cr_expect_gt(cut, 8, "a run and a manifest take more changes");
}

Test(compact, a_compaction_that_fails_changes_nothing_and_waits)
{
    append_runs(&rig, 4, 100);
    disk_fail_syncs(sim_node_disk(rig.node), 1);
    cr_expect_eq(compact(&rig), ERR_IO);
    cr_expect_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 4);
    expect_whole(&rig);
    world_run_for(world, 10 * 1000 * 1000);
    cr_expect_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 1);
    expect_whole(&rig);
}

Test(compact, damage_is_told_and_stays_where_it_is)
{
    append_runs(&rig, 4, 100);
    cr_assert_eq(disk_flip(sim_node_disk(rig.node), "/data/store/0000000000000003.run", 60, 1), 0);
    rig_crash(&rig, SIM_KILL); /* Nothing is in the cache. */
    cr_expect_eq(compact(&rig), ERR_CORRUPT);
    cr_expect_eq(runs_count(&rig), 4);
}

Test(compact, without_room_none_begins_or_goes_on)
{
    append_runs(&rig, 4, 100);
    cr_expect_eq(store_compact(rig.store, 500), ERR_NO_SPACE);
    cr_expect_eq(store_compact(rig.store, 30000), 1);
    world_run_for(world, 1000 * 1000);
    cr_expect_eq(store_compact(rig.store, 0), ERR_NO_SPACE);
    cr_expect_eq(store_compact(rig.store, UINT64_MAX), 0);
    cr_expect_eq(runs_count(&rig), 4);
}

/* Payloads whose runs find no room, or are damaged, keep nobody else from being merged. */
Test(compact, one_that_cannot_be_done_does_not_hold_up_others)
{
    for (unsigned i = 0; i < 120; i++)
        append(&rig, (struct slice){noise, NOISE_BYTES});
    checkpoint(&rig);
    world_run_for(world, 1000 * 1000);
    erase(&rig, 1);
    checkpoint(&rig);
    append_runs(&rig, 3, 100);
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    cr_expect_eq(store_compact(rig.store, 30000), 1, "the newest four");
}

/* ---- beside others ---- */

Test(compact, checkpoints_go_on_beside_it)
{
    for (unsigned i = 0; i < 8; i++) { /* 4 MB: several steps. */
        for (unsigned k = 0; k < 11; k++)
            append(&rig, (struct slice){noise, NOISE_BYTES});
        append_runs(&rig, 1, NOISE_BYTES);
    }
    for (unsigned i = 0; i < 3; i++) {
        cr_assert_eq(store_compact(rig.store, UINT64_MAX), 1);
        append_runs(&rig, 1, 100);
    }
    cr_assert_eq(compact(&rig), 0);
    cr_expect_lt(runs_count(&rig), 5);
    expect_whole(&rig);
    rig_crash(&rig, SIM_POWER);
    cr_assert(rig_up(&rig), "%s", rig.why);
    expect_whole(&rig);
}

Test(compact, an_install_may_replace_the_runs_meanwhile)
{
    append_runs(&rig, 4, 100);
    append_runs(&source, 6, 100);
    cr_assert_eq(store_compact(rig.store, UINT64_MAX), 1);
    cr_assert_eq(rig_seed(&rig, &source, 0), 0);
    cr_assert_eq(compact(&rig), 0);
    cr_expect_eq(runs_count(&rig), 1);
    expect_whole(&rig);
    rig_crash(&rig, SIM_POWER);
    cr_assert(rig_up(&rig), "%s", rig.why);
    expect_whole(&rig);
}
