/* tests/raft/links_test.c -- what links deliver, whom they refuse, how they come back.
 *
 * Method: nodes of a simulated world with links alone; items carry numbers. */
#include "raft/node/links.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/net.h"
#include "log/base/level.h"
#include "raft/node/seen.h"

enum { NODES = 3, PORT = 7100, SECOND_US = 1000000, PATIENT = 10, PATIENT_BYTES = 300000 };
enum { LANES = 4, IN_LANE = 11 }; /* The kind of an item is IN_LANE plus its lane. */

static struct world *world;
static struct node {
    unsigned number;
    char name[8];
    struct sim_node *sim;
    struct env *env;
    struct links *links;
    struct seen *seen;
    struct env_timer tick;
    uint64_t cluster, boot;
    unsigned level, level_max;
    uint64_t last[NODES + 1][LINK_CLASSES]; /* The last number from each, */
    uint64_t patient[NODES + 1];            /* and of its patient items. */
    uint64_t in_lane[LANES];                /* The last number in each lane. */
    unsigned items_count, refused_lines, lookup_lines;
    batch_t durable;       /* As links were told, */
    unsigned untold_count; /* and items that came without that. */
    uint8_t forgotten_by;  /* 0: nobody said so. */
    batch_t forgotten_at;
    struct diag diag;
} nodes[NODES];

static void node_tick(struct env_timer *timer)
{
    struct node *node = CONTAINER_OF(timer, struct node, tick);
    env_timer_start(node->env, timer, 50);
    links_tick(node->links);
    seen_tick(node->seen);
}

/* Where `node` last heard that the log of raft id `id` is. */
static batch_t place_known(const struct node *node, uint64_t id)
{
    struct seen_place places[NODES_MAX];
    unsigned count = seen_places(node->seen, places);
    for (unsigned i = 0; i < count; i++)
        if (places[i].id == id) return places[i].batch;
    return 0;
}

static void node_received(void *arg, uint64_t from, enum link_class class, uint8_t kind,
                          struct slice bytes)
{
    struct node *node = arg;
    struct reader r = reader_of(bytes);
    uint64_t number = read_u64(&r);
    if (kind >= IN_LANE) {
        cr_assert_eq(number, ++node->in_lane[kind - IN_LANE]);
        return;
    }
    uint64_t *last =
        kind == PATIENT ? &node->patient[from & 0xff] : &node->last[from & 0xff][class];
    cr_assert(kind == 9 || kind == PATIENT);
    cr_assert(!r.failed);
    cr_assert_gt(number, *last, "in order, at most once");
    if (kind == PATIENT) cr_assert_eq(bytes.len, number * PATIENT_BYTES);
    *last = number;
    node->items_count++;
    if (place_known(node, from) < nodes[(from & 0xff) - 1].durable) node->untold_count++;
}

static bool eager; /* Each connection brings an item as soon as it is up. */
static void node_up(void *arg, uint64_t to, enum link_class class, bool up)
{
    const struct node *node = arg;
    uint8_t bytes[8];
    put_u64(bytes, 1000 + node->boot);
    if (eager && up) cr_assert(links_send(node->links, to, class, 9, (struct slice){bytes, 8}));
}

static bool node_votes(void *arg, uint8_t number)
{
    (void)arg;
    (void)number;
    return true;
}

static void node_forgotten(void *arg, uint8_t by, batch_t batch)
{
    struct node *node = arg;
    node->forgotten_by = by;
    node->forgotten_at = batch;
}

static void node_line(void *arg, struct slice line)
{
    struct node *node = arg;
    if (memmem(line.data, line.len, "refused", 7) != NULL) node->refused_lines++;
    if (memmem(line.data, line.len, "DNS lookup", 10) != NULL) node->lookup_lines++;
}

