/* tests/log/bulk_test.c -- file contents are stored in separate (bulk) runs, which compaction does
 * not keep rewriting. They are removed from the disk when erased. */
#include <criterion/criterion.h>

#include "jepsen/sim/splitmix.h"
#include "tests/log/store_rig.h"

enum { HOUR_MS = 3600 * 1000, PIECE_BYTES = 60000, PIECES = 18, RUNS = 17 };

static struct world *world;
static struct rig rig, other;
static uint8_t noise[PIECE_BYTES]; /* Incompressible. */

static void set_up(void)
{
    struct splitmix rng = {1};
    for (size_t i = 0; i < sizeof(noise); i++)
        noise[i] = (uint8_t)splitmix_next(&rng);
    world = world_create(1);
    rig_open(&rig, world, "n1", 64 << 20);
    rig_open(&other, world, "n2", 64 << 20);
}
static void tear_down(void)
{
    rig_close(&rig);
    rig_close(&other);
    world_destroy(world);
}
TestSuite(bulk, .init = set_up, .fini = tear_down, .timeout = 120);

static void append(const char *stream, size_t bytes)
{
    struct txn_record record = {.payload = {noise, bytes}};
    struct txn txn = {.stream = slice_str(stream), .records = &record, .records_count = 1};
    cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
}

static void compact(struct rig *of)
{
    for (int quiet = 0; quiet < 3; quiet++) {
        int answer = store_compact(of->store, UINT64_MAX);
        cr_assert_geq(answer, 0);
        if (answer > 0) quiet = 0;
        world_run_for(world, 1000);
    }
}

static struct store_stats stats_of(const struct rig *of)
{
    struct store_stats stats;
    store_stats(of->store, &stats);
    return stats;
}

static void expect_records(struct rig *of, const char *stream, size_t bytes, unsigned count)
{
    unsigned found = 0;
    for (bool more = true; more;) {
        struct store_query query = {.kind = STORE_RECORDS,
                                    .stream = slice_str(stream),
                                    .from = found + 1,
                                    .limit_count = 100,
                                    .limit_bytes = 1 << 20};
        cr_assert_eq(rig_query(of, &query), 0);
        struct reader r = reader_of(buf_bytes(&query.rows));
        for (unsigned i = 0; i < query.rows_count; i++) {
            struct record_view record;
            record_decode(&r, &record);
            cr_assert(!r.failed && slice_equal(record.payload, (struct slice){noise, bytes}));
        }
        found += query.rows_count;
        more = query.more && query.rows_count > 0;
        buf_free(&query.rows);
    }
    cr_expect_eq(found, count, "%s: %u", stream, found);
}

/* Write a file alongside messages, with a checkpoint and a compaction every few MB. */
static void file_and_messages(void)
{
    for (unsigned i = 0; i < RUNS; i++) {
        for (unsigned k = 0; k < PIECES; k++)
            append("f/1", PIECE_BYTES);
        append("c/1", 100);
        cr_assert_eq(rig_checkpoint(&rig), 0);
        compact(&rig);
    }
}

static void expect_all(struct rig *of)
{
    expect_records(of, "f/1", PIECE_BYTES, RUNS * PIECES);
    expect_records(of, "c/1", 100, RUNS);
}

/* Small bulk runs are merged until they reach a few MiB. Runs of messages are merged with each
 * other even if bulk runs lie between them. */
Test(bulk, compaction_copies_a_file_at_most_once_and_merges_messages)
{
    const uint64_t file_bytes = (uint64_t)RUNS * PIECES * PIECE_BYTES;
    file_and_messages();
    struct store_stats stats = stats_of(&rig);
    cr_expect_lt(stats.compacted_bytes, file_bytes * 5 / 4, "%u MB of %u",
                 (unsigned)(stats.compacted_bytes >> 20), (unsigned)(file_bytes >> 20));
    cr_expect_lt(store_runs_count(rig.store), 5);
    expect_all(&rig);
    rig_crash(&rig, SIM_POWER);
    cr_assert(rig_up(&rig), "%s", rig.why);
    cr_expect_lt(store_runs_count(rig.store), 5, "it is known again after a start");
    expect_all(&rig);
}

/* Erase every record of the file. */
static void file_erase(void)
{
    for (seq_t seq = 1; seq <= RUNS * PIECES; seq++) {
        struct txn txn = {.stream = slice_str("f/1"), .erases = &seq, .erases_count = 1};
        cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
    }
}

Test(bulk, an_erased_file_is_removed_without_being_copied)
{
    file_and_messages();
    world_run_for(world, 1000 * 1000);
    /* Write something, because the store's clock advances only when it applies an entry. */
    append("c/1", 100);
    file_erase();
    cr_assert_eq(rig_checkpoint(&rig), 0);
    uint64_t before = stats_of(&rig).compacted_bytes;
    cr_expect(rig_holds(&rig, (struct slice){noise + 500, 64}));
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    compact(&rig);
    cr_expect_not(rig_holds(&rig, (struct slice){noise + 500, 64}));
    cr_expect_lt(stats_of(&rig).compacted_bytes - before, 1 << 20);
    cr_expect_lt(stats_of(&rig).runs_bytes, 1 << 20);
    expect_records(&rig, "c/1", 100, RUNS + 1);
}

/* A snapshot from another node has files and messages in a single run. Compaction must separate
 * them again. */
Test(bulk, a_run_from_another_node_is_split)
{
    file_and_messages();
    cr_assert_eq(rig_seed(&other, &rig, 0), 0);
    expect_all(&other);
    append("f/1", PIECE_BYTES);
    append("c/1", 100);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(rig_seed(&other, &rig, store_manifest(other.store)->index), 0);
    cr_expect_eq(store_runs_count(other.store), 2);
    compact(&other);
    cr_expect_eq(stats_of(&other).runs_count, 3, "the newer one became two, the oldest stays");
    rig_crash(&other, SIM_POWER);
    cr_assert(rig_up(&other), "%s", other.why);
    expect_records(&other, "f/1", PIECE_BYTES, RUNS * PIECES + 1);
    expect_records(&other, "c/1", 100, RUNS + 1);
}
