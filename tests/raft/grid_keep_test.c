/* tests/raft/grid_keep_test.c -- retention on a whole cluster: what readers, subscribers and nodes
 * that come back are told of a stream whose beginning is gone. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "raft/node/node_impl.h"
#include "raft/part/keep.h"
#include "tests/raft/grid_rig.h"

enum { RECORDS = 60, FIRST = 41 };

TestSuite(grid_keep, .timeout = 120);

/* ---- one request at a time ---- */

static struct {
    struct client_txn txn;
    struct client_query query;
    uint64_t version; /* After the last transaction. */
    int err;
    bool done;
} ask;

static bool answered(void *arg)
{
    (void)arg;
    return ask.done;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)txn;
    (void)after_ms;
    ask.err = err != 0 ? err : outcome->status;
    if (err == 0) ask.version = outcome->version;
    ask.done = true;
}

static int change(const struct txn *txn)
{
    ask.done = false;
    ask.txn = (struct client_txn){.txn = txn, .deadline_ms = 20000, .done = txn_done};
    client_txn(grid.client, &ask.txn);
    cr_assert(world_run_until(grid.world, answered, NULL, 30 * SECOND_US));
    return ask.err;
}

static int trim(const char *stream, seq_t first)
{
    return change(&(struct txn){.stream = slice_str(stream), .trim = first});
}

static void query_done(struct client_query *query, int err)
{
    (void)query;
    ask.err = err;
    ask.done = true;
}

/* The records from `from` on; buf_free ask.query.query.rows. */
static int read_from(const char *stream, seq_t from)
{
    ask.done = false;
    ask.query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                .stream = slice_str(stream),
                                                .from = from,
                                                .limit_count = 1000,
                                                .limit_bytes = 1 << 20},
                                      .deadline_ms = 20000,
                                      .done = query_done};
    client_query(grid.client, &ask.query);
    cr_assert(world_run_until(grid.world, answered, NULL, 30 * SECOND_US));
    return ask.err;
}

static void expect_first(const char *stream, seq_t first)
{
    cr_expect_eq(read_from(stream, 1), first > 1 ? ERR_RESET : 0);
    cr_expect_eq(ask.query.query.head.first, first, "a reader from before it hears where it is");
    buf_free(&ask.query.query.rows);
    cr_expect_eq(read_from(stream, 0), 0);
    cr_expect_eq(ask.query.query.rows_count, RECORDS + 1 - first);
    buf_free(&ask.query.query.rows);
}

/* ---- subscribers ---- */

struct follower {
    struct client_tail *tail;
    seq_t last;
    int ended;
    bool told; /* What stood before the first record. */
};

static void heard_record(void *arg, const struct record_view *record)
{
    ((struct follower *)arg)->last = record->seq;
}

static void heard_item(void *arg, const struct item_view *item)
{
    struct follower *follower = arg;
    follower->told |= slice_equal(item->key, slice_str(TXN_TRIMMED));
}

static void heard_end(void *arg, int err)
{
    ((struct follower *)arg)->ended = err;
}

static void follow(struct follower *follower, const char *stream, seq_t from)
{
    static const struct tail_handlers handlers = {
        .record = heard_record, .item = heard_item, .ended = heard_end};
    *follower = (struct follower){0};
    follower->tail = client_tail_open(grid.client, slice_str(stream), TAIL_ALL,
                                      (struct tail_position){from, 0}, false, &handlers, follower);
}

/* ---- tests ---- */

Test(grid_keep, the_first_record_is_the_same_after_a_change_of_leaders)
{
    struct follower old, late, fresh;
    grid_set_up(&grid, 1, 3, MEMORY);
    writer_start("s", RECORDS);
    writer_wait();
    follow(&old, "s", 0);
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(old.last, RECORDS);
    cr_assert_eq(trim("s", FIRST), 0);
    follow(&late, "s", 0);
    follow(&fresh, "s", FIRST - 1);
    world_run_for(grid.world, SECOND_US);
    cr_expect(old.ended == 0 && old.told, "who had all stays, and hears of it");
    cr_expect_eq(late.ended, ERR_RESET);
    cr_expect_eq(fresh.last, RECORDS);
    expect_first("s", FIRST);

    unsigned leader = leader_of(part_of_writer());
    grid_crash(&grid, leader, SIM_POWER);
    expect_first("s", FIRST);
    cr_assert_eq(trim("s", FIRST - 10), 0);
    expect_first("s", FIRST);
    cr_assert_eq(trim("s", FIRST + 10), 0);
    grid_start(&grid, leader);
    settle();
    expect_first("s", FIRST + 10);
    client_tail_close(old.tail);
    client_tail_close(late.tail);
    client_tail_close(fresh.tail);
    grid_tear_down(&grid);
}

