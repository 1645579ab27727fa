/* tests/raft/grid_sparse_test.c -- in a large cluster, a node works only with its own partitions
 * and with the nodes that share them (raft/node/node_local.c).
 *
 * Method: a simulated cluster (tests/raft/grid_rig.h), with node groups of three. The writer checks
 * the seq of every record that it appends, and no node may block its event loop. */
#include <criterion/criterion.h>
#include <jansson.h>
#include <stdio.h>

#include "log/base/level.h"
#include "log/base/pack.h"
#include "raft/node/status.h"
#include "raft/wire/map_txn.h"
#include "tests/raft/grid_rig.h"

enum { PARTS = 8, STEP_US = SECOND_US / 20 };

/* Run the cluster until `condition` is true. Fails the test after `seconds` of virtual time. */
#define EVENTUALLY(seconds, condition)                                    \
    for (unsigned waited = 0; !(condition); waited++) {                   \
        cr_assert_lt(waited, 20u * (seconds), "never true: " #condition); \
        world_run_for(grid.world, STEP_US);                               \
    }

TestSuite(grid_sparse, .timeout = 120);

static void set_up_with(unsigned nodes_count, unsigned parts_count)
{
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = 1,
                                                   .nodes_count = nodes_count,
                                                   .parts_count = parts_count,
                                                   .memory_bytes = MEMORY});
    writer_start("s", 10);
    writer_wait();
}

static void set_up(unsigned nodes_count)
{
    set_up_with(nodes_count, PARTS);
}

static void write_more(unsigned count)
{
    writer.until = writer.acked + count;
    if (!writer.open) writer_send();
    writer_wait();
    cr_assert_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
}

static void tear_down(void)
{
    write_more(5);
    EVENTUALLY(30, grid_settled(&grid));
    grid_check_history(&grid);
    for (unsigned i = 0; i < grid.nodes_count; i++)
        cr_expect_null(sim_node_blocked(grid.nodes[i].sim), "%s",
                       sim_node_blocked(grid.nodes[i].sim));
    grid_tear_down(&grid);
}

static struct node_view view_of(unsigned node)
{
    struct node_view view = {0};
    if (grid.nodes[node].node != NULL) node_view(grid.nodes[node].node, &view);
    return view;
}

static nodes_t holders_of(unsigned part)
{
    const struct replicas *row = &grid_map(&grid)->placement.parts[part];
    nodes_t nodes = 0;
    for (unsigned i = 0; i < row->count; i++)
        nodes |= nodes_one(row->at[i].node - 1u);
    return nodes;
}

static nodes_t writer_group(void)
{
    return holders_of(partition_of(slice_str(writer.stream), grid.parts_count));
}

static unsigned first_of(nodes_t nodes)
{
    return (unsigned)__builtin_ctzll(nodes);
}

static unsigned open_count(unsigned node)
{
    unsigned count = 0;
    for (part_t p = 0; p < PARTS; p++)
        count += grid_part(&grid, node, p) != NULL;
    return count;
}

static void crash(nodes_t nodes)
{
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (nodes & nodes_one(i)) grid_crash(&grid, i, SIM_POWER);
}

static void start(nodes_t nodes)
{
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (nodes & nodes_one(i)) grid_start(&grid, i);
}

static void place(enum resize_kind kind, nodes_t nodes)
{
    grid_place(&grid, kind, nodes, 3);
    EVENTUALLY(60, grid_resized(&grid));
    EVENTUALLY(10, grid_settled(&grid));
}

static void expect_status(unsigned node)
{
    struct node_view view = view_of(node);
    struct buf text = {0};
    status_json(&view, &text);
    json_t *status = json_loadb((const char *)text.data, text.len, 0, NULL);
    const json_t *parts = json_object_get(status, "partitions");
    cr_expect(json_is_true(json_object_get(status, "healthy")));
    cr_assert_eq(json_array_size(parts), PARTS);
    for (part_t p = 0; p < PARTS; p++)
        cr_expect_eq(json_object_size(json_array_get(parts, p)) > 2, grid_holds(&grid, node, p));
    json_decref(status);
    buf_free(&text);
}

Test(grid_sparse, a_node_opens_only_its_partitions_and_bulk_links_only_to_partners)
{
    set_up(12);
    for (unsigned i = 0; i < 12; i++) {
        struct links_stats links;
        links_stats(view_of(i).links, &links);
        cr_expect_eq(links.up_count, 11 + 2);
        cr_expect_eq(open_count(i), PARTS / 4);
        cr_expect_eq(view_of(i).budget->stores_count, PARTS / 4);
        expect_status(i);
    }
    tear_down();
}

Test(grid_sparse, a_majority_of_one_group_starts_while_all_other_nodes_are_down)
{
    set_up(9);
    nodes_t all = grid_members(&grid), two = writer_group() & (writer_group() - 1);
    crash(all);
    start(two);
    write_more(5);
    start(all & ~two);
    tear_down();
}