static void node_boot(void *arg, struct env *env)
{
    struct node *node = arg;
    struct links_peer peers[NODES] = {0};
    unsigned count = 0;
    for (unsigned i = 0; i < NODES; i++) {
        if (&nodes[i] == node) continue;
        peers[count].id = 256 + nodes[i].number;
        peers[count].address = (struct env_address){.port = PORT};
        snprintf(peers[count++].address.host, 8, "%s", nodes[i].name);
    }
    struct links_config config = {.cluster = node->cluster,
                                  .self = 256 + node->number,
                                  .boot = ++node->boot,
                                  .level = &node->level,
                                  .level_max = node->level_max,
                                  .listen = {.port = PORT},
                                  .peers = peers,
                                  .peers_count = count,
                                  .diag = &node->diag,
                                  .handlers = {.received = node_received,
                                               .up = node_up,
                                               .forgotten = node_forgotten,
                                               .votes = node_votes,
                                               .arg = node}};
    snprintf(config.listen.host, 8, "%s", node->name);
    node->env = env;
    diag_init(&node->diag, DIAG_DEBUG, NULL, node_line, node);
    cr_assert_eq(env_dir_make(env, "/data"), 0);
    cr_assert_eq(seen_open(env, "/data", &node->diag, &node->seen), 0);
    config.seen = node->seen;
    cr_assert_eq(links_create(env, &config, &node->links), 0);
    env_timer_init(&node->tick, node_tick);
    env_timer_start(env, &node->tick, 50);
}

static void node_died(void *arg)
{
    struct node *node = arg;
    env_timer_stop(node->env, &node->tick);
    links_abandon(node->links);
    seen_close(node->seen);
    node->links = NULL;
}

static const struct sim_program program = {node_boot, node_died};

static void set_up_as(uint64_t third_cluster)
{
    world = world_create(11);
    for (unsigned i = 0; i < NODES; i++) {
        nodes[i] = (struct node){
            .number = i + 1, .cluster = i == 2 ? third_cluster : 77, .level = LEVEL_MAX};
        snprintf(nodes[i].name, sizeof(nodes[i].name), "n%u", i + 1);
        nodes[i].sim = sim_node_create(world, nodes[i].name, &program, &nodes[i]);
        sim_node_start(nodes[i].sim);
    }
    world_run_for(world, SECOND_US);
}

static void set_up(void)
{
    set_up_as(77);
}

static void tear_down(void)
{
    world_destroy(world);
}
TestSuite(links, .init = set_up, .fini = tear_down, .timeout = 20);

static bool send(unsigned from, unsigned to, enum link_class class, uint64_t number)
{
    uint8_t bytes[8];
    put_u64(bytes, number);
    return links_send(nodes[from].links, 256 + nodes[to].number, class, 9,
                      (struct slice){bytes, sizeof(bytes)});
}

static void turn(void)
{
    world_run_for(world, 20000);
}

static unsigned up_count(unsigned node)
{
    struct links_stats stats;
    links_stats(nodes[node].links, &stats);
    return stats.up_count;
}

Test(links, all_nodes_connect_both_ways_with_both_classes)
{
    for (unsigned i = 0; i < NODES; i++)
        cr_expect_eq(up_count(i), 2 * LINK_CLASSES);
    cr_expect_eq(links_peer_id(nodes[0].links, 2), 258);
    cr_expect_eq(links_peer_id(nodes[0].links, 9), 0);
}

/* The log of a node goes on while a peer is down, and the first item to it may rest on that. */
Test(links, nothing_is_sent_before_the_place_of_the_log)
{
    sim_node_crash(nodes[1].sim, SIM_KILL);
    turn();
    eager = true;
    nodes[0].durable = nodes[0].boot + 100;
    links_set_durable(nodes[0].links, nodes[0].durable);
    sim_node_start(nodes[1].sim);
    world_run_for(world, 3 * SECOND_US);
    for (int class = 0; class < LINK_CLASSES; class ++)
        cr_expect_eq(nodes[1].last[1][class], 1000 + nodes[0].boot);
    cr_expect_eq(nodes[1].untold_count, 0);
}

