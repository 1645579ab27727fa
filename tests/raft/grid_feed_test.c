/* tests/raft/grid_feed_test.c -- a feed gives every record of its partition, whatever fails.
 *
 * Method: two workers open the same feed of each partition of a real, simulated cluster; records
 * are written to many streams while nodes crash; the worker that holds the leases dies half way.
 * GRID_SEED chooses another run. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/grid.h"
#include "raft/client/restored.h"

enum { SECOND_US = 1000000, STREAMS = 12, WRITES = 600, WORKERS = 2 };

/* One worker's feed of one partition. */
struct work {
    struct client_feed *feed;
    bool held;
};
static struct grid grid;
static struct work works[WORKERS][GRID_PARTS];
static seq_t given[STREAMS]; /* The last of each stream, by whichever worker. */
static uint64_t given_count;

static void set_up(void)
{
    const char *seed = getenv("GRID_SEED");
    grid_set_up(&grid, seed == NULL ? 11 : strtoull(seed, NULL, 10), 3, 1024 * 1024);
}
static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_feed, .init = set_up, .fini = tear_down, .timeout = 120);

static void on_held(void *arg, bool held)
{
    struct work *work = arg;
    cr_assert_neq(work->held, held);
    work->held = held;
}

static void on_record(void *arg, struct slice stream, const struct record_view *record)
{
    char name[16] = {0};
    const struct work *work = arg;
    cr_assert(work->held);
    cr_assert_lt(stream.len, sizeof(name));
    memcpy(name, stream.data, stream.len);
    unsigned i = (unsigned)strtoul(name + 2, NULL, 10);
    cr_assert_lt(i, STREAMS);
    cr_assert_leq(record->seq, given[i] + 1, "%s: none is left out", name);
    if (record->seq == given[i] + 1) given[i]++;
    given_count++;
}

static void on_batch(void *arg)
{
    client_feed_done(((struct work *)arg)->feed);
}

static const struct feed_handlers handlers = {
    .held = on_held, .record = on_record, .batch = on_batch};

static void open_all(unsigned worker)
{
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct work *work = &works[worker][p];
        work->feed = client_feed_open(grid.client, slice_str("push"), p, &handlers, work);
    }
}

static void close_all(unsigned worker)
{
    for (part_t p = 0; p < GRID_PARTS; p++)
        client_feed_close(works[worker][p].feed);
}

static unsigned held_by(unsigned worker)
{
    unsigned count = 0;
    for (part_t p = 0; p < GRID_PARTS; p++)
        count += works[worker][p].held;
    return count;
}

/* ---- writing ---- */

static struct client_txn writes[WRITES];
static seq_t written[STREAMS];
static unsigned open_count;
static int64_t written_ms; /* The time of the last transaction. */

static void write_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert_eq(err, 0, "%s", err_name(err));
    cr_assert_eq(outcome->status, 0);
    written_ms = outcome->time_ms;
    open_count--;
}

static void write_one(unsigned i)
{
    char name[16], text[16];
    unsigned stream = i % STREAMS;
    snprintf(name, sizeof(name), "s/%u", stream);
    snprintf(text, sizeof(text), "%u", i);
    struct txn_record record = {.payload = slice_str(text)};
    struct txn txn = {.stream = slice_str(name),
                      .producer = slice_str("w"),
                      .n = ++written[stream],
                      .records = &record,
                      .records_count = 1};
    writes[i] = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = write_done};
    open_count++;
    client_txn(grid.client, &writes[i]);
}

static bool all_given(void *arg)
{
    (void)arg;
    for (unsigned i = 0; i < STREAMS; i++)
        if (given[i] < written[i]) return false;
    return open_count == 0;
}

static bool all_held(void *arg)
{
    return held_by(*(unsigned *)arg) == GRID_PARTS;
}

/* ---- tests ---- */

Test(grid_feed, what_was_and_what_comes_is_given_and_then_there_is_peace)
{
    for (unsigned i = 0; i < WRITES / 2; i++)
        write_one(i);
    world_run_for(grid.world, SECOND_US);
    open_all(0);
    cr_assert(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US));
    for (unsigned i = WRITES / 2; i < WRITES; i++)
        write_one(i);
    cr_assert(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US));
    world_run_for(grid.world, 2 * SECOND_US);
    uint64_t before = given_count;
    world_run_for(grid.world, 20 * SECOND_US);
    cr_expect_eq(given_count, before, "nothing is given when nothing happens");
    cr_expect_eq(held_by(0), GRID_PARTS);
    close_all(0);
}

Test(grid_feed, each_record_is_delivered_once_while_nothing_fails)
{
    open_all(0);
    for (unsigned i = 0; i < 6; i++) {
        write_one(i * STREAMS);
        cr_assert(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US));
    }
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect_eq(given_count, 6);
    close_all(0);
}

static struct work *unfinished;

static void hold_batch(void *arg)
{
    unfinished = arg;
}

