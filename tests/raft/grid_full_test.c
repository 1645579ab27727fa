/* tests/raft/grid_full_test.c -- nodes whose disks are full, stalled or damaged, among others.
 *
 * Method: tests/raft/grid_rig.h. What the writer leaves pending is told by its next request. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/stream/entry.h"
#include "raft/node/balance.h"
#include "raft/node/status.h"

enum { NODES = 3 };

static void set_up(void)
{
    grid_set_up(&grid, 4, NODES, MEMORY);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_full, .init = set_up, .fini = tear_down, .timeout = 120);

static void disk_room(unsigned node, uint64_t bytes)
{
    disk_set_capacity(sim_node_disk(grid.nodes[node].sim), bytes);
}

static bool node_low(unsigned node)
{
    struct node_view view;
    node_view(grid.nodes[node].node, &view);
    return view.low;
}

/* The others of the writer's partition: the lower one, the higher one. */
static unsigned leader, lower, higher;
static void roles_note(void)
{
    leader = leader_of(part_of_writer());
    lower = leader == 0 ? 1 : 0;
    higher = leader == 2 ? 1 : 2;
}

/* Writes go on until node says that its disk is full. */
static void fill(unsigned node)
{
    disk_room(node, 1);
    writer.until = UINT64_MAX;
    writer_send();
    for (unsigned i = 0; i < 1200 && !node_low(node); i++)
        world_run_for(grid.world, SECOND_US / 10);
    cr_assert(node_low(node));
}

static bool reading_open;
static int reading_err;
static void reading_done(struct client_query *req, int err)
{
    free(req->query.rows.data);
    reading_err = err;
    reading_open = false;
}

static bool reading_over(void *arg)
{
    (void)arg;
    return !reading_open;
}

/* A linearizable read of the writer's stream; its error. */
static int read_once(enum store_query_kind kind)
{
    static struct client_query req;
    req = (struct client_query){.query = {.kind = kind,
                                          .stream = slice_str(writer.stream),
                                          .from = 1,
                                          .limit_count = 1000,
                                          .limit_bytes = 512 * 1024},
                                .deadline_ms = 2000,
                                .done = reading_done};
    reading_open = true;
    client_query(grid.client, &req);
    cr_assert(world_run_until(grid.world, reading_over, NULL, 10 * (uint64_t)SECOND_US));
    return reading_err;
}

/* One subscriber of the writer's stream, from its beginning. */
static seq_t followed;
static unsigned follows_count; /* Times the tail began. */
static void follow_started(void *arg, const struct stream_head *head)
{
    (void)arg;
    (void)head;
    follows_count++;
}

static void follow_record(void *arg, const struct record_view *record)
{
    (void)arg;
    cr_assert_eq(record->seq, followed + 1);
    followed = record->seq;
}

static void follow(void)
{
    static const struct tail_handlers handlers = {.started = follow_started,
                                                  .record = follow_record};
    (void)client_tail_open(grid.client, slice_str(writer.stream), TAIL_ALL,
                           (struct tail_position){0, 0}, false, &handlers, NULL);
}

/* The name of some stream in the partition: kind and a number. */
static void name_in(part_t part, char kind, char *name, size_t name_bytes)
{
    for (int i = 0; i == 0 || partition_of(slice_str(name), GRID_PARTS) != part; i++)
        snprintf(name, name_bytes, "%c%d", kind, i);
}

static unsigned late_refused_count, late_done_count;
static void late_done(struct client_txn *req, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    (void)req;
    (void)outcome;
    (void)after_ms;
    if (err == ERR_NO_SPACE) late_refused_count++;
    if (err == 0) late_done_count++;
}

/* To the writer's partition, each in an entry of its own, until one has to wait. */
static void late_send(void)
{
    enum { COUNT = 8 }; /* More than may be in flight. */
    static struct txn_record record = {.payload = {"late", 4}};
    static struct txn txns[COUNT];
    static struct client_txn reqs[COUNT];
    static char stream[16];
    name_in(part_of_writer(), 'l', stream, sizeof(stream));
    for (unsigned i = 0; i < COUNT; i++) {
        txns[i] = (struct txn){.stream = slice_str(stream),
                               .producer = {"late", 4},
                               .n = i + 1,
                               .records = &record,
                               .records_count = 1};
        reqs[i] = (struct client_txn){.txn = &txns[i], .deadline_ms = 60000, .done = late_done};
        client_txn(grid.client, &reqs[i]);
        world_run_for(grid.world, 2000);
    }
}

static unsigned large_open_count;
static void large_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)req;
    (void)outcome;
    (void)after_ms;
    cr_expect_eq(err, 0, "%s", err_text(err));
    large_open_count--;
}

static bool large_over(void *arg)
{
    (void)arg;
    return large_open_count == 0;
}

