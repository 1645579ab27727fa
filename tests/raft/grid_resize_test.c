/* tests/raft/grid_resize_test.c -- nodes are added and removed while a writer runs.
 *
 * Method: a simulated cluster (tests/raft/grid_rig.h) on five machines, not all of which are
 * members at first. A simulated operator keeps retrying the change during faults. At the end, each
 * partition's voters must be exactly the cluster's members. The writer checks each record's seq, to
 * detect lost writes. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/level.h"
#include "tests/lib/soak.h"
#include "tests/raft/grid_rig.h"

enum { MS = 1000, RESIZE_US = 60 * SECOND_US };
enum { N1 = 1, N2 = 2, N3 = 4, N4 = 8, N5 = 16 };

TestSuite(grid_resize, .timeout = 120);

static void begin(uint64_t seed, unsigned members_count)
{
    grid_set_up_spare(&grid, LEVEL_MAX, seed, members_count, MEMORY);
    writer_start("s", 100000);
    world_run_for(grid.world, 50 * MS);
}

/* Stop the writer, because an idle cluster is much faster to simulate. */
static void writer_end(void)
{
    writer.until = writer.acked + 5;
    if (!writer.open) writer_send();
    writer_wait();
    cr_assert_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
}

static bool is_done(void *arg)
{
    bool done = grid_resized(&grid);
    (void)arg;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (!grid_replaced(&grid, i)) done = false;
    return done;
}

static void finish(void)
{
    cr_assert(world_run_until(grid.world, is_done, NULL, RESIZE_US), "%s", grid.resizing.why);
}

/* Let the operator retry for `us` microseconds, and wait for the last response. */
static void retry_for(uint64_t us)
{
    uint64_t until_us = world_now_us(grid.world) + us;
    while (world_now_us(grid.world) < until_us || grid.resizing.asking) {
        if (world_now_us(grid.world) < until_us) (void)is_done(NULL);
        cr_assert(world_step(grid.world));
    }
}

static bool is_decided(void *arg)
{
    const struct grid_resizing *resizing = &grid.resizing;
    if (!resizing->asking && resizing->err == 0 && resizing->req.partitions_count != 0) return true;
    return is_done(arg);
}

/* Run until the first change to the cluster map is committed. Stop before any node acts on that
 * change. */
static void commit_plan(void)
{
    cr_assert(world_run_until(grid.world, is_decided, NULL, RESIZE_US), "%s", grid.resizing.why);
}

static struct node_view view_of(unsigned node)
{
    struct node_view view = {0};
    if (grid.nodes[node].node != NULL) node_view(grid.nodes[node].node, &view);
    return view;
}

static bool has_map(void *node)
{
    (void)is_done(NULL);
    return view_of(*(unsigned *)node).links != NULL;
}

static unsigned voters_of(part_t part)
{
    struct gate_member members[GATE_MEMBERS_MAX];
    unsigned voters = 0;
    size_t count = gate_members(part_gate(grid_part(&grid, leader_of(part), part)), members);
    for (size_t i = 0; i < count; i++)
        if (members[i].role == GATE_VOTER) voters |= 1u << (members[i].id % 256 - 1);
    return voters;
}

/* Check that the voters of each partition are exactly the members. */
static void members_check(unsigned nodes)
{
    cr_assert_eq(grid_members(&grid), nodes);
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct gate_member members[GATE_MEMBERS_MAX];
        size_t count = gate_members(part_gate(grid_part(&grid, leader_of(p), p)), members);
        cr_assert_eq(voters_of(p), nodes, "partition %u", (unsigned)p);
        for (size_t i = 0; i < count; i++) {
            cr_assert_eq(replica_node_id(members[i].id), view_of(members[i].id % 256 - 1).raft_id);
            cr_assert_eq(members[i].role, GATE_VOTER);
        }
    }
}

static void end(unsigned nodes)
{
    finish();
    writer_end();
    settle();
    members_check(nodes);
    grid_tear_down(&grid);
}

static bool has_ended(void *node)
{
    return grid.nodes[*(unsigned *)node].why[0] != '\0';
}

static void expect_ended(unsigned node, const char *words)
{
    cr_assert(world_run_until(grid.world, has_ended, &node, 10 * SECOND_US), "node %u", node + 1);
    cr_expect_not_null(strstr(grid.nodes[node].why, words), "%s", grid.nodes[node].why);
}

static void expect_refused(int err, const char *words)
{
    uint64_t version = view_of(0).identity->version;
    retry_for(SECOND_US);
    cr_expect_eq(grid.resizing.err, err, "%s", grid.resizing.why);
    cr_expect_not_null(strstr(grid.resizing.why, words), "%s", grid.resizing.why);
    cr_expect_eq(view_of(0).identity->version, version);
}

