/* tests/log/trim_test.c -- retention: a stream's first record moves on, reads hide what is below it
 * at once, and the disk loses it. What else the store says then is store_model_test's. */
#include <criterion/criterion.h>

#include "jepsen/sim/splitmix.h"
#include "log/base/sha.h"
#include "log/stream/row.h"
#include "tests/log/store_rig.h"

enum { HOUR_MS = 3600 * 1000, NOISE_BYTES = 2000, RECORDS = 4 };

static struct world *world;
static struct rig rig, other;
static uint8_t noise[RECORDS + 1][NOISE_BYTES]; /* Nothing packs it: it lies in files as it is. */

static void set_up(void)
{
    struct splitmix chance = {1};
    for (unsigned seq = 0; seq <= RECORDS; seq++)
        for (size_t i = 0; i < NOISE_BYTES; i++)
            noise[seq][i] = (uint8_t)splitmix_next(&chance);
    world = world_create(1);
    rig_open(&rig, world, "n1", 8 << 20);
    rig_open(&other, world, "n2", 8 << 20);
}
static void tear_down(void)
{
    rig_close(&rig);
    rig_close(&other);
    world_destroy(world);
}
TestSuite(trim, .init = set_up, .fini = tear_down, .timeout = 60);

static void append(const uint8_t *payload, size_t bytes)
{
    struct txn_record record = {.flags = RECORD_COUNTED, .payload = {payload, bytes}};
    struct txn txn = {.stream = slice_str("s"), .records = &record, .records_count = 1};
    cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
}

static uint64_t trim(seq_t first)
{
    struct txn txn = {.stream = slice_str("s"), .trim = first};
    struct outcome outcome = rig_txn(&rig, &txn, env_wall_ms(rig.env));
    cr_assert_eq(outcome.status, 0);
    return outcome.version;
}

/* Records 1 .. RECORDS, an hour apart, two in each run: so few runs are not merged. */
static void append_runs(void)
{
    for (unsigned seq = 1; seq <= RECORDS; seq++) {
        append(noise[seq], NOISE_BYTES);
        if (seq % 2 == 0) cr_assert_eq(rig_checkpoint(&rig), 0);
        world_run_for(world, (uint64_t)HOUR_MS * 1000);
    }
}

static bool on_disk(const struct rig *of, seq_t seq)
{
    return rig_holds(of, (struct slice){noise[seq] + 500, 64});
}

static void compact(void)
{
    for (int quiet = 0; quiet < 3;) {
        int answer = store_compact(rig.store, UINT64_MAX);
        cr_assert_geq(answer, 0);
        quiet = answer == 0 ? quiet + 1 : 0;
        world_run_for(world, 1000);
    }
}

/* What a reader is told who asks from `from` on. */
static void expect_read(struct rig *of, seq_t from, int err, uint32_t count, seq_t first)
{
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = slice_str("s"),
                                .from = from,
                                .limit_count = 100,
                                .limit_bytes = 1 << 20};
    cr_expect_eq(rig_query(of, &query), err);
    cr_expect_eq(query.rows_count, count);
    cr_expect_eq(query.head.first, first);
    cr_expect_eq(query.head.last, RECORDS);
    buf_free(&query.rows);
}

Test(trim, readers_from_before_hear_where_the_stream_begins)
{
    append_runs();
    uint64_t version = trim(3);
    expect_read(&rig, 0, 0, 2, 3);
    expect_read(&rig, 3, 0, 2, 3);
    expect_read(&rig, 2, ERR_RESET, 0, 3);
    cr_expect_eq(trim(2), version, "it never moves back");
    cr_expect_eq(trim(3), version);
    trim(UINT64_MAX);
    expect_read(&rig, 0, 0, 0, RECORDS + 1);
    rig_crash(&rig, SIM_POWER);
    expect_read(&rig, 0, 0, 0, RECORDS + 1);
}

