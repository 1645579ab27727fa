/* tests/raft/grid_schedule_test.c -- how a node shares its loop and links (raft/part/scheduler.h).
 *
 * Method: three whole nodes on virtual time. A flow keeps a fixed number of appends in flight to
 * one stream. All flows share one client, as they do in a front-end. They have no producer, so
 * nothing would repair a reordering, and every response is checked for its position. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/level.h"
#include "log/base/pack.h"
#include "tests/raft/grid_rig.h"

enum {
    NODES = 3,
    MS_US = 1000,
    FLOWS_MAX = 32,
    IN_FLIGHT_MAX = 512,
    RECORDS_MAX = 500,
    LINK_BYTES_PER_MS = 5000,
    BATCH_BYTES = 25600,
};

struct load {
    const char *prefix;
    part_t part;
    unsigned in_flight;
    size_t bytes;      /* Of each record. */
    unsigned records;  /* In each append; 0 means 1. */
    unsigned count;    /* Of appends; 0: until the test ends. */
    unsigned pause_ms; /* The longest random pause before an append. */
    bool packed;
    bool mixed;     /* Three in four appends are tiny instead. */
    bool overloads; /* The leader will refuse some appends, which are then resent in any order. */
};

struct append {
    struct client_txn req;
    struct env_timer pause;
    struct flow *flow;
    unsigned number;
    uint64_t sent_us;
};

static struct flow {
    struct load load;
    char stream[24];
    unsigned sent, acked;
    unsigned measured; /* The appends that ended during `measure`, */
    uint64_t total_us; /* and how long they took. */
    struct append appends[IN_FLIGHT_MAX];
} flows[FLOWS_MAX];
static unsigned flows_count;
static bool stopping;
static uint8_t noise[1024 * 1024];

static void append_done(struct client_txn *req, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct append *append = CONTAINER_OF(req, struct append, req);
    struct flow *flow = append->flow;
    (void)after_ms;
    if (stopping) return;
    if (err != 0 || outcome->status != 0) cr_assert_fail("an append failed: %s", err_text(err));
    if (!flow->load.overloads && outcome->first != 1 + (seq_t)append->number * flow->load.records)
        cr_assert_fail("append %u to %s is out of order", append->number, flow->stream);
    flow->acked++;
    flow->measured++;
    flow->total_us += env_now_us(grid.env) - append->sent_us;
    env_timer_start(grid.env, &append->pause, env_random_below(grid.env, flow->load.pause_ms + 1));
}

static void append_send(struct env_timer *timer)
{
    static struct txn_record records[RECORDS_MAX];
    static size_t offset;
    struct append *append = CONTAINER_OF(timer, struct append, pause);
    struct flow *flow = append->flow;
    const struct load *load = &flow->load;
    if (stopping || (load->count != 0 && flow->sent == load->count)) return;
    size_t bytes = load->mixed && env_random_below(grid.env, 4) != 0 ? 1 : load->bytes;
    for (unsigned i = 0; i < load->records; i++) {
        offset = (offset + bytes) % (sizeof(noise) - bytes);
        records[i] = (struct txn_record){.payload = {noise + offset, bytes}};
    }
    struct txn txn = {.stream = slice_str(flow->stream),
                      .records = records,
                      .records_count = load->records,
                      .packed = load->packed};
    append->number = flow->sent++;
    append->sent_us = env_now_us(grid.env);
    append->req = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = append_done};
    client_txn(grid.client, &append->req);
}

static struct flow *flow_start(struct load load)
{
    struct flow *flow = &flows[flows_count++];
    unsigned n = 0;
    flow->load = load;
    if (load.records == 0) flow->load.records = 1;
    do
        snprintf(flow->stream, sizeof(flow->stream), "%s%u-%u", load.prefix, flows_count, n++);
    while (partition_of(slice_str(flow->stream), grid.parts_count) != load.part);
    for (unsigned i = 0; i < load.in_flight; i++) {
        flow->appends[i].flow = flow;
        env_timer_init(&flow->appends[i].pause, append_send);
        env_timer_start(grid.env, &flow->appends[i].pause, 0);
    }
    return flow;
}

static void run_ms(uint64_t ms)
{
    world_run_for(grid.world, ms * MS_US);
}

static void measure(unsigned ms)
{
    for (unsigned i = 0; i < flows_count; i++)
        flows[i].total_us = flows[i].measured = 0;
    run_ms(ms);
}

