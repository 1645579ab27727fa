/* tests/log/changed_test.c -- which streams changed after an index, in pages, from table and runs.
 *
 * Method: the test keeps the index of each stream's last change, and asks from many indexes, with
 * many page sizes, while the rows lie in the growing memtable, in runs, or in both. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/store/recent.h"
#include "tests/log/store_rig.h"

enum { STREAMS = 40 };
static struct world *world;
static struct rig rig;
static index_t changed_at[STREAMS];

static void set_up(void)
{
    world = world_create(4);
    rig_open(&rig, world, "n1", 16 * 1024 * 1024);
}
static void tear_down(void)
{
    rig_close(&rig);
    world_destroy(world);
}
TestSuite(changed, .init = set_up, .fini = tear_down, .timeout = 30);

/* Names of different lengths: their order is that of length first. */
static void name_of(unsigned i, char name[32])
{
    snprintf(name, 32, "c/%.*s%u", (int)(i % 7), "xxxxxxx", i);
}

static void write(unsigned i)
{
    char name[32];
    name_of(i, name);
    struct txn_record records[3] = {
        {.payload = slice_str("a")}, {.payload = slice_str("b")}, {.payload = slice_str("c")}};
    struct txn txn = {.stream = slice_str(name), .records = records, .records_count = 1 + i % 3};
    struct outcome outcome = rig_txn(&rig, &txn, 1000);
    cr_assert_eq(outcome.status, 0);
    changed_at[i] = store_facts(rig.store)->index;
}

struct page {
    struct store_changed changed;
    bool done;
};

static void page_done(struct store_changed *changed, int err)
{
    cr_assert_eq(err, 0);
    CONTAINER_OF(changed, struct page, changed)->done = true;
}

/* Page by page; each stream that changed, once, and no other. */
static void expect_changed(index_t since, uint32_t limit)
{
    bool seen[STREAMS] = {false};
    char last[32] = "", name[32];
    bool more = true;
    while (more) {
        struct page page = {
            .changed = {
                .since = since, .after = slice_str(last), .limit_count = limit, .done = page_done}};
        store_changed(rig.store, &page.changed);
        rig_wait(&rig, &page.done);
        cr_assert_eq(page.changed.index, store_facts(rig.store)->index);
        cr_assert_leq(page.changed.count, limit);
        struct reader r = reader_of(buf_bytes(&page.changed.out));
        for (uint32_t k = 0; k < page.changed.count; k++) {
            struct stream_head head;
            struct slice stream = read_slice(&r, 31);
            stream_head_decode(&r, &head);
            unsigned i = 0;
            for (name_of(0, name); !slice_equal(slice_str(name), stream); name_of(i, name))
                cr_assert_lt(++i, STREAMS);
            cr_assert_not(seen[i], "%s is told once", name);
            seen[i] = true;
            cr_assert_eq(head.index, changed_at[i]);
            snprintf(last, sizeof(last), "%s", name);
        }
        cr_assert(reader_done(&r));
        more = page.changed.more;
        cr_assert(!more || page.changed.count > 0, "it comes to an end");
        buf_free(&page.changed.out);
    }
    for (unsigned i = 0; i < STREAMS; i++)
        cr_assert_eq(seen[i], changed_at[i] > since, "%u since %zu", i, (size_t)since);
}

/* ---- many streams ---- */

static void many_write(unsigned i)
{
    char name[32];
    snprintf(name, sizeof(name), "m/%05u", i);
    struct txn_record record = {.payload = slice_str("a message of some length, as there are")};
    struct txn txn = {.stream = slice_str(name), .records = &record, .records_count = 1};
    cr_assert_eq(rig_txn(&rig, &txn, 1000).status, 0);
}

/* The names that changed, as numbers: how many, and the first in *first. */
static unsigned many_changed(index_t since, uint32_t limit, unsigned *first)
{
    struct page page = {.changed = {.since = since, .limit_count = limit, .done = page_done}};
    store_changed(rig.store, &page.changed);
    rig_wait(&rig, &page.done);
    struct reader r = reader_of(buf_bytes(&page.changed.out));
    struct slice name = read_slice(&r, 31);
    *first = page.changed.count == 0 ? 0 : (unsigned)strtoul((const char *)name.data + 2, NULL, 10);
    buf_free(&page.changed.out);
    return page.changed.count;
}

/* All blocks but the last one changed are damaged, and not missed. */
Test(changed, blocks_without_a_change_are_not_read)
{
    enum { MANY = 3000, CHANGED = 2000 };
    unsigned first;
    for (unsigned i = 0; i < MANY; i++)
        many_write(i);
    many_write(CHANGED);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    struct store_stats stats;
    store_stats(rig.store, &stats);
    rig_crash(&rig, SIM_KILL); /* Memory knows nothing. */
    for (uint64_t at = 1000; at < stats.runs_bytes / 2; at += 1000)
        cr_assert_eq(disk_flip(sim_node_disk(rig.node), "/data/store/0000000000000001.run", at, 1),
                     0, "%d of %d", (int)at, (int)stats.runs_bytes);
    cr_expect_eq(many_changed(MANY, 10, &first), 1);
    cr_expect_eq(first, CHANGED);
    cr_expect_eq(many_changed(MANY + 1, 10, &first), 0);
}