/* ---- policies ---- */

static void set_policy(const char *stream, const char *key, const char *value)
{
    struct txn_set set = {.key = slice_str(key), .value = slice_str(value)};
    if (value[0] == '\0') set.flags = TXN_SET_DROP;
    cr_assert_eq(change(&(struct txn){.stream = slice_str(stream), .sets = &set, .sets_count = 1}),
                 0);
}

static void append(const char *stream, size_t bytes)
{
    static const uint8_t noise[2048];
    struct txn_record record = {.payload = {noise, bytes}};
    cr_assert_eq(
        change(&(struct txn){.stream = slice_str(stream), .records = &record, .records_count = 1}),
        0);
}

struct kept {
    seq_t first, last;
    uint64_t bytes, first_bytes; /* Of all records; of the first. */
    int64_t first_ms, last_ms;
};

static struct kept kept_of(const char *stream)
{
    cr_assert_eq(read_from(stream, 0), 0);
    struct store_query *query = &ask.query.query;
    struct kept kept = {.first = query->head.first, .last = query->head.last};
    struct reader r = reader_of(buf_bytes(&query->rows));
    kept.bytes = query->rows.len;
    while (reader_left(&r) > 0) {
        struct record_view record;
        record_decode(&r, &record);
        if (record.seq == kept.first) kept.first_bytes = query->rows.len - reader_left(&r);
        if (record.seq == kept.first) kept.first_ms = record.time_ms;
        kept.last_ms = record.time_ms;
    }
    buf_free(&query->rows);
    return kept;
}

enum { KEEP = 20000, LONGEST = 2000 };

/* What is left is enough, and little more: whatever the records are like, who leads, and whether
 * anything is still written. */
Test(grid_keep, the_last_bytes_stay_and_little_more)
{
    grid_set_up(&grid, 3, 3, MEMORY);
    append("s", 1);
    set_policy("s", KEEP_BYTES, "20000");
    for (unsigned round = 0; round < 4; round++) {
        for (unsigned i = 0; i < 60; i++)
            append("s", world_random(grid.world) % LONGEST);
        world_run_for(grid.world, 12 * SECOND_US);
        struct kept kept = kept_of("s");
        cr_expect_gt(kept.first, 1);
        cr_expect_geq(kept.bytes, KEEP);
        cr_expect_leq(kept.bytes, KEEP + KEEP / 16 + 2 * (LONGEST + 100));
        unsigned leader = leader_of(partition_of(slice_str("s"), GRID_PARTS));
        grid_crash(&grid, leader, SIM_POWER);
        world_run_for(grid.world, 2 * SECOND_US);
        grid_start(&grid, leader);
        settle();
    }
    grid_tear_down(&grid);
}

/* Also of a stream where nothing happens any more, and of which the leader knows by the walk alone:
 * all nodes were started since its policy was set. */
Test(grid_keep, what_is_too_old_goes)
{
    grid_set_up(&grid, 4, 3, MEMORY);
    for (unsigned i = 0; i < 20; i++) {
        append("s", 100);
        world_run_for(grid.world, SECOND_US);
    }
    set_policy("s", KEEP_MS, "10000");
    world_run_for(grid.world, SECOND_US);
    struct kept kept = kept_of("s");
    cr_expect(kept.first > 5 && kept.first < 20, "%llu", (unsigned long long)kept.first);
    for (unsigned i = 0; i < 3; i++)
        part_checkpoint(grid_part(&grid, i, partition_of(slice_str("s"), GRID_PARTS)));
    world_run_for(grid.world, SECOND_US);
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    world_run_for(grid.world, 100 * SECOND_US); /* The next walk. */
    kept = kept_of("s");
    cr_expect_eq(kept.first, kept.last + 1);

    set_policy("s", KEEP_MS, "");
    append("s", 100);
    world_run_for(grid.world, 100 * SECOND_US);
    kept = kept_of("s");
    cr_expect_eq(kept.first, kept.last, "without a policy all stays");
    grid_tear_down(&grid);
}

