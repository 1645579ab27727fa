/* tests/raft/grid_fence_test.c -- a superseded cluster stops serving as soon as it can know, and
 * keeps its data. Clients that share a choice never use two clusters.
 *
 * Method: whole nodes on five simulated machines. All lose power, and some get empty disks and form
 * a successor. The other machines then return with the old cluster's data. */
#include <criterion/criterion.h>

#include "log/base/level.h"
#include "raft/client/choice.h"
#include "raft/node/node_impl.h"
#include "raft/node/status.h"
#include "raft/wire/supersedes.h"
#include "tests/raft/grid_rig.h"

enum { OLD = 0xab, NEW = 0xc0, WRITES = 10, WORKERS = 4 };
enum { N1 = 1, N2 = 2, N3 = 4, N4 = 8, N5 = 16 }; /* Members of a nodes_t. */

TestSuite(grid_fence, .timeout = 240);

static struct node_view view_of(unsigned node)
{
    struct node_view view = {0};
    if (grid.nodes[node].node != NULL) node_view(grid.nodes[node].node, &view);
    return view;
}

static void run_s(uint64_t seconds)
{
    world_run_for(grid.world, seconds * SECOND_US);
}

static void start(nodes_t nodes)
{
    for (unsigned i = 0; i < GRID_MACHINES; i++)
        if (nodes & nodes_one(i)) grid_start(&grid, i);
}

static void power_off(nodes_t nodes)
{
    for (unsigned i = 0; i < GRID_MACHINES; i++)
        if ((nodes & nodes_one(i)) && sim_node_up(grid.nodes[i].sim))
            grid_crash(&grid, i, SIM_POWER);
}

static void cut(unsigned node, nodes_t others)
{
    for (unsigned i = 0; i < GRID_MACHINES; i++) {
        if (!(others & nodes_one(i))) continue;
        net_cut(grid.nodes[node].sim, grid.nodes[i].sim);
        net_cut(grid.nodes[i].sim, grid.nodes[node].sim);
    }
}

static nodes_t fenced(void)
{
    nodes_t nodes = 0;
    for (unsigned i = 0; i < GRID_MACHINES; i++)
        if (view_of(i).successor == NEW) nodes |= nodes_one(i);
    return nodes;
}

static bool leads(uint64_t cluster)
{
    for (unsigned i = 0; i < GRID_MACHINES; i++) {
        struct node_view view = view_of(i);
        if (view.identity == NULL || view.identity->cluster != cluster) continue;
        for (part_t p = 0; p < GRID_PARTS; p++)
            if (part_leads(view.parts[p])) return true;
    }
    return false;
}

static bool old_leads(void *arg)
{
    (void)arg;
    return leads(OLD);
}

static bool old_leads_within_ms(uint64_t ms)
{
    return world_run_until(grid.world, old_leads, NULL, ms * 1000);
}

static int form_err;

static void formed(struct client_form *form, int err, struct slice text)
{
    (void)form;
    (void)text;
    form_err = err;
}

/* Send these nodes the map of the cluster NEW, and return the last response. */
static int form(nodes_t nodes, uint64_t superseded)
{
    struct identity map = {
        .cluster = NEW, .version = 1, .level = LEVEL_MAX, .parts_count = GRID_PARTS};
    struct client_form forms[GRID_MACHINES];
    struct supersedes list = {0};
    struct buf text = {0};
    supersedes_add(&list, superseded);
    supersedes_store(&list, &map);
    for (unsigned i = 0; i < GRID_MACHINES; i++)
        if (nodes & nodes_one(i))
            map.nodes[map.nodes_count++] =
                (struct identity_node){.number = (uint8_t)grid.nodes[i].number,
                                       .client = grid_address(&grid.nodes[i], GRID_CLIENT_PORT),
                                       .peer = grid_address(&grid.nodes[i], GRID_PEER_PORT),
                                       .incarnation = 1};
    identity_put_map(&map, &text);
    grid_client_renew(&grid);
    for (unsigned i = 0; i < GRID_MACHINES; i++) {
        forms[i] = (struct client_form){
            .node = i, .map = buf_bytes(&text), .deadline_ms = 1500, .done = formed};
        if (nodes & nodes_one(i)) client_form(grid.client, &forms[i]);
    }
    run_s(2);
    buf_free(&text);
    return form_err;
}

static void lose_cluster(uint64_t seed, unsigned level, unsigned members_count)
{
    grid_set_up_spare(&grid, level, seed, members_count, MEMORY);
    writer_start("s", WRITES);
    writer_wait();
    power_off(N1 | N2 | N3 | N4 | N5);
}