static unsigned mean_ms(const struct flow *flow)
{
    return flow->measured == 0 ? UINT32_MAX : (unsigned)(flow->total_us / flow->measured / MS_US);
}

static void start(unsigned parts_count)
{
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = 1,
                                                   .nodes_count = NODES,
                                                   .parts_count = parts_count,
                                                   .memory_bytes = (size_t)128 * MEMORY});
    for (size_t i = 0; i < sizeof(noise); i += sizeof(uint64_t))
        put_u64(noise + i, env_random(grid.env));
    for (unsigned i = 0; !grid_balanced(&grid); i++) {
        cr_assert_lt(i, 600, "the leaders are not balanced");
        run_ms(100);
    }
}

static void tear_down(void)
{
    stopping = true;
    grid_check_history(&grid);
    grid_tear_down(&grid);
}
TestSuite(grid_schedule, .fini = tear_down, .timeout = 120);

/* ---- the turn budget ---- */

static bool flows_ended(void *arg)
{
    (void)arg;
    for (unsigned i = 0; i < flows_count; i++)
        if (flows[i].acked < flows[i].load.count) return false;
    return true;
}

/* Restart node 0 with this many batches to apply in each partition. Its loop is slow enough that it
 * learns of all commits at about the same time. */
static void restart_with_backlog(unsigned parts_count, unsigned batches_count)
{
    start(parts_count);
    for (part_t p = 0; p < parts_count; p++)
        flow_start((struct load){"s", p, 1, 16, .records = RECORDS_MAX, .count = batches_count});
    cr_assert(world_run_until(grid.world, flows_ended, NULL, 60 * (uint64_t)SECOND_US));
    grid_crash(&grid, 0, SIM_KILL);
    run_ms(2000);
    sim_node_slow_turns(grid.nodes[0].sim, 30 * (uint64_t)MS_US);
    grid_start(&grid, 0);
}

struct progress {
    unsigned sum, least, most; /* These count the batches applied by node 0's partitions. */
};

static struct progress step(void)
{
    struct progress progress = {.least = UINT32_MAX};
    if (!world_step(grid.world) || world_now_us(grid.world) > 200 * (uint64_t)SECOND_US)
        cr_assert_fail("the node does not catch up");
    for (part_t p = 0; p < grid.parts_count; p++) {
        struct part_stats stats = {0};
        if (grid_part(&grid, 0, p) != NULL) part_stats(grid_part(&grid, 0, p), &stats);
        unsigned count = (unsigned)stats.txns_count;
        progress.sum += count;
        if (count < progress.least) progress.least = count;
        if (count > progress.most) progress.most = count;
    }
    return progress;
}

/* A record takes about 5 us to apply, and a turn should be well below a heartbeat of 50 ms. */
Test(grid_schedule, a_restarted_node_applies_little_in_each_turn)
{
    enum { BATCHES = 2 };
    unsigned most = 0;
    restart_with_backlog(FLOWS_MAX, BATCHES);
    for (struct progress now = {0}; now.least < BATCHES;) {
        unsigned before = now.sum;
        now = step();
        if (now.sum - before > most) most = now.sum - before;
    }
    cr_expect_leq(most * RECORDS_MAX, 6000, "one turn applied %u records", most * RECORDS_MAX);
}

Test(grid_schedule, partitions_catch_up_side_by_side)
{
    enum { BATCHES = 30 };
    struct progress now = {0};
    restart_with_backlog(3, BATCHES);
    while (now.most < BATCHES)
        now = step();
    cr_expect_geq(now.least, BATCHES / 3, "a partition is starved: it applied %u", now.least);
}

/* ---- background writes ---- */

static void links_set(uint32_t bytes_per_ms, uint64_t delay_us)
{
    for (unsigned i = 0; i < NODES; i++)
        for (unsigned j = 0; j < NODES; j++)
            if (i != j)
                net_link_set(grid.nodes[i].sim, grid.nodes[j].sim,
                             (struct net_link){.delay_us = delay_us, .bytes_per_ms = bytes_per_ms});
}

static struct flow *chat_start(part_t part)
{
    struct flow *chat = flow_start((struct load){"c/", part, 1, 100, .pause_ms = 20});
    run_ms(200);
    return chat;
}

