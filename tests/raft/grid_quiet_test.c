/* tests/raft/grid_quiet_test.c -- a lightly loaded cluster sends fewer frames and syncs less often,
 * but commits, transfers leadership and fails over as quickly as a busy one.
 *
 * Method: a simulated cluster (tests/raft/grid_rig.h), in virtual time. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>

#include "raft/gate/gate.h"
#include "raft/node/links.h"

enum { MS_US = 1000, LARGE_MEMORY = 64 * MEMORY, WRITES = 200 };

static bool balanced(void *arg)
{
    (void)arg;
    return grid_balanced(&grid);
}

static void write_one(void)
{
    writer.slowest_us = 0;
    writer.until++;
    writer_send();
    writer_wait();
}

static void trickle(unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        world_run_for(grid.world, 5 * MS_US);
        write_one();
    }
}

static void start(unsigned nodes_count)
{
    grid_set_up(&grid, 5, nodes_count, LARGE_MEMORY);
    cr_assert(world_run_until(grid.world, balanced, NULL, 60 * SECOND_US));
    writer_start("s", 1);
    writer_wait();
    world_run_for(grid.world, 2 * SECOND_US);
    trickle(20);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_quiet, .fini = tear_down, .timeout = 60);

struct totals {
    uint64_t frames, syncs;
};

static struct totals totals(void)
{
    struct totals sum = {0};
    for (unsigned i = 0; i < grid.nodes_count; i++) {
        struct node_view view;
        struct links_stats links;
        struct wal_stats wal;
        node_view(grid.nodes[i].node, &view);
        links_stats(view.links, &links);
        wal_stats(view.wal, &wal);
        sum.frames += links.frames_sent;
        sum.syncs += wal.batches_count;
    }
    return sum;
}

static index_t last_of(unsigned node)
{
    return gate_last_index(part_gate(grid_part(&grid, node, part_of_writer())));
}

/* Write until the leader defers sending the latest entry to one of its two followers, and return
 * that follower. */
static unsigned write_until_deferred(void)
{
    for (unsigned tries = 0; tries < 20; tries++) {
        trickle(1);
        world_run_for(grid.world, MS_US);
        for (unsigned node = 0; node < 3; node++)
            if (last_of(node) < last_of(leader_of(part_of_writer()))) return node;
    }
    cr_assert_fail("no entry was deferred");
    return 0;
}

Test(grid_quiet, an_idle_link_carries_one_frame_for_each_calm_tick_and_a_few_pongs)
{
    start(3);
    world_run_for(grid.world, SECOND_US);
    term_t term = part_term(grid_part(&grid, 0, 0));
    uint64_t before = totals().frames;
    world_run_for(grid.world, 10 * SECOND_US);
    uint64_t per_link_and_second = (totals().frames - before) / 6 / 10;
    cr_expect_leq(per_link_and_second, 1000 / NODE_CALM_TICK_MS + 4);
    cr_expect_eq(part_term(grid_part(&grid, 0, 0)), term);
}

static void expect_syncs_of_a_majority(unsigned nodes_count)
{
    unsigned majority = nodes_count / 2 + 1;
    start(nodes_count);
    uint64_t before = totals().syncs;
    trickle(WRITES);
    uint64_t syncs = totals().syncs - before;
    cr_expect_geq(syncs, majority * WRITES);
    cr_expect_lt(syncs, majority * WRITES + (nodes_count - majority) * WRITES * 2 / 3, "%u",
                 (unsigned)syncs);
}

Test(grid_quiet, one_of_three_nodes_syncs_less_often)
{
    expect_syncs_of_a_majority(3);
}

Test(grid_quiet, two_of_five_nodes_sync_less_often)
{
    expect_syncs_of_a_majority(5);
}

Test(grid_quiet, a_deferred_entry_arrives_with_the_next_tick)
{
    start(3);
    unsigned spare = write_until_deferred();
    world_run_for(grid.world, NODE_CALM_TICK_MS * MS_US);
    cr_expect_eq(last_of(spare), last_of(leader_of(part_of_writer())));
}

Test(grid_quiet, a_silent_preferred_follower_delays_one_write_by_milliseconds)
{
    start(3);
    unsigned spare = write_until_deferred();
    net_isolate(grid.nodes[3 - spare - leader_of(part_of_writer())].sim);
    unsigned delayed_count = 0;
    for (unsigned i = 0; i < 50; i++) {
        trickle(1);
        cr_assert_lt(writer.slowest_us, 5 * MS_US);
        delayed_count += writer.slowest_us > 2 * MS_US;
    }
    cr_expect_leq(delayed_count, 1);
}

Test(grid_quiet, a_slow_preferred_follower_is_not_waited_for_again)
{
    start(3);
    unsigned spare = write_until_deferred();
    sim_node_slow_syncs(grid.nodes[3 - spare - leader_of(part_of_writer())].sim, 4000, 4000);
    trickle(2);
    for (unsigned i = 0; i < 50; i++) {
        trickle(1);
        cr_assert_lt(writer.slowest_us, 2 * MS_US);
    }
}

static bool leads(void *node)
{
    return part_leads(grid_part(&grid, *(unsigned *)node, part_of_writer()));
}

Test(grid_quiet, a_handover_does_not_wait_for_a_tick)
{
    start(3);
    unsigned spare = write_until_deferred();
    struct part *leader = grid_part(&grid, leader_of(part_of_writer()), part_of_writer());
    struct node_view view;
    node_view(grid.nodes[spare].node, &view);
    cr_assert(part_hand_to(leader, view.raft_id, 0, 100));
    cr_expect(world_run_until(grid.world, leads, &spare, 5 * MS_US));
}

/* After the leader crashes, the first voter starts an election within 7/6 of the election timeout
 * (gate_vote_timeout). The test gives that voter one more heartbeat interval to win. */
Test(grid_quiet, the_follower_that_has_all_entries_takes_over_at_the_first_timeout)
{
    start(3);
    unsigned spare = write_until_deferred(), old = leader_of(part_of_writer());
    unsigned successor = 3 - spare - old;
    grid_crash(&grid, old, SIM_POWER);
    uint64_t limit_ms = NODE_ELECTION_MS + NODE_ELECTION_MS / 6 + NODE_HEARTBEAT_MS + 5;
    cr_expect(world_run_until(grid.world, leads, &successor, limit_ms * MS_US));
    write_one(); /* The writer checks its record's seq, which proves that no record was lost. */
}
