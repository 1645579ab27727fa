/* tests/raft/grid_handover_test.c -- a write that is in flight during a leadership transfer still
 * gets a definite result.
 *
 * The write has no producer id, so the client cannot safely retry it. The old leader has the
 * slowest disk, so the new leader is elected before the old one has committed the write. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>

#include "raft/node/node.h"

enum { MS_US = 1000, SYNC_US = 150 * MS_US };

static struct {
    struct client_txn request;
    bool ended;
    int err;
    seq_t seq;
} append;

static unsigned old_leader, successor;

static void append_ended(struct client_txn *request, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    (void)request;
    (void)after_ms;
    append.ended = true;
    append.err = err;
    append.seq = err == 0 ? outcome->last : 0;
}

static bool is_set(void *flag)
{
    return *(bool *)flag;
}

static bool is_balanced(void *arg)
{
    return grid_balanced(arg);
}

static bool is_deposed(void *part)
{
    return !part_leads(part);
}

static void start_append(void)
{
    grid_set_up(&grid, 5, 3, 64 * MEMORY);
    cr_assert(world_run_until(grid.world, is_balanced, &grid, 60 * SECOND_US));
    writer_start("s", 1);
    writer_wait();
    old_leader = leader_of(part_of_writer());
    successor = (old_leader + 1) % 3;
    sim_node_slow_syncs(grid.nodes[old_leader].sim, SYNC_US, SYNC_US);

    const struct txn txn = {
        .stream = slice_str("s"), .records = &writer.record, .records_count = 1};
    append.request = (struct client_txn){.txn = &txn, .done = append_ended};
    client_txn(grid.client, &append.request);
    world_run_for(grid.world, 5 * MS_US);
    cr_assert_not(append.ended);
}

static void hand_over(void)
{
    struct part *part = grid_part(&grid, old_leader, part_of_writer());
    struct node_view view;
    node_view(grid.nodes[successor].node, &view);
    cr_assert(part_hand_to(part, view.raft_id, 0, 100));
    cr_assert(world_run_until(grid.world, is_deposed, part, SECOND_US));
}

static void expect_outcome(int err, seq_t seq)
{
    cr_assert(world_run_until(grid.world, is_set, &append.ended, 3 * SECOND_US));
    cr_expect_eq(append.err, err, "%s", err_text(append.err));
    cr_expect_eq(append.seq, seq);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}

TestSuite(grid_handover, .init = start_append, .fini = tear_down);

Test(grid_handover, a_write_succeeds_while_leaders_are_balanced)
{
    hand_over();
    expect_outcome(0, 2);
}

Test(grid_handover, a_write_succeeds_while_its_leader_stops)
{
    grid_stop(&grid, old_leader);
    expect_outcome(0, 2);
}

Test(grid_handover, the_outcome_is_unknown_if_no_successor_commits)
{
    hand_over();
    grid_crash(&grid, successor, SIM_POWER);
    grid_crash(&grid, 3 - successor - old_leader, SIM_POWER);
    expect_outcome(ERR_UNKNOWN, 0);
}
