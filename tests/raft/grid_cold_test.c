/* tests/raft/grid_cold_test.c -- cold history on a whole cluster, with a simulated bucket. */
#include <criterion/criterion.h>
#include <jansson.h>
#include <stdio.h>

#include "log/base/bytes.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "log/cold/object.h"
#include "raft/cold/scrub.h"
#include "raft/node/status.h"
#include "raft/part/keep.h"
#include "tests/raft/grid_rig.h"

enum { RECORDS = 210, COLD = 192, HOUR_MS = 3600 * 1000 };
#define CHAT "g/1"

TestSuite(grid_cold, .timeout = 120);

/* ---- synchronous requests ---- */

struct request {
    struct client_txn txn;
    struct client_query query;
    int err;
    bool done;
};
static struct request ask;
static struct store_query *const answer = &ask.query.query;

static bool is_true(void *arg)
{
    return *(bool *)arg;
}

static int await(struct request *request)
{
    cr_assert(world_run_until(grid.world, is_true, &request->done, 30 * SECOND_US));
    return request->err;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)txn, (void)after_ms;
    ask.err = err != 0 ? err : outcome->status;
    ask.done = true;
}

static int change(struct txn txn)
{
    ask.done = false;
    ask.txn = (struct client_txn){.txn = &txn, .deadline_ms = 20000, .done = txn_done};
    client_txn(grid.client, &ask.txn);
    return await(&ask);
}

static void query_done(struct client_query *query, int err)
{
    struct request *request = CONTAINER_OF(query, struct request, query);
    request->err = err;
    request->done = true;
}

static void query_start(struct request *request, struct store_query query)
{
    buf_free(&request->query.query.rows);
    if (query.stream.len == 0) query.stream = slice_str(CHAT);
    if (query.limit_count == 0) query.limit_count = 1000;
    query.limit_bytes = 1 << 20;
    request->done = false;
    request->query =
        (struct client_query){.query = query, .deadline_ms = 20000, .done = query_done};
    client_query(grid.client, &request->query);
}

static int query(struct store_query query)
{
    query_start(&ask, query);
    return await(&ask);
}

/* Run the cluster until `condition` is true. Fails the test after `seconds` of virtual time. */
#define EVENTUALLY(seconds, condition)                                   \
    for (unsigned waited = 0; !(condition); waited++) {                  \
        cr_assert_lt(waited, 5u * (seconds), "never true: " #condition); \
        world_run_for(grid.world, SECOND_US / 5);                        \
    }

/* ---- streams ---- */

/* Each payload is a hash of its seq, so it is incompressible and can be recomputed for checking. */
static size_t payload_bytes = 24;

static struct slice payload_of(seq_t seq, struct buf *out)
{
    for (out->len = 0; out->len < payload_bytes;)
        buf_u64(out, hash64((struct slice){(uint64_t[]){seq, out->len}, 16}));
    return buf_bytes(out);
}

static void append(const char *stream, seq_t from, seq_t to)
{
    struct txn_record records[30];
    struct buf payloads[ARRAY_COUNT(records)] = {0};
    size_t batch = payload_bytes > 8000 ? 1 : ARRAY_COUNT(records);
    while (from <= to) {
        unsigned count = 0;
        for (; count < batch && from <= to; count++)
            records[count] = (struct txn_record){.payload = payload_of(from++, &payloads[count])};
        struct txn txn = {.stream = slice_str(stream), .records = records, .records_count = count};
        cr_assert_eq(change(txn), 0);
    }
    for (size_t i = 0; i < ARRAY_COUNT(payloads); i++)
        buf_free(&payloads[i]);
}

/* Check that all records up to seq `last` are readable and intact, except that record `erased` has
 * no payload. */
static void expect_history(const char *stream, seq_t last, seq_t erased)
{
    struct buf want = {0};
    for (seq_t seq = 1; seq <= last;) {
        cr_assert_eq(
            query((struct store_query){
                .kind = STORE_RECORDS, .stream = slice_str(stream), .from = seq, .to = last}),
            0);
        cr_assert_gt(answer->rows_count, 0);
        for (struct reader r = reader_of(buf_bytes(&answer->rows)); reader_left(&r) > 0; seq++) {
            struct record_view record;
            record_decode(&r, &record);
            cr_assert_eq(record.seq, seq);
            cr_assert(seq == erased ? record.payload.len == 0
                                    : slice_equal(record.payload, payload_of(seq, &want)));
        }
    }
    buf_free(&want);
}

static void attribute_set(const char *stream, const char *key, struct slice value)
{
    struct txn_set set = {
        .key = slice_str(key), .value = value, .flags = value.data == NULL ? TXN_SET_DROP : 0};
    cr_assert_eq(change((struct txn){.stream = slice_str(stream), .sets = &set, .sets_count = 1}),
                 0);
}

static part_t part_of(const char *stream)
{
    return partition_of(slice_str(stream), GRID_PARTS);
}

/* Set the cold history rule for the "g/" streams in every partition. Records move to the bucket
 * once they are `value` ms old. Three values are special: "0" stops moving records, KEEP_HOT_RECALL
 * brings them back, and NULL removes the rule. */
static void rule(const char *value)
{
    char stream[16];
    for (part_t part = 0, n = 0; part < GRID_PARTS; n++) {
        snprintf(stream, sizeof(stream), "rules/%u", n);
        if (part_of(stream) != part) continue;
        attribute_set(stream, KEEP_HOT "g/", value == NULL ? (struct slice){0} : slice_str(value));
        part++;
    }
}

static seq_t cold_of(const char *stream)
{
    cr_assert_eq(query((struct store_query){.kind = STORE_PIECES, .stream = slice_str(stream)}), 0);
    return answer->number;
}

static struct cold_piece piece_of(seq_t seq)
{
    struct cold_piece piece;
    cr_assert_eq(query((struct store_query){.kind = STORE_PIECES, .from = seq, .limit_count = 1}),
                 0);
    cr_assert(cold_piece_get(buf_bytes(&answer->rows), &piece));
    return piece;
}

static void erase(seq_t seq)
{
    cr_assert_eq(change((struct txn){.stream = slice_str(CHAT), .erases = &seq, .erases_count = 1}),
                 0);
}

/* ---- the cluster ---- */

static void set_up_with(bool has_bucket)
{
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = 1,
                                                   .nodes_count = 3,
                                                   .memory_bytes = MEMORY,
                                                   .has_bucket = has_bucket});
    append(CHAT, 1, RECORDS);
}