Test(grid_sparse, an_outdated_directory_is_refused_by_its_group)
{
    set_up(9);
    unsigned late = first_of(writer_group());
    struct disk *copy = disk_clone(sim_node_disk(grid.nodes[late].sim));
    write_more(20);
    grid_put_back(&grid, late, copy);
    grid_start(&grid, late);
    EVENTUALLY(5, view_of(late).past != 0);
    grid.nodes[late].replacing = true;
    EVENTUALLY(30, grid_replaced(&grid, late));
    tear_down();
}

/* ---- creating and deleting replicas ---- */

static void expect_dormant(unsigned node)
{
    const struct store_budget *budget = view_of(node).budget;
    cr_assert_gt(open_count(node), 0);
    EVENTUALLY(1, store_budget_sharers(budget) == 0);
    expect_status(node);
}

static unsigned failures_count;

static void failure_note(void *arg, const struct grid_node *node, struct slice line)
{
    static const char text[] = "cannot create a replica";
    (void)node;
    if (memmem(line.data, line.len, text, sizeof(text) - 1) == NULL) return;
    if (++failures_count == 2) disk_fail_dir_syncs(arg, 0);
}

static void failures_begin(void *arg, const struct grid_node *node, struct slice line)
{
    static const char text[] = "cluster map version";
    if (sim_node_disk(node->sim) != arg || !memmem(line.data, line.len, text, sizeof(text) - 1))
        return;
    disk_fail_dir_syncs(arg, 100);
    grid.heard = failure_note;
}

/* The test also covers retries: on the node that restarts, the first two attempts to create a
 * replica's directory fail. */
Test(grid_sparse, a_partition_that_was_given_up_comes_back_with_and_without_a_restart)
{
    set_up(9);
    nodes_t group = writer_group();
    unsigned restarted = first_of(group), other = first_of(group & ~nodes_one(restarted));
    place(RESIZE_DRAIN, group);
    write_more(5);
    expect_dormant(other);
    crash(nodes_one(restarted));
    start(nodes_one(restarted));
    EVENTUALLY(5, view_of(restarted).links != NULL);
    cr_expect_eq(open_count(restarted), 0);
    grid.heard = failures_begin;
    grid.heard_arg = sim_node_disk(grid.nodes[restarted].sim);
    place(RESIZE_UNDRAIN, group);
    cr_expect_geq(failures_count, 2);
    cr_expect_gt(open_count(restarted), 0);
    write_more(5);
    crash(grid_members(&grid));
    start(grid_members(&grid));
    tear_down();
}

static unsigned failing;

/* Inject a fault when a node logs "replica deleted". At that point the replica's manifest is empty,
 * but its second run and its WAL entries are still on disk. */
static void deletion_disturb(void *arg, const struct grid_node *node, struct slice line)
{
    char text[32];
    snprintf(text, sizeof(text), "replica deleted part=%u", (unsigned)part_number(arg));
    if (memmem(line.data, line.len, text, strlen(text)) == NULL) return;
    if (node == &grid.nodes[failing])
        disk_fail_dir_syncs(sim_node_disk(node->sim), 1);
    else
        sim_node_crash(node->sim, SIM_KILL);
}

static bool has_payload(unsigned node)
{
    return disk_holds(sim_node_disk(grid.nodes[node].sim),
                      (struct slice){writer.payload, DISK_SOUGHT_MAX});
}

/* Restart the node, and expect it to finish deleting the replica. The disk is made slow, so that
 * the node's periodic tick runs before its WAL write completes. */
static void expect_deletion_after_restart(unsigned node)
{
    EVENTUALLY(60, !sim_node_up(grid.nodes[node].sim));
    cr_assert(has_payload(node));
    sim_node_slow_syncs(grid.nodes[node].sim, SECOND_US / 5, SECOND_US / 5);
    grid_start(&grid, node);
    EVENTUALLY(30, !has_payload(node));
    sim_node_slow_syncs(grid.nodes[node].sim, 0, 0);
}

/* Three nodes delete their replicas. Two are killed partway through, one with run files and one
 * without. On the third, deleting a run fails. */
Test(grid_sparse, a_deletion_that_was_interrupted_or_failed_is_completed)
{
    set_up_with(9, 3);
    nodes_t group = writer_group(), killed = group & (group - 1);
    part_t part = partition_of(slice_str(writer.stream), grid.parts_count);
    unsigned with_runs = first_of(killed), without_runs = first_of(killed & (killed - 1));
    failing = first_of(group);
    struct part *kept = grid_part(&grid, failing, part);
    for (unsigned run = 0; run < 2; run++) {
        EVENTUALLY(5, grid_settled(&grid));
        part_checkpoint(kept);
        part_checkpoint(grid_part(&grid, with_runs, part));
        write_more(5);
    }
    grid.heard = deletion_disturb;
    grid.heard_arg = kept;
    grid_place(&grid, RESIZE_DRAIN, group, 3);
    EVENTUALLY(60, grid_resized(&grid) || part_vacant(kept));
    world_run_for(grid.world, SECOND_US);
    cr_assert(store_has_files(part_store(kept)));
    expect_deletion_after_restart(without_runs);
    expect_deletion_after_restart(with_runs);
    EVENTUALLY(15, !store_has_files(part_store(kept)));
    EVENTUALLY(30, grid_resized(&grid));
    tear_down();
}