static void rebuild_on(nodes_t nodes, uint64_t superseded)
{
    for (unsigned i = 0; i < GRID_MACHINES; i++)
        if (nodes & nodes_one(i)) disk_wipe(sim_node_disk(grid.nodes[i].sim));
    start(nodes);
    cr_assert_eq(form(nodes, superseded), 0);
}

static void await_resize(void)
{
    for (unsigned i = 0; !grid_resized(&grid); i++) {
        cr_assert_lt(i, 120, "%s", grid.resizing.why);
        run_s(1);
    }
}

/* ---- nodes ---- */

/* `blocked` are the old nodes that cannot reach node 1, the only new node in their map. */
static void boot(const char *order, uint64_t gap_ms, nodes_t successor, nodes_t blocked)
{
    static uint64_t seed;
    bool served = false;
    lose_cluster(++seed, LEVEL_MAX, 3);
    rebuild_on(successor, OLD);
    power_off(N1);
    cut(0, blocked);
    for (unsigned i = 0; i < 3; i++) {
        grid_start(&grid, (unsigned)(order[i] - '1'));
        served |= old_leads_within_ms(i < 2 ? gap_ms : 4000);
    }
    bool can_know = blocked != (N2 | N3) && (order[2] != '1' || gap_ms == 0);
    cr_expect_eq(served, !can_know, "order %s, seed %u", order, (unsigned)seed);
    if (blocked == (N2 | N3)) net_heal(grid.world);
    run_s(4);
    cr_expect_eq(fenced(), N2 | N3, "order %s, seed %u", order, (unsigned)seed);
    cr_expect(leads(NEW) && !leads(OLD));
    grid_tear_down(&grid);
}

Test(grid_fence, old_nodes_stop_in_every_boot_order_also_with_blocked_links)
{
    static const char *const orders[] = {"123", "132", "213", "231", "312", "321"};
    static const nodes_t blocked[] = {0, N2, N3, N2 | N3};
    for (unsigned k = 0; k < ARRAY_COUNT(blocked); k++) {
        boot("321", 0, N1 | N4 | N5, blocked[k]);
        for (unsigned i = 0; i < ARRAY_COUNT(orders); i++)
            boot(orders[i], 4000, (i + k) % 2 == 0 ? N1 : N1 | N4 | N5, blocked[k]);
    }
}

Test(grid_fence, a_minority_remembers_and_later_stops_a_majority_without_the_successor)
{
    lose_cluster(1, LEVEL_MAX, 5);
    rebuild_on(N1, OLD);
    start(N2);
    run_s(1);
    power_off(N1 | N2);
    start(N2 | N3 | N4 | N5);
    cr_expect_not(old_leads_within_ms(5000));
    cr_expect_eq(fenced(), N2 | N3 | N4 | N5);
    cr_expect_eq(form(N2, OLD), ERR_EXISTS, "its directory is not reused");
    grid_tear_down(&grid);
}

Test(grid_fence, neither_the_successors_number_nor_the_old_level_matters)
{
    lose_cluster(1, LEVEL_FLOOR, 3);
    grid.nodes[0].number = 9;
    rebuild_on(N1, OLD);
    start(N2 | N3);
    cr_expect_not(old_leads_within_ms(5000));
    cr_expect_eq(fenced(), N2 | N3);
    grid_tear_down(&grid);
}

Test(grid_fence, a_successor_that_grew_from_one_node_passes_the_list_on)
{
    lose_cluster(1, LEVEL_MAX, 5);
    rebuild_on(N1, OLD);
    for (unsigned i = 1; i < GRID_MACHINES; i++)
        grid.nodes[i].spare = true;
    grid_add(&grid, N4 | N5);
    await_resize();
    power_off(N1);
    start(N2);
    run_s(1);
    cr_expect_eq(fenced(), N2);
    grid_tear_down(&grid);
}

Test(grid_fence, the_successor_of_another_cluster_stops_nothing)
{
    lose_cluster(1, LEVEL_MAX, 3);
    rebuild_on(N1, OLD + 2);
    start(N2 | N3);
    cr_expect(old_leads_within_ms(5000));
    cr_expect_eq(fenced(), 0);
    grid_tear_down(&grid);
}

static void reinstate(struct env_timer *timer)
{
    (void)timer;
    struct seen *seen = grid.nodes[fenced() & N2 ? 1 : 2].node->past.seen;
    cr_assert_eq(seen_set_fence(seen, (struct seen_fence){NEW, .reinstated = true}), 0);
}

