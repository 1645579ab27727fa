/* tests/raft/grid_relay_test.c -- writes continue when a firewall blocks one of a leader's ports.
 * Clients then reach the leader through another node. */
#include <criterion/criterion.h>

#include "jepsen/sim/disk.h"
#include "log/base/mutant.h"
#include "raft/client/isolation.h"
#include "raft/part/part.h"
#include "raft/serve/serve.h"
#include "tests/raft/grid_rig.h"

enum { RESUME_US = 5 * SECOND_US };

static struct client_tail *tail;
static seq_t tailed;

static void tear_down(void)
{
    if (tail != NULL) client_tail_close(tail);
    grid_tear_down(&grid);
}
TestSuite(grid_relay, .fini = tear_down, .timeout = 120);

static void on_record(void *arg, const struct record_view *record)
{
    (void)arg;
    cr_assert_eq(record->seq, ++tailed);
}

/* Start a continuous writer, and a subscription to its stream. Returns the node that leads the
 * stream's partition. */
static unsigned load_start(void)
{
    static const struct tail_handlers HANDLERS = {.record = on_record};
    world_run_for(grid.world, 6 * SECOND_US); /* Let the leaders spread over the nodes. */
    tail = client_tail_open(grid.client, slice_str("s"), TAIL_ALL, (struct tail_position){0}, false,
                            &HANDLERS, NULL);
    /* Slow down the client's links, so that there are fewer writes to simulate. */
    for (unsigned i = 0; i < grid.nodes_count; i++) {
        struct net_link link = net_link(grid.client_sim, grid.nodes[i].sim);
        link.delay_us = 40000;
        net_link_set(grid.client_sim, grid.nodes[i].sim, link);
    }
    writer_start("s", UINT64_MAX);
    world_run_for(grid.world, SECOND_US);
    return leader_of(part_of_writer());
}

static void load_stop(void)
{
    writer.until = writer.n;
    writer_wait();
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(writer.errors_count, 0);
    cr_expect_lt(writer.slowest_us, RESUME_US);
    cr_expect_eq(tailed, writer.acked);
}

/* Block all incoming connections to this port of the node. Port 0 removes the block. */
static void block(unsigned node, uint16_t port)
{
    for (unsigned i = 0; i < world_nodes_count(grid.world); i++)
        net_block(world_node(grid.world, i), grid.nodes[node].sim, port);
}

static unsigned relayed_count(unsigned node)
{
    struct node_view view;
    struct serve_stats stats;
    node_view(grid.nodes[node].node, &view);
    serve_stats(view.serve, &stats);
    return stats.relayed_count;
}

static term_t terms_sum(void)
{
    term_t sum = 0;
    for (part_t p = 0; p < GRID_PARTS; p++)
        sum += part_term(grid_part(&grid, leader_of(p), p));
    return sum;
}

Test(grid_relay, a_client_reaches_a_blocked_leader_through_another_node)
{
    grid_set_up(&grid, 1, 3, MEMORY);
    unsigned leader = load_start();
    block(leader, GRID_CLIENT_PORT);
    world_run_for(grid.world, 12 * SECOND_US);
    cr_expect_eq(relayed_count(leader), 1);
    cr_expect_eq(client_leaders_known(grid.client), GRID_PARTS);

    block(leader, 0);
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_eq(relayed_count(leader), 0, "it returns to the direct connection");
    load_stop();
}

Test(grid_relay, a_client_with_a_flapping_network_moves_no_leader)
{
    grid_set_up(&grid, 2, 3, MEMORY);
    unsigned leader = load_start();
    term_t before = terms_sum();
    for (unsigned round = 0; round < 4; round++) {
        unsigned node = (leader + round % 2) % 3;
        block(node, GRID_CLIENT_PORT);
        world_run_for(grid.world, (3 + round) * SECOND_US);
        block(node, 0);
        world_run_for(grid.world, 2 * SECOND_US);
    }
    cr_expect_eq(terms_sum(), before);
    load_stop();
}

Test(grid_relay, one_reachable_node_is_enough)
{
    grid_set_up(&grid, 3, 5, MEMORY);
    unsigned leader = load_start();
    for (unsigned i = 0; i < 4; i++)
        block((leader + i) % 5, GRID_CLIENT_PORT);
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_eq(client_leaders_known(grid.client), GRID_PARTS);
    load_stop();
}

Test(grid_relay, the_relaying_node_may_die)
{
    grid_set_up(&grid, 4, 3, MEMORY);
    unsigned leader = load_start();
    block(leader, GRID_CLIENT_PORT);
    for (unsigned i = 1; i <= 2; i++) {
        world_run_for(grid.world, RESUME_US);
        grid_crash(&grid, (leader + i) % 3, SIM_POWER);
        world_run_for(grid.world, RESUME_US);
        grid_start(&grid, (leader + i) % 3);
    }
    load_stop();
}

