/* tests/raft/grid_replace_test.c -- a node that lost its disk comes back, as a new incarnation.
 *
 * Method: whole nodes in a simulated world (tests/raft/grid_rig.h); node 3 gets an empty disk, and
 * the operator asks again and again while a writer runs and something breaks, at every moment of
 * the replacement. In the end each partition has three voters, node 3 under its new name, and
 * what was acknowledged is there: the writer checks that, by the number of each record. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "raft/node/status.h"
#include "tests/lib/soak.h"
#include "tests/raft/grid_rig.h"

enum { MS = 1000, REPLACE_US = 60 * SECOND_US };

static unsigned lost = 2; /* Which node lost its disk, from 0. */

static void begin(uint64_t seed)
{
    grid_set_up(&grid, seed, 3, MEMORY);
    writer_start("s", 100000);
    world_run_for(grid.world, 200 * MS);
    grid_replace(&grid, lost);
}

static bool is_replaced(void *arg)
{
    (void)arg;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (grid.nodes[i].node == NULL) return false;
    return grid_replaced(&grid, lost);
}

/* Let the replacement go on for so long. */
static void go_on(uint64_t us)
{
    uint64_t until_us = world_now_us(grid.world) + us;
    while (world_now_us(grid.world) < until_us) {
        (void)is_replaced(NULL);
        cr_assert(world_step(grid.world));
    }
}

/* One voter of each node, and nobody else. */
static void members_check(void)
{
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct gate_member members[GATE_MEMBERS_MAX];
        struct gate *gate = part_gate(grid_part(&grid, leader_of(p), p));
        cr_assert_eq(gate_members(gate, members), grid.nodes_count, "partition %u", (unsigned)p);
        for (unsigned i = 0; i < grid.nodes_count; i++) {
            struct node_view view;
            node_view(grid.nodes[members[i].id % 256 - 1].node, &view);
            cr_assert_eq(members[i].id, view.raft_id);
            cr_assert_eq(members[i].role, GATE_VOTER);
        }
    }
}

/* Everything is whole again; then another node dies, and the new one is needed for every write. */
static void end(void)
{
    cr_assert(world_run_until(grid.world, is_replaced, NULL, REPLACE_US));
    writer.until = writer.acked + 10;
    writer_wait();
    cr_assert_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
    settle();
    members_check();
    grid_crash(&grid, (lost + 1) % grid.nodes_count, SIM_POWER);
    writer.until += 5;
    writer_send();
    writer_wait();
    cr_assert_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
    grid_tear_down(&grid);
}

Test(grid_replace, a_lost_disk_on_a_calm_cluster, .timeout = 60)
{
    begin(1);
    end();
}

/* True when node 3 was replaced before so many changes of its disk. */
static bool cut_at(uint64_t k)
{
    begin(k);
    struct grid_node *node = &grid.nodes[lost];
    unsigned boots_count = node->boots_count;
    disk_cut_before(sim_node_disk(node->sim), k);
    bool cut = false, replaced = false;
    while (!cut && !replaced) {
        cr_assert(world_step(grid.world));
        cut = node->boots_count > boots_count && !sim_node_up(node->sim);
        replaced = is_replaced(NULL);
    }
    disk_cut_before(sim_node_disk(node->sim), 0);
    grid_start(&grid, lost);
    end();
    return replaced;
}

/* The newcomer's power fails before the k-th change of its disk, until it votes by then: every one
 * of the first, when it takes its place, then fewer. */
Test(grid_replace, a_power_cut_before_any_change_of_the_new_disk, .timeout = 300)
{
    for (uint64_t k = 1; !cut_at(k); k += 1 + k / (soaking() ? 8 : 2))
        cr_assert_lt(k, 2000);
}

/* Its disk is lost again, at any moment: what was half a member is gone from every group. */
Test(grid_replace, a_newcomer_is_lost_again, .timeout = 300)
{
    for (uint64_t ms = 0; ms < 600; ms += soaking() ? 25 : 75) {
        begin(ms + 1);
        go_on(ms * MS);
        grid_replace(&grid, lost);
        end();
    }
}

/* It is asked to stop at any moment of taking its place, and starts again. */
Test(grid_replace, a_newcomer_is_stopped_politely, .timeout = 120)
{
    for (uint64_t ms = 0; ms < 300; ms += soaking() ? 25 : 75) {
        begin(ms + 1);
        go_on(ms * MS);
        grid_stop(&grid, lost);
        while (sim_node_up(grid.nodes[lost].sim))
            go_on(MS);
        grid_start(&grid, lost);
        end();
    }
}

