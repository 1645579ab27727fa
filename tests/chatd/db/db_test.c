/* tests/chatd/db/db_test.c -- the data layer reads what it wrote, page by page and in parallel.
 *
 * Method: a task that waits by stepping a simulated cluster. */
#include "chatd/db/db.h"

#include <criterion/criterion.h>
#include <limits.h>

#include "chatd/db/conflicts.h"
#include "jepsen/sim/grid.h"

static struct grid grid;
static struct scheduler scheduler;
static struct task *task;

static void step(void *world)
{
    cr_assert(world_step(world));
}

static void set_up(void)
{
    grid_set_up(&grid, 7, 1, 1024 * 1024);
    scheduler = (struct scheduler){
        .env = grid.env, .client = grid.client, .run_loop = step, .run_loop_arg = grid.world};
    task = task_create(&scheduler);
}

static void tear_down(void)
{
    task_destroy(task);
    grid_tear_down(&grid);
}
TestSuite(db, .init = set_up, .fini = tear_down, .timeout = 60);

static const struct slice STREAM = {"s", 1};

/* Write ten attributes k0 to k9, and ten records. */
static void fill(seq_t trim)
{
    struct db_txn *txn = db_txn(task, STREAM);
    for (int i = 0; i < 10; i++) {
        db_set(txn, task_format(task, "k%d", i), task_format(task, "%d", i));
        db_append(txn, (struct txn_record){.kind = 1, .payload = STREAM});
    }
    txn->txn.trim = trim;
    cr_assert_eq(db_commit(txn), 0);
}

Test(db, get_finds_only_the_exact_key)
{
    struct item_view item;
    cr_expect_eq(db_get(task, STREAM, slice_str("k1"), &item), 0, "a missing stream is empty");
    cr_expect_eq(item.version, 0);
    fill(0);
    cr_expect_eq(db_get(task, STREAM, slice_str("k"), &item), 0);
    cr_expect_eq(item.version, 0);
    cr_expect_eq(db_get(task, STREAM, slice_str("k1"), &item), 0);
    cr_expect(slice_equal(item.value, slice_str("1")));
}

Test(db, a_failed_check_rejects_the_commit_and_is_named)
{
    fill(0);
    struct db_txn *txn = db_txn(task, STREAM);
    db_if_present(txn, slice_str("k0"));
    db_if_equals(txn, slice_str("k1"), slice_str("2"));
    db_drop(txn, slice_str("k0"));
    cr_expect_eq(db_commit(txn), ERR_REJECTED);
    cr_expect_eq(txn->outcome.failed, 1);
}

Test(db, a_scan_returns_each_attribute_once)
{
    int count = 0;
    fill(0);
    struct db_scan *scan = db_scan(task, query_attributes(STREAM, slice_str("k"), 3));
    for (struct item_view item; db_next_item(scan, &item); count++)
        cr_expect(slice_equal(item.key, task_format(task, "k%d", count)));
    cr_expect_eq(scan->err, 0);
    cr_expect_eq(count, 10);
}

Test(db, a_scan_of_records_starts_at_the_oldest_that_is_kept)
{
    seq_t count = 0;
    fill(5);
    struct db_scan *scan = db_scan(task, query_records(STREAM, 0, 4));
    for (struct record_view record; db_next_record(scan, &record); count++)
        cr_assert_eq(record.seq, 5 + count);
    cr_expect_eq(scan->err, 0);
    cr_expect_eq(count, 6);
}

Test(db, parallel_requests_each_get_their_own_result)
{
    enum { COUNT = 2 * DB_PARALLEL_MAX + 1 };
    struct db_txn *txns[COUNT];
    struct store_query queries[COUNT];
    int errs[COUNT];
    for (int i = 0; i < COUNT; i++) {
        struct slice stream = task_format(task, "s%d", i);
        txns[i] = db_txn(task, stream);
        if (i % 2 == 1) db_if_present(txns[i], STREAM);
        db_set(txns[i], STREAM, stream);
        queries[i] = query_attributes(stream, STREAM, 1);
    }
    cr_expect_neq(db_commit_all(txns, errs, COUNT), 0);
    for (int i = 0; i < COUNT; i++)
        cr_expect_eq(errs[i] != 0, i % 2 == 1);
    db_query_all(task, queries, errs, COUNT);
    for (int i = 0; i < COUNT; i++) {
        struct item_view item = find_item(buf_bytes(&queries[i].rows), STREAM);
        cr_expect_eq(errs[i], i % 2 == 1 ? ERR_NO_STREAM : 0);
        cr_expect_eq(slice_equal(item.value, queries[i].stream), i % 2 == 0);
    }
}

Test(db, nothing_is_sent_once_the_scheduler_has_stopped)
{
    struct stream_head head;
    scheduler_stop(&scheduler);
    cr_expect_eq(db_head(task, STREAM, &head), ERR_CANCELED);
    cr_expect_eq(db_commit(db_txn(task, STREAM)), ERR_CANCELED);
}

static int fail_with(unsigned *count, unsigned failures_count, int err)
{
    return ++*count <= failures_count ? err : 0;
}

Test(db, only_conflicts_are_retried_and_not_forever)
{
    unsigned count = 0;
    cr_expect_eq(RETRY_CONFLICTS(task, fail_with(&count, 29, ERR_REJECTED)), 0);
    count = 0;
    cr_expect_eq(RETRY_CONFLICTS(task, fail_with(&count, 1, ERR_UNKNOWN)), ERR_UNKNOWN);
    uint64_t since_ms = env_now_ms(task->env);
    cr_expect_eq(RETRY_CONFLICTS(task, fail_with(&count, UINT_MAX, ERR_REJECTED)), ERR_BUSY);
    cr_expect_lt(env_now_ms(task->env) - since_ms, 10000, "clients wait for 30 s");
}