static void set_up_cold(void)
{
    set_up_with(true);
    rule("1");
    EVENTUALLY(5, cold_of(CHAT) == COLD);
}

static void tear_down(void)
{
    settle();
    buf_free(&answer->rows);
    grid_tear_down(&grid);
}

static unsigned leader(void)
{
    EVENTUALLY(20, grid_leader(&grid, part_of(CHAT)) >= 0);
    return leader_of(part_of(CHAT));
}

static void restart(unsigned node)
{
    grid_crash(&grid, node, SIM_POWER);
    grid_start(&grid, node);
}

/* A field of the node's "cold" status, as JSON text. Valid until the next call. */
static const char *status(unsigned node, const char *field)
{
    static char text[1024];
    struct node_view view;
    struct buf all = {0};
    node_view(grid.nodes[node].node, &view);
    status_json(&view, &all);
    json_t *json = json_loadb((const char *)all.data, all.len, 0, NULL);
    size_t len = json_dumpb(json_object_get(json_object_get(json, "cold"), field), text,
                            sizeof(text) - 1, JSON_ENCODE_ANY);
    cr_assert(len > 0 && len < sizeof(text), "%s", field);
    text[len] = '\0';
    json_decref(json);
    buf_free(&all);
    return text;
}

static bool status_contains(unsigned node, const char *field, const char *part)
{
    return strstr(status(node, field), part) != NULL;
}

static bool is_zero(unsigned node, const char *field)
{
    return strcmp(status(node, field), "0") == 0;
}

static bool idle(void)
{
    return status_contains(0, "sweeping", "false") && status_contains(1, "sweeping", "false") &&
           status_contains(2, "sweeping", "false");
}

static void hours_pass(unsigned hours)
{
    for (unsigned node = 0; node < grid.nodes_count; node++)
        sim_node_slept(grid.nodes[node].sim, (uint64_t)hours * HOUR_MS);
    world_run_for(grid.world, SECOND_US);
}

/* ---- moving records to the bucket ---- */