/* So many transactions at once, each of 240 KB: the log in memory may have 64 KiB a partition. */
static void large_put(part_t part, unsigned count)
{
    enum { COUNT_MAX = 2, RECORDS = 4, BYTES = 60000 };
    static uint64_t sent_counts[GRID_PARTS];
    static char payload[COUNT_MAX * RECORDS * BYTES], stream[16];
    static struct txn_record records[COUNT_MAX * RECORDS];
    static struct txn txns[COUNT_MAX];
    static struct client_txn reqs[COUNT_MAX];
    name_in(part, 't', stream, sizeof(stream));
    for (size_t i = 0; i < sizeof(payload); i++)
        payload[i] = (char)env_random(grid.env); /* Nothing that packs well. */
    for (unsigned i = 0; i < ARRAY_COUNT(records); i++)
        records[i] = (struct txn_record){.payload = {payload + i * BYTES, BYTES}};
    for (unsigned i = 0; i < count; i++) {
        txns[i] = (struct txn){.stream = slice_str(stream),
                               .producer = {"large", 5},
                               .n = ++sent_counts[part],
                               .records = records + i * RECORDS,
                               .records_count = RECORDS};
        reqs[i] = (struct client_txn){.txn = &txns[i], .deadline_ms = 10000, .done = large_done};
        client_txn(grid.client, &reqs[i]);
    }
    large_open_count = count;
    cr_assert(world_run_until(grid.world, large_over, NULL, 20 * (uint64_t)SECOND_US));
    world_run_for(grid.world, SECOND_US); /* A checkpoint covers them. */
}

static void large_send(part_t part, unsigned count)
{
    large_put(part, count);
    settle(); /* Nothing is applied after it. */
}

/* A log in memory that is too long takes no writes; once a checkpoint covers it, it does, although
 * it shrinks only with the next one. That holds for the leader and for the follower it needs. */
Test(grid_full, a_long_log_takes_writes_after_its_checkpoint)
{
    writer_start("s", 1);
    writer_wait();
    large_send(part_of_writer(), 2);
    roles_note();
    grid_crash(&grid, higher, SIM_KILL);
    writer.until = 20;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
    cr_expect_lt(writer.slowest_us, SECOND_US / 2); /* No new leader had to come. */
    grid_start(&grid, higher);
    settle();
}

/* An entry of 240 KB as a leader makes it. */
static void large_entry(struct buf *out)
{
    static char payload[60000];
    struct entry entry = {0};
    struct buf bytes = {0};
    struct txn_record record = {.payload = {payload, sizeof(payload)}};
    struct txn txn = {.stream = slice_str("large"), .records = &record, .records_count = 1};
    for (unsigned i = 0; i < 4; i++) {
        for (size_t j = 0; j < sizeof(payload); j++)
            payload[j] = (char)env_random(grid.env); /* Nothing that packs well. */
        bytes.len = 0;
        cr_assert_eq(txn_encode(&txn, &bytes), 0);
        entry_add(&entry, buf_bytes(&bytes));
    }
    entry_close(&entry, env_wall_ms(grid.env), out);
    entry_free(&entry);
    buf_free(&bytes);
}

/* More at once than a follower keeps: it takes what tells it that the first of it is committed, for
 * only what is committed can be applied and leave its log. */
Test(grid_full, a_burst_of_large_entries_needs_no_new_leader)
{
    struct buf entry = {0};
    unsigned first = leader_of(0);
    term_t term = part_term(grid_part(&grid, first, 0));
    struct gate *gate = part_gate(grid_part(&grid, first, 0));
    large_entry(&entry);
    for (unsigned i = 0; i < 4; i++) {
        index_t index;
        cr_assert_eq(gate_propose(gate, buf_bytes(&entry), &index), 0);
    }
    settle();
    cr_expect_eq(part_term(grid_part(&grid, first, 0)), term);
    buf_free(&entry);
}

static bool leads_first(void *arg)
{
    struct part *part = grid_part(&grid, *(unsigned *)arg, 0);
    return part != NULL && part_leads(part);
}

/* What an earlier leader left is committed only with the next one's first entry, which comes behind
 * all of it: its follower takes more at a time than its log should hold. */