Test(grid_feed, a_slow_batch_is_followed_by_the_next_without_a_pause)
{
    static const struct feed_handlers SLOW = {
        .held = on_held, .record = on_record, .batch = hold_batch};
    part_t part = client_partition_of(grid.client, slice_str("s/0"));
    struct work *work = &works[0][part];
    work->feed = client_feed_open(grid.client, slice_str("push"), part, &SLOW, work);
    write_one(0);
    cr_assert(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US));
    for (unsigned i = 1; i <= 5; i++) {
        write_one(i * STREAMS);
        world_run_for(grid.world, SECOND_US + i * SECOND_US / 10);
        client_feed_done(unfinished->feed);
        cr_assert(world_run_until(grid.world, all_given, NULL, SECOND_US / 10),
                  "record %u still waits", i);
    }
    client_feed_close(work->feed);
}

static void count_record(void *arg, struct slice stream, const struct record_view *record)
{
    (void)arg;
    (void)stream;
    (void)record;
    given_count++;
}

Test(grid_feed, nothing_is_repeated_when_hundreds_of_streams_change_at_once)
{
    static const struct feed_handlers COUNT = {.record = count_record, .batch = on_batch};
    struct work *work = &works[0][1];
    work->feed = client_feed_open(grid.client, slice_str("push"), 1, &COUNT, work);
    for (unsigned round = 1; round <= 3; round++) {
        for (unsigned i = 0, n = 0; i < WRITES; n++) {
            char name[16];
            snprintf(name, sizeof(name), "s/%u", n);
            if (client_partition_of(grid.client, slice_str(name)) != 1) continue;
            struct txn_record record = {.payload = slice_str("x")};
            struct txn txn = {.stream = slice_str(name), .records = &record, .records_count = 1};
            writes[i] = (struct client_txn){.txn = &txn, .done = write_done};
            open_count++;
            client_txn(grid.client, &writes[i++]);
        }
        world_run_for(grid.world, 10 * SECOND_US);
        cr_assert_eq(given_count, round * WRITES);
    }
    client_feed_close(work->feed);
}

Test(grid_feed, the_cursor_outlives_its_worker)
{
    for (unsigned i = 0; i < WRITES / 2; i++) {
        write_one(i);
        world_run_for(grid.world, 5000); /* Each at a time of its own. */
    }
    open_all(0);
    cr_assert(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US));
    world_run_for(grid.world, 5 * SECOND_US);
    close_all(0);
    uint64_t before = given_count;
    for (unsigned i = WRITES / 2; i < WRITES; i++)
        write_one(i);
    open_all(1);
    cr_assert(world_run_until(grid.world, all_given, NULL, 40 * SECOND_US));
    cr_expect_eq(held_by(1), GRID_PARTS);
    cr_expect_leq(given_count - before, WRITES / 2 + STREAMS * 2, "and what shares the moment");
    close_all(1);
}

/* Several entries can have the same time, and a scan can end between them. */
Test(grid_feed, a_later_record_with_the_time_of_the_cursor_is_given)
{
    struct client_txn skip = {.done = write_done};
    write_one(0);
    world_run_for(grid.world, SECOND_US);
    cr_assert_gt(written_ms, 0);
    const struct client_changed upto = {.part = client_partition_of(grid.client, slice_str("s/0")),
                                        .time_ms = written_ms - 1};
    open_count++;
    client_feed_skip(grid.client, slice_str("push"), &upto, &skip);
    world_run_for(grid.world, SECOND_US);
    open_all(0);
    cr_expect(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US), "it was skipped");
    close_all(0);
}

static index_t applied(void)
{
    index_t sum = 0;
    for (part_t p = 0; p < GRID_PARTS; p++)
        sum += part_applied(grid_part(&grid, (unsigned)grid_leader(&grid, p), p));
    return sum;
}

/* Leases cost an idle cluster nothing, however many wait for them. */
Test(grid_feed, where_nothing_happens_nothing_is_written)
{
    open_all(0);
    open_all(1);
    for (unsigned i = 0; i < STREAMS; i++)
        write_one(i);
    cr_assert(world_run_until(grid.world, all_given, NULL, 10 * SECOND_US));
    world_run_for(grid.world, 5 * SECOND_US);
    index_t before = applied();
    world_run_for(grid.world, 60 * SECOND_US);
    cr_expect_eq(applied(), before);
    close_all(0);
    close_all(1);
}

/* One lease holder at a time works; nothing is left out when it dies and nodes do. */
Test(grid_feed, nothing_is_left_out_when_workers_and_nodes_die)
{
    unsigned first = 0, second = 1;
    open_all(0);
    cr_assert(world_run_until(grid.world, all_held, &first, 20 * SECOND_US));
    open_all(1);
    for (unsigned i = 0; i < WRITES; i++) {
        write_one(i);
        world_run_for(grid.world, 20000);
        if (i % 60 == 30) grid_crash(&grid, (i / 60) % 3, SIM_KILL);
        if (i % 60 == 59)
            for (unsigned node = 0; node < 3; node++)
                grid_start(&grid, node);
        if (i == WRITES / 2) close_all(0);
    }
    for (unsigned node = 0; node < 3; node++)
        grid_start(&grid, node);
    cr_assert(world_run_until(grid.world, all_held, &second, 60 * SECOND_US));
    cr_assert(world_run_until(grid.world, all_given, NULL, 60 * SECOND_US));
    close_all(1);
}