/* Right behind the greeting, without any item; another start is told apart. */
Test(links, peers_say_which_level_they_know_and_which_start_this_is)
{
    struct link_alive first, second;
    cr_assert(links_said(nodes[0].links, 2, &first));
    cr_expect_eq(first.level, LEVEL_MAX);
    cr_expect_eq(first.boot, 1);
    sim_node_crash(nodes[1].sim, SIM_KILL);
    turn();
    cr_expect_not(links_said(nodes[0].links, 2, &second));
    sim_node_start(nodes[1].sim);
    world_run_for(world, 2 * SECOND_US);
    cr_assert(links_said(nodes[0].links, 2, &second));
    cr_expect_eq(second.boot, 2);
    cr_expect_neq(second.start, first.start);
}

Test(links, a_later_version_may_extend_alive)
{
    struct link_alive said;
    struct buf body = {0};
    link_alive_encode(&(struct link_alive){7, 8, 9, true}, &body);
    buf_u64(&body, 1);
    cr_assert_eq(link_alive_decode(buf_bytes(&body), &said), 0);
    cr_expect(said.level == 7 && said.boot == 8 && said.start == 9 && said.taken);
    buf_free(&body);
}

/* ---- levels ---- */

static void levels_set(unsigned level, unsigned third_max)
{
    for (unsigned i = 0; i < NODES; i++) {
        nodes[i].level = level;
        nodes[i].level_max = i == 2 ? third_max : 0;
        sim_node_crash(nodes[i].sim, SIM_KILL);
        sim_node_start(nodes[i].sim);
    }
    world_run_for(world, 3 * SECOND_US);
}

/* The level has risen: what follows from it, as of a new map. */
static void level_raise(unsigned i)
{
    struct links_peer peers[NODES] = {0};
    unsigned count = 0;
    nodes[i].level = LEVEL_MAX;
    for (unsigned k = 0; k < NODES; k++) {
        if (k == i) continue;
        peers[count] = (struct links_peer){.id = 256 + nodes[k].number, .address.port = PORT};
        snprintf(peers[count++].address.host, 8, "%s", nodes[k].name);
    }
    links_set_peers(nodes[i].links, peers, count);
}

/* Node 3 is of an earlier build: at its level all are connected; above, it gets nothing, nor is
 * heard.
 */
Test(links, a_build_that_does_not_know_the_level_is_left_alone)
{
    levels_set(LEVEL_FLOOR, LEVEL_FLOOR);
    for (unsigned i = 0; i < NODES; i++)
        cr_assert_eq(up_count(i), 2 * LINK_CLASSES);
    level_raise(0);
    level_raise(1);
    world_run_for(world, 3 * SECOND_US);
    cr_expect_eq(up_count(0), LINK_CLASSES, "to node 2 alone");
    cr_expect_eq(up_count(1), LINK_CLASSES);
    cr_expect_eq(up_count(2), 0);
    cr_expect_gt(nodes[2].refused_lines, 0);
    cr_expect_lt(nodes[2].refused_lines, 10, "said now and then, not each time");
}

/* Its folder was put back from before the level was raised: it must hear that it is of the past,
 * and not of its level alone, for nobody keeps a connection to it that could tell it the level. */
Test(links, a_node_of_the_past_hears_that_before_all_else)
{
    levels_set(LEVEL_FLOOR, 0);
    level_raise(0);
    level_raise(1);
    world_run_for(world, SECOND_US);
    sim_node_crash(nodes[2].sim, SIM_KILL);
    nodes[2].boot = 0;
    sim_node_start(nodes[2].sim);
    world_run_for(world, SECOND_US / 20);
    cr_expect_neq(nodes[2].forgotten_by, 0);
}

/* It was not told yet, and is: by those who know the level, who can connect to it. */
Test(links, a_node_that_has_not_heard_of_the_level_is_connected_to)
{
    levels_set(LEVEL_FLOOR, 0);
    level_raise(0);
    world_run_for(world, SECOND_US);
    cr_expect_eq(up_count(0), 2 * LINK_CLASSES);
    cr_expect_eq(up_count(2), 2 * LINK_CLASSES, "nothing was closed");
    sim_node_crash(nodes[2].sim, SIM_KILL);
    sim_node_start(nodes[2].sim);
    world_run_for(world, 3 * SECOND_US);
    cr_expect_eq(up_count(0), 2 * LINK_CLASSES);
    cr_expect_eq(up_count(2), 2 * LINK_CLASSES, "its build is known by then");
}