Test(grid_cold, old_pieces_of_the_streams_of_a_rule_move_and_can_be_recalled)
{
    set_up_with(true);
    append("u/1", 1, RECORDS);
    hours_pass(2);
    append(CHAT, RECORDS + 1, 400);
    rule("3600000");
    EVENTUALLY(5, idle());
    cr_expect_eq(cold_of(CHAT), COLD, "the piece with the first young record stays");
    cr_expect_eq(cold_of("u/1"), 0);
    cr_expect_not(is_zero(leader(), "moved_bytes"));
    expect_history(CHAT, 400, 0);
    hours_pass(2);
    EVENTUALLY(5, cold_of(CHAT) == 384);

    rule(KEEP_HOT_RECALL);
    EVENTUALLY(5, idle());
    cr_expect_eq(cold_of(CHAT), 0);
    grid.bucket.faults.refuses = true;
    expect_history(CHAT, 400, 0);
    tear_down();
}

Test(grid_cold, imported_records_are_as_old_as_their_original_times)
{
    struct buf times = {0};
    set_up_with(true);
    keep_time_put(&times, &(struct keep_time){0}, (struct keep_time){150, 1000});
    attribute_set(CHAT, KEEP_TIMES, buf_bytes(&times));
    rule("3600000");
    EVENTUALLY(5, idle());
    cr_expect_eq(cold_of(CHAT), 128);
    buf_free(&times);
    tear_down();
}

/* With the small memory limit of these nodes, an object holds about 64 KiB, so the large stream
 * needs several objects. */
Test(grid_cold, streams_share_objects_and_continue_across_them)
{
    char stream[16];
    set_up_with(true);
    for (unsigned i = 10; i < 30; i++) {
        snprintf(stream, sizeof(stream), "g/%u", i);
        append(stream, 1, 80);
    }
    rule("1");
    EVENTUALLY(5, idle());
    cr_expect_leq(grid.bucket.counts.puts, GRID_PARTS);
    payload_bytes = 600;
    append("g/large", 1, 470);
    EVENTUALLY(20, cold_of("g/large") == 448);
    cr_expect_geq(grid.bucket.versions_count, GRID_PARTS + 3);
    for (size_t i = 0; i < grid.bucket.versions_count; i++)
        cr_expect_lt(grid.bucket.versions[i].bytes.len, MEMORY / 16 + 64 * 700);
    expect_history("g/large", 470, 0);
    tear_down();
}

Test(grid_cold, clients_cannot_move_records)
{
    struct buf forged = {0};
    set_up_cold();
    struct cold_piece piece = piece_of(1);
    piece.key[0] ^= 1;
    cold_piece_encode(&piece, &forged);
    cr_expect_eq(
        change((struct txn){
            .stream = slice_str(CHAT), .cold_kind = TXN_COLD_PIECE, .cold = buf_bytes(&forged)}),
        ERR_PERM);
    buf_free(&forged);
    tear_down();
}

/* ---- failures while moving ---- */

Test(grid_cold, an_object_that_the_bucket_altered_is_not_committed)
{
    set_up_with(true);
    grid.bucket.faults.altered_put_percent = 100;
    rule("1");
    EVENTUALLY(5, status_contains(leader(), "error", "different bytes"));
    cr_expect_eq(cold_of(CHAT), 0);
    grid.bucket.faults.altered_put_percent = 0;
    EVENTUALLY(10, cold_of(CHAT) == COLD);
    cr_expect(status_contains(leader(), "error", "null"));
    expect_history(CHAT, RECORDS, 0);
    tear_down();
}

Test(grid_cold, a_new_leader_takes_over_a_move_whose_upload_was_never_answered)
{
    set_up_with(true);
    grid.bucket.faults.lost_percent = 100;
    rule("1");
    EVENTUALLY(5, grid.bucket.counts.puts > 0);
    unsigned old = leader();
    grid_crash(&grid, old, SIM_POWER);
    grid.bucket.faults.lost_percent = 0;
    EVENTUALLY(20, cold_of(CHAT) == COLD);
    grid_start(&grid, old);
    expect_history(CHAT, RECORDS, 0);
    tear_down();
}

Test(grid_cold, a_hung_upload_and_a_hung_read_do_not_delay_a_stop)
{
    static struct request read;
    set_up_cold();
    grid.bucket.faults.hangs = true;
    append(CHAT, RECORDS + 1, 300);
    rule("2");
    EVENTUALLY(5, grid.bucket.counts.puts > 1);
    query_start(&read, (struct store_query){.kind = STORE_RECORDS});
    world_run_for(grid.world, SECOND_US / 10);
    unsigned old = leader();
    grid_stop(&grid, old);
    EVENTUALLY(1, grid.nodes[old].node == NULL);
    cr_expect_eq(await(&read), ERR_COLD);
    grid_start(&grid, old);
    tear_down();
}

