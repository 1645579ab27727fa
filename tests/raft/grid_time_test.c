/* tests/raft/grid_time_test.c -- which time entries get when the clocks of all nodes are wrong.
 *
 * Method: tests/raft/grid_rig.h; the writer checks that time never goes back. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>

#include "raft/gate/gate.h"
#include "raft/wire/identity.h"

enum { NODES = 3, MINUTE_MS = 60 * 1000 };
static const int64_t day_ms = 24 * 60 * MINUTE_MS;

static void set_up(void)
{
    grid_set_up(&grid, 5, NODES, MEMORY);
    writer_start("s", 1);
    writer_wait();
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_time, .init = set_up, .fini = tear_down, .timeout = 60);

static void clocks_shift(int64_t ms)
{
    for (unsigned i = 0; i < NODES; i++)
        sim_node_wall_shift(grid.nodes[i].sim, ms);
}

/* One entry more; how far its time is ahead of the clocks. */
static int64_t ahead_now(void)
{
    writer.until++;
    writer_send();
    writer_wait();
    return writer.time_ms - env_wall_ms(sim_node_env(grid.nodes[0].sim));
}

/* Ten entries a second, for so long; the same of the last one. */
static int64_t ahead_after(unsigned seconds)
{
    int64_t ahead_ms = 0;
    for (unsigned i = 0; i < 10 * seconds; i++) {
        world_run_for(grid.world, SECOND_US / 10);
        ahead_ms = ahead_now();
    }
    return ahead_ms;
}

Test(grid_time, a_second_of_wrong_clocks_is_made_up_for_in_minutes)
{
    clocks_shift(20 * day_ms); /* Not enough to be doubted. */
    (void)ahead_after(1);
    clocks_shift(-20 * day_ms);
    int64_t ahead_ms = ahead_after(1);
    cr_expect_lt(ahead_ms, 2 * MINUTE_MS);
    world_run_for(grid.world, (uint64_t)(ahead_ms > 0 ? ahead_ms : 0) * 1000);
    ahead_ms = ahead_after(1);
    cr_expect(ahead_ms > -1000 && ahead_ms < 1000, "%lld", (long long)ahead_ms);
}

Test(grid_time, clocks_that_were_set_right_are_followed)
{
    clocks_shift(day_ms);
    cr_expect_lt(ahead_after(1), -day_ms / 2, "not at once");
    cr_expect_gt(ahead_after(60), -1000);
}

/* A night passes while all machines are suspended, and know it: the first entry has the time of
 * day. */
Test(grid_time, a_night_in_which_all_slept_is_no_error_of_the_clocks)
{
    (void)ahead_after(30); /* Leaderships are where they belong, and all heard of the time. */
    world_run_for(grid.world, SECOND_US / 100); /* No frame with the old time is in flight. */
    for (unsigned i = 0; i < NODES; i++)
        sim_node_slept(grid.nodes[i].sim, (uint64_t)day_ms / 3);
    cr_expect_gt(ahead_now(), -1000);
}

/* Virtual machines that were paused do not: their clocks are set right later, all together. */
Test(grid_time, a_night_that_no_clock_counted_is_made_up_for_in_seconds)
{
    (void)ahead_after(30);
    clocks_shift(day_ms / 3);
    cr_expect_gt(ahead_after(10), -1000);
}

/* Nobody but the clocks can tell how long all were down. */
Test(grid_time, after_a_start_clocks_are_believed)
{
    for (unsigned i = 0; i < NODES; i++)
        grid_crash(&grid, i, SIM_KILL);
    clocks_shift(day_ms);
    for (unsigned i = 0; i < NODES; i++)
        grid_start(&grid, i);
    cr_expect_gt(ahead_after(1), -1000);
}

static bool away_leads(void *arg)
{
    return grid_leader(&grid, part_of_writer()) == *(int *)arg;
}

/* What a node gets late is as old as it was elsewhere.
 * Method: a node misses an entry, gets it a minute later, and leads. */
Test(grid_time, who_was_away_leads_with_the_time_of_day)
{
    part_t part = part_of_writer();
    int away = (int)((leader_of(part) + 1) % NODES);
    grid_crash(&grid, (unsigned)away, SIM_KILL);
    (void)ahead_after(1);
    world_run_for(grid.world, MINUTE_MS * 1000ull);
    grid_start(&grid, (unsigned)away);
    settle();
    struct gate *gate = part_gate(grid_part(&grid, leader_of(part), part));
    cr_assert_eq(gate_transfer(gate, identity_raft_id(1, (uint8_t)(away + 1))), 0);
    cr_assert(world_run_until(grid.world, away_leads, &away, 10 * SECOND_US));
    writer.until++;
    writer_send();
    writer_wait();
    int64_t ahead_ms = writer.time_ms - env_wall_ms(sim_node_env(grid.nodes[0].sim));
    cr_expect_gt(ahead_ms, -1000, "%lld", (long long)ahead_ms);
}