Test(grid_relay, a_leader_whose_peer_port_is_blocked_is_replaced)
{
    grid_set_up(&grid, 5, 3, MEMORY);
    unsigned leader = load_start();
    block(leader, GRID_PEER_PORT);
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_neq(leader_of(part_of_writer()), leader);
    cr_expect_eq(client_leaders_known(grid.client), GRID_PARTS);
    load_stop();
}

static bool resized(void *arg)
{
    return grid_resized(arg);
}

static bool replicas_are_leaving(void *arg)
{
    struct node_view view;
    (void)arg;
    cr_assert_not(grid_resized(&grid));
    node_view(grid.nodes[0].node, &view);
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (replicas_any_leaving(&view.identity->placement.parts[p])) return true;
    return false;
}

Test(grid_relay, writes_go_on_while_replicas_move)
{
    grid_set_up(&grid, 6, 5, MEMORY);
    unsigned leader = load_start();
    grid_place(&grid, RESIZE_REPLICAS, 0, 3);
    cr_assert(world_run_until(grid.world, replicas_are_leaving, NULL, 10 * SECOND_US));
    block(leader, GRID_CLIENT_PORT);
    world_run_for(grid.world, 7 * SECOND_US);
    /* Unblock the leader, because the resize command needs a response from every node. */
    block(leader, 0);
    cr_expect(world_run_until(grid.world, resized, &grid, 30 * SECOND_US), "%s", grid.resizing.why);
    load_stop();
}

Test(grid_relay, a_client_that_reaches_most_leaders_keeps_serving)
{
    mutant_plant("relay_off");
    grid_set_up(&grid, 7, 3, MEMORY);
    world_run_for(grid.world, 6 * SECOND_US);
    unsigned leader = leader_of(1);
    block(leader, GRID_CLIENT_PORT);
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_eq(relayed_count(leader), 0);
    cr_expect_lt(client_leaders_known(grid.client), GRID_PARTS);
    cr_expect(client_is_serving(grid.client), "no other front-end would do better");
}

/* Leave the client with only the first node. */
static void cut_off(void)
{
    for (unsigned i = 1; i < 3; i++) {
        net_cut(grid.nodes[0].sim, grid.nodes[i].sim);
        net_cut(grid.nodes[i].sim, grid.nodes[0].sim);
        net_cut(grid.client_sim, grid.nodes[i].sim);
        net_cut(grid.nodes[i].sim, grid.client_sim);
    }
}

Test(grid_relay, a_client_that_is_cut_off_with_a_minority_is_not_serving)
{
    grid_set_up(&grid, 8, 3, MEMORY);
    world_run_for(grid.world, 6 * SECOND_US);
    cr_expect(client_is_serving(grid.client));
    for (unsigned i = 1; i < 3; i++) {
        net_cut(grid.nodes[0].sim, grid.nodes[i].sim);
        net_cut(grid.nodes[i].sim, grid.nodes[0].sim);
        block(i, GRID_CLIENT_PORT);
    }
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_not(client_is_serving(grid.client));
}

/* Run for this many seconds, and return whether the client was isolated at any moment. */
static bool becomes_isolated(unsigned seconds)
{
    for (unsigned i = 0; i < 20 * seconds; i++) {
        world_run_for(grid.world, SECOND_US / 20);
        if (client_is_isolated(grid.client)) return true;
    }
    return false;
}

Test(grid_relay, a_client_notices_its_isolation_within_four_seconds)
{
    grid_set_up(&grid, 9, 3, MEMORY);
    cr_expect_not(becomes_isolated(6));
    cut_off();
    cr_expect(becomes_isolated(4));
    for (unsigned i = 0; i < 300; i++) { /* It stays so while connections time out and retry. */
        world_run_for(grid.world, SECOND_US / 10);
        cr_assert(client_is_isolated(grid.client));
    }
}

Test(grid_relay, elections_slow_disks_and_blocked_ports_do_not_isolate_a_client)
{
    grid_set_up(&grid, 10, 3, MEMORY);
    load_start();
    for (unsigned i = 0; i < 3; i++) {
        sim_node_crash(grid.nodes[i].sim, SIM_POWER);
        cr_expect_not(becomes_isolated(3), "node %u is down", i);
        sim_node_start(grid.nodes[i].sim);
        cr_expect_not(becomes_isolated(3), "node %u is back", i);
    }
    for (unsigned i = 0; i < 3; i++) {
        for (unsigned slow = 0; slow <= i; slow++)
            disk_stall(sim_node_disk(grid.nodes[slow].sim), 8 * SECOND_US);
        cr_expect_not(becomes_isolated(12), "%u disks stall", i + 1);
    }
    block(1, GRID_CLIENT_PORT);
    block(2, GRID_CLIENT_PORT);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect_not(becomes_isolated(15), "the first node relays");
}