/* Drain the leader's node while its upload to the bucket hangs. This deletes its replica, and
 * another node builds a new one from a snapshot. The records must still move to cold history once
 * the bucket responds again. */
Test(grid_cold, a_move_continues_when_its_replica_goes_to_another_node)
{
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = 1,
                                                   .nodes_count = 4,
                                                   .memory_bytes = MEMORY,
                                                   .has_bucket = true});
    grid_place(&grid, RESIZE_REPLICAS, 0, 3);
    EVENTUALLY(60, grid_resized(&grid));
    append(CHAT, 1, RECORDS);
    rule("1");
    EVENTUALLY(5, cold_of(CHAT) == COLD);
    append(CHAT, RECORDS + 1, 400);
    grid.bucket.faults.hangs = true;
    uint64_t puts = grid.bucket.counts.puts;
    EVENTUALLY(15, grid.bucket.counts.puts > puts);
    grid_place(&grid, RESIZE_DRAIN, 1u << leader(), 3);
    EVENTUALLY(60, grid_resized(&grid));
    grid.bucket.faults.hangs = false;
    EVENTUALLY(30, cold_of(CHAT) == 384);
    expect_history(CHAT, 400, 0);
    tear_down();
}

/* The nodes write a checkpoint before they restart, so they do not replay the entry that set the
 * cold history rule. They must read the rule from their runs. */
Test(grid_cold, a_rule_is_followed_after_all_nodes_restart)
{
    set_up_with(false);
    rule("1");
    EVENTUALLY(5, status_contains(leader(), "error", "cold-bucket is not set"));
    settle();
    for (unsigned node = 0; node < 3; node++)
        part_checkpoint(grid_part(&grid, node, part_of(CHAT)));
    world_run_for(grid.world, SECOND_US);
    grid.has_bucket = true;
    for (unsigned node = 0; node < 3; node++)
        restart(node);
    EVENTUALLY(5, cold_of(CHAT) == COLD);
    tear_down();
}

Test(grid_cold, a_leader_with_a_different_bucket_moves_nothing_and_says_why)
{
    struct sim_bucket other;
    set_up_with(true);
    EVENTUALLY(60, grid_balanced(&grid));
    unsigned odd = leader();
    sim_bucket_init(&other, grid.world, 2);
    grid.nodes[odd].own_bucket = &other.bucket;
    restart(odd);
    EVENTUALLY(60, grid_balanced(&grid));
    rule("1");
    EVENTUALLY(10, status_contains(odd, "error", "does not find this node's objects"));
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_eq(cold_of(CHAT), 0);
    cr_expect_eq(other.counts.puts, 1, "it does not fill its bucket with retries");
    grid_stop(&grid, odd);
    EVENTUALLY(10, cold_of(CHAT) == COLD);
    grid.nodes[odd].own_bucket = NULL;
    EVENTUALLY(5, grid.nodes[odd].node == NULL);
    grid_start(&grid, odd);
    tear_down();
    sim_bucket_close(&other);
}

static void group_restart(const struct replicas *row, struct cold_bucket *bucket)
{
    for (unsigned i = 0; i < row->count; i++) {
        grid.nodes[row->at[i].node - 1].own_bucket = bucket;
        restart(row->at[i].node - 1u);
    }
    /* Wait for the client to reconnect. */
    cr_assert_eq(query((struct store_query){.kind = STORE_PIECES}), 0);
}

Test(grid_cold, a_node_group_with_a_different_bucket_moves_nothing_and_says_why)
{
    struct sim_bucket other;
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = 1,
                                                   .nodes_count = 9,
                                                   .memory_bytes = MEMORY,
                                                   .has_bucket = true});
    append(CHAT, 1, RECORDS);
    struct replicas row = grid_map(&grid)->placement.parts[part_of(CHAT)];
    sim_bucket_init(&other, grid.world, 2);
    group_restart(&row, &other.bucket);
    rule("1");
    EVENTUALLY(10, status_contains(leader(), "error", "no node of another group"));
    cr_expect_eq(cold_of(CHAT), 0);
    group_restart(&row, NULL);
    EVENTUALLY(10, cold_of(CHAT) == COLD);
    tear_down();
    sim_bucket_close(&other);
}