/* The links need at least 300 ms for what the load keeps in flight. */
static void expect_message_passes(struct load load)
{
    enum { MS = 500 };
    start(GRID_PARTS);
    links_set(LINK_BYTES_PER_MS, 50);
    const struct flow *chat = chat_start(load.part), *bulk = flow_start(load);
    run_ms(100);
    measure(MS);
    cr_expect_lt(mean_ms(chat), 30, "a message took %u ms", mean_ms(chat));
    size_t rate = bulk->measured * load.bytes * bulk->load.records / MS;
    cr_expect_gt(rate, LINK_BYTES_PER_MS / 2, "the load got only %zu bytes per ms", rate);
}

Test(grid_schedule, a_message_passes_chained_batches)
{
    expect_message_passes((struct load){"s", 1, 64, 256, .records = 100});
}

Test(grid_schedule, a_message_passes_packed_appends)
{
    expect_message_passes((struct load){"s", 1, 512, .bytes = 3000, .packed = true});
}

Test(grid_schedule, a_message_passes_appends_to_an_application_stream)
{
    expect_message_passes((struct load){"app/shop/", 1, 512, .bytes = 3000});
}

/* 10 MB are more than both the leader's queue and the client's connection take. */
Test(grid_schedule, a_message_passes_an_application_that_overloads_its_client)
{
    expect_message_passes((struct load){"app/shop/", 1, 400, BATCH_BYTES, .overloads = true});
}

Test(grid_schedule, writes_of_one_stream_keep_their_order_whatever_their_size)
{
    start(GRID_PARTS);
    links_set(LINK_BYTES_PER_MS, 2000);
    for (unsigned i = 0; i < 16; i++)
        flow_start((struct load){"s", 1, 3, 9000, .count = 60, .pause_ms = 40, .mixed = true});
    cr_assert(world_run_until(grid.world, flows_ended, NULL, 60 * (uint64_t)SECOND_US));
}

/* Node 0 leads every third partition. */
Test(grid_schedule, partitions_share_the_throttle_evenly)
{
    start(4 * NODES);
    links_set(LINK_BYTES_PER_MS, 50);
    chat_start(1);
    for (part_t p = 0; p < grid.parts_count; p += NODES)
        flow_start((struct load){"s", p, 16, .bytes = BATCH_BYTES});
    measure(500);
    for (unsigned i = 1; i < flows_count; i++)
        cr_expect_gt(flows[i].measured * BATCH_BYTES / 500, LINK_BYTES_PER_MS / 4 / 2);
}

/* There are always more messages than entries in flight, so some are always waiting. */
Test(grid_schedule, messages_do_not_starve_background_writes)
{
    start(GRID_PARTS);
    links_set(LINK_BYTES_PER_MS, 4000);
    const struct flow *chat = flow_start((struct load){"c/", 1, 100, 100, .pause_ms = 10});
    const struct flow *bulk = flow_start((struct load){"app/shop/", 1, 100, 100, .pause_ms = 10});
    measure(300);
    cr_expect_gt(bulk->measured, chat->measured / 2);
}

/* A fixed small limit would allow only a few batches in each round trip. */
Test(grid_schedule, the_throttle_lets_background_writes_fill_a_long_link)
{
    enum { TRIP_MS = 60, IN_FLIGHT = 32 };
    start(GRID_PARTS);
    links_set(NET_BYTES_PER_MS, TRIP_MS * MS_US / 2);
    run_ms(3000);
    chat_start(1);
    const struct flow *bulk = flow_start((struct load){"s", 1, IN_FLIGHT, .bytes = BATCH_BYTES});
    run_ms(10 * (uint64_t)TRIP_MS);
    measure(5 * TRIP_MS);
    cr_expect_lt(mean_ms(bulk), 2 * TRIP_MS, "a batch took %u ms", mean_ms(bulk));
}

Test(grid_schedule, slow_disks_commit_several_batches_at_a_time)
{
    enum { IN_FLIGHT = 24 };
    start(GRID_PARTS);
    for (unsigned i = 0; i < NODES; i++)
        sim_node_slow_syncs(grid.nodes[i].sim, 10 * (uint64_t)MS_US, 30 * (uint64_t)MS_US);
    const struct flow *chat = chat_start(1);
    const struct flow *bulk = flow_start((struct load){"s", 1, IN_FLIGHT, .bytes = BATCH_BYTES});
    run_ms(500);
    measure(1000);
    unsigned commits = 1000 / mean_ms(chat);
    cr_expect_geq(bulk->measured, 3 * commits, "%u batches in %u commits", bulk->measured, commits);
}