Test(grid_full, a_leader_that_begins_with_large_entries_is_followed)
{
    struct buf entry = {0};
    index_t index;
    unsigned first = leader_of(0), other = (first + 1) % 3, gone = (first + 2) % 3;
    struct gate *gate = part_gate(grid_part(&grid, first, 0));
    large_entry(&entry);
    grid_crash(&grid, gone, SIM_KILL);
    net_cut(grid.nodes[other].sim, grid.nodes[first].sim);
    for (unsigned i = 0; i < 2; i++)
        cr_assert_eq(gate_propose(gate, buf_bytes(&entry), &index), 0);
    world_run_for(grid.world, SECOND_US / 20);
    net_cut(grid.nodes[first].sim, grid.nodes[other].sim);
    for (unsigned i = 0; i < 2; i++)
        cr_assert_eq(gate_propose(gate, buf_bytes(&entry), &index), 0);
    world_run_for(grid.world, SECOND_US / 20);
    grid_crash(&grid, first, SIM_KILL); /* And what it had sent. */
    net_heal(grid.world);
    grid_start(&grid, first);
    cr_expect(world_run_until(grid.world, leads_first, &first, 10 * (uint64_t)SECOND_US));
    grid_start(&grid, gone);
    settle();
    buf_free(&entry);
}

/* A partition whose log is long, but covered, keeps no other from its checkpoint: the one that
 * failed on the full disk tells that there is room again. */
Test(grid_full, room_is_noticed_beside_a_long_log)
{
    char stream[16];
    name_in(GRID_PARTS - 1, 't', stream, sizeof(stream));
    large_send(0, 1);
    writer_start(stream, 20);
    writer_wait();
    settle();
    roles_note();
    disk_room(lower, 1);
    part_checkpoint(grid_part(&grid, lower, part_of_writer()));
    world_run_for(grid.world, SECOND_US);
    cr_assert(node_low(lower));
    disk_room(lower, UINT64_MAX);
    world_run_for(grid.world, 10 * (uint64_t)SECOND_US);
    cr_expect_not(node_low(lower));
}

/* A node that lost its disk gets all rows from copies that the others make of theirs. They do so
 * with little room, one after the other, and take writes meanwhile. */
Test(grid_full, nearly_full_disks_bring_a_lost_one_back)
{
    for (unsigned i = 0; i < 8 * GRID_PARTS; i++)
        large_send((part_t)(i % GRID_PARTS), 2);
    for (unsigned i = 0; i < NODES; i++)
        disk_room(i, disk_used(sim_node_disk(grid.nodes[i].sim)) * 14 / 10);
    writer_start("s", UINT64_MAX);
    grid_replace(&grid, 2);
    for (unsigned i = 0; i < 6000 && !grid_replaced(&grid, 2); i++) {
        world_run_for(grid.world, SECOND_US / 100);
        cr_assert(!node_low(0) && !node_low(1));
    }
    cr_expect(grid_replaced(&grid, 2));
    writer.until = writer.acked + 1;
    writer_wait();
    cr_expect_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
}

/* One disk is full, then another node dies: no majority can write, and that is said within a
 * second, not after the client's patience. Reads go on, also when another leads; writes are back
 * with the room. */
Test(grid_full, a_dead_node_beside_a_full_one_refuses_writes)
{
    writer_start("s", 20);
    writer_wait();
    roles_note();
    fill(lower);
    /* Right after a tick, so that it takes a while to be noticed. */
    uint64_t tick_us = NODE_HEARTBEAT_MS * 1000;
    world_run_for(grid.world, tick_us + 2000 - world_now_us(grid.world) % tick_us);
    grid_crash(&grid, higher, SIM_KILL);
    world_run_for(grid.world, 10000);
    late_send();
    world_run_for(grid.world, SECOND_US);
    cr_expect_gt(late_refused_count, 0, "who waits is told at once");
    world_run_for(grid.world, 10 * (uint64_t)SECOND_US); /* What was open ended by now. */
    cr_expect_eq(writer.last_err, ERR_NO_SPACE);
    cr_expect_eq(read_once(STORE_HEAD), 0);

    grid_crash(&grid, leader, SIM_POWER);
    grid_start(&grid, leader);
    world_run_for(grid.world, 5 * (uint64_t)SECOND_US);
    cr_assert_geq(grid_leader(&grid, part_of_writer()), 0);
    cr_expect_eq(read_once(STORE_HEAD), 0);

    disk_room(lower, UINT64_MAX);
    uint64_t before = writer.acked;
    world_run_for(grid.world, 10 * (uint64_t)SECOND_US);
    cr_expect_gt(writer.acked, before);
    writer.until = writer.acked;
    writer_wait();
    grid_start(&grid, higher);
    settle();
}

/* The dead node is back, and has hours to catch up: as long as it takes no entry, none is begun
 * that could not end, and reads go on. */
