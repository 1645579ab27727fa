/* tests/log/scrub_test.c -- damage in a run is found by reading all of it now and then, and its
 * rows are had anew from another store. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "tests/log/store_rig.h"

static struct world *world;
static struct rig rig, peer;
static void set_up(void)
{
    world = world_create(1);
    rig_open(&rig, world, "n1", 64 * 1024 * 1024);
    rig_open(&peer, world, "n2", 64 * 1024 * 1024);
}
static void tear_down(void)
{
    rig_close(&rig);
    rig_close(&peer);
    world_destroy(world);
}
TestSuite(scrub, .init = set_up, .fini = tear_down, .timeout = 60);

static const char run_file[] = "/data/store/0000000000000001.run";

/* Both stores apply the same. */
static void append(unsigned stream, struct slice payload)
{
    char name[24];
    snprintf(name, sizeof(name), "c/%04u", stream);
    struct txn_record record = {.kind = 1, .payload = payload};
    struct txn txn = {.stream = slice_str(name), .records = &record, .records_count = 1};
    rig_txn(&rig, &txn, 1000);
    rig_txn(&peer, &txn, 1000);
}

/* Some MiB that cannot be packed. */
static void grow(unsigned mib)
{
    static uint8_t payload[PAYLOAD_BYTES_MAX];
    for (unsigned i = 0; i < mib * 16; i++) {
        for (size_t k = 0; k < sizeof(payload); k += 8)
            put_u64(payload + k, env_random(rig.env));
        append(i, (struct slice){payload, sizeof(payload)});
    }
}

/* Walk over all runs. How many are damaged. */
static uint64_t scrub(void)
{
    struct store_stats stats;
    while (store_scrub(rig.store))
        world_run_for(world, 5000);
    store_stats(rig.store, &stats);
    cr_expect_gt(stats.scrubbed_ms, 0);
    return stats.damaged_runs_count;
}

static uint64_t run_bytes(void)
{
    struct store_stats stats;
    store_stats(rig.store, &stats);
    cr_assert_eq(stats.runs_count, 1);
    return stats.runs_bytes;
}

Test(scrub, a_flipped_bit_is_found_wherever_it_is)
{
    for (unsigned i = 0; i < 2000; i++)
        append(i % 1500, slice_str("hello"));
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_expect_eq(scrub(), 0);
    uint64_t bytes = run_bytes();
    for (uint64_t at = 0; at < bytes; at += at < 32 || at > bytes - 80 ? 5 : 997) {
        cr_assert_eq(disk_flip(sim_node_disk(rig.node), run_file, at, 4), 0);
        cr_expect_eq(scrub(), 1, "offset %d", (int)at);
        cr_assert_eq(disk_flip(sim_node_disk(rig.node), run_file, at, 4), 0);
        rig_crash(&rig, SIM_KILL); /* It is marked until then. */
        cr_assert(rig_up(&rig), "%s", rig.why);
    }
    cr_expect_eq(scrub(), 0);
}

static struct env_ops ops;
static const struct env_ops *real_ops;
static unsigned failures_left, reads_count;
static int read_fails(struct env *env, struct env_file *file, void *out, size_t bytes,
                      uint64_t offset, size_t *got)
{
    reads_count++;
    if (failures_left == 0) return real_ops->file_read(env, file, out, bytes, offset, got);
    failures_left--;
    return ERR_IO;
}

static void fail_reads(unsigned count)
{
    if (rig.env->ops != &ops) real_ops = rig.env->ops;
    ops = *real_ops;
    ops.file_read = read_fails;
    rig.env->ops = &ops;
    failures_left = count;
    reads_count = 0;
}

Test(scrub, a_large_run_is_read_in_steps_and_a_read_that_fails_once_is_no_damage)
{
    grow(6);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    fail_reads(3);
    cr_expect_eq(scrub(), 0);
    cr_expect_geq(reads_count, 6 + 3);
    fail_reads(1000);
    cr_expect_eq(scrub(), 1, "what can never be read is lost");
    rig.env->ops = real_ops;
}

/* ---- repairing ---- */

struct told {
    bool done;
    int err;
    struct store_delta *delta;
};
static void told(void *arg, int err)
{
    *(struct told *)arg = (struct told){.done = true, .err = err};
}
static void delta_told(void *arg, int err, struct store_delta *delta)
{
    *(struct told *)arg = (struct told){true, err, delta};
}

