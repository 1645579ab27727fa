/* tests/raft/grid_regions_test.c -- a cluster in three regions: latency, elections and failover.
 * All times are virtual. With `tests/run --soak` there are longer runs, which print their
 * figures. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/region.h"
#include "log/base/level.h"
#include "tests/lib/soak.h"
#include "tests/raft/grid_rig.h"

enum { MS = 1000, LARGE_MEMORY = 64 * 1024 * 1024, LATE_PPM = 1000 };

static struct region_writers *writers;

#define FIGURE(...) (soaking() ? (void)fprintf(stderr, __VA_ARGS__) : (void)0)

static bool resized(void *arg)
{
    (void)arg;
    return grid_resized(&grid);
}

static bool leads(void *region)
{
    return region_leads(&grid, *(unsigned *)region);
}

/* Run until all leaders are in `region`, and return the elapsed time in ms. */
static unsigned await_leaders_in(unsigned region)
{
    uint64_t since_us = world_now_us(grid.world);
    cr_assert(world_run_until(grid.world, leads, &region, REGION_RETURN_US), "region %u", region);
    return (unsigned)((world_now_us(grid.world) - since_us) / MS);
}

static void set_up(unsigned nodes_count, unsigned ms, unsigned configured_ms, uint32_t late_ppm)
{
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = test_seed(),
                                                   .nodes_count = nodes_count,
                                                   .zones_count = REGIONS,
                                                   .memory_bytes = LARGE_MEMORY});
    regions_prefer(&grid, configured_ms);
    cr_assert(world_run_until(grid.world, resized, NULL, 30 * SECOND_US), "%s", grid.resizing.why);
    regions_separate(&grid, (unsigned[]){ms, ms, ms}, late_ppm);
    world_run_for(grid.world, 3 * SECOND_US);
    await_leaders_in(0);
}

static void tear_down(void)
{
    if (grid.world == NULL) return;
    if (writers != NULL) {
        cr_expect_eq(region_writers_read(writers).wrong_count, 0);
        region_writers_stop(writers);
    }
    grid_tear_down(&grid);
    region_writers_free(writers);
}

TestSuite(grid_regions, .fini = tear_down, .timeout = 900);

static term_t terms_sum(void)
{
    term_t sum = 0;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        for (part_t p = 0; p < GRID_PARTS; p++)
            sum += part_term(grid_part(&grid, i, p));
    return sum;
}

/* ---- latency ---- */

/* Within one data center, a leader keeps few writes in flight. This test sends far more concurrent
 * writes across regions. Each write must still take only one round trip. */
Test(grid_regions, a_write_from_the_leaders_region_takes_one_round_trip_under_load)
{
    set_up(3, 80, 0, 0);
    net_region_set(grid.client_sim, 0);
    writers = region_writers_start(&grid, 100, 1, 200);
    world_run_for(grid.world, SECOND_US / 2);
    region_writers_reset(writers);
    world_run_for(grid.world, (soaking() ? 30 : 1) * SECOND_US);
    struct region_writes writes = region_writers_read(writers);
    cr_expect_geq(writes.median_us, 80 * MS);
    cr_expect_leq(writes.p99_us, 80 * MS * 13 / 10, "p99: %lu us", writes.p99_us);
    FIGURE("%lu writes: median %lu ms, p99 %lu ms\n", writes.count, writes.median_us / MS,
           writes.p99_us / MS);
}

/* ---- elections ---- */

static void expect_no_election(unsigned ms, unsigned configured_ms)
{
    set_up(3, ms, configured_ms, LATE_PPM);
    world_run_for(grid.world, SECOND_US);
    term_t before = terms_sum();
    world_run_for(grid.world, (soaking() ? 600 : 20) * (uint64_t)SECOND_US);
    cr_expect_eq(terms_sum(), before);
}

Test(grid_regions, late_packets_cause_no_election_at_80_ms)
{
    expect_no_election(80, 0);
}

Test(grid_regions, late_packets_cause_no_election_at_300_ms)
{
    expect_no_election(300, 0);
}