Test(grid_full, a_node_that_catches_up_beside_a_full_one_refuses_writes)
{
    writer_start("s", 20);
    writer_wait();
    roles_note();
    grid_crash(&grid, higher, SIM_KILL);
    writer.until = 1000;
    writer_send();
    writer_wait();
    /* Messages alone would not fill a disk that the majority needs: the budget refuses them. */
    disk_room(lower, 1);
    part_checkpoint(grid_part(&grid, lower, part_of_writer()));
    fill(lower);
    world_run_for(grid.world, 11 * (uint64_t)SECOND_US); /* What was open ended by now. */
    cr_assert_eq(writer.last_err, ERR_NO_SPACE);
    grid_start(&grid, higher);
    disk_stall(sim_node_disk(grid.nodes[higher].sim), 20 * (uint64_t)SECOND_US);
    world_run_for(grid.world, 2 * (uint64_t)SECOND_US); /* It is connected by now. */
    late_send();
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(late_refused_count, 8);
    cr_expect_eq(read_once(STORE_HEAD), 0);
    disk_room(lower, UINT64_MAX);
    writer.until = writer.acked + 10;
    writer_wait();
    settle();
}

/* What is left of a full disk is for terms, votes and checkpoints: also small entries, which would
 * eat it up in hours, are not taken while the others can do without this node. */
Test(grid_full, a_full_node_takes_no_entry_however_small)
{
    struct part_stats before, after;
    writer_start("s", 20);
    writer_wait();
    settle(); /* Nothing large is on its way to any of them. */
    roles_note();
    disk_room(lower, 1);
    part_checkpoint(grid_part(&grid, lower, part_of_writer()));
    world_run_for(grid.world, SECOND_US);
    cr_assert(node_low(lower));
    part_stats(grid_part(&grid, lower, part_of_writer()), &before);
    late_send();
    world_run_for(grid.world, SECOND_US);
    part_stats(grid_part(&grid, lower, part_of_writer()), &after);
    cr_expect_eq(late_done_count, 8);
    cr_expect_eq(after.last, before.last);
    disk_room(lower, UINT64_MAX);
    settle();
}

/* A node hands over to one that lives: the dead one holds as much of the log. */
Test(grid_full, leadership_is_not_handed_to_a_dead_node)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    roles_note();
    grid_crash(&grid, lower, SIM_KILL);
    world_run_for(grid.world, SECOND_US / 10);
    cr_assert(part_hand_over(grid_part(&grid, leader, part_of_writer())));
    world_run_for(grid.world, SECOND_US / 5);
    cr_expect_eq(grid_leader(&grid, part_of_writer()), (int)higher);
}

/* Nor to one whose disk hangs, which could not even write down the new term. */
Test(grid_full, leadership_is_not_handed_to_a_stalled_node)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    roles_note();
    /* A vote alone is to be written, so that it lacks nothing of the log. */
    disk_stall(sim_node_disk(grid.nodes[lower].sim), 20 * (uint64_t)SECOND_US);
    struct node_view view;
    node_view(grid.nodes[lower].node, &view);
    struct wal_record vote = {.kind = WAL_VOTE, .part = 0, .term = 1};
    (void)wal_append(view.wal, &vote);
    world_run_for(grid.world, SECOND_US);
    cr_assert(part_hand_over(grid_part(&grid, leader, part_of_writer())));
    world_run_for(grid.world, SECOND_US / 5);
    cr_expect_eq(grid_leader(&grid, part_of_writer()), (int)higher);
}

static bool status_says(unsigned node, const char *words)
{
    struct node_view view;
    struct buf json = {0};
    node_view(grid.nodes[node].node, &view);
    status_json(&view, &json);
    buf_u8(&json, 0);
    bool says = strstr((const char *)json.data, words) != NULL;
    buf_free(&json);
    return says;
}

/* The log has a file ahead and takes writes, but the next one would find no room. */
Test(grid_full, a_disk_about_to_be_full_is_told)
{
    uint64_t free_bytes, capacity = UINT64_C(1) << 40;
    disk_room(0, capacity);
    world_run_for(grid.world, SECOND_US);
    cr_expect(status_says(0, "\"healthy\":true"));
    cr_assert_eq(env_disk_free(sim_node_env(grid.nodes[0].sim), "/data", &free_bytes), 0);
    disk_room(0, capacity - free_bytes + 512 * 1024);
    cr_expect(status_says(0, "\"disk_low\":false"));
    cr_expect(status_says(0, "\"disk_tight\":true"));
    cr_expect(status_says(0, "\"healthy\":false"));
}

static uint64_t live_bytes(unsigned node)
{
    struct node_view view;
    node_view(grid.nodes[node].node, &view);
    return wal_live_bytes(view.wal);
}

/* The others tell this replica that its history is not theirs: it stops. */
static void replica_stop(unsigned node, part_t p)
{
    struct part *part = grid_part(&grid, node, p);
    for (unsigned i = 0; i < NODES; i++)
        if (i != node) part_heard(part, 256 + i + 1, part_applied(part), 12345);
}

static int replica_stopped(unsigned node, part_t p)
{
    struct part_stats stats;
    part_stats(grid_part(&grid, node, p), &stats);
    return stats.stopped;
}