/* A name of the partition of "s": prefix, and the nth number that makes one. */
static const char *beside_s(const char *prefix, unsigned nth)
{
    static char name[32];
    for (unsigned number = 0;; number++) {
        snprintf(name, sizeof(name), "%s%u", prefix, number);
        if (partition_of(slice_str(name), GRID_PARTS) == partition_of(slice_str("s"), GRID_PARTS) &&
            nth-- == 0)
            return name;
    }
}

enum { RULED = 70 }; /* More than a page of a sweep. */

static unsigned emptied_count(const char *prefix)
{
    unsigned count = 0;
    for (unsigned i = 0; i < RULED; i++) {
        struct kept kept = kept_of(beside_s(prefix, i));
        count += kept.first > kept.last;
    }
    return count;
}

static void append_to_all(const char *prefix)
{
    for (unsigned i = 0; i < RULED; i++)
        append(beside_s(prefix, i), 10);
}

Test(grid_keep, a_rule_holds_for_the_streams_of_its_prefix_that_have_no_policy)
{
    grid_set_up(&grid, 7, 3, MEMORY);
    append_to_all("a/");
    append_to_all("b/");
    append_to_all("c/");
    set_policy(beside_s("a/", 3), KEEP_MS, "0");
    set_policy(beside_s("a/", 4), KEEP_MS, "86400000");
    world_run_for(grid.world, 3 * SECOND_US);
    set_policy("s", KEEP_RULE "a/", "2000");
    set_policy("s", KEEP_RULE "c/", "2000");
    world_run_for(grid.world, 20 * SECOND_US);
    cr_expect_eq(emptied_count("a/"), RULED - 2);
    cr_expect_eq(emptied_count("b/"), 0);
    cr_expect_eq(emptied_count("c/"), RULED);

    set_policy("s", KEEP_RULE "c/", "");
    set_policy("s", KEEP_RULE "a/", "");
    set_policy("s", KEEP_RULE "b/", "2000");
    world_run_for(grid.world, SECOND_US);
    set_policy("s", KEEP_RULE "b/", "");
    world_run_for(grid.world, 20 * SECOND_US);
    unsigned emptied = emptied_count("b/");
    cr_expect(emptied > 0 && emptied < RULED, "a sweep ends with its rule: %u", emptied);

    set_policy("s", KEEP_RULE "c/", "2000");
    world_run_for(grid.world, 10 * SECOND_US);
    append_to_all("c/");
    for (unsigned i = 0; i < 3; i++)
        part_checkpoint(grid_part(&grid, i, partition_of(slice_str("s"), GRID_PARTS)));
    world_run_for(grid.world, SECOND_US);
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    world_run_for(grid.world, 100 * SECOND_US);
    cr_expect_eq(emptied_count("c/"), RULED, "nodes that start find the rules by the walk");
    grid_tear_down(&grid);
}

/* The version of the stream that trimmed it last; 0: none did. */
static uint64_t trimmed_by(const char *stream)
{
    struct item_view item = {0};
    ask.done = false;
    ask.query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                .stream = slice_str(stream),
                                                .prefix = slice_str(TXN_TRIMMED),
                                                .limit_count = 1},
                                      .done = query_done};
    client_query(grid.client, &ask.query);
    cr_assert(world_run_until(grid.world, answered, NULL, 30 * SECOND_US));
    struct reader r = reader_of(buf_bytes(&ask.query.query.rows));
    if (reader_left(&r) > 0) item_decode(&r, &item);
    buf_free(&ask.query.query.rows);
    return item.version;
}

