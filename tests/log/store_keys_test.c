/* tests/log/store_keys_test.c -- encryption at rest in one store. The tests cover plaintext leaks,
 * key rotation and missing keys. Payloads are random, so compression cannot hide them from a search
 * of the disk. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/mutant.h"
#include "log/crypt/data_file.h"
#include "tests/lib/test_keys.h"
#include "tests/log/store_rig.h"

static const char first_run[] = "/data/store/0000000000000001.run";
static const char *const streams[] = {"c/secret-name", "f/secret-file"};
static struct world *world;
static struct rig rig, peer;
static uint8_t payload[6000];
static const struct slice secret = {payload + 100, 32};

static void set_up(void)
{
    world = world_create(1);
    rig_open(&rig, world, "n1", 8 << 20);
    rig_open(&peer, world, "n2", 8 << 20);
    for (size_t i = 0; i < sizeof(payload); i += 8)
        put_u64(payload + i, env_random(rig.env));
}
static void tear_down(void)
{
    rig_close(&rig);
    rig_close(&peer);
    world_destroy(world);
}
TestSuite(store_keys, .init = set_up, .fini = tear_down, .timeout = 60);

/* Write one ordinary run and one bulk run. */
static void fill(struct rig *to)
{
    struct txn_record record = {.payload = {payload, sizeof(payload)}};
    for (size_t i = 0; i < ARRAY_COUNT(streams); i++) {
        struct txn txn = {.stream = slice_str(streams[i]), .records = &record, .records_count = 1};
        cr_assert_eq(rig_txn(to, &txn, 1000).status, 0);
    }
    cr_assert_eq(rig_checkpoint(to), 0);
}

static int read_back(struct rig *of, const char *stream)
{
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = slice_str(stream),
                                .limit_count = 1,
                                .limit_bytes = 1 << 20};
    int err = rig_query(of, &query);
    if (err == 0) cr_expect(memmem(query.rows.data, query.rows.len, payload, sizeof(payload)));
    buf_free(&query.rows);
    return err;
}

static void expect_whole_after_restart(struct rig *of)
{
    rig_crash(of, SIM_POWER);
    cr_assert(rig_up(of), "%s", of->why);
    for (size_t i = 0; i < ARRAY_COUNT(streams); i++)
        cr_expect_eq(read_back(of, streams[i]), 0);
}

static bool reveals(struct rig *of)
{
    struct disk *disk = sim_node_disk(of->node);
    return disk_holds(disk, secret) || disk_holds(disk, slice_str("secret-"));
}

/* Return the number of bytes encrypted with the test key `letter`, or of unencrypted bytes if
 * `letter` is '-'. */
static uint64_t bytes_under(char letter)
{
    struct key_usage usage = {0};
    store_key_usage(rig.store, &usage);
    return key_usage_of(&usage, test_key_id(letter));
}

static void compact(uint64_t free_bytes)
{
    for (int quiet = 0; quiet < 3; world_run_for(world, 10000))
        quiet = store_merge(rig.store, free_bytes) > 0 ? 0 : quiet + 1;
}

static struct store_delta *delta;
static void delta_done(void *arg, int err, struct store_delta *made)
{
    cr_assert_eq(err, 0);
    delta = made;
    *(bool *)arg = true;
}

static void delta_make(void)
{
    bool done = false;
    cr_assert_eq(store_delta_make(rig.store, 0, UINT64_MAX, NULL, delta_done, &done), 0);
    rig_wait(&rig, &done);
}

static bool run_or_delta_reveals(void)
{
    rig.keys = test_keys("a");
    fill(&rig);
    delta_make();
    bool revealed = reveals(&rig);
    store_delta_release(delta);
    return revealed;
}

Test(store_keys, runs_deltas_and_installs_reveal_nothing)
{
    cr_expect_not(run_or_delta_reveals());
    cr_expect(rig_holds(&rig, secret), "a search that decrypts finds it");
    peer.keys = test_keys("b");
    cr_assert_eq(rig_seed(&peer, &rig, 0), 0);
    cr_expect_not(reveals(&peer));
    expect_whole_after_restart(&rig);
    expect_whole_after_restart(&peer);
}

Test(store_keys, the_check_notices_a_plain_delta)
{
    mutant_plant("delta_plain");
    cr_expect(run_or_delta_reveals());
}

Test(store_keys, compaction_turns_encryption_on_rotates_it_and_turns_it_off)
{
    static const char *const steps[][3] = {{"a", "a", "-"}, {"ba", "b", "a"}, {"-b", "-", "b"}};
    fill(&rig);
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++) {
        char now = steps[i][1][0], before = steps[i][2][0];
        rig.keys = test_keys(steps[i][0]);
        cr_expect_gt(bytes_under(before), 2 * sizeof(payload));
        compact(UINT64_MAX);
        cr_expect_eq(bytes_under(before), 0);
        cr_expect_gt(bytes_under(now), 2 * sizeof(payload));
        cr_expect_eq(reveals(&rig), now == '-');
        rig.keys = test_keys(steps[i][1]);
        expect_whole_after_restart(&rig);
    }
}