/* More than a log may hold, to another partition than p. */
static void write_elsewhere(part_t p)
{
    writer_start("other", 8000);
    cr_assert_neq(part_of_writer(), p);
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
}

/* What a checkpoint covers needs no log, also after a start: a partition that nobody writes to has
 * no other checkpoint that would say so. */
Test(grid_full, an_idle_partition_keeps_no_log_after_a_start)
{
    writer_start("s", 20);
    writer_wait();
    world_run_for(grid.world, 2 * BALANCE_CALM_MS * 1000); /* No leadership moves any more. */
    settle();
    roles_note();
    part_t idle = part_of_writer();
    part_checkpoint(grid_part(&grid, lower, idle));
    world_run_for(grid.world, SECOND_US);
    grid_crash(&grid, lower, SIM_KILL);
    grid_start(&grid, lower);
    settle();
    write_elsewhere(idle);
    cr_expect_leq(live_bytes(lower), NODE_WAL_FILES_MAX * 512 * 1024);
}

/* A replica that stopped needs the oldest file of the log, and writes no checkpoint any more. The
 * other partitions go on, and the log stays short. It does not come back by a start: it gave up
 * what it had acknowledged. */
Test(grid_full, a_stopped_replica_holds_up_no_other_partition)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    roles_note();
    part_t damaged = part_of_writer();
    replica_stop(lower, damaged);
    world_run_for(grid.world, SECOND_US / 5);
    writer.until = 40; /* The others go on without it. */
    writer_send();
    writer_wait();
    write_elsewhere(damaged);
    for (unsigned i = 0; i < NODES; i++)
        cr_expect_leq(live_bytes(i), NODE_WAL_FILES_MAX * 512 * 1024);

    cr_expect_eq(replica_stopped(lower, damaged), ERR_DIVERGED);
    grid_crash(&grid, lower, SIM_POWER);
    grid_start(&grid, lower);
    world_run_for(grid.world, SECOND_US / 10);
    cr_assert_not_null(grid.nodes[lower].node, "%s", grid.nodes[lower].why);
    cr_expect_eq(replica_stopped(lower, damaged), ERR_CORRUPT);
    writer.until = 8100;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
}

/* A replica's last checkpoint found no room, then it stopped: it writes no other one that could
 * tell of room, and the node must not seem full for ever. */
Test(grid_full, a_stopped_replica_does_not_say_that_the_disk_is_full)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    roles_note();
    disk_room(lower, 1);
    part_checkpoint(grid_part(&grid, lower, part_of_writer()));
    world_run_for(grid.world, SECOND_US / 5);
    cr_assert(node_low(lower));
    replica_stop(lower, part_of_writer());
    world_run_for(grid.world, SECOND_US / 5);
    cr_assert_eq(replica_stopped(lower, part_of_writer()), ERR_DIVERGED);
    disk_room(lower, UINT64_MAX);
    world_run_for(grid.world, 10 * (uint64_t)SECOND_US);
    cr_expect_not(node_low(lower));
}

/* Two of three stopped, as by a bug that the next version mends. Without their logs the partition
 * would be lost for good, so they are kept, however long the node's log becomes; other partitions
 * do not wait for that, nor for what the third one has and cannot commit. */
Test(grid_full, a_majority_that_stopped_comes_back_by_a_start)
{
    char stream[16];
    writer_start("s", 20);
    writer_wait();
    settle();
    roles_note();
    part_t damaged = part_of_writer();
    replica_stop(lower, damaged);
    replica_stop(higher, damaged);
    world_run_for(grid.world,
                  SECOND_US / 6); /* One tick finds it, and the next stops the replica. */
    late_send();
    world_run_for(grid.world, SECOND_US / 5);
    cr_expect_eq(late_done_count, 0);
    cr_expect_eq(replica_stopped(lower, damaged), ERR_DIVERGED);
    cr_expect_eq(replica_stopped(higher, damaged), ERR_DIVERGED);
    write_elsewhere(damaged);
    part_t led = 0; /* By the third one. */
    while (grid_leader(&grid, led) != (int)leader)
        led++;
    name_in(led, 't', stream, sizeof(stream));
    writer_start(stream, 5);
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);

    grid_crash(&grid, lower, SIM_POWER);
    grid_crash(&grid, higher, SIM_POWER);
    grid_start(&grid, lower);
    grid_start(&grid, higher);
    settle();
    cr_expect_eq(replica_stopped(lower, damaged), 0);
    cr_expect_eq(replica_stopped(higher, damaged), 0);
    name_in(damaged, 't', stream, sizeof(stream));
    writer_start(stream, 20);
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
}

/* ---- a full node beside one that is there, and of no use ---- */

/* No write can be on two disks: that is said, and reads go on, also when the leader dies. What is
 * left of the full disk is for that. */