/* ---- without faults ---- */

/* The cluster starts with only node 1, and ends with only node 5. No write may have to wait for an
 * election. */
Test(grid_resize, from_one_to_three_to_five_and_back)
{
    begin(1, 1);
    grid_add(&grid, N2 | N3);
    finish();
    members_check(N1 | N2 | N3);
    grid_add(&grid, N4 | N5);
    finish();
    members_check(N1 | N2 | N3 | N4 | N5);
    grid_remove(&grid, N1 | N3);
    finish();
    expect_ended(0, "node 1 was removed");
    expect_ended(2, "node 3 was removed");
    grid_remove(&grid, N2 | N4);
    finish();
    cr_expect_lt(writer.slowest_us, NODE_ELECTION_MS * MS);
    end(N5);
}

/* ---- refusals ---- */

Test(grid_resize, nothing_begins_while_another_node_is_down)
{
    begin(1, 4);
    writer_end();
    grid_crash(&grid, 2, SIM_KILL);
    grid_remove(&grid, N2);
    expect_refused(ERR_BUSY, "node 3 is down");
    grid_add(&grid, N5);
    expect_refused(ERR_BUSY, "node 3 is down");
    grid_start(&grid, 2);
    end(N1 | N2 | N3 | N4 | N5);
}

Test(grid_resize, a_cluster_is_never_left_with_two_nodes_or_none)
{
    begin(1, 3);
    writer_end();
    grid_remove(&grid, N3);
    expect_refused(ERR_INVAL, "2 nodes");
    grid_remove(&grid, N1 | N2 | N3);
    expect_refused(ERR_INVAL, "no node");
    grid_tear_down(&grid);
}

Test(grid_resize, a_node_number_in_use_cannot_be_added)
{
    begin(1, 3);
    writer_end();
    grid.nodes[3].number = 2;
    grid_add(&grid, N4);
    expect_refused(ERR_EXISTS, "parley cluster replace 2");
    grid_tear_down(&grid);
}

/* ---- majorities ---- */

/* Grow from one node to three. The new nodes become voters only if both are up. Here they fail one
 * after the other, so the original node must remain the only voter. */
Test(grid_resize, a_lone_node_does_not_depend_on_one_newcomer)
{
    begin(1, 1);
    grid_add(&grid, N2 | N3);
    cr_assert(world_run_until(grid.world, has_map, &(unsigned){1}, RESIZE_US));
    grid_crash(&grid, 2, SIM_POWER);
    retry_for(SECOND_US);
    grid_crash(&grid, 1, SIM_POWER);
    writer_end();
    grid_remove(&grid, N2 | N3);
    end(N1);
}

/* Node 2 dies right after the removal of node 4 is committed, while the partitions are idle. */
Test(grid_resize, a_voter_stays_while_the_others_need_it)
{
    begin(1, 4);
    writer_end();
    grid_remove(&grid, N4);
    commit_plan();
    grid_crash(&grid, 1, SIM_KILL);
    retry_for(2 * SECOND_US);
    cr_expect(identity_find(view_of(0).identity, 4)->leaving);
    cr_expect_not_null(strstr(grid.resizing.why, "node 2 is down"), "%s", grid.resizing.why);
    for (part_t p = 0; p < GRID_PARTS; p++)
        cr_expect_eq(voters_of(p), N1 | N2 | N3 | N4);
    grid_start(&grid, 1);
    end(N1 | N2 | N3);
}

/* When shrinking from 3 nodes to 1, the dead node is removed first. It learns of its removal when
 * it restarts. */
Test(grid_resize, a_dead_node_is_removed_and_told_when_it_returns)
{
    begin(1, 3);
    grid_crash(&grid, 2, SIM_POWER);
    grid_remove(&grid, N2 | N3);
    finish();
    for (int start = 0; start < 2; start++) {
        grid_start(&grid, 2);
        world_run_for(grid.world, MS);
        cr_expect_eq(grid.nodes[2].node == NULL, start == 1, "the second start is refused");
        expect_ended(2, "node 3 was removed");
    }
    end(N1);
}

/* Nodes 4 and 5 are in the cluster map, but are not voters yet. Nodes 1 and 2 must be able to
 * restart by themselves, since they are a majority of the three voters. */
Test(grid_resize, unpromoted_nodes_do_not_block_a_restart)
{
    begin(1, 3);
    grid_add(&grid, N4 | N5);
    commit_plan();
    world_run_for(grid.world, 500 * MS);
    cr_assert_eq(view_of(1).identity->nodes_count, 5);
    for (unsigned i = 0; i < GRID_MACHINES; i++)
        grid_crash(&grid, i, SIM_KILL);
    grid_start(&grid, 0);
    grid_start(&grid, 1);
    writer_end();
    for (unsigned i = 2; i < GRID_MACHINES; i++)
        grid_start(&grid, i);
    end(N1 | N2 | N3 | N4 | N5);
}

