/* tests/log/feed_test.c -- STORE_FEED returns each record once and in order, wherever its row is.
 *
 * Method: readers take pages of random sizes between appends, trims, erasures, checkpoints and
 * crashes. Each knows the last seq that it got of every stream. */
#include "log/store/feed.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "tests/log/store_rig.h"

enum { STREAMS_MAX = 8000, RECORDS_MAX = 4096, FEW = 24 };

static struct world *world;
static struct rig rig;
static unsigned seed = 1, streams_count, gaps_count, early_count;
static seq_t lasts[STREAMS_MAX], trimmed[STREAMS_MAX];
static bool erased[FEW][RECORDS_MAX];

static void set_up(void)
{
    world = world_create(4);
    rig_open(&rig, world, "n1", (size_t)64 * 1024 * 1024);
}
static void tear_down(void)
{
    rig_close(&rig);
    world_destroy(world);
}
TestSuite(feed, .init = set_up, .fini = tear_down, .timeout = 240);

static unsigned below(uint64_t limit)
{
    return (unsigned)((unsigned)rand_r(&seed) % limit);
}

/* Names of all lengths sort before, in and after the prefix "b/". */
static void change(unsigned stream, unsigned records_count, struct txn txn)
{
    char name[32];
    snprintf(name, sizeof(name), "%c/%u%.*s", 'a' + stream % 3, stream, (int)(stream % 5), "xxxx");
    struct txn_record record = {.payload = slice_str(name)}, records[] = {record, record, record};
    txn.stream = record.payload;
    txn.records = records;
    txn.packed = stream % 2 == 0 && lasts[stream] % 4 != 0; /* Odd streams have erasures. */
    txn.records_count = records_count;
    cr_assert_eq(rig_txn(&rig, &txn, 1000).status, 0);
    lasts[stream] += records_count;
}

struct follower {
    index_t done, to;
    struct buf after;
    seq_t seqs[STREAMS_MAX];
    seq_t passed[STREAMS_MAX]; /* The same without gaps. */
};

static seq_t next_of(const struct follower *f, unsigned stream)
{
    seq_t seq = f->seqs[stream] + 1;
    while (stream < FEW && erased[stream][seq])
        seq++;
    return seq;
}

static void check_row(struct follower *f, const struct feed_row *row)
{
    unsigned stream = (unsigned)slice_integer(slice_from(row->stream, 2));
    CHECK(slice_starts(row->stream, "b/"));
    early_count += row->kind == FEED_ROW_PASSED;
    if (row->kind == FEED_ROW_PASSED) return;
    if (row->kind == FEED_ROW_GAP) {
        gaps_count++;
        CHECK(row->seq == trimmed[stream] && row->seq > f->passed[stream]);
    } else {
        CHECK(row->seq == next_of(f, stream) && row->seq > trimmed[stream]);
        CHECK(slice_equal(row->payload, row->stream));
        f->passed[stream] = row->seq;
    }
    f->seqs[stream] = row->seq;
}

static void read_page(struct follower *f, uint32_t limit)
{
    struct store_query query = {.kind = STORE_FEED,
                                .stream = slice_str("any"),
                                .prefix = slice_str("b/"),
                                .from = f->done,
                                .to = f->to,
                                .after = buf_bytes(&f->after),
                                .limit_count = limit,
                                .limit_bytes = limit * (20 + below(60))};
    CHECK(rig_query(&rig, &query) == 0 && query.rows_count <= limit);
    CHECK(!query.more || query.rows_count > 0);
    if (f->to == 0) f->to = query.number;
    struct reader rows = reader_of(buf_bytes(&query.rows));
    for (struct feed_row row; feed_row_next(&rows, &row);) {
        check_row(f, &row);
        f->after.len = 0;
        buf_u64(&f->after, row.seq);
        buf_append(&f->after, row.stream);
    }
    buf_free(&query.rows);
    if (query.more) return;
    f->done = f->to;
    f->to = 0;
    buf_free(&f->after);
}

static void expect_complete(struct follower *f)
{
    while (f->done < store_facts(rig.store)->index)
        read_page(f, 1000);
    for (unsigned i = 1; i < streams_count; i += 3)
        CHECK(next_of(f, i) == lasts[i] + 1);
}

Test(feed, every_record_comes_once_or_is_reported_as_trimmed)
{
    static struct follower fast = {.done = 1}, slow = {.done = 1};
    streams_count = FEW;
    change(0, 1, (struct txn){0});
    for (unsigned step = 0; step < 4000; step++) {
        unsigned stream = below(FEW);
        change(stream, 1 + below(3), (struct txn){0});
        seq_t some = trimmed[stream] + 1 + below(lasts[stream] - trimmed[stream]);
        if (below(12) == 0 && stream % 2 == 0) {
            change(stream, 0, (struct txn){.trim = some + 1});
            trimmed[stream] = some;
        } else if (below(12) == 0 && stream % 2 == 1) {
            change(stream, 0, (struct txn){.erases = &some, .erases_count = 1});
            erased[stream][some] = true;
        }
        if (below(150) == 0) cr_assert_eq(rig_checkpoint(&rig), 0);
        if (below(1000) == 0) rig_crash(&rig, SIM_POWER);
        if (below(2) == 0) read_page(&fast, 1 + below(5));
        if (below(6) == 0) read_page(&slow, 1 + below(7));
    }
    expect_complete(&fast);
    expect_complete(&slow);
    cr_expect_gt(gaps_count, 0);
}

Test(feed, retention_that_outruns_a_pass_is_reported_in_it)
{
    static struct follower slow = {.done = 1};
    change(0, 1, (struct txn){0});
    change(1, 3, (struct txn){0});
    read_page(&slow, 1);
    change(1, 3, (struct txn){.trim = 6});
    trimmed[1] = 5;
    read_page(&slow, 9);
    cr_expect_eq(gaps_count, 1);
}

Test(feed, a_page_looks_at_a_bounded_number_of_streams)
{
    static struct follower early, late;
    streams_count = STREAMS_MAX;
    struct txn_set set = {.key = slice_str("k"), .value = slice_str("v")};
    for (unsigned round = 0; round < 2; round++) {
        cr_assert_eq(rig_checkpoint(&rig), 0);
        for (unsigned i = 1; i < streams_count; i += 3)
            change(i, below(100) == 0, (struct txn){.sets = &set, .sets_count = 1});
        expect_complete(&early);
    }
    expect_complete(&late);
    cr_expect_geq(early_count, 3);
}