static bool is_added(void *arg)
{
    struct gate_member members[GATE_MEMBERS_MAX];
    int leader = grid_leader(&grid, 0);
    (void)arg;
    (void)is_replaced(NULL);
    return leader >= 0 && gate_members(part_gate(grid_part(&grid, (unsigned)leader, 0)), members) >
                              grid.nodes_count;
}

static bool is_not_added(void *arg)
{
    return !is_added(arg);
}

/* More often than a group has room for members, each time as soon as it is one. */
Test(grid_replace, a_newcomer_is_lost_again_and_again, .timeout = 60)
{
    begin(1);
    for (unsigned i = 0; i < GATE_MEMBERS_MAX; i++) {
        cr_assert(world_run_until(grid.world, is_added, NULL, 10 * SECOND_US), "time %u", i);
        grid_replace(&grid, lost);
        cr_assert(world_run_until(grid.world, is_not_added, NULL, 10 * SECOND_US), "time %u", i);
    }
    end();
}

struct forming {
    struct client_form form;
    int err;
};

static void form_done(struct client_form *form, int err, struct slice text)
{
    (void)text;
    CONTAINER_OF(form, struct forming, form)->err = err;
}

static bool is_answered(void *arg)
{
    return ((struct forming *)arg)->err != 1;
}

/* The map that admitted one folder comes late, or again, to the next empty one. */
Test(grid_replace, a_place_is_given_to_one_folder_alone, .timeout = 60)
{
    begin(1);
    cr_assert(world_run_until(grid.world, is_replaced, NULL, REPLACE_US));
    struct node_view view;
    struct buf map = {0};
    node_view(grid.nodes[0].node, &view);
    identity_put_map(view.identity, &map);
    grid_replace(&grid, lost);
    world_run_for(grid.world, SECOND_US); /* The client finds it again. */
    struct forming forming = {.form = {.node = lost, .map = buf_bytes(&map), .done = form_done},
                              .err = 1};
    client_form(grid.client, &forming.form);
    cr_assert(world_run_until(grid.world, is_answered, &forming, 20 * SECOND_US));
    cr_expect_eq(forming.err, ERR_INVAL, "%s", err_text(forming.err));
    buf_free(&map);
    end();
}

/* A bootstrap command may stall for any time between its poll and sending the first map. */
Test(grid_replace, a_first_map_for_an_earlier_process_is_refused, .timeout = 60)
{
    begin(1);
    world_run_for(grid.world, SECOND_US);
    struct node_view view, empty;
    struct buf map = {0};
    node_view(grid.nodes[0].node, &view);
    node_view(grid.nodes[lost].node, &empty);
    struct identity first = *view.identity;
    cr_assert_eq(first.nodes[lost].incarnation, 1);
    first.nodes[lost].folder = empty.folder + 1;
    identity_put_map(&first, &map);
    struct forming forming = {.form = {.node = lost, .map = buf_bytes(&map), .done = form_done},
                              .err = 1};
    client_form(grid.client, &forming.form);
    cr_assert(world_run_until(grid.world, is_answered, &forming, 20 * SECOND_US));
    cr_assert_eq(forming.err, ERR_INVAL, "%s", err_text(forming.err));
    buf_free(&map);
    end();
}

static bool votes_everywhere(const struct node_view *view)
{
    unsigned votes = 0;
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct gate_member members[GATE_MEMBERS_MAX];
        const struct gate *gate = part_gate(view->parts[p]);
        for (size_t i = gate == NULL ? 0 : gate_members(gate, members); i-- > 0;)
            votes += members[i].id == view->raft_id && members[i].role == GATE_VOTER;
    }
    return votes == GRID_PARTS;
}

/* The condition of /readyz. */
static bool is_ready(void *view)
{
    (void)is_replaced(NULL);
    if (grid.nodes[lost].node == NULL) return false;
    node_view(grid.nodes[lost].node, view);
    return status_unready(view) == NULL && !status_rebuilding(view);
}

/* Kubernetes may stop another node as soon as this one is ready. */
Test(grid_replace, a_rebuilt_node_is_not_ready_before_it_votes, .timeout = 60)
{
    struct node_view view;
    begin(1);
    cr_assert(world_run_until(grid.world, is_ready, &view, REPLACE_US));
    cr_expect(votes_everywhere(&view));
    end();
}