Test(grid_cold, history_moves_while_all_other_groups_are_drained_and_off)
{
    grid_set_up_with(&grid, &(struct grid_options){.level = LEVEL_MAX,
                                                   .seed = 1,
                                                   .nodes_count = 9,
                                                   .memory_bytes = MEMORY,
                                                   .has_bucket = true});
    const struct replicas *row = &grid_map(&grid)->placement.parts[0];
    nodes_t others = grid_members(&grid);
    for (unsigned i = 0; i < row->count; i++)
        others &= ~nodes_one(row->at[i].node - 1u);
    grid_place(&grid, RESIZE_DRAIN, others, 3);
    EVENTUALLY(60, grid_resized(&grid));
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (others & nodes_one(i)) grid_crash(&grid, i, SIM_KILL);
    append(CHAT, 1, RECORDS);
    rule("1");
    EVENTUALLY(10, cold_of(CHAT) == COLD);
    for (unsigned i = 0; i < grid.nodes_count; i++)
        if (others & nodes_one(i)) grid_start(&grid, i);
    tear_down();
}

Test(grid_cold, a_move_that_cannot_commit_on_full_disks_says_so_and_finishes_later)
{
    static const uint8_t zeros[4096];
    struct txn_record record = {.payload = {zeros, sizeof(zeros)}};
    struct txn filler = {.stream = slice_str(CHAT), .records = &record, .records_count = 1};
    set_up_with(true);
    EVENTUALLY(60, grid_balanced(&grid));
    grid.bucket.faults.refuses = true;
    rule("1");
    for (unsigned node = 0; node < 3; node++)
        disk_set_capacity(sim_node_disk(grid.nodes[node].sim), 1);
    EVENTUALLY(60, change(filler) == ERR_NO_SPACE);
    grid.bucket.faults.refuses = false;
    EVENTUALLY(30, status_contains(leader(), "error", "the disks are full"));
    for (unsigned node = 0; node < 3; node++)
        disk_set_capacity(sim_node_disk(grid.nodes[node].sim), UINT64_MAX);
    EVENTUALLY(60, cold_of(CHAT) >= COLD && status_contains(leader(), "error", "null"));
    tear_down();
}

/* The test recalls two large pieces from the bucket. They do not fit in one read, so the first
 * round stops in the middle of a piece, and marks that piece for rewriting. The test then advances
 * the clock, so that the hourly erasure pass uploads the piece again. */
Test(grid_cold, a_recall_finishes_after_a_rewrite_has_set_it_back)
{
    set_up_with(true);
    payload_bytes = 42000;
    append("g/large", 1, 2 * COLD_PIECE_RECORDS);
    payload_bytes = 24;
    append("g/large", 1, COLD_HOT_RECORDS);
    EVENTUALLY(60, grid_balanced(&grid));
    rule("1");
    EVENTUALLY(20, cold_of("g/large") == 2 * COLD_PIECE_RECORDS && idle());
    struct sim_bucket_counts before = grid.bucket.counts;
    grid.bucket.faults.delay_us = SECOND_US;
    rule(KEEP_HOT_RECALL);
    /* Run until the first round of the recall is waiting for the bucket. */
    world_run_for(grid.world, SECOND_US);
    hours_pass(1);
    EVENTUALLY(30, cold_of("g/large") == 0);
    cr_expect_gt(grid.bucket.counts.puts, before.puts);
    tear_down();
}

/* ---- erasure ---- */

Test(grid_cold, an_erased_record_gets_a_new_piece_even_after_the_rule_is_removed)
{
    set_up_cold();
    rule(NULL);
    EVENTUALLY(5, idle());
    struct cold_piece before = piece_of(70), neighbor = piece_of(1);
    erase(70);
    cr_expect_neq(piece_of(70).due_ms, 0);
    hours_pass(1);
    struct cold_piece after = piece_of(70);
    cr_expect_eq(after.due_ms, 0);
    cr_expect_eq(after.wiped, cold_bit(70));
    cr_expect_arr_neq(after.key, before.key, sizeof(after.key));
    after = piece_of(1);
    cr_expect_arr_eq(after.key, neighbor.key, sizeof(after.key));
    expect_history(CHAT, RECORDS, 70);
    tear_down();
}

