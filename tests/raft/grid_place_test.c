/* tests/raft/grid_place_test.c -- replicas move between nodes while a writer runs.
 *
 * Method: a simulated cluster (tests/raft/grid_rig.h). After every simulation step, each partition
 * that has a leader must have at least three voters. At the end, exactly three nodes must have data
 * for each partition. The writer checks the seq of every record that it appends. */
#include <criterion/criterion.h>

#include "log/base/level.h"
#include "raft/node/status.h"
#include "tests/lib/soak.h"
#include "tests/raft/grid_rig.h"

enum { MS = 1000, CHANGE_US = 60 * SECOND_US };

TestSuite(grid_place, .timeout = 120);

static unsigned voters_count_of(struct part *part)
{
    struct gate_member members[GATE_MEMBERS_MAX];
    unsigned voters_count = 0;
    for (size_t i = gate_members(part_gate(part), members); i-- > 0;)
        voters_count += members[i].role == GATE_VOTER;
    return voters_count;
}

static bool is_done(void *arg)
{
    bool done = grid_resized(&grid), replaced = true;
    (void)arg;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (!grid_replaced(&grid, i)) replaced = false;
    for (part_t p = 0; p < GRID_PARTS && replaced; p++)
        if (grid_leader(&grid, p) >= 0)
            cr_assert_geq(voters_count_of(grid_part(&grid, leader_of(p), p)), 3);
    return done && replaced;
}

static void finish(void)
{
    cr_assert(world_run_until(grid.world, is_done, NULL, CHANGE_US), "%s", grid.resizing.why);
}

static void change(enum resize_kind kind, unsigned nodes)
{
    grid_place(&grid, kind, nodes, 3);
    finish();
}

/* Start with three replicas per partition. Returns a node that has the writer's partition. */
static unsigned begin(uint64_t seed, unsigned members_count)
{
    grid_set_up_spare(&grid, LEVEL_MAX, seed, members_count, MEMORY);
    writer_start("s", 20);
    change(RESIZE_REPLICAS, 0);
    writer_wait();
    writer.until = 100000;
    writer_send();
    return leader_of(part_of_writer());
}

static void writer_end(void)
{
    writer.until = writer.acked + 5;
    if (!writer.open) writer_send();
    writer_wait();
    cr_assert_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
}

static void end(void)
{
    finish();
    writer_end();
    settle();
    for (part_t p = 0; p < GRID_PARTS; p++) {
        unsigned count = 0;
        for (unsigned i = 0; i < grid.nodes_count; i++)
            count += !grid.nodes[i].spare && part_applied(grid_part(&grid, i, p)) > 0;
        cr_assert_eq(count, 3, "partition %u", (unsigned)p);
        cr_assert_eq(voters_count_of(grid_part(&grid, leader_of(p), p)), 3);
    }
    grid_tear_down(&grid);
}

static bool is_decided(void *arg)
{
    return (!grid.resizing.asking && grid.resizing.req.begun) || is_done(arg);
}

/* Request a placement change, and run until its plan is committed to the cluster map. */
static void commit_plan(enum resize_kind kind, unsigned nodes)
{
    grid_place(&grid, kind, nodes, 3);
    cr_assert(world_run_until(grid.world, is_decided, NULL, CHANGE_US), "%s", grid.resizing.why);
}

/* Return a node that gets a new replica of the writer's partition under the plan. */
static unsigned target_node(void)
{
    const struct resize_plan *plan = &grid.resizing.req.plan;
    const struct replicas *row = &plan->to.parts[part_of_writer()];
    for (unsigned i = 0; i < row->count; i++)
        if (row->at[i].generation > plan->version) return row->at[i].node - 1u;
    cr_assert_fail();
    return 0;
}

static bool has_payload(unsigned node)
{
    return disk_holds(sim_node_disk(grid.nodes[node].sim),
                      (struct slice){writer.payload, DISK_SOUGHT_MAX});
}

/* ---- without faults ---- */