/* Each restart empties the caches. A trim beyond the end does not say which record it needs. */
Test(trim, the_head_has_the_index_of_the_last_trimmed_record)
{
    static const struct {
        seq_t trim;
        index_t trimmed;
    } STEPS[] = {{3, 2}, {2, 2}, {UINT64_MAX, RECORDS}};
    append_runs();
    for (size_t i = 0; i < ARRAY_COUNT(STEPS); i++) {
        struct store_query query = {.kind = STORE_HEAD, .stream = slice_str("s")};
        rig_crash(&rig, SIM_KILL);
        trim(STEPS[i].trim);
        cr_assert_eq(rig_query(&rig, &query), 0);
        cr_expect_eq(query.head.trimmed, STEPS[i].trimmed);
        buf_free(&query.rows);
    }
}

/* As payloads that were erased, though no merge is due. The power fails once in each step. */
Test(trim, records_leave_the_disk_within_half_a_day)
{
    append_runs();
    trim(3);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_expect(on_disk(&rig, 1) && on_disk(&rig, 2));
    world_run_for(world, (uint64_t)12 * HOUR_MS * 1000);
    for (unsigned steps = 0; steps < 6; steps++) {
        for (unsigned i = 0; i < steps; i++) {
            cr_assert_geq(store_compact(rig.store, UINT64_MAX), 0);
            world_run_for(world, 100);
        }
        rig_crash(&rig, SIM_POWER);
        cr_assert(rig_up(&rig), "%s", rig.why);
        expect_read(&rig, 0, 0, 2, 3);
    }
    compact();
    cr_expect(!on_disk(&rig, 1) && !on_disk(&rig, 2));
    cr_expect(on_disk(&rig, 3) && on_disk(&rig, 4));
    expect_read(&rig, 0, 0, 2, 3);
}

Test(trim, a_part_of_a_packed_batch_leaves_the_disk)
{
    struct txn_record records[RECORDS];
    struct txn txn = {
        .stream = slice_str("s"), .records = records, .records_count = RECORDS, .packed = true};
    for (unsigned i = 0; i < RECORDS; i++)
        records[i] = (struct txn_record){.payload = {noise[i + 1], NOISE_BYTES}};
    cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
    for (seq_t first = 2; first <= RECORDS; first++) {
        trim(first);
        cr_assert_eq(rig_checkpoint(&rig), 0);
        cr_assert_eq(rig_seed(&other, &rig, 0), 0);
        world_run_for(world, (uint64_t)13 * HOUR_MS * 1000);
        compact();
        cr_expect(!on_disk(&rig, first - 1) && !on_disk(&other, first - 1), "trimmed but on disk");
        rig_crash(&rig, SIM_POWER);
        expect_read(&rig, 0, 0, (uint32_t)(RECORDS + 1 - first), first);
        expect_read(&other, 0, 0, (uint32_t)(RECORDS + 1 - first), first);
    }
}

/* Neither a checkpoint nor what another node is given. */
Test(trim, records_that_are_gone_are_not_written_again)
{
    append(noise[1], NOISE_BYTES);
    append(noise[2], NOISE_BYTES);
    trim(2);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_expect(!on_disk(&rig, 1) && on_disk(&rig, 2));
    append(noise[3], NOISE_BYTES);
    append(noise[4], NOISE_BYTES);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    trim(4);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(rig_seed(&other, &rig, 0), 0);
    cr_expect(on_disk(&rig, 3) && !on_disk(&other, 3) && on_disk(&other, 4));
    expect_read(&other, 0, 0, 1, 4);
}

/* The attribute that trimming leaves has the chain, seq and ordinal before the first record. */
Test(trim, the_chain_can_be_checked_from_where_the_stream_begins)
{
    struct item_view item;
    struct record_view record;
    struct sha sha;
    uint8_t digest[SHA_BYTES], chain[SHA_BYTES];
    append_runs();
    trim(3);
    struct store_query before = {.kind = STORE_ATTRIBUTES,
                                 .stream = slice_str("s"),
                                 .prefix = slice_str(TXN_TRIMMED),
                                 .limit_count = 1};
    cr_assert_eq(rig_query(&rig, &before), 0);
    struct reader r = reader_of(buf_bytes(&before.rows));
    item_decode(&r, &item);
    cr_assert_eq(item.value.len, TXN_STAMP_BYTES + SHA_BYTES);
    cr_expect_eq(get_u64(item.value.data), 2);
    cr_expect_eq(get_u64((const uint8_t *)item.value.data + 8), 2);

    struct store_query first = {.kind = STORE_RECORDS, .stream = slice_str("s"), .limit_count = 1};
    cr_assert_eq(rig_query(&rig, &first), 0);
    r = reader_of(buf_bytes(&first.rows));
    record_decode(&r, &record);
    struct buf link = {0};
    sha_init(&sha);
    record_row_digest(&sha, &record, digest);
    buf_put(&link, (const uint8_t *)item.value.data + TXN_STAMP_BYTES, SHA_BYTES);
    record_row_header(&link, &record);
    buf_put(&link, digest, sizeof(digest));
    sha_256(&sha, buf_bytes(&link), chain);
    cr_expect_eq(memcmp(chain, record.chain, SHA_BYTES), 0);
    sha_close(&sha);
    buf_free(&link);
    buf_free(&before.rows);
    buf_free(&first.rows);
}

