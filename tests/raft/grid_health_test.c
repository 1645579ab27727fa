/* tests/raft/grid_health_test.c -- what `parley status` says about a simulated cluster. */
#include <criterion/criterion.h>

#include "admin/cluster/health.h"
#include "tests/raft/grid_rig.h"

static void set_up(void)
{
    grid_set_up(&grid, 1, 3, MEMORY);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}

TestSuite(grid_health, .init = set_up, .fini = tear_down, .timeout = 60);

static bool answered;

static void survey_done(struct survey *survey)
{
    (void)survey;
    answered = true;
}

static bool is_answered(void *arg)
{
    (void)arg;
    return answered;
}

/* Run the cluster for `wait_us`, and return the problem that `parley status` reports for the
 * partition, or "" if there is none. */
static const char *problem_after(part_t part, uint64_t wait_us)
{
    static struct cli cli;
    static struct survey survey;
    static struct part_view views[PARTITIONS_MAX];
    static const unsigned places[] = {0, 1, 2};
    for (cli.nodes_count = 0; cli.nodes_count < 3; cli.nodes_count++)
        cli.nodes[cli.nodes_count] = client_address(grid.client, cli.nodes_count);
    world_run_for(grid.world, wait_us);
    answered = false;
    survey_begin(&survey, &cli, grid.client, places, survey_done);
    cr_assert(world_run_until(grid.world, is_answered, NULL, 10 * SECOND_US));
    cr_assert_eq(health_of_partitions(&survey, views), GRID_PARTS);
    survey_free(&survey);
    return views[part].words;
}

/* Followers with hung disks still answer heartbeats, so the partition keeps its leader. */
Test(grid_health, a_leader_that_commits_nothing_is_reported)
{
    cr_expect_str_eq(problem_after(0, 6 * SECOND_US), "", "an idle leader is not stalled");
    writer_start("s", 1);
    part_t part = part_of_writer();
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (i != leader_of(part)) disk_stall(sim_node_disk(grid.nodes[i].sim), 7 * SECOND_US);
    cr_expect_str_eq(problem_after(part, 4 * SECOND_US), "");
    cr_expect_str_eq(problem_after(part, 2 * SECOND_US), "writes are stalled");
    cr_expect_str_eq(problem_after((part + 1) % GRID_PARTS, 0), "");
    writer_wait();
    cr_expect_str_eq(problem_after(part, 0), "");
}
