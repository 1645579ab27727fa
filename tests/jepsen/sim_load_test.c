/* tests/jepsen/sim_load_test.c -- what the simulated clients may call wrong. */
#include <criterion/criterion.h>

#include "jepsen/sim/load.h"

enum { SECOND_US = 1000000, SEED = 4 /* Has many devices that stay. */ };

static struct grid grid;
static struct history *history;
static struct trace trace;
static struct load *load;

static void set_up(void)
{
    grid_set_up(&grid, 1, 3, 4 * 1024 * 1024);
    cr_assert_eq(history_create(NULL, &history), 0);
    load = load_create(&grid, SEED, history, &trace);
}
static void tear_down(void)
{
    cr_expect(load_read_back(load));
    load_destroy(load);
    grid_tear_down(&grid);
    cr_assert_eq(history_close(history), 0);
}
TestSuite(sim_load, .init = set_up, .fini = tear_down, .timeout = 60);

/* Also in a calm world: a signal that is sent while a partition changes its leader may be lost.
 * Method: each leader in turn stands still until another one leads, and nobody looks meanwhile. */
Test(sim_load, signals_may_be_lost_while_the_leader_changes)
{
    world_run_for(grid.world, SECOND_US);
    load_calm(load);
    load_stop(load);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_assert_null(load_wrong(load));
    for (part_t p = 0; p < GRID_PARTS; p++) {
        int leader = grid_leader(&grid, p);
        cr_assert_geq(leader, 0);
        sim_node_pause(grid.nodes[leader].sim, SECOND_US);
        world_run_for(grid.world, 3 * SECOND_US);
    }
    cr_expect_null(load_wrong(load));
    cr_expect_gt(load_counts(load)->signals, 0);
}

/* Otherwise, a follower's work would be missing, or be counted with the next request. */
Test(sim_load, a_cost_includes_the_work_of_a_late_follower)
{
    load_calm(load);
    load_stop(load);
    world_run_for(grid.world, 10 * SECOND_US);
    part_t part = client_partition_of(grid.client, slice_str("k/small"));
    unsigned leader = (unsigned)grid_leader(&grid, part), late = (leader + 1) % 3;
    index_t before = part_applied(grid_part(&grid, leader, part));
    sim_node_pause(grid.nodes[late].sim, SECOND_US / 5);
    cr_expect_gt(load_send_cost(load, "k/small"), 0);
    cr_expect_gt(part_applied(grid_part(&grid, late, part)), before,
                 "the measurement ended before the follower applied the request");
}