/* Bring what peer has after index `from`, checked and ready to be put in its place. */
static struct store_install *rows_fetch(index_t from)
{
    static uint8_t bytes[1 << 20];
    struct told made = {0}, ready = {0};
    struct store_install *install;
    size_t got = 0;
    cr_assert_eq(store_delta_make(peer.store, from, UINT64_MAX, NULL, delta_told, &made), 0);
    rig_wait(&peer, &made.done);
    cr_assert_eq(made.err, 0);
    cr_assert_eq(store_install_begin(rig.store, store_delta_facts(made.delta), from, &install), 0);
    for (uint64_t at = 0; at < store_delta_bytes(made.delta); at += got) {
        cr_assert_eq(store_delta_read(made.delta, at, bytes, sizeof(bytes), &got), 0);
        store_install_put(install, (struct slice){bytes, got});
    }
    store_delta_release(made.delta);
    store_install_finish(install, told, &ready);
    rig_wait(&rig, &ready.done);
    cr_assert_eq(ready.err, 0);
    return install;
}

/* Every stream has in rig what it has in peer. */
static void expect_same(unsigned streams)
{
    for (unsigned i = 0; i < streams; i++) {
        char name[24];
        struct store_query ask[2];
        snprintf(name, sizeof(name), "c/%04u", i);
        for (int k = 0; k < 2; k++) {
            ask[k] = (struct store_query){.kind = STORE_RECORDS,
                                          .stream = slice_str(name),
                                          .limit_count = 1000,
                                          .limit_bytes = 1 << 20};
            cr_assert_eq(rig_query(k == 0 ? &rig : &peer, &ask[k]), 0, "%s", name);
        }
        cr_expect(slice_equal(buf_bytes(&ask[0].rows), buf_bytes(&ask[1].rows)), "%s", name);
        buf_free(&ask[0].rows);
        buf_free(&ask[1].rows);
    }
}

/* Three runs with rows of the same streams; the middle one is damaged. The peer's checkpoint is
 * older than ours, or the same, and its rows go beyond the damaged run's: newer runs hide them. */
static void repair(bool peer_is_older, bool unreadable)
{
    enum { STREAMS = 40 };
    index_t from = 0, to = 0;
    struct told repaired = {0};
    for (unsigned i = 0; i < 6 * STREAMS; i++) {
        append((unsigned)env_random_below(rig.env, STREAMS), slice_str("hello"));
        if (i < STREAMS) append(i, slice_str("first"));
        if (i % (2 * STREAMS) == 2 * STREAMS - 1) cr_assert_eq(rig_checkpoint(&rig), 0);
        if (i == 5 * STREAMS && peer_is_older) cr_assert_eq(rig_checkpoint(&peer), 0);
    }
    if (!peer_is_older) cr_assert_eq(rig_checkpoint(&peer), 0);
    struct disk *disk = sim_node_disk(rig.node);
    cr_assert_eq(disk_flip(disk, "/data/store/0000000000000003.run", unreadable ? 1 : 100, 1), 0);
    if (unreadable) rig_crash(&rig, SIM_KILL); /* It cannot be opened any more. */
    cr_assert(rig_up(&rig), "%s", rig.why);
    cr_expect_eq(scrub(), 1);
    cr_assert(store_damaged(rig.store, &from, &to));
    cr_expect(from > 0 && to < store_manifest(rig.store)->index);

    struct store_install *install = rows_fetch(from);
    store_install_repair(install, told, &repaired);
    rig_wait(&rig, &repaired.done);
    cr_assert_eq(repaired.err, 0);
    cr_expect_eq(scrub(), 0);
    expect_same(STREAMS);
    rig_crash(&rig, SIM_POWER);
    cr_assert(rig_up(&rig), "%s", rig.why);
    expect_same(STREAMS);
    append(1, slice_str("more"));
    cr_expect_eq(store_facts(rig.store)->history, store_facts(peer.store)->history);
    expect_same(STREAMS);
}

Test(scrub, a_damaged_run_is_replaced_by_what_a_peer_has)
{
    repair(false, false);
}

Test(scrub, a_peer_whose_checkpoint_is_older_will_do)
{
    repair(true, false);
}

Test(scrub, a_run_without_a_head_keeps_no_store_from_opening)
{
    repair(false, true);
}

Test(scrub, a_run_that_was_merged_meanwhile_needs_no_repair)
{
    struct told repaired = {0};
    append(0, slice_str("hello"));
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(rig_checkpoint(&peer), 0);
    struct store_install *install = rows_fetch(0);
    store_install_repair(install, told, &repaired);
    rig_wait(&rig, &repaired.done);
    cr_expect_eq(repaired.err, ERR_NOT_FOUND);
    store_install_cancel(install);
    expect_same(1);
}

