/* tests/log/sweep_test.c -- the old value of an attribute leaves the disk within two weeks, even if
 * no runs are merged.
 *
 * Method: write two runs, which are too few for a merge, and let the store compact once a day. */
#include <criterion/criterion.h>

#include "tests/log/store_rig.h"

enum { DAY_MS = 24 * 3600 * 1000, DEADLINE_DAYS = 13 };

static struct world *world;
static struct rig rig;

static void set_up(void)
{
    world = world_create(1);
    rig_open(&rig, world, "n1", 8 << 20);
}

static void tear_down(void)
{
    rig_close(&rig);
    world_destroy(world);
}

TestSuite(sweep, .init = set_up, .fini = tear_down, .timeout = 120);

/* An empty value drops the attribute. */
static void set(const char *key, const char *value)
{
    const struct txn_set set = {slice_str(key), slice_str(value), *value == 0 ? TXN_SET_DROP : 0};
    const struct txn txn = {.stream = slice_str("u/ana"), .sets = &set, .sets_count = 1};
    cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
}

static bool on_disk(const char *value)
{
    return rig_holds(&rig, slice_str(value));
}

static struct store_stats stats(void)
{
    struct store_stats out;
    store_stats(rig.store, &out);
    return out;
}

static void days_pass(unsigned days, uint64_t room_bytes)
{
    for (unsigned day = 0; day < days; day++) {
        sim_node_wall_shift(rig.node, DAY_MS);
        for (unsigned step = 0; step < 20; step++) {
            cr_assert_geq(store_compact(rig.store, room_bytes), 0);
            world_run_for(world, 100000);
        }
        cr_assert_eq(store_compaction(rig.store), STORE_IDLE);
    }
}

/* An erasure is searched for after half a day, which moves the store's mark past the new values. */
static void erase_a_record(void)
{
    const struct txn_record record = {.payload = slice_str("x")};
    struct txn txn = {.stream = slice_str("c/1"), .records = &record, .records_count = 1};
    seq_t seq = rig_txn(&rig, &txn, env_wall_ms(rig.env)).last;
    txn = (struct txn){.stream = txn.stream, .erases = &seq, .erases_count = 1};
    cr_assert_eq(rig_txn(&rig, &txn, env_wall_ms(rig.env)).status, 0);
}

static void write_and_overwrite(void)
{
    set("name", "Kq7wZp2Lx9");
    set("status", "Vb4nRt8Ym1");
    set("title", "Hs6dGf3Jc5");
    cr_assert_eq(rig_checkpoint(&rig), 0);
    set("name", "Ue0oAi2WXQ");
    set("status", "");
    erase_a_record();
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert(on_disk("Kq7wZp2Lx9") && on_disk("Vb4nRt8Ym1"));
}

Test(sweep, old_values_are_removed_and_current_ones_stay)
{
    write_and_overwrite();
    for (unsigned day = 0; day < DEADLINE_DAYS; day++) {
        days_pass(1, UINT64_MAX);
        rig_crash(&rig, SIM_KILL);
    }
    cr_expect_not(on_disk("Kq7wZp2Lx9"));
    cr_expect_not(on_disk("Vb4nRt8Ym1"));
    cr_expect(on_disk("Hs6dGf3Jc5") && on_disk("Ue0oAi2WXQ"));
}

Test(sweep, a_run_is_rewritten_only_after_another_of_its_values_was_overwritten)
{
    write_and_overwrite();
    days_pass(DEADLINE_DAYS, UINT64_MAX);
    uint64_t count = stats().compactions_count;
    days_pass(30, UINT64_MAX);
    cr_expect_eq(stats().compactions_count, count);
    set("title", "new");
    cr_assert_eq(rig_checkpoint(&rig), 0);
    days_pass(DEADLINE_DAYS, UINT64_MAX);
    cr_expect_not(on_disk("Hs6dGf3Jc5"));
    cr_expect_eq(stats().compactions_count, count + 1);
}

Test(sweep, a_run_that_does_not_fit_waits_for_a_later_sweep)
{
    write_and_overwrite();
    days_pass(DEADLINE_DAYS, 1);
    cr_expect(on_disk("Kq7wZp2Lx9"));
    days_pass(DEADLINE_DAYS, UINT64_MAX);
    cr_expect_not(on_disk("Kq7wZp2Lx9"));
}
