/* tests/log/packed_test.c -- packed records at their limits, and the cost of reading a stream.
 * store_model_test compares everything else about them with the model. */
#include <criterion/criterion.h>

#include "jepsen/sim/splitmix.h"
#include "tests/log/store_rig.h"

static struct world *world;
static struct rig rig;
static uint8_t noise[2 * TXN_BYTES_MAX];
static struct txn_record records[TXN_PARTS_MAX];

static void set_up(void)
{
    struct splitmix chance = {1};
    for (size_t i = 0; i < sizeof(noise); i++)
        noise[i] = (uint8_t)splitmix_next(&chance);
    world = world_create(1);
    rig_open(&rig, world, "n1", 64 << 20);
}
static void tear_down(void)
{
    rig_close(&rig);
    world_destroy(world);
}
TestSuite(packed, .init = set_up, .fini = tear_down, .timeout = 60);

static struct txn batch(unsigned count, size_t bytes)
{
    for (unsigned i = 0; i < count; i++)
        records[i] = (struct txn_record){.payload = {noise + i * bytes, bytes}};
    return (struct txn){.records = records, .records_count = count, .packed = true};
}

static struct outcome apply(struct txn txn)
{
    txn.stream = slice_str("s");
    return rig_txn(&rig, &txn, 1000);
}

static void restart(void)
{
    cr_assert_eq(rig_checkpoint(&rig), 0);
    rig_crash(&rig, SIM_POWER);
}

/* Read one page, which must have the first `count` records of the latest batch. */
static void expect_page(seq_t from, uint32_t limit_bytes, unsigned count)
{
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = slice_str("s"),
                                .from = from,
                                .limit_count = TXN_PARTS_MAX,
                                .limit_bytes = limit_bytes};
    cr_assert_eq(rig_query(&rig, &query), 0);
    cr_assert_eq(query.rows_count, count);
    struct reader r = reader_of(buf_bytes(&query.rows));
    for (unsigned i = 0; i < count; i++) {
        struct record_view record;
        record_decode(&r, &record);
        CHECK(record.seq == from + i && slice_equal(record.payload, records[i].payload));
    }
    buf_free(&query.rows);
}

Test(packed, batches_at_the_limits_are_read_back_and_deduplicated_after_a_restart)
{
    static const unsigned SHAPES[][2] = {
        {3, PAYLOAD_BYTES_MAX}, {TXN_PARTS_MAX, 0}, {TXN_PARTS_MAX, 120}, {15, 16360}};
    for (unsigned i = 0; i < ARRAY_COUNT(SHAPES); i++) {
        struct txn txn = batch(SHAPES[i][0], SHAPES[i][1]);
        txn.producer = (struct slice){noise, PRODUCER_BYTES_MAX};
        txn.n = i + 1;
        seq_t first = apply(txn).first;
        expect_page(first, 1 << 20, txn.records_count);
        restart();
        expect_page(first, 1 << 20, txn.records_count);
        txn.packed = i % 2; /* A retry need not ask for the same storage. */
        struct outcome again = apply(txn);
        cr_expect(again.status == 0 && again.duplicate && again.first == first);
        records[1].payload = slice_str("other");
        cr_expect_eq(apply(txn).status, ERR_REUSED);
    }
}

Test(packed, erasing_is_rejected_but_chained_neighbors_can_be_erased)
{
    for (unsigned i = 0; i < 3; i++) {
        struct txn txn = batch(2, 10);
        txn.packed = i == 1;
        cr_assert_eq(apply(txn).status, 0);
    }
    restart();
    for (seq_t seq = 1; seq <= 6; seq++)
        cr_expect_eq(apply((struct txn){.erases = &seq, .erases_count = 1}).status,
                     seq == 3 || seq == 4 ? ERR_REJECTED : 0);
}

Test(packed, refs_and_tags_are_refused)
{
    struct buf bytes = {0};
    struct txn txn = batch(1, 1);
    txn.stream = slice_str("s");
    records[0].ref = 1;
    cr_expect_eq(txn_encode(&txn, &bytes), ERR_INVAL);
    records[0] = (struct txn_record){.tags = &txn.stream, .tags_count = 1};
    cr_expect_eq(txn_encode(&txn, &bytes), ERR_INVAL);
}

Test(packed, a_record_that_was_asked_for_too_early_is_found_later)
{
    struct txn check = {.checks = &(struct txn_check){.kind = TXN_IF_NOT_ERASED, .number = 3},
                        .checks_count = 1};
    cr_assert_eq(apply(batch(1, 10)).status, 0);
    cr_assert_eq(apply(check).status, ERR_REJECTED);
    for (unsigned i = 0; i <= STORE_TABLES_MAX; i++) { /* Until its memtable is gone. */
        cr_assert_eq(apply(batch(5, 10)).status, 0);
        cr_assert_eq(rig_checkpoint(&rig), 0);
    }
    cr_expect_eq(apply(check).status, 0, "the record is still absent");
}

Test(packed, a_batch_takes_little_more_space_than_its_payloads)
{
    struct store_stats stats;
    cr_assert_eq(apply(batch(900, 256)).status, 0);
    restart();
    store_stats(rig.store, &stats);
    cr_expect_lt(stats.runs_bytes, 900 * 256 * 105 / 100);
}

Test(packed, a_read_stops_at_a_full_page_and_caches_only_its_start)
{
    struct store_stats stats;
    for (unsigned i = 0; i < 10; i++)
        cr_assert_eq(apply(batch(7, 32000)).status, 0);
    restart();
    struct cost before = cost_now();
    expect_page(1, 7 * 32 * 1024, 7);
    cr_expect_lt(cost_now().bytes - before.bytes, 4 * 7 * 32000,
                 "it allocated many times the page");
    store_stats(rig.store, &stats);
    cr_expect_lt(stats.cache_bytes, 7 * 32000 / 2, "it cached most of the page");
}

Test(packed, a_read_of_many_runs_opens_few_but_sees_erasures)
{
    enum { RUNS = 48, COUNT = 64, BYTES = 256 };
    struct store_stats stats;
    struct record_view record;
    for (unsigned i = 0; i < RUNS; i++) {
        struct txn txn = batch(COUNT, BYTES);
        txn.packed = i > 0;
        cr_assert_eq(apply(txn).status, 0);
        cr_assert_eq(rig_checkpoint(&rig), 0);
    }
    cr_assert_eq(apply((struct txn){.erases = &(seq_t){2}, .erases_count = 1}).status, 0);
    restart();
    expect_page(1, 1, 1);
    store_stats(rig.store, &stats);
    cr_expect_lt(stats.cache_bytes, RUNS * COUNT * BYTES / 2, "it loaded a block of most runs");
    struct store_query all = {.kind = STORE_RECORDS,
                              .stream = slice_str("s"),
                              .from = 2,
                              .limit_count = RUNS * COUNT,
                              .limit_bytes = 2 << 20};
    cr_assert_eq(rig_query(&rig, &all), 0);
    cr_expect_eq(all.rows_count, RUNS * COUNT - 1);
    struct reader r = reader_of(buf_bytes(&all.rows));
    record_decode(&r, &record);
    cr_expect_eq(record.payload.len, 0, "an erased payload was read");
    buf_free(&all.rows);
}