/* Items of one turn share a frame. */
Test(links, items_arrive_in_order_and_share_a_frame)
{
    struct links_stats before, after;
    links_stats(nodes[0].links, &before);
    for (uint64_t n = 1; n <= 100; n++)
        cr_assert(send(0, 1, LINK_MESSAGES, n));
    /* The items wait in the open frame; something of the node's own loop ends its turn. */
    turn();
    world_run_for(world, SECOND_US / 10);
    links_stats(nodes[0].links, &after);
    cr_expect_eq(nodes[1].last[1][LINK_MESSAGES], 100);
    cr_expect_eq(after.frames_sent - before.frames_sent, 1);
}

Test(links, a_peer_that_was_down_is_connected_again)
{
    sim_node_crash(nodes[1].sim, SIM_KILL);
    turn();
    cr_expect_eq(links_room(nodes[0].links, 258, LINK_MESSAGES), 0);
    cr_expect_not(send(0, 1, LINK_MESSAGES, 1));
    world_run_for(world, 2 * SECOND_US);
    sim_node_start(nodes[1].sim);
    world_run_for(world, 2 * SECOND_US);
    cr_assert(send(0, 1, LINK_MESSAGES, 1));
    turn();
    cr_expect_eq(nodes[1].last[1][LINK_MESSAGES], 1);
}

/* Power fails without a word: the sender notices that nothing comes back. */
Test(links, a_peer_that_vanished_is_noticed)
{
    sim_node_crash(nodes[1].sim, SIM_POWER);
    for (unsigned i = 0; i < 5 * LINK_SILENT_MS / 100 && up_count(0) > LINK_CLASSES; i++) {
        (void)send(0, 1, LINK_MESSAGES, i + 1);
        (void)send(0, 1, LINK_BULK, i + 1);
        world_run_for(world, SECOND_US / 10);
    }
    cr_expect_eq(up_count(0), LINK_CLASSES, "those to node 3 alone");
}

/* What was begun while it had no power would end seconds later. */
Test(links, a_machine_that_came_back_is_connected_at_once)
{
    for (unsigned round = 0; round < 5; round++) {
        sim_node_crash(nodes[1].sim, SIM_POWER);
        for (unsigned i = 0; i < 50 + 4 * round; i++) {
            (void)send(0, 1, LINK_MESSAGES, i + 1);
            (void)send(0, 1, LINK_BULK, i + 1);
            world_run_for(world, SECOND_US / 10);
        }
        cr_expect_eq(links_peer_id(nodes[0].links, 2), 0);
        sim_node_start(nodes[1].sim);
        world_run_for(world, 2 * LINK_GREET_MS * 1000);
        cr_expect_eq(links_peer_id(nodes[0].links, 2), 258, "round %u", round);
        memset(nodes[1].last, 0, sizeof(nodes[1].last));
    }
}

/* Whenever that is between two attempts to reach it. */
Test(links, a_machine_that_comes_back_at_any_moment_is_connected_at_once)
{
    for (unsigned round = 0; round < 60; round++) {
        sim_node_crash(nodes[1].sim, SIM_POWER);
        for (unsigned i = 0; i < 100 + round; i++) {
            (void)send(0, 1, LINK_MESSAGES, i + 1);
            (void)send(0, 1, LINK_BULK, i + 1);
            world_run_for(world, SECOND_US / 20);
        }
        sim_node_start(nodes[1].sim);
        world_run_for(world, 3 * LINK_GREET_MS * 1000);
        struct links_stats stats;
        links_stats(nodes[0].links, &stats);
        cr_expect_eq(stats.up_count, 2 * LINK_CLASSES, "round %u", round);
        memset(nodes[1].last, 0, sizeof(nodes[1].last));
    }
}

