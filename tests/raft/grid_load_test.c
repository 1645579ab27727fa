/* tests/raft/grid_load_test.c -- nodes whose disks or links are slower than what clients send.
 *
 * Method: whole nodes in a simulated world (tests/raft/grid_rig.h), and a flood: so many appends in
 * flight all the time, each to a stream of its own. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "tests/raft/grid_rig.h"

enum { NODES = 3, IN_FLIGHT_MAX = 512 };

static void set_up(void)
{
    grid_set_up(&grid, 3, NODES, MEMORY);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_load, .init = set_up, .fini = tear_down, .timeout = 120);

/* ---- the flood ---- */

static struct append {
    struct client_txn req;
    struct txn txn;
    struct txn_record record;
    char stream[16];
    struct env_timer again;
    bool open;
} appends[IN_FLIGHT_MAX];
static char payloads[16][PAYLOAD_BYTES_MAX]; /* More than what packs looks back. */
static bool flooding;
static const char *flood_name = "f"; /* "f/": of files (log/base/bulk.h). */
static uint64_t appended_count;

static void append_send(struct append *a)
{
    a->txn.n++;
    a->open = true;
    a->req = (struct client_txn){.txn = &a->txn, .deadline_ms = 60000, .done = a->req.done};
    client_txn(grid.client, &a->req);
}

static void append_again(struct env_timer *timer)
{
    append_send(CONTAINER_OF(timer, struct append, again));
}

static void append_done(struct client_txn *req, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct append *a = CONTAINER_OF(req, struct append, req);
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0, "%s", err_text(err));
    appended_count++;
    a->open = flooding;
    if (flooding) env_timer_start(grid.env, &a->again, 0);
}

/* The name of stream n; part: of the partition it shall be in, or GRID_PARTS. */
static void stream_name(struct append *a, unsigned n, part_t part)
{
    do {
        snprintf(a->stream, sizeof(a->stream), "%s%u", flood_name, n);
        n += IN_FLIGHT_MAX;
    } while (part < GRID_PARTS && partition_of(slice_str(a->stream), GRID_PARTS) != part);
}

static void flood_begin(unsigned in_flight, size_t payload_bytes, part_t part)
{
    flooding = true;
    for (size_t i = 0; i < sizeof(payloads); i += sizeof(uint64_t))
        put_u64((uint8_t *)payloads + i, env_random(grid.env));
    for (unsigned i = 0; i < in_flight; i++) {
        struct append *a = &appends[i];
        stream_name(a, i, part);
        a->record = (struct txn_record){.payload = {payloads[i % 16], payload_bytes}};
        a->txn = (struct txn){.stream = slice_str(a->stream),
                              .producer = {"flood", 5},
                              .records = &a->record,
                              .records_count = 1};
        a->req.done = append_done;
        env_timer_init(&a->again, append_again);
        append_send(a);
    }
}

static bool flood_over(void *arg)
{
    (void)arg;
    for (unsigned i = 0; i < IN_FLIGHT_MAX; i++)
        if (appends[i].open) return false;
    return true;
}

static void flood_end(void)
{
    flooding = false;
    cr_assert(world_run_until(grid.world, flood_over, NULL, 60 * (uint64_t)SECOND_US));
    settle();
}

/* ---- a slow disk ---- */

/* What the node holds for its disk, and its logs in memory. */
static size_t held_bytes(unsigned node)
{
    struct node_view view;
    node_view(grid.nodes[node].node, &view);
    size_t bytes = wal_pending_bytes(view.wal);
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct part_stats stats;
        part_stats(view.parts[p], &stats);
        bytes += stats.log_bytes;
    }
    return bytes;
}

/* Its leaders go on without it, with many times what it may keep; then it follows again. */
Test(grid_load, a_follower_whose_disk_stalls_keeps_no_more_than_its_budget)
{
    enum { BYTES = 16000 };
    flood_begin(16, BYTES, GRID_PARTS);
    world_run_for(grid.world, SECOND_US);
    size_t most_bytes = 0;
    uint64_t until_count = appended_count + 10 * MEMORY / BYTES;
    disk_stall(sim_node_disk(grid.nodes[0].sim), 5 * SECOND_US);
    for (unsigned i = 0; i < 500 && appended_count < until_count; i++) {
        world_run_for(grid.world, SECOND_US / 100);
        size_t bytes = held_bytes(0);
        if (bytes > most_bytes) most_bytes = bytes;
    }
    cr_expect_geq(appended_count, until_count, "the others went on");
    cr_expect_lt(most_bytes, 2 * MEMORY);
    flood_end();
    cr_expect_lt(held_bytes(0), MEMORY);
}

/* ---- slow links ---- */