Test(grid_cold, an_erasure_that_cannot_finish_is_reported_and_holds_up_no_other)
{
    set_up_cold();
    rule("0");
    struct cold_piece first = piece_of(1);
    sim_bucket_find(&grid.bucket, &first.object)->bytes.data[first.offset + 5] ^= 1;
    erase(1);
    erase(70);
    hours_pass(11);
    cr_expect_eq(piece_of(70).due_ms, 0);
    cr_expect_gt(strtoll(status(leader(), "overdue_ms"), NULL, 10), 10 * HOUR_MS);
    cr_expect_str_eq(status(leader(), "lost"), "1");
    sim_bucket_find(&grid.bucket, &first.object)->bytes.data[first.offset + 5] ^= 1;
    EVENTUALLY(60, is_zero(leader(), "overdue_ms") && is_zero(leader(), "lost"));
    cr_expect_eq(piece_of(1).due_ms, 0);
    tear_down();
}

/* ---- reading ---- */

Test(grid_cold, a_failing_bucket_is_reported_by_a_node_that_only_reads_until_it_is_back)
{
    set_up_cold();
    rule("0");
    grid.bucket.faults.refuses = true;
    cr_expect_eq(query((struct store_query){.kind = STORE_RECORDS}), ERR_COLD);
    EVENTUALLY(2, !status_contains(leader(), "error", "null") && !is_zero(leader(), "failing_ms"));
    cr_expect_eq(query((struct store_query){.kind = STORE_RECORDS, .hot_only = true}), ERR_COLD);
    cr_expect_eq(answer->number, COLD);
    cr_expect_eq(answer->head.last, RECORDS);
    grid.bucket.faults.refuses = false;
    EVENTUALLY(3, status_contains(leader(), "error", "null") && is_zero(leader(), "failing_ms"));
    tear_down();
}

Test(grid_cold, pages_and_picks_that_cross_into_cold_history_are_complete)
{
    uint8_t picks[16];
    set_up_cold();
    cr_expect_eq(query((struct store_query){
                     .kind = STORE_RECORDS, .backwards = true, .limit_count = RECORDS - COLD + 1}),
                 0);
    cr_expect_eq(answer->rows_count, RECORDS - COLD + 1);
    put_u64(picks, 3);
    put_u64(picks + 8, RECORDS);
    cr_expect_eq(query((struct store_query){.kind = STORE_PICKED, .picks = {picks, 16}}), 0);
    struct reader r = reader_of(buf_bytes(&answer->rows));
    struct record_view record;
    record_decode(&r, &record);
    cr_expect_eq(record.payload.len, payload_bytes);
    tear_down();
}

/* Together, these reads request several times the client's limit on bytes in flight. */
Test(grid_cold, reads_that_wait_for_a_hung_bucket_delay_no_other_request)
{
    static struct request reads[30];
    set_up_cold();
    /* Wait for stable leaders, because a leader change would restart the reads' timeouts. */
    EVENTUALLY(60, grid_balanced(&grid));
    grid.bucket.faults.hangs = true;
    uint64_t began_ms = env_now_ms(grid.env);
    for (size_t i = 0; i < ARRAY_COUNT(reads); i++)
        query_start(&reads[i], (struct store_query){.kind = STORE_RECORDS});
    append(CHAT, RECORDS + 1, RECORDS + 1);
    cr_expect_eq(query((struct store_query){
                     .kind = STORE_RECORDS, .backwards = true, .limit_count = RECORDS + 1 - COLD}),
                 0);
    cr_expect_lt(env_now_ms(grid.env) - began_ms, 500);
    for (size_t i = 0; i < ARRAY_COUNT(reads); i++) {
        cr_expect_eq(await(&reads[i]), ERR_COLD);
        buf_free(&reads[i].query.query.rows);
    }
    cr_expect_lt(env_now_ms(grid.env) - began_ms, 4000);
    EVENTUALLY(10, !status_contains(leader(), "error", "null"));

    grid.bucket.faults.hangs = false;
    for (size_t i = 0; i < ARRAY_COUNT(reads); i++)
        query_start(&reads[i], (struct store_query){.kind = STORE_RECORDS});
    for (size_t i = 0; i < ARRAY_COUNT(reads); i++) {
        cr_expect_eq(await(&reads[i]), 0);
        buf_free(&reads[i].query.query.rows);
    }
    tear_down();
}

struct follower {
    seq_t last;
    int ended;
    unsigned items_count;
};

static void on_record(void *arg, const struct record_view *record)
{
    ((struct follower *)arg)->last = record->seq;
}