static void reads_go_on_alone(void)
{
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(writer.last_err, ERR_NO_SPACE, "%s", err_text(writer.last_err));
    cr_expect_eq(read_once(STORE_HEAD), 0);
    grid_crash(&grid, leader, SIM_POWER);
    grid_start(&grid, leader);
    world_run_for(grid.world, 2 * SECOND_US);
    cr_expect_geq(grid_leader(&grid, part_of_writer()), 0);
    cr_expect_eq(read_once(STORE_HEAD), 0);

    disk_room(lower, UINT64_MAX);
    writer.until = writer.acked + 10;
    writer_wait();
    cr_expect_eq(writer.last_err, 0);
}

Test(grid_full, a_stopped_replica_beside_a_full_node_refuses_writes)
{
    writer_start("s", 20);
    writer_wait();
    roles_note();
    fill(lower);
    replica_stop(higher, part_of_writer());
    reads_go_on_alone();
}

Test(grid_full, a_stalled_node_beside_a_full_one_refuses_writes)
{
    writer_start("s", 20);
    writer_wait();
    roles_note();
    fill(lower);
    disk_stall(sim_node_disk(grid.nodes[higher].sim), 60 * (uint64_t)SECOND_US);
    reads_go_on_alone();
}

/* The full node lacks more than it could catch up with, so that nobody else can lead: the leader
 * stays, although its disk hangs. */
Test(grid_full, a_stalled_leader_beside_a_full_node_stays)
{
    writer_start("s", 20);
    writer_wait();
    roles_note();
    fill(lower);
    writer.until = writer.acked + 500;
    writer_wait();
    disk_stall(sim_node_disk(grid.nodes[leader].sim), 5 * SECOND_US);
    writer.until += 10;
    writer_send();
    world_run_for(grid.world, 3 * SECOND_US);
    cr_expect_eq(grid_leader(&grid, part_of_writer()), (int)leader);
    cr_expect_eq(read_once(STORE_HEAD), 0);
    writer_wait();
    cr_expect_eq(writer.last_err, 0);
}

/* An entry of a version that nobody here knows: clients are told what makes them go elsewhere and
 * come again, not what makes them give up. */
Test(grid_full, an_entry_of_a_later_version_stops_a_replica_as_damage_does)
{
    static const uint8_t later[] = {ENTRY_VERSION + 1, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0};
    index_t index;
    writer_start("s", 20);
    writer_wait();
    roles_note();
    struct gate *gate = part_gate(grid_part(&grid, leader, part_of_writer()));
    cr_assert_eq(gate_propose(gate, (struct slice){later, sizeof(later)}, &index), 0);
    world_run_for(grid.world, SECOND_US);
    for (unsigned i = 0; i < NODES; i++)
        cr_expect_eq(replica_stopped(i, part_of_writer()), ERR_CORRUPT);
}

/* ---- a run is damaged ---- */

static void run_flip(void *arg, const char *name)
{
    const struct grid_node *node = arg;
    char path[64];
    if (strstr(name, ".run") == NULL) return;
    snprintf(path, sizeof(path), "/data/part-%03u/%s", (unsigned)part_of_writer(), name);
    cr_assert_eq(disk_flip(sim_node_disk(node->sim), path, 100, 1), 0); /* In its first rows. */
}

static bool lower_leads(void *arg)
{
    (void)arg;
    int now = grid_leader(&grid, part_of_writer());
    if (now >= 0 && now != (int)lower)
        (void)part_hand_to(grid_part(&grid, (unsigned)now, part_of_writer()), 256 + lower + 1, 0,
                           0);
    return now == (int)lower;
}

/* The writer's stream has 50 records, and their run is damaged on the node that leads. */
static void leader_damage(void)
{
    char dir[32];
    writer_start("s", 50);
    writer_wait();
    settle();
    roles_note();
    part_checkpoint(grid_part(&grid, lower, part_of_writer()));
    world_run_for(grid.world, SECOND_US);
    grid_crash(&grid, lower, SIM_KILL);
    snprintf(dir, sizeof(dir), "/data/part-%03u", (unsigned)part_of_writer());
    cr_assert_eq(
        env_dir_list(sim_node_env(grid.nodes[lower].sim), dir, run_flip, &grid.nodes[lower]), 0);
    grid_start(&grid, lower);
    settle();
    cr_assert(world_run_until(grid.world, lower_leads, NULL, 10 * (uint64_t)SECOND_US));
}

/* Who leads and finds its rows damaged hands over: the read is answered by another node. */
Test(grid_full, a_leader_with_damaged_rows_hands_over)
{
    leader_damage();
    cr_expect_eq(read_once(STORE_RECORDS), 0);
    cr_expect_neq(grid_leader(&grid, part_of_writer()), (int)lower);
}