/* It costs the same for ten records and for ten thousand. */
Test(trim, applying_costs_nothing_for_each_record)
{
    uint64_t work[2];
    seq_t last = 0;
    for (unsigned i = 0; i < 2; i++) {
        unsigned count = i == 0 ? 10 : 10000;
        for (unsigned k = 0; k < count; k++)
            append(noise[0], 10);
        last += count;
        uint64_t before = store_work(rig.store);
        trim(last);
        work[i] = store_work(rig.store) - before;
    }
    cr_expect_eq(work[0], work[1]);
}

/* ---- attributes that are forgotten ---- */

static struct slice key_of(seq_t number)
{
    return (struct slice){noise[number] + 500, 64};
}

static uint64_t set(struct rig *of, seq_t number, uint8_t flags, uint64_t forget)
{
    const struct txn_set one = {.key = key_of(number), .flags = flags};
    struct txn txn = {.stream = slice_str("s"), .sets = &one, .sets_count = 1, .forget = forget};
    struct outcome outcome = rig_txn(of, &txn, env_wall_ms(of->env));
    cr_assert_eq(outcome.status, 0);
    cr_assert_eq(rig_checkpoint(of), 0);
    return outcome.version;
}

/* Key 1 is dropped, key 2 stays, each change in a run of its own. The other node has the first. */
static void forget_first_key(void)
{
    set(&rig, 1, 0, 0);
    cr_assert_eq(rig_seed(&other, &rig, 0), 0);
    uint64_t version = set(&rig, 1, TXN_SET_DROP, 0);
    set(&rig, 2, 0, version);
}

Test(trim, the_key_of_a_forgotten_attribute_leaves_the_disk_within_half_a_day)
{
    forget_first_key();
    compact();
    cr_expect(on_disk(&rig, 1), "three runs are few");
    world_run_for(world, (uint64_t)12 * HOUR_MS * 1000);
    compact();
    cr_expect(!on_disk(&rig, 1));
    cr_expect(on_disk(&rig, 2));
}

/* What it is given has no deletion of the attribute that it still has. */
Test(trim, a_node_that_was_away_forgets_as_well)
{
    struct store_query query = {
        .kind = STORE_ATTRIBUTES, .stream = slice_str("s"), .limit_count = 9, .limit_bytes = 9000};
    forget_first_key();
    cr_assert_eq(rig_seed(&other, &rig, 1), 0);
    cr_assert_eq(rig_query(&other, &query), 0);
    cr_expect_eq(query.rows_count, 1);
    cr_expect(memmem(query.rows.data, query.rows.len, key_of(2).data, key_of(2).len) != NULL);
    buf_free(&query.rows);
}

/* The second transaction forgets the producer of the first, but not its own. */
Test(trim, a_forgotten_producer_leaves_the_disk_within_half_a_day)
{
    const struct txn_set one = {.key = slice_str("k")};
    for (seq_t number = 1; number <= 2; number++) {
        struct txn txn = {.stream = slice_str("s"),
                          .producer = key_of(number),
                          .n = 1,
                          .sets = &one,
                          .sets_count = 1,
                          .forget_producers = INT64_MAX};
        cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
        cr_assert_eq(rig_checkpoint(&rig), 0);
    }
    cr_expect(on_disk(&rig, 1));
    world_run_for(world, (uint64_t)12 * HOUR_MS * 1000);
    compact();
    cr_expect(!on_disk(&rig, 1));
    cr_expect(on_disk(&rig, 2));
}
