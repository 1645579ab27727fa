/* tests/raft/grid_slow_test.c -- elections, handovers and map changes when disks, links or CPUs are
 * slow. All times are virtual. */
#include <criterion/criterion.h>

#include "log/base/level.h"
#include "log/base/mutant.h"
#include "raft/node/balance.h"
#include "raft/node/timing.h"
#include "tests/raft/grid_rig.h"

enum { MS = 1000, LARGE_MEMORY = 64 * 1024 * 1024 };

static struct buf logged; /* The log lines about elections, from all nodes. */

static void on_log_line(void *arg, const struct grid_node *node, struct slice line)
{
    (void)arg;
    (void)node;
    if (memmem(line.data, line.len, " election ", 10) != NULL)
        buf_put(&logged, line.data, line.len);
}

static unsigned logged_count(const char *text)
{
    unsigned count = 0;
    for (size_t at = 0; at + strlen(text) <= logged.len; at++)
        count += memcmp(logged.data + at, text, strlen(text)) == 0;
    return count;
}

static bool balanced(void *arg)
{
    (void)arg;
    return grid_balanced(&grid);
}

/* Start a cluster, and wait until each partition p is led by node index p % nodes_count. Only later
 * log lines are recorded. */
static void set_up(unsigned level, unsigned nodes_count, size_t memory_bytes)
{
    grid_set_up_at(&grid, level, 1, nodes_count, memory_bytes);
    cr_assert(world_run_until(grid.world, balanced, NULL, 30 * SECOND_US));
    world_run_for(grid.world, SECOND_US);
    grid.heard = on_log_line;
}

static void tear_down(void)
{
    for (unsigned i = 0; i < grid.nodes_count; i++)
        cr_expect_null(sim_node_blocked(grid.nodes[i].sim), "n%u blocked its loop", i + 1);
    grid_tear_down(&grid);
    buf_free(&logged);
}

TestSuite(grid_slow, .fini = tear_down, .timeout = 120);

/* Make each sync take `ms` milliseconds on the nodes in the bitmask `nodes`. */
static void syncs_take(unsigned nodes, uint64_t ms)
{
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (nodes >> i & 1) sim_node_slow_syncs(grid.nodes[i].sim, ms * MS, ms * MS);
}

static bool all_led(void *arg)
{
    (void)arg;
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (grid_leader(&grid, p) < 0) return false;
    return true;
}

static void write_for(uint64_t us)
{
    writer_start("s", UINT64_MAX);
    world_run_for(grid.world, us);
    writer.until = 0;
    writer_wait();
}

/* ---- elections ---- */

/* Nothing is written before the crash, so no node has measured a slow sync. */
Test(grid_slow, any_mix_of_slow_disks_elects_within_two_terms)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    for (unsigned slow = 2; slow <= 6; slow += 2) {
        term_t term = part_term(grid_part(&grid, 0, 0));
        syncs_take(slow, 2000);
        grid_crash(&grid, 0, SIM_KILL);
        cr_assert(world_run_until(grid.world, all_led, NULL, 30 * SECOND_US), "disks %u", slow);
        cr_expect_leq(part_term(grid_part(&grid, leader_of(0), 0)), term + 2);
        syncs_take(slow, 0);
        grid_start(&grid, 0);
        cr_assert(world_run_until(grid.world, balanced, NULL, 60 * SECOND_US));
        world_run_for(grid.world, 2 * TIMING_WINDOW_MS * MS);
    }
}

static bool elected(void *arg)
{
    (void)arg;
    return logged_count("elected part=1") > 0;
}

/* The crashed node leads only one partition, so no other election competes for the disks. */
Test(grid_slow, candidate_and_voter_sync_at_the_same_time)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    syncs_take(7, 2000);
    grid_crash(&grid, 1, SIM_KILL);
    cr_expect(world_run_until(grid.world, elected, NULL, (2 * NODE_ELECTION_MS + 2000 + 100) * MS));
}

