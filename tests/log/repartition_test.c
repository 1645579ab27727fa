/* tests/log/repartition_test.c -- a store's streams are distributed over more partitions.
 *
 * Method: the test store is partition 3 of 4, and is split into partitions 3, 7 and 11 of 12. Each
 * stream must end up in exactly one of the three, with the same query results as before. */
#include "log/store/repartition.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/pack.h"
#include "tests/log/store_rig.h"

enum { OLD_PARTS = 4, NEW_PARTS = 12, TARGETS = 3, STREAMS = 24, LARGE_BYTES = 60000 };

static const part_t PARTS[TARGETS] = {3, 7, 11};
static struct world *world;
static struct rig rig;
static struct store *stores[TARGETS]; /* stores[0] is `rig.store`, the store that is split. */
static char names[STREAMS][16];
static struct buf expected[STREAMS];

static void target_open(unsigned i)
{
    char dir[32];
    snprintf(dir, sizeof(dir), "/data/part-%u", (unsigned)PARTS[i]);
    struct store_config config = {
        .dir = dir, .part = PARTS[i], .owner = rig.owner, .budget = &rig.budget};
    cr_assert_eq(store_open(rig.env, &config, &stores[i], rig.why, sizeof(rig.why)), 0, "%s",
                 rig.why);
}

/* Append the stream's head, records and attributes to out. */
static int stream_read(struct store *store, const char *name, struct buf *out)
{
    struct store *own = rig.store;
    int err = 0;
    rig.store = store;
    for (int i = 0; i < 2 && err == 0; i++) {
        struct store_query query = {.kind = i == 0 ? STORE_RECORDS : STORE_ATTRIBUTES,
                                    .stream = slice_str(name),
                                    .limit_count = 100,
                                    .limit_bytes = 1 << 20};
        err = rig_query(&rig, &query);
        stream_head_encode(&query.head, out);
        buf_put(out, query.rows.data, query.rows.len);
        buf_free(&query.rows);
    }
    rig.store = own;
    return err;
}

/* Write three runs with overwritten attributes and with erased and trimmed records. They are large
 * enough that repartitioning takes several steps. */
static void fill(void)
{
    static char large[LARGE_BYTES];
    for (unsigned round = 0; round < 3; round++) {
        for (unsigned i = 0; i < STREAMS; i++) {
            const char *text = round == 0 && i % 3 == 0 ? "to be erased" : names[i];
            struct txn_record records[] = {{.payload = slice_str(text)},
                                           {.payload = {large, sizeof(large)}}};
            struct txn_set set = {.key = slice_str("round"), .value = {&round, sizeof(round)}};
            seq_t first = 1;
            struct txn txn = {.stream = slice_str(names[i]),
                              .records = records,
                              .records_count = 2,
                              .packed = i % 3 != 0 && i % 2 == 0,
                              .sets = &set,
                              .sets_count = 1,
                              .erases = &first,
                              .erases_count = round == 1 && i % 3 == 0,
                              .trim = round == 2 && i % 3 == 1 ? 3 : 0};
            cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
        }
        cr_assert_eq(rig_checkpoint(&rig), 0);
    }
}

static void set_up(void)
{
    world = world_create(1);
    rig_open(&rig, world, "n1", 64 << 20);
    for (unsigned i = 0, number = 0; i < STREAMS; number++) {
        snprintf(names[i], sizeof(names[i]), "%s/%u", i % 4 == 0 ? "f" : "c", number);
        i += partition_of(slice_str(names[i]), OLD_PARTS) == PARTS[0];
    }
    fill();
    for (unsigned i = 0; i < STREAMS; i++)
        cr_assert_eq(stream_read(rig.store, names[i], &expected[i]), 0);
    stores[0] = rig.store;
    for (unsigned i = 1; i < TARGETS; i++)
        target_open(i);
}

static void tear_down(void)
{
    for (unsigned i = 1; i < TARGETS; i++)
        store_close(stores[i]);
    for (unsigned i = 0; i < STREAMS; i++)
        buf_free(&expected[i]);
    rig_close(&rig);
    world_destroy(world);
}
TestSuite(repartition, .init = set_up, .fini = tear_down, .timeout = 120);

struct result {
    bool done;
    int err;
};

static void on_done(void *arg, int err)
{
    *(struct result *)arg = (struct result){true, err};
}

static int repartition(unsigned first, unsigned count)
{
    struct result result = {0};
    struct repartition plan = {
        .targets_count = count, .parts_count = NEW_PARTS, .done = on_done, .arg = &result};
    memcpy(plan.targets, stores + first, count * sizeof(stores[0]));
    store_repartition(rig.store, &plan);
    rig_wait(&rig, &result.done);
    return result.err;
}

static void expect_stream(struct store *store, unsigned i, bool present)
{
    struct buf got = {0};
    cr_expect_eq(stream_read(store, names[i], &got), present ? 0 : ERR_NO_STREAM, "%s", names[i]);
    cr_expect(!present || slice_equal(buf_bytes(&got), buf_bytes(&expected[i])), "%s", names[i]);
    buf_free(&got);
}

static void expect_distributed(void)
{
    for (unsigned k = 0; k < TARGETS; k++) {
        cr_expect_eq(store_manifest(stores[k])->index, rig.entries_count);
        cr_expect_gt(store_runs_count(stores[k]), 0);
        for (unsigned i = 0; i < STREAMS; i++)
            expect_stream(stores[k], i, partition_of(slice_str(names[i]), NEW_PARTS) == PARTS[k]);
    }
}

Test(repartition, each_stream_ends_up_in_one_store_and_survives_a_power_cut)
{
    cr_assert(rig_holds(&rig, slice_str("to be erased")));
    cr_assert_eq(repartition(2, 1), 0);
    cr_assert_eq(repartition(0, 2), 0);
    cr_expect_not(rig_holds(&rig, slice_str("to be erased")));
    expect_distributed();
    for (unsigned i = 1; i < TARGETS; i++)
        store_close(stores[i]);
    rig_crash(&rig, SIM_POWER);
    stores[0] = rig.store;
    for (unsigned i = 1; i < TARGETS; i++)
        target_open(i);
    expect_distributed();
}

Test(repartition, a_full_disk_leaves_the_source_whole)
{
    struct disk *disk = sim_node_disk(rig.node);
    disk_set_capacity(disk, disk_used(disk) + 1000);
    cr_assert_eq(repartition(0, TARGETS), ERR_NO_SPACE);
    for (unsigned i = 0; i < STREAMS; i++)
        expect_stream(rig.store, i, true);
}