/* Whoever leads most dies at any moment, and another one takes it up. */
Test(grid_replace, a_leader_dies_meanwhile, .timeout = 300)
{
    for (uint64_t ms = 50; ms < 500; ms += soaking() ? 25 : 75) {
        begin(ms);
        go_on(ms * MS);
        int leader = grid_leader(&grid, 0);
        unsigned victim = leader < 0 ? 0 : (unsigned)leader;
        grid_crash(&grid, victim, SIM_POWER);
        world_run_for(grid.world, SECOND_US);
        grid_start(&grid, victim);
        end();
    }
}

/* The new disk is full from some byte on, or fails once: its logd goes on trying, and takes its
 * place as soon as it can. */
Test(grid_replace, a_newcomer_that_cannot_write_tries_again, .timeout = 300)
{
    static const uint64_t rooms[] = {0, 4096, 3 * 4096, 65536, 600 * 1024, 1500 * 1024};
    for (size_t i = 0; i < ARRAY_COUNT(rooms); i++) {
        begin(i + 1);
        disk_set_capacity(sim_node_disk(grid.nodes[lost].sim), rooms[i]);
        go_on(4 * SECOND_US);
        disk_set_capacity(sim_node_disk(grid.nodes[lost].sim), 1024 * 1024 * 1024);
        cr_assert(sim_node_up(grid.nodes[lost].sim));
        end();
    }
    for (uint64_t writes = 1; writes < 4; writes++) {
        begin(writes);
        disk_fail_writes(sim_node_disk(grid.nodes[lost].sim), writes);
        end();
    }
}

/* A member whose disk is full cannot keep the new map: it goes on trying. */
Test(grid_replace, a_member_that_cannot_write_the_map_tries_again, .timeout = 60)
{
    begin(1);
    disk_set_capacity(sim_node_disk(grid.nodes[0].sim), 0);
    go_on(4 * SECOND_US);
    disk_set_capacity(sim_node_disk(grid.nodes[0].sim), 1024 * 1024 * 1024);
    go_on(4 * SECOND_US);
    writer.errors_count = 0; /* What it heard of a full disk. */
    end();
}

/* Two operators replace a node each, at the same time: neither takes the other's change back. */
Test(grid_replace, two_disks_of_five_are_lost_at_once, .timeout = 120)
{
    for (uint64_t seed = 1; seed <= 3; seed++) {
        grid_set_up(&grid, seed, 5, MEMORY);
        writer_start("s", 100000);
        world_run_for(grid.world, 200 * MS);
        grid_replace(&grid, 1);
        grid_replace(&grid, 4);
        lost = 1;
        go_on(1 * MS);
        lost = 4;
        cr_assert(world_run_until(grid.world, is_replaced, NULL, REPLACE_US));
        lost = 1;
        end();
    }
}

/* ---- the old disk ---- */

static bool old_one_ended(void *arg)
{
    (void)arg;
    return grid.nodes[lost].why[0] != '\0';
}

/* The disk that was thought lost is put back: before the new one votes it may still be needed, and
 * it is no harm afterwards. Its logd ends with a line that tells what to do, at the next start too.
 */
Test(grid_replace, the_old_disk_comes_back, .timeout = 60)
{
    grid_set_up(&grid, 7, 3, MEMORY);
    struct disk *shelf = sim_node_disk(sim_node_create(grid.world, "shelf", NULL, NULL));
    struct disk *disk = sim_node_disk(grid.nodes[lost].sim);
    writer_start("s", 100000);
    world_run_for(grid.world, 200 * MS);
    grid_crash(&grid, lost, SIM_POWER);
    disk_swap(disk, shelf);
    grid_replace(&grid, lost);
    cr_assert(world_run_until(grid.world, is_replaced, NULL, REPLACE_US));

    grid_crash(&grid, lost, SIM_POWER);
    disk_swap(disk, shelf);
    grid_start(&grid, lost);
    cr_assert(world_run_until(grid.world, old_one_ended, NULL, 10 * SECOND_US));
    cr_expect(strstr(grid.nodes[lost].why, "replaced by incarnation 2") != NULL, "%s",
              grid.nodes[lost].why);
    net_isolate(grid.nodes[lost].sim);
    grid_start(&grid, lost);
    world_run_for(grid.world, SECOND_US);
    cr_expect_null(grid.nodes[lost].node, "it knows by itself now");

    grid_crash(&grid, lost, SIM_POWER);
    net_heal(grid.world);
    disk_swap(disk, shelf);
    grid_start(&grid, lost);
    end();
}

/* ---- the old node runs on ---- */