Test(grid_place, a_partition_leaves_a_node_and_comes_back_under_another_id)
{
    unsigned node = begin(1, 4);
    part_t part = part_of_writer();
    uint64_t old_id = part_self(grid_part(&grid, node, part));
    change(RESIZE_DRAIN, 1u << node);
    for (part_t p = 0; p < GRID_PARTS; p++)
        cr_expect_eq(part_applied(grid_part(&grid, node, p)), 0);
    change(RESIZE_UNDRAIN, 1u << node);
    change(RESIZE_DRAIN, 1u << (node + 1) % 4);
    cr_expect_gt(part_self(grid_part(&grid, node, part)), old_id);
    cr_expect_lt(writer.slowest_us, NODE_ELECTION_MS * MS, "no write waits for an election");
    for (unsigned i = 0; i < 4; i++)
        grid_crash(&grid, i, SIM_POWER);
    for (unsigned i = 0; i < 4; i++)
        grid_start(&grid, i);
    end();
}

static unsigned added_counts[4];
static void count_added(void *arg, const struct grid_node *node, struct slice line)
{
    (void)arg;
    added_counts[node - grid.nodes] += memmem(line.data, line.len, "member added", 12) != NULL;
}

/* Leadership is transferred before the new replica is added, because a later leader change would
 * restart the copy to that replica. */
Test(grid_place, a_leader_that_is_drained_hands_over_before_its_successor_is_added)
{
    unsigned node = begin(1, 4), sum = 0;
    grid.heard = count_added;
    change(RESIZE_DRAIN, 1u << node);
    for (unsigned i = 0; i < 4; i++)
        sum += added_counts[i];
    cr_expect_gt(sum, 0);
    cr_expect_eq(added_counts[node], 0);
    end();
}

static bool is_resized(void *arg)
{
    (void)arg;
    return grid_resized(&grid);
}

/* How many times has_grown saw a leadership transfer from a leaving replica on node 1. */
static unsigned left_count;
static bool has_grown(void *arg)
{
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct part *part = grid_part(&grid, 0, p);
        if (part_gate(part) == NULL || !gate_transferring(part_gate(part))) continue;
        cr_assert_neq(voters_count_of(part), 2, "partition %u", (unsigned)p);
        left_count += !replicas_stay(&grid.resizing.req.plan.to.parts[p], 1);
    }
    return is_resized(arg);
}

/* Two voters cannot tolerate a failure, so the handover waits for a third. */
Test(grid_place, a_lone_leader_that_leaves_does_not_hand_over_among_two_voters)
{
    (void)begin(1, 3);
    writer_end();
    grid_remove(&grid, 2 | 4);
    cr_assert(world_run_until(grid.world, is_resized, NULL, CHANGE_US), "%s", grid.resizing.why);
    grid_add(&grid, 2 | 4 | 8 | 16);
    cr_assert(world_run_until(grid.world, has_grown, NULL, CHANGE_US), "%s", grid.resizing.why);
    cr_expect_gt(left_count, 0);
    end();
}

/* The operator's command commits the plan and then sends no more requests. The drain must still
 * finish. */
Test(grid_place, a_drained_node_deletes_its_data_without_the_operator)
{
    unsigned node = begin(1, 4);
    part_checkpoint(grid_part(&grid, node, part_of_writer()));
    writer_end();
    cr_assert(has_payload(node));
    commit_plan(RESIZE_DRAIN, 1u << node);
    world_run_for(grid.world, 3 * SECOND_US);
    cr_expect_not(has_payload(node));
    end();
}

Test(grid_place, nodes_that_are_added_get_a_share_and_those_removed_give_it_back)
{
    (void)begin(1, 3);
    grid_add(&grid, 8 | 16);
    finish();
    for (unsigned i = 0; i < GRID_MACHINES; i++) {
        unsigned count = 0;
        for (part_t p = 0; p < GRID_PARTS; p++)
            count += grid_holds(&grid, i, p);
        cr_expect(count >= 1 && count < GRID_PARTS, "node %u has %u", i + 1, count);
    }
    grid_remove(&grid, 1 | 2);
    end();
}