/* The leader may just be about to trim by a policy that is being changed: then it does not. */
Test(grid_keep, nothing_goes_once_a_policy_was_dropped)
{
    grid_set_up(&grid, 5, 3, MEMORY);
    for (unsigned round = 0; round < 400; round++) {
        append("s", 100);
        set_policy("s", KEEP_BYTES, "1");
        world_run_for(grid.world, world_random(grid.world) % (50 * 1000));
        set_policy("s", KEEP_BYTES, "");
        uint64_t dropped = ask.version;
        world_run_for(grid.world, 20 * 1000);
        cr_assert_lt(trimmed_by("s"), dropped);
    }
    grid_tear_down(&grid);
}

/* Entries have the time of a majority's clocks, which may be wrong for half a minute. */
Test(grid_keep, nothing_goes_because_clocks_were_wrong)
{
    int64_t ahead_ms = (int64_t)20 * 24 * 3600 * 1000; /* Not enough to be doubted. */
    grid_set_up(&grid, 6, 3, MEMORY);
    append("s", 100);
    set_policy("s", KEEP_MS, "86400000");
    world_run_for(grid.world, SECOND_US);
    for (unsigned i = 0; i < 3; i++)
        sim_node_wall_shift(grid.nodes[i].sim, ahead_ms);
    for (unsigned i = 0; i < 30; i++) {
        append("s", 100);
        world_run_for(grid.world, SECOND_US);
    }
    struct kept kept = kept_of("s");
    cr_expect_eq(kept.first, 1);
    cr_expect_geq(kept.last_ms - kept.first_ms, ahead_ms, "the time of entries followed");
    grid_tear_down(&grid);
}

/* ---- wrong clocks at the start ---- */

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS };

/* All nodes are off while their clocks move by this much. Returns after the leader's next walk. */
static void restart_later(int64_t shift_ms)
{
    for (unsigned i = 0; i < grid.nodes_count; i++) {
        grid_crash(&grid, i, SIM_POWER);
        sim_node_wall_shift(grid.nodes[i].sim, shift_ms);
    }
    for (unsigned i = 0; i < grid.nodes_count; i++)
        grid_start(&grid, i);
    world_run_for(grid.world, 5 * SECOND_US);
    append("s", 100);
    world_run_for(grid.world, 100 * SECOND_US);
}

static void set_up_with_a_week_of_retention(unsigned nodes_count)
{
    grid_set_up(&grid, 8, nodes_count, MEMORY);
    append("s", 100);
    set_policy("s", KEEP_MS, "604800000");
    world_run_for(grid.world, 5 * SECOND_US);
}

Test(grid_keep, boots_with_a_wrong_year_delete_nothing)
{
    for (unsigned nodes_count = 1; nodes_count <= 3; nodes_count += 2) {
        set_up_with_a_week_of_retention(nodes_count);
        restart_later((int64_t)365 * DAY_MS);
        restart_later(0);
        restart_later((int64_t)-365 * DAY_MS);
        cr_expect_eq(kept_of("s").first, 1, "expired early on %u nodes", nodes_count);
        grid_tear_down(&grid);
    }
}

/* Returns after the leader's next walk. */
static void pass_hours(unsigned hours)
{
    for (unsigned hour = 0; hour < hours; hour++) {
        for (unsigned i = 0; i < grid.nodes_count; i++)
            sim_node_slept(grid.nodes[i].sim, HOUR_MS);
        world_run_for(grid.world, 2 * SECOND_US);
    }
    world_run_for(grid.world, 100 * SECOND_US);
}

static int64_t last_record_ahead_ms(void)
{
    return kept_of("s").last_ms - env_wall_ms(sim_node_env(grid.nodes[0].sim));
}

Test(grid_keep, a_start_in_the_next_year_neither_dates_nor_keeps_later_records)
{
    for (unsigned nodes_count = 1; nodes_count <= 3; nodes_count += 2) {
        set_up_with_a_week_of_retention(nodes_count);
        restart_later((int64_t)365 * DAY_MS);
        restart_later((int64_t)-365 * DAY_MS);
        cr_expect_lt(llabs(last_record_ahead_ms()), 3 * 60 * 1000);
        pass_hours(7 * 24 - 1);
        cr_expect_eq(kept_of("s").first, 1);
        pass_hours(2);
        cr_expect_eq(kept_of("s").first, 4, "all three records have expired");
        grid_tear_down(&grid);
    }
}