static void on_item(void *arg, const struct item_view *item)
{
    (void)item;
    ((struct follower *)arg)->items_count++;
}

static void on_end(void *arg, int err)
{
    ((struct follower *)arg)->ended = err;
}

static struct client_tail *follow(struct follower *follower, seq_t from)
{
    static const struct tail_handlers handlers = {
        .record = on_record, .item = on_item, .ended = on_end};
    return client_tail_open(grid.client, slice_str(CHAT), TAIL_ALL, (struct tail_position){from, 0},
                            false, &handlers, follower);
}

Test(grid_cold, a_tail_waits_for_the_bucket_and_misses_nothing_that_changes_meanwhile)
{
    struct follower follower = {0};
    set_up_cold();
    grid.bucket.faults.refuses = true;
    struct client_tail *tail = follow(&follower, 180);
    world_run_for(grid.world, 2 * SECOND_US);
    cr_expect(follower.last == 0 && follower.ended == 0);
    grid.bucket.faults = (struct sim_bucket_faults){.delay_us = 3 * SECOND_US};
    unsigned sets_count = 0;
    while (follower.last == 0 && sets_count < 200) {
        char key[16];
        snprintf(key, sizeof(key), "key%u", sets_count++);
        attribute_set(CHAT, key, slice_str("value"));
        world_run_for(grid.world, SECOND_US / 10);
    }
    EVENTUALLY(5, follower.last == RECORDS && follower.items_count == sets_count);
    client_tail_close(tail);
    tear_down();
}

Test(grid_cold, a_missing_object_ends_tails_and_is_reported_until_it_is_restored)
{
    struct follower follower = {0};
    char name[COLD_NAME_TEXT_BYTES];
    set_up_cold();
    EVENTUALLY(60, grid_balanced(&grid));
    struct cold_piece piece = piece_of(1);
    struct sim_object *object = sim_bucket_find(&grid.bucket, &piece.object);
    object->deleted = true;
    struct client_tail *tail = follow(&follower, 0);
    EVENTUALLY(2, follower.ended == ERR_COLD_LOST);
    cr_expect_eq(query((struct store_query){.kind = STORE_RECORDS}), ERR_COLD_LOST);
    cold_name_text(&piece.object, name);
    world_run_for(grid.world, 6 * SECOND_US);
    cr_expect(status_contains(leader(), "lost_object", name));
    object->deleted = false;
    EVENTUALLY(6, is_zero(leader(), "lost"));
    client_tail_close(tail);
    tear_down();
}

Test(grid_cold, a_missing_object_is_found_although_nobody_reads_it)
{
    set_up_cold();
    EVENTUALLY(60, grid_balanced(&grid));
    struct cold_piece piece = piece_of(1);
    sim_bucket_find(&grid.bucket, &piece.object)->deleted = true;
    world_run_for(grid.world, (uint64_t)SCRUB_FIRST_MS * 1000);
    EVENTUALLY(60, !is_zero(leader(), "lost"));
    tear_down();
}

/* ---- retention ---- */

static seq_t first_of_chat(void)
{
    cr_assert_eq(query((struct store_query){.kind = STORE_HEAD}), 0);
    return answer->head.first;
}

Test(grid_cold, retention_trims_whole_pieces_without_the_bucket_and_exactly_with_it)
{
    set_up_with(true);
    hours_pass(4);
    append(CHAT, RECORDS + 1, 400);
    rule("1");
    EVENTUALLY(15, cold_of(CHAT) == 384);
    rule("0");
    EVENTUALLY(5, idle());
    uint64_t gets = grid.bucket.counts.gets;
    attribute_set(CHAT, KEEP_MS, slice_str("86400000"));
    world_run_for(grid.world, 6 * SECOND_US);
    cr_expect_eq(grid.bucket.counts.gets, gets, "nothing has expired");

    grid.bucket.faults.refuses = true;
    attribute_set(CHAT, KEEP_MS, slice_str("7200000"));
    EVENTUALLY(6, first_of_chat() == COLD + 1);
    grid.bucket.faults.refuses = false;
    world_run_for(grid.world, 60 * SECOND_US);
    attribute_set(CHAT, KEEP_MS, slice_str("7200001"));
    EVENTUALLY(6, first_of_chat() == RECORDS + 1);
    hours_pass(1);
    EVENTUALLY(2, piece_of(RECORDS + 1).wiped == cold_bit(RECORDS + 1) - 1);
    tear_down();
}