/* The measured round trip of 1 ms would give an election timeout of 300 ms. But the configured
 * round trip is 200 ms, so the timeout must be longer. A 1 s pause then causes no election. */
Test(grid_regions, the_configured_round_trip_lengthens_the_election_timeout)
{
    set_up(3, 1, 200, 0);
    term_t before = terms_sum();
    sim_node_pause(grid.nodes[0].sim, SECOND_US);
    world_run_for(grid.world, 3 * SECOND_US);
    cr_expect_eq(terms_sum(), before);
}

Test(grid_regions, a_cluster_restarts_at_the_longest_round_trip)
{
    set_up(3, 500, 500, 0);
    for (unsigned i = 0; i < grid.nodes_count; i++) {
        grid_crash(&grid, i, SIM_POWER);
        grid_start(&grid, i);
    }
    await_leaders_in(0);
}

/* ---- failover ---- */

static void region_fails(bool power)
{
    if (!power) region_cut(&grid, 0);
    for (unsigned i = 0; i < grid.nodes_count && power; i += REGIONS)
        grid_crash(&grid, i, SIM_POWER);
}

static void region_returns(void)
{
    net_heal(grid.world);
    for (unsigned i = 0; i < grid.nodes_count; i += REGIONS)
        grid_start(&grid, i);
}

static void expect_failover(unsigned nodes_count, unsigned ms, bool power)
{
    set_up(nodes_count, ms, ms, 0);
    writers = region_writers_start(&grid, GRID_PARTS, GRID_PARTS, 50);
    world_run_for(grid.world, SECOND_US);
    region_fails(power);
    region_writers_reset(writers);
    cr_expect_leq(await_leaders_in(1), 12 * ms + 500, "the second region wins the first election");
    world_run_for(grid.world, 4 * SECOND_US);
    struct region_writes writes = region_writers_read(writers);
    cr_expect_eq(writes.served_count, GRID_PARTS);
    cr_expect_leq(writes.longest_us, REGION_FAILOVER_US);
    region_returns();
    unsigned return_ms = await_leaders_in(0);
    region_writers_reset(writers);
    world_run_for(grid.world, 2 * SECOND_US);
    cr_expect_eq(region_writers_read(writers).served_count, GRID_PARTS);
    FIGURE("%u nodes, %u ms: writes paused for %lu ms; leaders returned after %u ms\n", nodes_count,
           ms, writes.longest_us / MS, return_ms);
}

Test(grid_regions, leaders_leave_a_region_that_is_cut_off_and_return)
{
    expect_failover(3, 80, false);
}

Test(grid_regions, leaders_leave_a_region_without_power_and_return)
{
    expect_failover(5, 80, true);
}

Test(grid_regions, writes_resume_in_time_at_300_ms)
{
    expect_failover(3, 300, true);
}

Test(grid_regions, leaders_stay_in_their_region_when_one_of_its_two_nodes_fails)
{
    set_up(5, 80, 80, 0);
    grid_crash(&grid, 0, SIM_POWER);
    cr_expect_leq(await_leaders_in(0), 1000);
}

Test(grid_regions, the_second_region_takes_over_from_the_third)
{
    set_up(3, 80, 80, 0);
    grid_crash(&grid, 0, SIM_POWER);
    await_leaders_in(1);
    for (part_t p = 0; p < GRID_PARTS; p++)
        cr_assert(part_hand_over_planned(grid_part(&grid, 1, p)));
    await_leaders_in(2);
    await_leaders_in(1);
}

/* The other two regions are close together and commit quickly, so the preferred region is always
 * many entries behind. Leadership must still return to it. */
Test(grid_regions, busy_leaders_return_to_a_distant_region)
{
    set_up(3, 150, 0, 0);
    regions_separate(&grid, (unsigned[]){150, 150, 30}, 0);
    region_fails(true);
    await_leaders_in(1);
    writers = region_writers_start(&grid, 8, 1, 10);
    region_returns();
    await_leaders_in(0);
}