/* Without NTP, the second record is dated two months back. The node that leads when it would expire
 * must know better, also after a restart. */
Test(grid_keep, a_record_from_after_a_long_downtime_does_not_expire_early)
{
    set_up_with_a_week_of_retention(3);
    restart_later((int64_t)60 * DAY_MS);
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    settle();
    grid_crash(&grid, leader_of(partition_of(slice_str("s"), GRID_PARTS)), SIM_POWER);
    pass_hours(7 * 24 - 1);
    cr_expect_eq(kept_of("s").first, 2);
    append("s", 100);
    cr_expect_gt(last_record_ahead_ms(), -1000, "the clocks are believed by now");
    pass_hours(3 * 24 + 2); /* The period of doubt lasted three days. */
    cr_expect_gt(kept_of("s").first, 2);
    grid_tear_down(&grid);
}

Test(grid_keep, a_second_long_downtime_does_not_expire_the_records_of_the_first_early)
{
    set_up_with_a_week_of_retention(1);
    set_policy("s", KEEP_MS, "7776000000"); /* 90 days. */
    restart_later((int64_t)60 * DAY_MS);
    pass_hours(6 * 24);
    append("s", 100);
    restart_later((int64_t)30 * DAY_MS);
    pass_hours(5 * 24);
    cr_expect_eq(kept_of("s").first, 2, "the second record is only 41 days old");
    grid_tear_down(&grid);
}

static bool always_confirms(int64_t wall_ms)
{
    (void)wall_ms;
    return true;
}

Test(grid_keep, a_jump_that_ntp_confirms_is_followed)
{
    set_up_with_a_week_of_retention(1);
    grid.nodes[0].node->config.ntp_confirms = always_confirms;
    sim_node_wall_shift(grid.nodes[0].sim, (int64_t)60 * DAY_MS);
    for (unsigned i = 0; i < 30; i++) {
        world_run_for(grid.world, SECOND_US);
        append("s", 100);
    }
    cr_expect_gt(last_record_ahead_ms(), -1000);
    grid_tear_down(&grid);
}

Test(grid_keep, a_node_that_was_off_for_a_month_catches_up)
{
    set_up_with_a_week_of_retention(1);
    restart_later((int64_t)30 * DAY_MS);
    cr_expect_eq(kept_of("s").first, 1);
    pass_hours(5 * 24);
    cr_expect_eq(kept_of("s").first, 2, "the old record has expired, and the new one has not");
    grid_tear_down(&grid);
}

Test(grid_keep, a_hold_suspends_every_policy_until_it_is_lifted)
{
    grid_set_up(&grid, 9, 3, MEMORY);
    for (unsigned i = 0; i < 10; i++)
        append("s", 100);
    set_policy("s", KEEP_HOLD, "1");
    set_policy("s", KEEP_MS, "1000");
    set_policy("s", KEEP_BYTES, "1");
    world_run_for(grid.world, 100 * SECOND_US);
    cr_expect_eq(kept_of("s").first, 1);
    set_policy("s", KEEP_HOLD, "");
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect_eq(kept_of("s").first, 11);
    grid_tear_down(&grid);
}

Test(grid_keep, size_limits_apply_while_expiry_is_paused)
{
    grid_set_up(&grid, 10, 1, MEMORY);
    for (unsigned i = 0; i < 10; i++)
        append("s", 100);
    grid.nodes[0].node->member.clock.trusted = (struct trusted_time){0}; /* As after a restore. */
    world_run_for(grid.world, 5 * SECOND_US);
    set_policy("s", KEEP_MS, "1000");
    set_policy("s", KEEP_BYTES, "1");
    world_run_for(grid.world, 20 * SECOND_US);
    cr_expect_eq(kept_of("s").first, 10, "the last record is too old, but within the size limit");
    grid_tear_down(&grid);
}
