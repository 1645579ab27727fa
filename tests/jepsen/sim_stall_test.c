/* tests/jepsen/sim_stall_test.c -- scripted regression tests for stalls that random simulation
 * found.
 *
 * For each test, a mutant in tests/jepsen/mutants reintroduces the bug, to prove that the test
 * still detects it. All times are virtual. */
#include <criterion/criterion.h>

#include "tests/raft/grid_rig.h"

enum { MS = 1000, LARGE_MEMORY = 64 * 1024 * 1024 };

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(sim_stall, .fini = tear_down, .timeout = 600);

static bool balanced(void *arg)
{
    (void)arg;
    return grid_balanced(&grid);
}

/* Start a three-node cluster and write one record. Returns the node that leads the test stream's
 * partition. */
static unsigned set_up(size_t memory_bytes)
{
    grid_set_up(&grid, 1, 3, memory_bytes);
    cr_assert(world_run_until(grid.world, balanced, NULL, 30 * SECOND_US));
    writer_start("s", 1);
    writer_wait();
    return leader_of(part_of_writer());
}

static void write_more(uint64_t count)
{
    writer.until += count;
    writer_send();
    writer_wait();
}

static struct part *replica(unsigned node)
{
    return grid_part(&grid, node, part_of_writer());
}

static bool installing(void *node)
{
    struct part *part = replica(*(unsigned *)node);
    return part != NULL && gate_installing(part_gate(part));
}

static bool not_installing(void *node)
{
    return !installing(node);
}

/* A follower accepts no entries while it waits for a snapshot, so that wait must time out. The test
 * crashes both other nodes, because a new leader would end the wait by offering another
 * snapshot. */
Test(sim_stall, a_follower_gives_up_on_a_dead_snapshot_source)
{
    unsigned leader = set_up(MEMORY), follower = (leader + 1) % 3;
    grid_crash(&grid, follower, SIM_POWER);
    write_more(2500);
    grid_start(&grid, follower);
    cr_assert(world_run_until(grid.world, installing, &follower, 10 * SECOND_US));
    grid_crash(&grid, leader, SIM_POWER);
    grid_crash(&grid, (leader + 2) % 3, SIM_POWER);
    cr_expect(world_run_until(grid.world, not_installing, &follower, 10 * SECOND_US),
              "the follower still waits for the snapshot");
}

static void txn_done(struct client_txn *req, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0);
}

/* If the backlog of unapplied entries kept growing, the follower would eventually refuse new
 * entries. */
Test(sim_stall, a_follower_with_a_slow_event_loop_applies_its_backlog)
{
    static struct txn_set sets[500];
    struct txn txn = {.stream = slice_str("s"), .sets = sets, .sets_count = ARRAY_COUNT(sets)};
    for (size_t i = 0; i < ARRAY_COUNT(sets); i++)
        sets[i].key = slice_str("k");
    unsigned leader = set_up(LARGE_MEMORY), follower = (leader + 1) % 3;
    sim_node_slow_turns(grid.nodes[follower].sim, 385 * MS);
    world_run_for(grid.world, 15 * SECOND_US);
    for (unsigned i = 0; i < 300; i++) {
        struct client_txn req = {.txn = &txn, .done = txn_done};
        client_txn(grid.client, &req);
        world_run_for(grid.world, 10 * MS);
    }
    index_t last = part_applied(replica(leader));
    unsigned seconds = 0;
    for (; seconds < 60 && part_applied(replica(follower)) < last; seconds++)
        world_run_for(grid.world, SECOND_US);
    cr_expect_leq(seconds, 5, "the backlog took %u s to apply", seconds);
}

static bool led(void *arg)
{
    (void)arg;
    return grid_leader(&grid, part_of_writer()) >= 0;
}

/* Both followers are paused until their election timeouts have passed, so they send pre-vote
 * requests at the same time. */
Test(sim_stall, crossing_pre_votes_elect_a_leader_in_one_term)
{
    unsigned leader = set_up(MEMORY), a = (leader + 1) % 3, b = (leader + 2) % 3;
    net_link_set(grid.nodes[a].sim, grid.nodes[b].sim, (struct net_link){.delay_us = 20 * MS});
    net_link_set(grid.nodes[b].sim, grid.nodes[a].sim, (struct net_link){.delay_us = 20 * MS});
    settle();
    term_t term = part_term(replica(leader));
    grid_crash(&grid, leader, SIM_POWER);
    world_run_for(grid.world, 10 * MS);
    sim_node_pause(grid.nodes[a].sim, SECOND_US);
    sim_node_pause(grid.nodes[b].sim, SECOND_US);
    cr_assert(world_run_until(grid.world, led, NULL, 10 * SECOND_US));
    cr_expect_eq(part_term(replica(leader_of(part_of_writer()))), term + 1, "the vote was split");
}