Test(grid_place, a_node_is_healthy_without_the_partitions_that_it_does_not_have)
{
    struct node_view view;
    struct buf text = {0};
    unsigned node = begin(1, 4);
    change(RESIZE_DRAIN, 1u << node);
    node_view(grid.nodes[node].node, &view);
    status_metrics(&view, &text);
    buf_u8(&text, 0);
    cr_expect_null(status_unready(&view));
    cr_expect_null(strstr((const char *)text.data, "part_has_leader{"));
    buf_free(&text);
    end();
}

Test(grid_place, three_nodes_are_kept_for_the_replicas)
{
    (void)begin(1, 4);
    grid_place(&grid, RESIZE_DRAIN, 1 | 2, 0);
    cr_assert_not(world_run_until(grid.world, is_done, NULL, 200 * MS));
    cr_expect_eq(grid.resizing.err, ERR_INVAL);
    cr_expect_not_null(strstr(grid.resizing.why, "needs 3 undrained nodes"), "%s",
                       grid.resizing.why);
    writer_end();
    grid_tear_down(&grid);
}

/* ---- with faults ---- */

/* The node being drained and the node that replaces it are both down. Meanwhile, is_done() checks
 * that no partition drops below three voters. */
Test(grid_place, a_leaving_voter_that_is_down_stays_until_replaced)
{
    unsigned node = begin(1, 5);
    commit_plan(RESIZE_DRAIN, 1u << node);
    unsigned next = target_node();
    grid_crash(&grid, node, SIM_KILL);
    grid_crash(&grid, next, SIM_KILL);
    cr_assert_not(world_run_until(grid.world, is_done, NULL, 3 * SECOND_US));
    grid_start(&grid, node);
    grid_start(&grid, next);
    end();
}

static bool is_replaced(void *node)
{
    return grid_replaced(&grid, *(unsigned *)node);
}

/* A node loses its disk during a drain, and is replaced. Its old replicas must leave their Raft
 * groups before the replacement counts as done. Until they leave, their partitions cannot survive
 * the loss of another disk. */
Test(grid_place, a_replacement_is_not_done_while_the_lost_disk_is_a_leaving_voter)
{
    unsigned node = begin(1, 4);
    writer_end();
    commit_plan(RESIZE_DRAIN, 1u << node);
    grid_replace(&grid, node);
    cr_assert(world_run_until(grid.world, is_replaced, &node, CHANGE_US));
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct gate_member members[GATE_MEMBERS_MAX];
        for (size_t i = gate_members(part_gate(grid_part(&grid, leader_of(p), p)), members);
             i-- > 0;)
            cr_expect_neq(members[i].id & 0xff, node + 1, "partition %u", (unsigned)p);
    }
    end();
}

/* Promoting only one replica would leave four voters, possibly on three machines. The partition
 * would then not survive the loss of the machine that has two voters. */
Test(grid_place, two_new_replicas_get_their_votes_together)
{
    unsigned node = begin(1, 5);
    part_t part = part_of_writer();
    const struct replicas *row = &grid.resizing.req.plan.to.parts[part];
    unsigned other = node;
    for (unsigned i = 0; i < row->count; i++)
        if (!row->at[i].leaving && row->at[i].node != node + 1) other = row->at[i].node - 1u;
    commit_plan(RESIZE_DRAIN, 1u << node | 1u << other);
    unsigned next = target_node();
    grid_crash(&grid, next, SIM_KILL);
    cr_assert_not(world_run_until(grid.world, is_done, NULL, 3 * SECOND_US));
    cr_expect_eq(voters_count_of(grid_part(&grid, leader_of(part), part)), 3);
    grid_start(&grid, next);
    end();
}