Test(grid_slow, slow_disks_do_not_delay_noticing_a_dead_leader)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    syncs_take(7, 400);
    write_for(5 * SECOND_US);
    world_run_for(grid.world, SECOND_US);
    grid_crash(&grid, 1, SIM_KILL);
    world_run_for(grid.world, 2 * NODE_ELECTION_MS * MS);
    cr_expect_gt(logged_count("campaigning part=1"), 0);
}

Test(grid_slow, the_election_timeout_follows_the_round_trip)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    for (unsigned i = 0; i < 3; i++)
        for (unsigned k = 0; k < 3; k++)
            if (i != k)
                net_link_set(grid.nodes[i].sim, grid.nodes[k].sim,
                             (struct net_link){.delay_us = 200 * MS});
    world_run_for(grid.world, 10 * SECOND_US);
    grid_crash(&grid, 0, SIM_KILL);
    cr_expect(world_run_until(grid.world, all_led, NULL, 10 * SECOND_US));
    cr_expect_gt(logged_count("timeout_ms=2400 round_trip_ms=400"), 0);
}

/* ---- handovers ---- */

Test(grid_slow, leaders_stay_where_they_are_when_all_disks_are_slow)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    syncs_take(7, 2000);
    write_for(20 * SECOND_US);
    logged.len = 0;
    writer.until = UINT64_MAX;
    writer_send();
    world_run_for(grid.world, 30 * SECOND_US);
    writer.until = 0;
    world_run_for(grid.world, 60 * SECOND_US);
    cr_expect_eq(logged_count("part="), 0, "%.*s", (int)logged.len, (const char *)logged.data);
}

Test(grid_slow, a_node_with_a_slow_disk_leads_nothing_until_it_is_fast_again)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    syncs_take(1, 700);
    write_for(5 * SECOND_US);
    logged.len = 0;
    world_run_for(grid.world, 60 * SECOND_US);
    cr_expect_neq(leader_of(0), 0);
    cr_expect_eq(logged_count("part="), 0);
    syncs_take(1, 0);
    writer.until = writer.n;
    writer_send();
    cr_expect(world_run_until(grid.world, balanced, NULL, 30 * SECOND_US));
}

/* The third node is down, so the leader's majority depends on responses from the target of the
 * leadership transfer. */
Test(grid_slow, a_leader_does_not_step_down_while_its_successor_syncs)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    writer_start("s", 1);
    writer_wait();
    part_t p = part_of_writer();
    unsigned leader = leader_of(p);
    grid_crash(&grid, (leader + 1) % 3, SIM_KILL);
    world_run_for(grid.world, SECOND_US);
    syncs_take(7, 2000);
    writer.until = writer.n;
    writer_send();
    world_run_for(grid.world, 300 * MS);
    cr_assert(part_hand_over_planned(grid_part(&grid, leader, p)));
    writer_wait();
    cr_expect_eq(logged_count("a majority did not respond"), 0);
}

/* How many entries were still unapplied when the restarted node became leader. */
static index_t unapplied_max;

static bool home_leads_again(void *arg)
{
    struct part *part = grid_part(&grid, *(unsigned *)arg, part_of_writer());
    if (part == NULL || part_role(part) != PART_LEADER) return false;
    unapplied_max = gate_last_index(part_gate(part)) - part_applied(part);
    return true;
}

static void txn_done(struct client_txn *req, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0);
}

/* Write 300 entries that are slow to apply, and restart the partition's preferred leader. Returns
 * how many entries that node had not yet applied when it became leader again. */