/* A logd with an empty folder, of the lost node's number, on a machine of its own. */
static struct node *second;
static struct diag second_diag;

static void second_boot(void *arg, struct env *env)
{
    char why[256];
    struct node_config config = {.dir = "/data",
                                 .node = (uint8_t)(lost + 1),
                                 .client = {.host = "second", .port = GRID_CLIENT_PORT},
                                 .peer = {.host = "second", .port = GRID_PEER_PORT},
                                 .memory_bytes = MEMORY,
                                 .wal_file_bytes = 512 * 1024};
    (void)arg;
    diag_init(&second_diag, DIAG_ERROR, NULL, NULL, NULL);
    cr_assert_eq(node_create(env, &config, &second_diag, &second, why, sizeof(why)), 0, "%s", why);
}

static void second_died(void *arg)
{
    (void)arg;
    node_abandon(second);
}

static const struct sim_program second_program = {second_boot, second_died};

struct asking {
    struct client_replace replace;
    bool done;
    int err;
    char why[256];
};

static void asking_done(struct client_replace *req, int err, const char *why)
{
    struct asking *asking = CONTAINER_OF(req, struct asking, replace);
    asking->done = true;
    asking->err = err;
    snprintf(asking->why, sizeof(asking->why), "%s", why);
}

static bool asking_over(void *arg)
{
    return ((struct asking *)arg)->done;
}

static void ask_second(struct asking *asking)
{
    *asking = (struct asking){.replace = {.node = (uint8_t)(lost + 1),
                                          .at = {.host = "second", .port = GRID_CLIENT_PORT},
                                          .deadline_ms = 2000,
                                          .done = asking_done}};
    client_replace(grid.client, &asking->replace);
    cr_assert(world_run_until(grid.world, asking_over, asking, 20 * SECOND_US));
}

static bool second_votes(void *arg)
{
    ask_second(arg);
    const struct asking *asking = arg;
    return asking->err == 0 && asking->replace.voting_count == GRID_PARTS;
}

/* Its place is not given away: the cluster would be without its vote until the new one has all
 * data. Once it is stopped, the new one takes its place, at its own address. */
Test(grid_replace, a_node_that_still_runs_keeps_its_place, .timeout = 60)
{
    struct asking asking;
    grid_set_up(&grid, 1, 3, MEMORY);
    sim_node_start(sim_node_create(grid.world, "second", &second_program, NULL));
    writer_start("s", 100);
    writer_wait();
    ask_second(&asking);
    cr_expect_eq(asking.err, ERR_BUSY);
    cr_expect(strstr(asking.why, "still running") != NULL, "%s", asking.why);
    settle();
    members_check();

    grid_crash(&grid, lost, SIM_POWER);
    cr_assert(world_run_until(grid.world, second_votes, &asking, REPLACE_US), "%s", asking.why);
    cr_expect_eq(asking.replace.incarnation, 2);
    grid_tear_down(&grid);
}

/* ---- all at once ---- */

static uint64_t below(uint64_t limit)
{
    return world_random(grid.world) % limit;
}

static void one_fault(void)
{
    unsigned node = (unsigned)below(grid.nodes_count);
    switch (below(8)) {
        case 0:
            grid_replace(&grid, lost); /* Lost again. */
            break;
        case 1:
            net_isolate(grid.nodes[node].sim);
            break;
        case 2:
            disk_stall(sim_node_disk(grid.nodes[node].sim), below(1000) * MS);
            break;
        default:
            grid_crash(&grid, node, below(2) == 0 ? SIM_KILL : SIM_POWER);
    }
}

/* One disk after the other is lost, each once the one before is replaced, while nodes crash and
 * links are cut: after a few of them no disk is left of those that the first records went to. */
Test(grid_replace, every_disk_is_lost_in_turn_among_crashes, .timeout = 300)
{
    for (uint64_t seed = 1; seed <= (soaking() ? 5 : 2); seed++) {
        begin(seed);
        for (unsigned round = 0; round < 5; round++) {
            for (uint64_t faults = below(6); faults > 0; faults--) {
                go_on(below(400) * MS);
                one_fault();
                go_on(below(600) * MS);
                net_heal(grid.world);
                for (unsigned i = 0; i < grid.nodes_count; i++)
                    grid_start(&grid, i);
            }
            cr_assert(world_run_until(grid.world, is_replaced, NULL, REPLACE_US),
                      "seed %d round %u", (int)seed, round);
            lost = (unsigned)below(grid.nodes_count);
            grid_replace(&grid, lost);
        }
        end();
    }
}