/* Cut for a while: what was under way arrives late or never, never after what is newer. */
Test(links, nothing_of_an_older_connection_arrives_after_a_newer_one)
{
    uint64_t number = 0;
    for (unsigned round = 0; round < 20; round++) {
        if (round % 4 == 1) net_cut(nodes[0].sim, nodes[1].sim);
        if (round % 4 == 3) net_heal(world);
        for (unsigned i = 0; i < 20; i++) {
            (void)send(0, 1, LINK_MESSAGES, ++number);
            world_run_for(world, SECOND_US / 10);
        }
    }
    net_heal(world);
    world_run_for(world, 10 * SECOND_US);
    cr_assert(send(0, 1, LINK_MESSAGES, ++number));
    turn();
    cr_expect_eq(nodes[1].last[1][LINK_MESSAGES], number);
    cr_expect_lt(nodes[1].items_count, number, "some were lost");
}

Test(links, a_backlog_is_bounded)
{
    net_cut(nodes[0].sim, nodes[1].sim);
    static uint8_t chunk[256 * 1024];
    unsigned taken = 0;
    while (taken < 1000 &&
           links_send(nodes[0].links, 258, LINK_BULK, 9, (struct slice){chunk, sizeof(chunk)}))
        taken++;
    cr_expect_leq(taken * sizeof(chunk), LINK_BACKLOG_BYTES_MAX);
    cr_expect_geq(taken * sizeof(chunk), LINK_BACKLOG_BYTES_MAX / 2);
    cr_expect_gt(links_room(nodes[0].links, 258, LINK_MESSAGES), 0, "the other class has its own");
}

/* Number 1 has PATIENT_BYTES bytes, number 2 twice as many, and so on. */
static void send_patient(unsigned from, unsigned to, uint64_t number)
{
    cr_assert_geq(links_patient_room(nodes[from].links, 256 + nodes[to].number),
                  number * PATIENT_BYTES);
    struct buf *buf = links_patient_begin(nodes[from].links, 256 + nodes[to].number, 0, PATIENT);
    cr_assert_not_null(buf);
    put_u64(buf_grow(buf, (size_t)number * PATIENT_BYTES), number);
    links_end(nodes[from].links);
}

/* What takes seconds on a slow line does not keep a heartbeat from coming at once; both keep their
 * order, and large items come whole, though they went in pieces. */
Test(links, what_is_urgent_passes_what_is_patient)
{
    struct net_link link = net_link(nodes[0].sim, nodes[1].sim);
    link.bytes_per_ms = 1000;
    net_link_set(nodes[0].sim, nodes[1].sim, link);
    for (uint64_t n = 1; n <= 5; n++)
        send_patient(0, 1, n);
    turn();
    cr_expect(links_clogged(nodes[0].links, 258));
    for (uint64_t n = 1; n <= 20; n++) {
        cr_assert(send(0, 1, LINK_MESSAGES, n));
        world_run_for(world, SECOND_US / 5);
        cr_expect_eq(nodes[1].last[1][LINK_MESSAGES], n, "%u patient ones came",
                     (unsigned)nodes[1].patient[1]);
    }
    cr_expect_lt(nodes[1].patient[1], 5);
    world_run_for(world, 2 * SECOND_US);
    cr_expect_eq(nodes[1].patient[1], 5);
    cr_expect_not(links_clogged(nodes[0].links, 258));
}

/* Queues an item whose number counts the items of its lane. */
static void send_in_lane(uint16_t lane, uint64_t number, size_t bytes)
{
    struct buf *buf = links_patient_begin(nodes[0].links, 258, lane, IN_LANE + (uint8_t)lane);
    cr_assert_not_null(buf);
    put_u64(memset(buf_grow(buf, bytes), 0, bytes), number);
    links_end(nodes[0].links);
}