static void links_narrow(uint32_t bytes_per_ms)
{
    for (unsigned i = 0; i < NODES; i++)
        for (unsigned j = 0; j < NODES; j++) {
            struct net_link link = net_link(grid.nodes[i].sim, grid.nodes[j].sim);
            link.bytes_per_ms = bytes_per_ms;
            if (i != j) net_link_set(grid.nodes[i].sim, grid.nodes[j].sim, link);
        }
}

static bool all_home(void *arg)
{
    (void)arg;
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (grid_leader(&grid, p) != p % NODES) return false;
    return true;
}

static term_t terms_sum(void)
{
    term_t sum = 0;
    for (part_t p = 0; p < GRID_PARTS; p++)
        sum += part_term(grid_part(&grid, 0, p));
    return sum;
}

static unsigned reads_count;
static uint64_t slowest_read_us, read_us;
static struct client_query reading;
static void read_next(void);
static void read_done(struct client_query *req, int err)
{
    uint64_t took_us = env_now_us(grid.env) - read_us;
    free(req->query.rows.data);
    cr_assert_eq(err, ERR_NO_STREAM, "%s", err_text(err));
    if (took_us > slowest_read_us) slowest_read_us = took_us;
    reads_count++;
    if (flooding) read_next();
}

/* Linearizable reads of an empty stream: each needs a majority's word. */
static void read_next(void)
{
    reading = (struct client_query){.query = {.kind = STORE_HEAD, .stream = {"none", 4}},
                                    .deadline_ms = 10000,
                                    .done = read_done};
    read_us = env_now_us(grid.env);
    client_query(grid.client, &reading);
}

/* Much more is to be sent than links carry. Heartbeats, votes and confirmations pass it. */
Test(grid_load, leaders_stay_while_entries_wait_for_slow_links)
{
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, 64 * MEMORY);
    cr_assert(world_run_until(grid.world, all_home, NULL, 60 * (uint64_t)SECOND_US));
    term_t before = terms_sum();
    links_narrow(1000);
    flood_begin(64, 60000, GRID_PARTS);
    read_next();
    world_run_for(grid.world, 4 * (uint64_t)SECOND_US);
    cr_expect_eq(terms_sum(), before, "nobody stood for election");
    cr_expect_gt(reads_count, 4);
    cr_expect_lt(slowest_read_us, SECOND_US, "of as many entries as take a minute");
    flood_end();
}

/* ---- files ---- */

static uint64_t slowest_us, message_us;
static unsigned messages_count;
static void message_send(void);
static void message_done(struct client_txn *req, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    uint64_t took_us = env_now_us(grid.env) - message_us;
    (void)req;
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0, "%s", err_text(err));
    if (took_us > slowest_us) slowest_us = took_us;
    messages_count++;
    if (flooding) message_send();
}

/* One after the other, in partition 1. */
static void message_send(void)
{
    static struct append message;
    if (message.stream[0] == 0) stream_name(&message, IN_FLIGHT_MAX, 1); /* By flood_name. */
    message.record = (struct txn_record){.payload = slice_str("hello")};
    message.txn = (struct txn){
        .stream = slice_str(message.stream), .records = &message.record, .records_count = 1};
    message.req = (struct client_txn){.txn = &message.txn, .done = message_done};
    message_us = env_now_us(grid.env);
    client_txn(grid.client, &message.req);
}

/* Links carry 20 MB/s, and 4 MB of files wait for them all the time: 200 ms. */
Test(grid_load, a_message_waits_for_little_of_the_files_that_are_sent)
{
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, 64 * MEMORY);
    links_narrow(20 * 1000);
    flood_name = "f/";
    flood_begin(64, 60000, 1);
    flood_name = "c/";
    world_run_for(grid.world, SECOND_US / 4);
    uint64_t before_count = appended_count;
    message_send();
    world_run_for(grid.world, SECOND_US);
    cr_expect_gt(messages_count, 10);
    cr_expect_lt(slowest_us, SECOND_US / 10, "%u ms", (unsigned)(slowest_us / 1000));
    cr_expect_gt((appended_count - before_count) * 60000, 5 * 1000 * 1000, "%u pieces",
                 (unsigned)(appended_count - before_count));
    flood_end();
}

/* There is always a message that could go before it. */
Test(grid_load, a_file_comes_through_whatever_others_write)
{
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, 64 * MEMORY);
    links_narrow(20 * 1000);
    flood_begin(512, 8000, 1); /* Larger ones would be background writes. */
    flood_name = "f/";
    world_run_for(grid.world, SECOND_US / 4);
    message_send();
    world_run_for(grid.world, SECOND_US);
    cr_expect_gt(messages_count, 1, "%u pieces", messages_count);
    flood_end();
}

/* ---- memory that partitions share ---- */