Test(grid_place, a_target_node_that_dies_can_be_removed)
{
    unsigned node = begin(1, 5);
    commit_plan(RESIZE_DRAIN, 1u << node);
    unsigned next = target_node();
    grid_crash(&grid, next, SIM_POWER);
    world_run_for(grid.world, SECOND_US);
    grid_remove(&grid, 1u << next);
    end();
}

Test(grid_place, a_drained_node_takes_the_place_of_one_that_dies)
{
    unsigned node = begin(1, 4), dead = (node + 1) % 4;
    change(RESIZE_DRAIN, 1u << node);
    grid_crash(&grid, dead, SIM_POWER);
    change(RESIZE_UNDRAIN, 1u << node);
    grid_remove(&grid, 1u << dead);
    end();
}

/* Two nodes that share a partition are down. Partition 0, which stores the cluster map, still has a
 * leader and could commit a node's replacement. The replacement must wait anyway, because the
 * partition that lost its majority may need the old disk to recover. */
Test(grid_place, a_node_is_not_replaced_while_one_of_its_partitions_has_no_majority)
{
    unsigned away[2], count = 0;
    (void)begin(1, 5);
    writer_end();
    for (unsigned i = 0; i < 5; i++)
        if (!grid_holds(&grid, i, 0)) away[count++] = i;
    bool shared = false;
    for (part_t p = 1; p < GRID_PARTS; p++)
        shared |= grid_holds(&grid, away[0], p) && grid_holds(&grid, away[1], p);
    cr_assert(shared);
    grid_crash(&grid, away[0], SIM_POWER);
    grid_crash(&grid, away[1], SIM_POWER);
    struct disk *old = disk_clone(sim_node_disk(grid.nodes[away[0]].sim));
    world_run_for(grid.world, 5 * SECOND_US);
    grid_replace(&grid, away[0]);
    cr_assert_not(world_run_until(grid.world, is_done, NULL, 3 * SECOND_US));
    grid_put_back(&grid, away[0], old);
    grid_start(&grid, away[0]);
    grid_start(&grid, away[1]);
    end();
}

Test(grid_place, a_drain_can_be_canceled_midway)
{
    for (uint64_t ms = 0; ms < 1000; ms += 300) {
        unsigned node = begin(ms + 1, 4);
        commit_plan(RESIZE_DRAIN, 1u << node);
        world_run_for(grid.world, ms * MS);
        grid_place(&grid, RESIZE_UNDRAIN, 1u << node, 0);
        end();
    }
}

Test(grid_place, a_disk_is_lost_meanwhile)
{
    for (unsigned i = 0; i < 4; i++) {
        unsigned node = begin(i + 1, 4);
        writer_end();
        commit_plan(RESIZE_DRAIN, 1u << node);
        world_run_for(grid.world, i / 2 * 300 * MS);
        grid_replace(&grid, i % 2 == 0 ? node : target_node());
        end();
    }
}

/* Drain a node, and cut its power just before its k-th disk change. If `cut_target` is true, do
 * this to the node that receives the replica instead. The writer is idle, so each disk change is a
 * step of the replica's move. Returns true if the move finished before the power cut. */
static bool cut_at(bool cut_target, uint64_t k)
{
    unsigned node = begin(1, 4);
    part_checkpoint(grid_part(&grid, node, part_of_writer()));
    writer_end();
    commit_plan(RESIZE_DRAIN, 1u << node);
    if (cut_target) node = target_node();
    struct sim_node *sim = grid.nodes[node].sim;
    disk_cut_before(sim_node_disk(sim), k);
    bool over = false;
    while (sim_node_up(sim) && !(over = is_done(NULL)))
        cr_assert(world_step(grid.world));
    disk_cut_before(sim_node_disk(sim), 0);
    grid_start(&grid, node);
    end();
    return over;
}

Test(grid_place, a_power_cut_at_any_step)
{
    for (int cut_target = 0; cut_target < 2; cut_target++)
        for (uint64_t k = 1; !cut_at(cut_target, k); k += 2 + k / (soaking() ? 3 : 1))
            cr_assert_lt(k, 2000);
}