Test(grid_full, a_leader_with_damaged_rows_hands_its_subscribers_over)
{
    leader_damage();
    follow();
    world_run_for(grid.world, 2 * (uint64_t)SECOND_US);
    cr_expect_eq(followed, 50);
}

/* Messages between nodes take as long as a leader waits until it asks again whether it leads. */
Test(grid_full, a_slow_network_serves_reads_and_subscribers)
{
    writer_start("s", 5);
    writer_wait();
    for (unsigned i = 0; i < NODES * NODES; i++)
        net_link_set(grid.nodes[i / NODES].sim, grid.nodes[i % NODES].sim,
                     (struct net_link){.delay_us = 100000});
    world_run_for(grid.world, 10 * (uint64_t)SECOND_US);
    follow();
    cr_expect_eq(read_once(STORE_HEAD), 0);
    writer.until = 30;
    writer_send();
    writer_wait();
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(followed, 30);
    cr_expect_eq(follows_count, 1);
}

/* ---- a lost disk, in the writer's partition ---- */

static bool is_seeding(void *arg)
{
    (void)grid_replaced(&grid, higher); /* The operator asks. */
    struct part *part = grid_part(&grid, higher, part_of_writer());
    (void)arg;
    return part != NULL && gate_installing(part_gate(part));
}

static bool is_seeded(void *arg)
{
    struct part *part = grid_part(&grid, higher, part_of_writer());
    (void)arg;
    return part != NULL &&
           part_applied(part) >= part_applied(grid_part(&grid, lower, part_of_writer()));
}

/* It cannot give what it lacks itself: another node leads, and seeds the replica. */
Test(grid_full, a_leader_with_damaged_rows_lets_another_seed_a_replica)
{
    leader_damage();
    grid_replace(&grid, higher);
    cr_assert(world_run_until(grid.world, is_seeding, NULL, 2 * (uint64_t)SECOND_US));
    cr_expect(world_run_until(grid.world, is_seeded, NULL, 2 * (uint64_t)SECOND_US));
}

/* Node `lower` leads what belongs to another one, and begins to seed node `higher`. */
static unsigned seed_away_from_home(void)
{
    writer_start("s", 2500); /* More than a log keeps. */
    writer_wait();
    settle();
    world_run_for(grid.world, BALANCE_AGAIN_MS * 1000); /* It went home, and may go again. */
    unsigned home = part_of_writer() % NODES;
    lower = (home + 1) % NODES;
    higher = (home + 2) % NODES;
    cr_assert(world_run_until(grid.world, lower_leads, NULL, 10 * (uint64_t)SECOND_US));
    grid_replace(&grid, higher);
    cr_assert(world_run_until(grid.world, is_seeding, NULL, 2 * (uint64_t)SECOND_US));
    return home;
}

/* Another leader would begin anew: the partition goes to where it belongs after that. */
Test(grid_full, a_leader_stays_while_it_seeds_a_replica)
{
    unsigned home = seed_away_from_home();
    disk_stall(sim_node_disk(grid.nodes[higher].sim), 10 * (uint64_t)SECOND_US);
    world_run_for(grid.world, 9 * (uint64_t)SECOND_US);
    cr_expect_eq(grid_leader(&grid, part_of_writer()), (int)lower);
    world_run_for(grid.world, 20 * (uint64_t)SECOND_US);
    cr_expect(is_seeded(NULL));
    cr_expect_eq(grid_leader(&grid, part_of_writer()), (int)home);
}

Test(grid_full, a_leader_does_not_stay_for_a_replica_that_died)
{
    unsigned home = seed_away_from_home();
    grid_crash(&grid, higher, SIM_KILL);
    world_run_for(grid.world, 20 * (uint64_t)SECOND_US);
    cr_expect_eq(grid_leader(&grid, part_of_writer()), (int)home);
}

/* ---- a snapshot beside another fault ---- */

static bool all_home(void *arg)
{
    (void)arg;
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (grid_leader(&grid, p) != p % NODES) return false;
    return true;
}

static void write_to(part_t part, char kind, uint64_t count)
{
    char stream[16];
    name_in(part, kind, stream, sizeof(stream));
    writer_start(stream, count);
    writer.deadline_ms = 60000;
    writer_wait();
    cr_expect_eq(writer.errors_count, 0, "partition %u", (unsigned)part);
}

/* Only what changed since takes room: the whole partition would find none. */
Test(grid_full, nearly_full_disks_bring_one_up_to_date)
{
    for (unsigned i = 0; i < 16; i++)
        large_send(0, 2);
    grid_crash(&grid, 2, SIM_KILL);
    write_to(0, 'b', 2500);
    world_run_for(grid.world, SECOND_US);
    for (unsigned i = 0; i < 2; i++)
        disk_room(i, disk_used(sim_node_disk(grid.nodes[i].sim)) + 4 * MEMORY);
    grid_start(&grid, 2);
    settle();
}