static index_t unapplied_after_restart(void)
{
    static struct txn_set sets[500];
    struct txn txn = {.stream = slice_str("s"), .sets = sets, .sets_count = ARRAY_COUNT(sets)};
    for (size_t i = 0; i < ARRAY_COUNT(sets); i++)
        sets[i].key = slice_str("k");
    set_up(LEVEL_MAX, 3, LARGE_MEMORY);
    writer_start("s", 1);
    for (unsigned i = 0; i < 300; i++) {
        struct client_txn req = {.txn = &txn, .done = txn_done};
        client_txn(grid.client, &req);
        world_run_for(grid.world, 5 * MS);
    }
    unsigned home = leader_of(part_of_writer());
    grid_crash(&grid, home, SIM_KILL);
    world_run_for(grid.world, BALANCE_AGAIN_MS * MS);
    sim_node_slow_turns(grid.nodes[home].sim, 100 * MS);
    grid_start(&grid, home);
    cr_assert(world_run_until(grid.world, home_leads_again, &home, 120 * SECOND_US));
    return unapplied_max;
}

Test(grid_slow, a_restarted_node_leads_only_after_applying_its_log)
{
    cr_expect_lt(unapplied_after_restart(), 64);
}

Test(grid_slow, the_mutant_leads_before_applying_its_log)
{
    mutant_plant("handover_unapplied");
    cr_expect_gt(unapplied_after_restart(), 128);
}

/* ---- the cluster map ---- */

static bool raised(void *arg)
{
    (void)arg;
    return grid_raised(&grid);
}

static unsigned level_on(unsigned node)
{
    struct node_view view;
    node_view(grid.nodes[node].node, &view);
    return view.identity->level;
}

static bool first_raised(void *arg)
{
    (void)raised(arg);
    return level_on(0) == LEVEL_MAX && level_on(1) == LEVEL_MAX;
}

/* A node must sync the new cluster level to its identity file before it stores an entry in the new
 * format. That file stops an older version from opening the data directory. */
Test(grid_slow, a_node_takes_no_entry_of_a_new_level_until_its_identity_is_synced)
{
    set_up(LEVEL_FLOOR, 3, MEMORY);
    syncs_take(4, 450);
    cr_assert(world_run_until(grid.world, first_raised, NULL, 10 * SECOND_US));
    writer_start("s", 5);
    struct gate *gate = part_gate(grid_part(&grid, 2, part_of_writer()));
    index_t last = gate_last_index(gate);
    cr_assert_neq(leader_of(part_of_writer()), 2);
    writer_wait();
    cr_assert_eq(level_on(2), LEVEL_FLOOR);
    cr_expect_eq(gate_last_index(gate), last);
    cr_expect(world_run_until(grid.world, raised, NULL, 10 * SECOND_US));
    settle();
    cr_expect_eq(logged_count("campaigning"), 0);
}

/* ---- the election log ---- */

Test(grid_slow, leader_changes_are_logged_with_their_reason)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    net_isolate(grid.nodes[1].sim);
    world_run_for(grid.world, 2 * SECOND_US);
    cr_expect_eq(logged_count("reason=\"a majority did not respond\""), 1);
    cr_expect_gt(logged_count("last_leader=2 reason=\"no heartbeat from a leader\""), 0);
    cr_expect_eq(logged_count("elected part=1"), 1);
    net_heal(grid.world);
    cr_assert(world_run_until(grid.world, balanced, NULL, 30 * SECOND_US));
    cr_expect_eq(logged_count("part=1 to=2 reason=\"balancing"), 1);
    cr_expect_eq(logged_count("reason=\"the leader handed over\""), 1);
    cr_expect_eq(logged_count("reason=\"handed over\""), 1);
}

Test(grid_slow, a_storm_of_leader_changes_is_logged_at_a_bounded_rate)
{
    set_up(LEVEL_MAX, 3, MEMORY);
    for (unsigned ms = 0; ms < ELECTION_LOG_WINDOW_MS - 10000; ms += 100) {
        for (part_t p = 0; p < GRID_PARTS; p++)
            if (grid_leader(&grid, p) >= 0)
                (void)part_hand_over_planned(grid_part(&grid, leader_of(p), p));
        world_run_for(grid.world, 100 * MS);
    }
    cr_expect_leq(logged_count("part="), 3 * ELECTION_LOG_LINES_MAX);
    world_run_for(grid.world, ELECTION_LOG_WINDOW_MS * MS);
    cr_expect_eq(logged_count("suppressed="), 3);
}