/* The peer is two entries further. All of its state comes, from the damaged run on: that run and
 * the newer one go, the older one stays. */
Test(scrub, a_later_state_takes_the_place_of_a_damaged_run_and_of_newer_ones)
{
    index_t from = 0, to = 0;
    struct told taken = {0};
    struct store_stats stats;
    for (unsigned i = 0; i < 3; i++) {
        append(i, slice_str("hello"));
        cr_assert_eq(rig_checkpoint(&rig), 0);
    }
    cr_assert_eq(disk_flip(sim_node_disk(rig.node), "/data/store/0000000000000003.run", 60, 1), 0);
    cr_assert_eq(scrub(), 1);
    append(3, slice_str("in memory"));
    struct txn_record record = {.payload = slice_str("later")};
    struct txn txn = {.stream = slice_str("c/0001"), .records = &record, .records_count = 1};
    rig_txn(&peer, &txn, 1000);
    rig_txn(&peer, &txn, 1000);
    cr_assert_eq(rig_checkpoint(&peer), 0);
    cr_assert(store_damaged(rig.store, &from, &to));
    store_install_commit(rows_fetch(from), store_manifest(rig.store)->wal_from, told, &taken);
    rig_wait(&rig, &taken.done);
    cr_assert_eq(taken.err, 0);
    store_stats(rig.store, &stats);
    cr_expect_eq(stats.runs_count, 2);
    cr_expect_eq(scrub(), 0);
    for (int starts = 0; starts < 2; starts++) {
        cr_expect_eq(store_facts(rig.store)->index, store_facts(peer.store)->index);
        expect_same(4);
        rig_crash(&rig, SIM_POWER);
        cr_assert(rig_up(&rig), "%s", rig.why);
    }
}

static void compact(void)
{
    for (int quiet = 0; quiet < 3; quiet++) {
        if (store_compact(rig.store, UINT64_MAX) > 0) quiet = 0;
        world_run_for(world, 1000);
    }
}

Test(scrub, erasure_resumes_when_a_snapshot_has_replaced_the_damaged_run)
{
    uint8_t secret[64];
    struct slice payload = {secret, sizeof(secret)};
    for (size_t i = 0; i < sizeof(secret); i += 8)
        put_u64(secret + i, env_random(rig.env));
    append(0, payload);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    seq_t seq = 1;
    struct txn txn = {.stream = slice_str("c/0000"), .erases = &seq, .erases_count = 1};
    rig_txn(&rig, &txn, 1000);
    rig_txn(&peer, &txn, 1000);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(rig_checkpoint(&peer), 0);
    cr_assert_eq(disk_flip(sim_node_disk(rig.node), "/data/store/0000000000000003.run", 60, 1), 0);
    compact();
    cr_assert(rig_holds(&rig, payload));

    index_t from = 0, to = 0;
    struct told taken = {0};
    cr_assert(store_damaged(rig.store, &from, &to));
    store_install_commit(rows_fetch(from), store_manifest(rig.store)->wal_from, told, &taken);
    rig_wait(&rig, &taken.done);
    cr_assert_eq(taken.err, 0);
    compact();
    cr_expect_not(rig_holds(&rig, payload));
}

/* A peer's checkpoint is older than an erasure, whose payload had left our disk already.
 * Method: the run that held it is damaged, and had anew from there. */
Test(scrub, a_payload_that_returns_with_a_repair_goes_again)
{
    uint8_t secret[64];
    struct told repaired = {0};
    for (size_t i = 0; i < sizeof(secret); i += 8)
        put_u64(secret + i, env_random(rig.env));
    append(0, (struct slice){secret, sizeof(secret)});
    append(1, slice_str("stays"));
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(rig_checkpoint(&peer), 0);
    seq_t seq = 1;
    struct txn txn = {.stream = slice_str("c/0000"), .erases = &seq, .erases_count = 1};
    rig_txn(&rig, &txn, 1000);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    struct disk *disk = sim_node_disk(rig.node);
    struct slice payload = {secret, sizeof(secret)};
    compact();
    cr_assert_not(rig_holds(&rig, payload));
    cr_assert_eq(disk_flip(disk, "/data/store/0000000000000005.run", 60, 1), 0);
    cr_assert_eq(scrub(), 1);
    store_install_repair(rows_fetch(0), told, &repaired);
    rig_wait(&rig, &repaired.done);
    cr_assert_eq(repaired.err, 0);
    cr_expect(rig_holds(&rig, payload));
    compact();
    cr_expect_not(rig_holds(&rig, payload));
}