/* The names that memory keeps reach less far back, and a round looks at fewer heads. */
Test(changed, a_page_may_take_several_looks_at_the_memtable)
{
    enum { MANY = 9000, OLD = 5000 };
    unsigned first;
    for (unsigned i = 0; i < MANY; i++)
        many_write(i);
    cr_expect_eq(many_changed(OLD, 10, &first), 10);
    cr_expect_eq(first, OLD);
    cr_expect_eq(many_changed(OLD, MANY, &first), MANY - OLD);
    cr_expect_eq(first, OLD);
    cr_expect_eq(many_changed(MANY - 7, 10, &first), 7);
    cr_expect_eq(first, MANY - 7);
}

/* ---- some streams, every index ---- */

static void expect_all(void)
{
    index_t last = store_facts(rig.store)->index;
    for (index_t since = 0; since <= last; since += 1 + last / 12)
        for (uint32_t limit = 1; limit <= 64; limit *= 4)
            expect_changed(since, limit);
    expect_changed(last, 5);
}

Test(changed, nothing_changed_in_an_empty_store)
{
    expect_changed(0, 10);
}

Test(changed, streams_in_the_memtable)
{
    for (unsigned i = 0; i < STREAMS; i++)
        write(i * 7 % STREAMS);
    expect_all();
}

Test(changed, streams_in_runs_and_in_the_memtable)
{
    for (unsigned round = 0; round < 4; round++) {
        for (unsigned i = round; i < STREAMS; i += 1 + round)
            write(i * 7 % STREAMS);
        if (round < 3) cr_assert_eq(rig_checkpoint(&rig), 0);
        expect_all();
    }
    rig_crash(&rig, SIM_KILL);
    expect_all();
}

/* Where there are many stores they remember few names each, not so many kilobytes. */
Test(changed, names_of_many_stores_take_little_memory)
{
    enum { STORES = 256, NAMES = 10000, BYTES_MAX = 8 * 1024 };
    struct recent recent = {0};
    char name[16];
    for (unsigned i = 1; i <= NAMES; i++) {
        snprintf(name, sizeof(name), "c/%u", i);
        recent_note(&recent, slice_str(name), i, STORES);
    }
    cr_expect_leq(recent.old.capacity + recent.young.capacity, BYTES_MAX);
    cr_expect(recent_knows(&recent, NAMES - 50));
    recent_reset(&recent, 0);
}

/* The names have every length, and fill both halves several times. */
Test(changed, a_walk_visits_exactly_the_later_names_newest_first)
{
    enum { LAST = 1000 };
    static const char NAME[STREAM_NAME_BYTES_MAX];
    struct recent recent = {0};
    struct recent_walk walk;
    struct slice stream;
    for (index_t i = 1; i <= LAST; i++)
        recent_note(&recent, (struct slice){NAME, 1 + i % sizeof(NAME)}, i, 1);
    cr_assert(recent_knows(&recent, LAST - 200) && !recent_knows(&recent, 0));
    for (index_t since = LAST; recent_knows(&recent, since); since--) {
        index_t i = LAST;
        recent_open(&recent, since, &walk);
        while (recent_next(&walk, &stream) && stream.len == 1 + i % sizeof(NAME))
            i--;
        cr_assert_eq(i, since);
    }
    recent_reset(&recent, 0);
}

/* ---- what changed in one stream ---- */

static void set_attribute(const char *key, const char *value)
{
    struct txn_set set = {.key = slice_str(key), .value = slice_str(value)};
    struct txn txn = {.stream = slice_str("g/1"), .sets = &set, .sets_count = 1};
    cr_assert_eq(rig_txn(&rig, &txn, 1000).status, 0);
}

/* After the crash, "a" has to be read from disk, while the newest "b" is only in the memtable. */
Test(changed, listed_attributes_are_read_from_runs_and_the_memtable)
{
    set_attribute("a", "on disk");
    set_attribute("b", "outdated");
    cr_assert_eq(rig_checkpoint(&rig), 0);
    rig_crash(&rig, SIM_KILL);
    set_attribute("b", "in memory");
    struct buf keys = {0};
    buf_slice(&keys, (struct slice){"\0b", 2});
    buf_slice(&keys, (struct slice){"\0a", 2});
    struct store_query query = {.kind = STORE_CHANGES,
                                .stream = slice_str("g/1"),
                                .to = 3,
                                .changed = buf_bytes(&keys),
                                .limit_count = 10,
                                .limit_bytes = 1000};
    cr_assert_eq(rig_query(&rig, &query), 0);
    cr_assert_eq(query.rows_count, 2);
    struct reader r = reader_of(buf_bytes(&query.rows));
    for (unsigned i = 0; i < 2; i++) {
        struct item_view item;
        item_decode(&r, &item);
        cr_expect(slice_equal(item.value, slice_str(i == 0 ? "on disk" : "in memory")));
    }
    buf_free(&query.rows);
    buf_free(&keys);
}