/* A burst then needs one round trip, where the throttle would start slowly. */
Test(grid_schedule, background_writes_are_not_throttled_after_the_chat_has_ended)
{
    enum { TRIP_MS = 60 };
    start(GRID_PARTS);
    links_set(NET_BYTES_PER_MS, TRIP_MS * MS_US / 2);
    flow_start((struct load){"c/", 1, 1, 100, .count = 1});
    flow_start((struct load){"app/shop/", 1, 1, .bytes = 100});
    run_ms(3000);
    const struct flow *bulk = flow_start((struct load){"s", 1, 32, BATCH_BYTES, .count = 32});
    run_ms(5 * TRIP_MS / 2);
    cr_expect_eq(bulk->acked, 32);
}

/* The followers of partition 0 drop its entries. Every tick undoes that. */
static bool press_until_ended(void *arg)
{
    const struct flow *flow = arg;
    for (unsigned node = 1; node < NODES; node++)
        part_press(grid_part(&grid, node, 0), true);
    return flow->acked == flow->load.count;
}

Test(grid_schedule, a_stuck_partition_does_not_block_the_others)
{
    start(GRID_PARTS);
    chat_start(1);
    struct flow *stuck = flow_start((struct load){"s", 0, 16, BATCH_BYTES, .count = 16});
    cr_assert_not(world_run_until(grid.world, press_until_ended, stuck, SECOND_US / 10));
    struct flow *other = flow_start((struct load){"s", NODES, 4, BATCH_BYTES, .count = 64});
    cr_expect(world_run_until(grid.world, press_until_ended, other, 2 * (uint64_t)SECOND_US),
              "the other partition wrote only %u batches", other->acked);
    cr_expect_eq(stuck->acked, 0);
}

Test(grid_schedule, a_long_message_does_not_send_its_chat_to_the_background)
{
    start(GRID_PARTS);
    links_set(LINK_BYTES_PER_MS, 50);
    struct flow *chat = flow_start((struct load){"c/", 1, 8, 100, .pause_ms = 200});
    run_ms(200);
    flow_start((struct load){"app/shop/", 1, 64, .bytes = BATCH_BYTES});
    run_ms(200);
    chat->load.bytes = 9000;
    for (unsigned sent = chat->sent; chat->sent == sent;)
        cr_assert(world_step(grid.world));
    chat->load.bytes = 100;
    measure(600);
    cr_expect_lt(mean_ms(chat), 30, "a message took %u ms", mean_ms(chat));
}

static void read_again(struct client_query *req, int err)
{
    static uint32_t count; /* The client would combine equal queries. */
    (void)err;
    buf_free(&req->query.rows);
    if (stopping) return;
    *req = (struct client_query){.query = {.kind = STORE_RECORDS,
                                           .stream = slice_str(flows[0].stream),
                                           .limit_count = 1 + count++ % 1000,
                                           .limit_bytes = 128 << 10},
                                 .deadline_ms = 60000,
                                 .done = read_again};
    client_query(grid.client, req);
}

Test(grid_schedule, readers_do_not_starve_application_appends)
{
    static struct client_query reads[80];
    start(GRID_PARTS);
    links_set(NET_BYTES_PER_MS, 2000);
    flow_start((struct load){"app/shop/", 0, 1, 100, .count = 1});
    const struct flow *app = flow_start((struct load){"app/shop/", 0, 64, .bytes = 100});
    measure(200);
    unsigned before = app->measured;
    for (unsigned i = 0; i < ARRAY_COUNT(reads); i++)
        read_again(&reads[i], 0);
    run_ms(50);
    measure(200);
    cr_expect_gt(app->measured, before / 4, "%u appends, and %u before", app->measured, before);
}

Test(grid_schedule, the_throttle_adapts_when_commits_become_slower)
{
    enum { ROUND_TRIP_MS = 60 };
    start(GRID_PARTS);
    links_set(LINK_BYTES_PER_MS, 50);
    chat_start(1);
    struct flow *app = flow_start((struct load){"app/shop/", 0, 64, .bytes = 1000, .pause_ms = 20});
    flow_start((struct load){"app/shop/", NODES, 64, .bytes = 1000, .pause_ms = 20});
    run_ms(200);
    links_set(LINK_BYTES_PER_MS, ROUND_TRIP_MS / 2 * MS_US);
    run_ms((unsigned)(WINDOW_PERIOD_MS - env_wall_ms(grid.env) % WINDOW_PERIOD_MS) + 1000);
    measure(1000);
    cr_expect_lt(mean_ms(app), ROUND_TRIP_MS * 3 / 2, "an append took %u ms", mean_ms(app));
}