Test(store_keys, rotation_waits_for_room)
{
    struct store_stats stats;
    fill(&rig);
    compact(UINT64_MAX);
    rig.keys = test_keys("a");
    rig_crash(&rig, SIM_KILL);
    compact(sizeof(payload));
    store_stats(rig.store, &stats);
    cr_expect(stats.no_room);
    cr_expect_eq(bytes_under('a'), 0);
    compact(UINT64_MAX);
    cr_expect_eq(bytes_under('-'), 0);
}

static struct env_ops ops;
static int unlink_fails(struct env *env, const char *path)
{
    (void)env;
    (void)path;
    return ERR_IO;
}

Test(store_keys, a_key_is_in_use_until_its_last_file_is_deleted)
{
    const struct env_ops *real_ops = rig.env->ops;
    rig.keys = test_keys("a");
    fill(&rig);
    delta_make();
    rig.keys = test_keys("ba");
    compact(UINT64_MAX);
    cr_expect_gt(bytes_under('a'), 0, "the delta");
    ops = *real_ops;
    ops.unlink = unlink_fails;
    rig.env->ops = &ops;
    store_delta_release(delta);
    compact(UINT64_MAX);
    cr_expect_gt(bytes_under('a'), 0, "it could not be deleted");
    rig.env->ops = real_ops;
    world_run_for(world, 60 * 1000 * 1000);
    compact(UINT64_MAX);
    cr_expect_eq(bytes_under('a'), 0);
}

Test(store_keys, a_power_cut_brings_back_no_file_that_is_no_longer_counted)
{
    for (int i = 0; i < 8; i++) {
        rig.keys = test_keys("-a");
        fill(&rig);
        rig.keys = test_keys("a");
        compact(UINT64_MAX);
        cr_assert_eq(bytes_under('-'), 0);
        sim_node_crash(rig.node, SIM_POWER);
        cr_assert_not(reveals(&rig));
        rig_start(&rig);
    }
}

Test(store_keys, a_missing_key_is_named_and_changes_nothing)
{
    struct data_writer *leftover;
    rig.keys = test_keys("a");
    fill(&rig);
    cr_assert_eq(data_writer_open(rig.env, "/data/store/manifest.new", NULL, &leftover), 0);
    data_writer_close(leftover);
    uint64_t before = disk_hash(sim_node_disk(rig.node));
    for (int i = 0; i < 2; i++) {
        rig.keys = test_keys(i == 0 ? "b" : "");
        rig_crash(&rig, SIM_KILL);
        cr_assert_eq(rig.open_err, ERR_DATA_KEY);
        cr_expect_not_null(strstr(rig.why, first_run), "%s", rig.why);
        cr_expect_not_null(strstr(rig.why, i == 0 ? TEST_KEYS_PATH : "--data-key FILE"));
        world_run_for(world, 100000);
        cr_expect_eq(disk_hash(sim_node_disk(rig.node)), before);
    }
    rig.keys = test_keys("ba");
    expect_whole_after_restart(&rig);
}

/* The corrupted offsets are in the magic number, the key id, the salt and the encrypted data. */
Test(store_keys, damage_is_found_by_the_scrub_and_at_a_start_and_is_repaired)
{
    static const uint64_t offsets[] = {2, 13, 20, 5000};
    index_t from, to;
    rig.keys = test_keys("a");
    fill(&rig);
    fill(&peer);
    for (size_t i = 0; i < ARRAY_COUNT(offsets); i++) {
        cr_assert_eq(disk_flip(sim_node_disk(rig.node), first_run, offsets[i], 1), 0);
        while (store_scrub(rig.store))
            world_run_for(world, 5000);
        cr_expect(store_damaged(rig.store, &from, &to), "offset %zu", (size_t)offsets[i]);
        rig_crash(&rig, SIM_KILL);
        cr_assert(rig_up(&rig), "%s", rig.why);
        cr_expect_eq(read_back(&rig, streams[0]), ERR_CORRUPT);
        if (i + 1 == ARRAY_COUNT(offsets)) break;
        cr_assert_eq(disk_flip(sim_node_disk(rig.node), first_run, offsets[i], 1), 0);
        rig_crash(&rig, SIM_KILL);
    }
    cr_assert_eq(rig_repair(&rig, &peer, from), 0);
    cr_expect_not(reveals(&rig));
    expect_whole_after_restart(&rig);
}