static bool last_came(void *arg)
{
    const struct part *part = grid_part(&grid, 2, GRID_PARTS - 1);
    (void)arg;
    return part != NULL && part_applied(part) > 300;
}

/* Node 3 has nothing of three partitions, and lacks the end of the last one, over a slow line. That
 * snapshot would be too old if it had to wait until the others are copied. */
Test(grid_full, what_brings_one_up_to_date_waits_for_no_whole_copy)
{
    write_to(GRID_PARTS - 1, 'a', 20);
    settle();
    part_checkpoint(grid_part(&grid, 2, GRID_PARTS - 1));
    world_run_for(grid.world, SECOND_US);
    grid_crash(&grid, 2, SIM_KILL);
    write_to(GRID_PARTS - 1, 'b', 300);
    for (unsigned i = 0; i < 8 * (GRID_PARTS - 1); i++)
        large_put((part_t)(i % (GRID_PARTS - 1)), 2);
    for (unsigned i = 0; i < 2; i++)
        net_link_set(grid.nodes[i].sim, grid.nodes[2].sim, (struct net_link){.bytes_per_ms = 1000});
    grid_start(&grid, 2);
    cr_assert(world_run_until(grid.world, last_came, NULL, 20 * (uint64_t)SECOND_US));
    for (part_t p = 0; p < GRID_PARTS - 1; p++)
        cr_expect_lt(part_applied(grid_part(&grid, 2, p)), 10);
    settle();
}

/* Node 3 was away and needs snapshots: two of node 1, whose disk hangs now, and one of node 2. */
static void seed_beside_a_stall(void)
{
    static const struct wal_record vote = {.kind = WAL_VOTE, .part = 0, .term = 1};
    struct node_view view;
    cr_assert(world_run_until(grid.world, all_home, NULL, 60 * (uint64_t)SECOND_US));
    grid_crash(&grid, 2, SIM_KILL);
    for (part_t p = 0; p < GRID_PARTS; p++)
        write_to(p, 'b', 2500);
    for (part_t p = 0; p < GRID_PARTS; p++)
        part_checkpoint(grid_part(&grid, 0, p));
    world_run_for(grid.world, SECOND_US);
    disk_stall(sim_node_disk(grid.nodes[0].sim), 600 * (uint64_t)SECOND_US);
    node_view(grid.nodes[0].node, &view);
    (void)wal_append(view.wal, &vote); /* So that it notices. */
    grid_start(&grid, 2);
}

/* Nothing is written without node 3, which waits for what node 1 cannot give: node 2 leads then. */
Test(grid_full, a_stalled_leader_lets_another_seed_a_replica)
{
    seed_beside_a_stall();
    for (part_t p = 0; p < GRID_PARTS; p++)
        write_to(p, 'a', 10);
}

/* ---- files ---- */

static bool file_open;
static int file_err;
static void file_done(struct client_txn *req, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    (void)req;
    (void)outcome;
    (void)after_ms;
    file_err = err;
    file_open = false;
}

static bool file_over(void *arg)
{
    (void)arg;
    return !file_open;
}

/* Append one piece; its error. */
static int file_append(void)
{
    struct txn_record record = {.payload = slice_str("piece")};
    struct txn txn = {.stream = slice_str("f/1"), .records = &record, .records_count = 1};
    struct client_txn req = {.txn = &txn, .deadline_ms = 2000, .done = file_done};
    file_open = true;
    client_txn(grid.client, &req);
    cr_assert(world_run_until(grid.world, file_over, NULL, 10 * (uint64_t)SECOND_US));
    return file_err;
}

/* Room for so many more files of the log on each disk. */
static void spare(unsigned files_count)
{
    const uint64_t all_bytes = UINT64_MAX / 2;
    for (unsigned i = 0; i < NODES; i++) {
        struct env *env = sim_node_env(grid.nodes[i].sim);
        struct node_view view;
        uint64_t free_bytes = 0;
        node_view(grid.nodes[i].node, &view);
        disk_room(i, all_bytes);
        cr_assert_eq(env_disk_free(env, "/data", &free_bytes), 0);
        disk_room(i, all_bytes - free_bytes + files_count * view.config->wal_file_bytes);
    }
    world_run_for(grid.world, 2 * (uint64_t)SECOND_US);
}

Test(grid_full, files_are_refused_while_messages_go_on)
{
    writer_start("c/1", 20);
    writer_wait();
    cr_expect_eq(file_append(), 0);
    spare(NODE_SPARE_FILES);
    cr_expect_eq(file_append(), ERR_NO_SPACE);
    writer.until = 100;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
    for (unsigned i = 0; i < NODES; i++)
        cr_expect_not(node_low(i));
    spare(NODE_SPARE_FILES + 4);
    cr_expect_eq(file_append(), 0);
}