/* Three partitions catch up, which takes 6 s. A fourth waits only for the item being sent. */
Test(links, a_backlog_in_some_lanes_does_not_delay_another)
{
    struct net_link link = net_link(nodes[0].sim, nodes[1].sim);
    link.bytes_per_ms = 1000;
    net_link_set(nodes[0].sim, nodes[1].sim, link);
    for (uint16_t lane = 1; lane < LANES; lane++)
        for (uint64_t n = 1; n <= 10; n++)
            send_in_lane(lane, n, 200000);
    for (uint64_t n = 1; n <= 10; n++) {
        send_in_lane(0, n, 100);
        turn();
        world_run_for(world, SECOND_US * 2 / 5);
        cr_assert_eq(nodes[1].in_lane[0], n);
    }
    for (uint16_t lane = 1; lane < LANES; lane++)
        cr_expect(nodes[1].in_lane[lane] >= 5 && nodes[1].in_lane[lane] < 10, "equal shares");
    world_run_for(world, 3 * SECOND_US);
    for (uint16_t lane = 1; lane < LANES; lane++)
        cr_expect_eq(nodes[1].in_lane[lane], 10);
}

Test(links, patient_items_are_bounded)
{
    net_cut(nodes[0].sim, nodes[1].sim);
    size_t bytes = 0;
    while (links_patient_room(nodes[0].links, 258) >= PATIENT_BYTES &&
           bytes < 1000 * PATIENT_BYTES) {
        send_patient(0, 1, 1);
        bytes += PATIENT_BYTES;
    }
    cr_expect_leq(bytes, LINK_BACKLOG_BYTES_MAX);
    cr_expect_geq(bytes, LINK_BACKLOG_BYTES_MAX / 2);
    cr_expect(send(0, 1, LINK_MESSAGES, 1), "there is room for what is urgent");
}

Test(links, clocks_and_flags_are_heard)
{
    int64_t wall_ms;
    uint8_t flags;
    links_set_flags(nodes[1].links, LINK_STATE_LOW);
    sim_node_wall_shift(nodes[1].sim, 3600000);
    cr_assert(send(1, 0, LINK_MESSAGES, 1));
    turn();
    world_run_for(world, SECOND_US);
    cr_assert(links_heard(nodes[0].links, 258, &wall_ms, &flags));
    cr_expect_eq(flags, LINK_STATE_LOW);
    int64_t off_ms = wall_ms - env_wall_ms(nodes[1].env);
    cr_expect(off_ms > -50 && off_ms < 50, "brought up to now, off by %lld", (long long)off_ms);
    world_run_for(world, (LINK_CLOCK_MS_MAX + 1000) * 1000);
    cr_expect_not(links_heard(nodes[0].links, 258, &wall_ms, &flags), "too old");
}

/* The first name server is dead, the second one answers after 5 s. */
Test(links, a_name_that_takes_long_is_waited_for)
{
    for (unsigned i = 0; i < NODES; i++)
        net_lookup_slow(nodes[i].sim, 5 * SECOND_US);
    sim_node_crash(nodes[1].sim, SIM_KILL);
    sim_node_start(nodes[1].sim);
    world_run_for(world, 4 * SECOND_US);
    cr_expect_eq(up_count(1), 0);
    cr_expect_eq(nodes[1].lookup_lines, 2, "it says what it waits for, once for each peer");
    world_run_for(world, 9 * SECOND_US);
    cr_expect_eq(up_count(1), 2 * LINK_CLASSES);
    cr_expect_eq(up_count(0), 2 * LINK_CLASSES);
}

static void set_up_foreign(void)
{
    set_up_as(78);
}

Test(links_foreign, a_node_of_another_cluster_is_refused_in_both_logs, .init = set_up_foreign,
     .fini = tear_down, .timeout = 20)
{
    cr_expect_eq(up_count(0), LINK_CLASSES);
    cr_expect_eq(up_count(2), 0);
    cr_expect_gt(nodes[0].refused_lines, 0);
    cr_expect_gt(nodes[2].refused_lines, 0);
    cr_expect_lt(nodes[2].refused_lines, 10, "said now and then, not each time");
}