Test(grid_fence, reinstated_nodes_have_all_data_and_stop_again_if_the_successor_returns)
{
    struct env_timer timer;
    lose_cluster(1, LEVEL_MAX, 3);
    rebuild_on(N1, OLD);
    start(N2 | N3);
    run_s(2);
    power_off(N1);
    for (unsigned i = 1; i <= 2; i++) {
        env_timer_init(&timer, reinstate);
        env_timer_start(sim_node_env(grid.nodes[i].sim), &timer, 0);
        grid_stop(&grid, i);
        run_s(2);
        grid_start(&grid, i);
        run_s(2);
    }
    grid_client_renew(&grid);
    writer.until = UINT64_MAX; /* The writer checks that the stream continues without a gap. */
    writer_send();
    run_s(3);
    cr_assert_gt(writer.acked, WRITES);
    net_cut(grid.client_sim, grid.nodes[0].sim);
    start(N1);
    run_s(4);
    cr_expect_eq(fenced(), N2 | N3);
    uint64_t acked = writer.until = writer.acked;
    writer_wait();
    cr_expect_eq(writer.acked, acked);
    grid_tear_down(&grid);
}

/* ---- clients, while both clusters run and cannot reach each other ---- */

static struct cluster_choice choice;
static struct client *workers[WORKERS];

static void split(uint64_t superseded)
{
    lose_cluster(1, LEVEL_MAX, 3);
    rebuild_on(N1, superseded);
    cut(0, N2 | N3);
    start(N2 | N3);
    cr_assert(old_leads_within_ms(5000));
}

/* Each worker lists the nodes in a different order. */
static void start_workers(const char *nodes)
{
    struct env_address addresses[GRID_MACHINES];
    struct client_config config = {addresses, (unsigned)strlen(nodes)};
    for (unsigned w = 0; w < WORKERS; w++) {
        for (unsigned i = 0; i < config.nodes_count; i++)
            addresses[(i + w) % config.nodes_count] =
                grid_address(&grid.nodes[nodes[i] - '1'], GRID_CLIENT_PORT);
        cr_assert_eq(client_create(grid.env, &config, &workers[w]), 0);
        client_share_choice(workers[w], &choice);
        client_await_all_nodes(workers[w], CHOICE_WAIT_MS_MAX);
    }
    run_s(3);
}

static void expect_workers(uint64_t cluster, bool serving)
{
    for (unsigned w = 0; w < WORKERS; w++) {
        cr_expect_eq(client_cluster(workers[w]), cluster);
        cr_expect_eq(client_is_serving(workers[w]), serving);
        cr_expect_eq(client_is_superseded(workers[w]), !serving);
    }
}

static void worker_closed(void *arg)
{
    (void)arg;
}

static void stop_workers(void)
{
    for (unsigned w = 0; w < WORKERS; w++)
        client_destroy(workers[w], worker_closed, NULL);
    run_s(1);
    grid_tear_down(&grid);
}

Test(grid_fence, workers_choose_the_successor_even_if_it_responds_last, .fini = stop_workers)
{
    split(OLD);
    net_link_set(grid.nodes[0].sim, grid.client_sim, (struct net_link){.delay_us = 200 * 1000});
    start_workers("2314");
    expect_workers(NEW, true);
}

Test(grid_fence, workers_find_the_successor_through_the_old_map, .fini = stop_workers)
{
    split(OLD);
    start_workers("2");
    expect_workers(0, false);
}

Test(grid_fence, workers_agree_on_one_of_two_unrelated_clusters, .fini = stop_workers)
{
    split(0);
    start_workers("12");
    expect_workers(client_cluster(workers[0]), true);
}

Test(grid_fence, workers_leave_a_superseded_cluster_for_good, .fini = stop_workers)
{
    split(OLD);
    power_off(N1);
    start_workers("123");
    expect_workers(OLD, true);
    start(N1);
    run_s(4);
    power_off(N1);
    run_s(4);
    cr_assert(leads(OLD));
    expect_workers(OLD, false);
}

/* Clients keep connecting to removed nodes: here to one that is configured, and one that is not. */
Test(grid_fence, a_trial_recovery_on_removed_machines_stops_no_worker, .fini = stop_workers)
{
    grid_set_up_spare(&grid, LEVEL_MAX, 1, 5, MEMORY);
    start_workers("14");
    grid_remove(&grid, N4 | N5);
    await_resize();
    power_off(N4 | N5);
    rebuild_on(N4 | N5, OLD);
    run_s(4);
    cr_assert(leads(OLD) && leads(NEW));
    expect_workers(OLD, true);
}

Test(grid_fence, a_full_list_fits_in_the_map_and_drops_the_oldest_cluster)
{
    struct identity map = {0};
    struct supersedes list = {0};
    for (uint64_t cluster = 1; cluster <= SUPERSEDES_MAX + 1; cluster++)
        supersedes_add(&list, cluster);
    supersedes_store(&list, &map);
    list = supersedes_of(&map);
    cr_expect_eq(list.count, SUPERSEDES_MAX);
    cr_expect(!supersedes_has(&list, 1) && supersedes_has(&list, SUPERSEDES_MAX + 1));
}