/* Node 3 is down while nodes 4 and 5 are added, so its cluster map lacks them. When node 3
 * restarts, only nodes 4 and 5 are running. */
Test(grid_resize, a_node_with_an_old_map_learns_from_the_new_nodes)
{
    begin(1, 3);
    grid_add(&grid, N4 | N5);
    commit_plan();
    cr_assert_eq(view_of(2).identity->nodes_count, 3);
    grid_crash(&grid, 2, SIM_KILL);
    finish();
    grid_crash(&grid, 0, SIM_KILL);
    grid_crash(&grid, 1, SIM_KILL);
    grid_start(&grid, 2);
    writer_end();
    grid_start(&grid, 0);
    grid_start(&grid, 1);
    end(N1 | N2 | N3 | N4 | N5);
}

/* ---- outdated data directories ---- */

Test(grid_resize, a_number_that_is_used_again_has_another_raft_id)
{
    begin(1, 3);
    grid_add(&grid, N4);
    finish();
    uint64_t old_id = view_of(3).raft_id;
    struct disk *old = disk_clone(sim_node_disk(grid.nodes[3].sim));
    grid_remove(&grid, N4);
    finish();
    grid_add(&grid, N4);
    finish();
    cr_expect_gt(view_of(3).raft_id, old_id);
    grid_put_back(&grid, 3, old);
    grid_start(&grid, 3);
    expect_ended(3, "can no longer be used");
    grid_replace(&grid, 3);
    end(N1 | N2 | N3 | N4);
}

/* Node 1 restarts with a copy of its disk from when it was the only node. It elects itself in a
 * term that the real cluster has not reached, but must not receive any writes. */
Test(grid_resize, an_old_single_node_directory_gets_no_writes)
{
    begin(1, 1);
    struct disk *old = disk_clone(sim_node_disk(grid.nodes[0].sim));
    grid_add(&grid, N2 | N3 | N4);
    finish();
    grid_remove(&grid, N1);
    finish();
    grid_put_back(&grid, 0, old);
    for (int start = 0; start < 5; start++) {
        grid_crash(&grid, 0, SIM_KILL);
        grid_start(&grid, 0);
        world_run_for(grid.world, 20 * MS);
    }
    world_run_for(grid.world, SECOND_US);
    grid_crash(&grid, 0, SIM_KILL);
    end(N2 | N3 | N4);
}

/* ---- crashes at every step ---- */

/* Grow from 1 node to 3, or shrink from 3 to 1 if `removes` is true. Cut the power of `node` just
 * before its k-th disk change. The writer is idle, so each disk change is a step of the resize.
 * Returns true if the resize finished before the power cut. */
static bool cut_at(bool removes, unsigned node, uint64_t k)
{
    begin(k, removes ? 3 : 1);
    writer_end();
    (removes ? grid_remove : grid_add)(&grid, removes ? N1 | N2 : N2 | N3);
    world_run_for(grid.world, MS);
    struct sim_node *sim = grid.nodes[node].sim;
    disk_cut_before(sim_node_disk(sim), k);
    bool over = false;
    while (sim_node_up(sim) && !(over = is_done(NULL)))
        cr_assert(world_step(grid.world));
    disk_cut_before(sim_node_disk(sim), 0);
    grid_start(&grid, node);
    end(removes ? N3 : N1 | N2 | N3);
    return over;
}

Test(grid_resize, a_power_cut_at_any_step_of_growing)
{
    for (unsigned node = 0; node < 2; node++)
        for (uint64_t k = 1; !cut_at(false, node, k); k += 1 + k / (soaking() ? 8 : 2))
            cr_assert_lt(k, 2000);
}

Test(grid_resize, a_power_cut_at_any_step_of_shrinking)
{
    for (unsigned node = 1; node < 3; node++)
        for (uint64_t k = 1; !cut_at(true, node, k); k += 1 + k / (soaking() ? 8 : 2))
            cr_assert_lt(k, 2000);
}

/* One node loses its disk while nodes 4 and 5 are being added or removed. The test tries this with
 * node 1 and with node 4. */
Test(grid_resize, a_disk_is_lost_meanwhile)
{
    for (unsigned i = 0; i < 16; i++) {
        bool removes = i % 2 == 0;
        begin(i + 1, removes ? 5 : 3);
        writer_end();
        (removes ? grid_remove : grid_add)(&grid, N4 | N5);
        retry_for((20 + i / 4 * 130) * MS);
        grid_replace(&grid, i / 2 % 2 == 0 ? 0 : 3);
        end(removes ? N1 | N2 | N3 : N1 | N2 | N3 | N4 | N5);
    }
}