/* Its stores, its logs in memory, and what waits for its disk. */
static size_t all_bytes(unsigned node)
{
    struct node_view view;
    node_view(grid.nodes[node].node, &view);
    return held_bytes(node) + view.budget->used_bytes;
}

/* Rows and logs both fill up to their bounds, which come to no more than the budget together. */
Test(grid_load, a_node_under_load_keeps_to_its_memory)
{
    enum { BYTES = 4000 };
    size_t most_bytes = 0, memory_bytes = 16 * MEMORY;
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, memory_bytes);
    flood_begin(8, BYTES, GRID_PARTS);
    while (appended_count * BYTES < 4 * memory_bytes) {
        world_run_for(grid.world, SECOND_US / 100);
        for (unsigned i = 0; i < NODES; i++)
            if (all_bytes(i) > most_bytes) most_bytes = all_bytes(i);
    }
    cr_expect_leq(most_bytes, memory_bytes, "%u KiB", (unsigned)(most_bytes / 1024));
    flood_end();
}

static const struct env_ops *real_ops;
static int no_run(struct env *env, const char *path, int flags, struct env_file **out)
{
    if ((flags & ENV_WRITE) && strstr(path, ".run") != NULL) return ERR_IO;
    return real_ops->file_open(env, path, flags, out);
}

static size_t dirty_bytes(unsigned node)
{
    size_t bytes = 0;
    for (part_t p = 0; p < GRID_PARTS; p++)
        bytes += store_dirty_bytes(part_store(grid_part(&grid, node, p)));
    return bytes;
}

/* What is sent packs well: neither the write-ahead log nor raft's becomes long. */
Test(grid_load, rows_that_no_checkpoint_writes_leave_room_for_others)
{
    size_t most_bytes = 0, memory_bytes = 16 * MEMORY;
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, memory_bytes);
    real_ops = grid.env->ops;
    struct env_ops ops = *real_ops;
    ops.file_open = no_run;
    for (unsigned i = 0; i < NODES; i++)
        sim_node_env(grid.nodes[i].sim)->ops = &ops;
    flood_begin(8, 4000, GRID_PARTS);
    memset(payloads, 'a', sizeof(payloads));
    for (unsigned i = 0; i < 500; i++) {
        world_run_for(grid.world, SECOND_US / 100);
        for (unsigned k = 0; k < NODES; k++)
            if (dirty_bytes(k) > most_bytes) most_bytes = dirty_bytes(k);
    }
    cr_expect_leq(most_bytes, memory_bytes, "%u KiB", (unsigned)(most_bytes / 1024));
    for (unsigned i = 0; i < NODES; i++)
        sim_node_env(grid.nodes[i].sim)->ops = real_ops;
    flood_end();
}

/* A partition keeps its last checkpoint's rows as a cache, and an idle one never replaces them. */
Test(grid_load, idle_partitions_give_up_cached_rows_for_a_busy_one)
{
    struct node_view view;
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, 32 * MEMORY);
    node_view(grid.nodes[0].node, &view);
    size_t limit_bytes = view.budget->limit_bytes;
    flood_begin(8, 4000, 0);
    memset(payloads, 'a', sizeof(payloads));
    for (unsigned i = 0; view.budget->used_bytes - dirty_bytes(0) < limit_bytes / 2; i++) {
        cr_assert_lt(i, 10000, "nothing was cached");
        world_run_for(grid.world, SECOND_US / 100);
    }
    flood_end();

    real_ops = grid.env->ops;
    struct env_ops ops = *real_ops;
    ops.file_open = no_run;
    sim_node_env(grid.nodes[0].sim)->ops = &ops;
    flood_begin(8, 4000, 1);
    memset(payloads, 'a', sizeof(payloads));
    for (unsigned i = 0; dirty_bytes(0) < limit_bytes; i++) {
        cr_assert_lt(i, 10000, "the memtables did not fill");
        world_run_for(grid.world, SECOND_US / 100);
    }
    cr_expect_leq(view.budget->used_bytes, limit_bytes + limit_bytes / 5, "%u KiB",
                  (unsigned)(view.budget->used_bytes / 1024));
    sim_node_env(grid.nodes[0].sim)->ops = real_ops;
    flood_end();
}

/* With an equal part of the node's memory for its log it would wait for a checkpoint after each few
 * appends, and come to 51. */
Test(grid_load, a_partition_that_is_busy_alone_uses_what_the_others_leave)
{
    grid_tear_down(&grid);
    grid_set_up(&grid, 3, NODES, 8 * MEMORY);
    flood_begin(12, 60000, 1);
    world_run_for(grid.world, SECOND_US / 10);
    cr_expect_gt(appended_count, 100);
    flood_end();
}