Test(grid_sparse, a_cluster_that_shrinks_to_six_nodes_opens_all_partitions_again)
{
    set_up(9);
    grid_remove(&grid, writer_group());
    EVENTUALLY(60, grid_resized(&grid));
    unsigned member = first_of(grid_members(&grid));
    EVENTUALLY(5, open_count(member) == PARTS);
    tear_down();
}

/* ---- nodes that share no partition ---- */

static void map_put_done(struct client_txn *req, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    (void)req, (void)after_ms;
    cr_assert_eq(err, 0);
    cr_assert_eq(outcome->status, 0);
}

/* Commit the cluster map again with its version incremented. Returns the map's size in bytes. */
static size_t map_renew(void)
{
    static struct identity map;
    static struct client_txn req;
    struct buf text = {0};
    struct map_txn txn;
    map = *grid_map(&grid);
    map.version++;
    identity_put_map(&map, &text);
    map_txn_init(&txn, buf_bytes(&text), map.version);
    req = (struct client_txn){.txn = &txn.txn, .deadline_ms = 5000, .done = map_put_done};
    client_txn(grid.client, &req);
    size_t bytes = text.len;
    buf_free(&text);
    return bytes;
}

static unsigned count_at_version(uint64_t version)
{
    unsigned count = 0;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        count += view_of(i).identity->version == version;
    return count;
}

static uint64_t bytes_sent(void)
{
    uint64_t bytes = 0;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        bytes += sim_node_costs(grid.nodes[i].sim)->sent_bytes;
    return bytes;
}

/* The traffic must stay below four copies of the map per node. Each node fetches the map once, and
 * sends it to the client and to the two other nodes of its group. */
Test(grid_sparse, a_new_map_reaches_all_nodes_in_a_second_with_a_few_copies_each)
{
    set_up(24);
    uint64_t before = bytes_sent();
    world_run_for(grid.world, SECOND_US);
    uint64_t idle_bytes = bytes_sent() - before, map_bytes = map_renew();
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(count_at_version(2), 24);
    cr_expect_lt(bytes_sent() - before - 2 * idle_bytes, 24 * 4 * map_bytes);
    tear_down();
}

Test(grid_sparse, a_node_that_was_cut_off_is_missed_by_distant_nodes_and_catches_up)
{
    set_up(9);
    unsigned watcher = first_of(holders_of(0)), lost = first_of(~holders_of(0));
    net_isolate(grid.nodes[lost].sim);
    (void)map_renew();
    EVENTUALLY(2, count_at_version(2) == 8);
    for (unsigned i = 0; i < 9; i++)
        if (i != lost) EVENTUALLY(8, links_peer_id(view_of(i).links, (uint8_t)(lost + 1)) == 0);
    net_heal(grid.world);
    EVENTUALLY(10, count_at_version(2) == 9);
    EVENTUALLY(10, links_peer_id(view_of(watcher).links, (uint8_t)(lost + 1)) != 0);
    tear_down();
}

Test(grid_sparse, a_client_asks_only_the_replicas_for_a_missing_leader)
{
    set_up(9);
    nodes_t others = grid_members(&grid) & ~writer_group(), down = 0;
    for (unsigned p = 0; down == 0; p++)
        down = holders_of(p) & others;
    unsigned bystander = first_of(others & ~down);
    uint64_t bytes[2];
    for (unsigned round = 0; round < 2; round++) {
        struct links_stats before, after;
        const struct sim_costs *costs = sim_node_costs(grid.nodes[bystander].sim);
        if (round == 1) {
            crash(down);
            /* Wait for the client to notice that those nodes are down. */
            world_run_for(grid.world, 9 * SECOND_US);
        }
        uint64_t sent_bytes = costs->sent_bytes, began_us = world_now_us(grid.world);
        links_stats(view_of(bystander).links, &before);
        while (world_now_us(grid.world) - began_us < 2 * SECOND_US) {
            /* The client backs off while it searches for the missing leaders. Keep writing, because
             * each successful write resets that backoff. */
            write_more(1);
            world_run_for(grid.world, STEP_US);
        }
        links_stats(view_of(bystander).links, &after);
        bytes[round] = costs->sent_bytes - sent_bytes - (after.bytes_sent - before.bytes_sent);
    }
    cr_expect_leq(bytes[1], 3 * bytes[0] / 2, "%llu bytes that are not items, after %llu",
                  (unsigned long long)bytes[1], (unsigned long long)bytes[0]);
    start(down);
    tear_down();
}
