/* tests/jepsen/check_shared_test.c -- tests the checker of shared consumers with small histories.
 * Each history must pass normally, and must fail when `anomaly` is true. */
#include <criterion/criterion.h>

#include "tests/jepsen/tale.h"

static void consume(struct tale *t, uint64_t page, uint64_t first, int64_t at_ms)
{
    struct op op = base(t, OP_CONSUME, 0);
    op.shared = (struct op_shared){t->ann, page, first, 9};
    tell(t, op, at_ms, at_ms + 5, OP_OK);
}

static void commit(struct tale *t, uint64_t page, uint64_t last, int64_t at_ms, int outcome)
{
    struct op op = base(t, OP_COMMIT, 0);
    op.shared = (struct op_shared){t->ann, page, 0, last};
    op.why = outcome == OP_OK ? WHY_NONE : WHY_OTHER;
    tell(t, op, at_ms, at_ms + 5, outcome);
}

static void a_page_follows_a_commit_that_has_begun(struct tale *t, bool anomaly)
{
    consume(t, 1, 1, 10);
    consume(t, 2, 4, 20);
    commit(t, 1, 3, anomaly ? 30 : 22, OP_INFO);
}

static void only_unacknowledged_records_are_repeated(struct tale *t, bool anomaly)
{
    consume(t, 1, 1, 10);
    commit(t, 1, 3, 20, anomaly ? OP_OK : OP_INFO);
    consume(t, 2, 3, 30);
}

static void a_commit_fails_after_a_takeover(struct tale *t, bool anomaly)
{
    consume(t, 1, 1, 10);
    consume(t, 2, 1, 20);
    commit(t, 1, 3, 30, OP_INFO);
    commit(t, 1, 3, 40, anomaly ? OP_OK : OP_FAIL);
}

static void a_retry_may_succeed_after_a_takeover(struct tale *t, bool anomaly)
{
    consume(t, 1, 1, 10);
    commit(t, 1, 3, 20, OP_INFO);
    consume(t, 2, 4, 30);
    commit(t, 1, anomaly ? 4 : 3, 40, OP_OK);
}

static void either_of_two_concurrent_pages_may_have_the_lease(struct tale *t, bool anomaly)
{
    consume(t, 1, 1, 10);
    consume(t, 2, 1, anomaly ? 16 : 14);
    commit(t, 1, 3, 30, OP_OK);
}

Test(check_shared, each_history_passes_and_each_anomaly_is_found, .timeout = 60)
{
    static const struct tale_row histories[] = {
        {a_page_follows_a_commit_that_has_begun, CHECK_SHARED},
        {only_unacknowledged_records_are_repeated, CHECK_SHARED},
        {a_commit_fails_after_a_takeover, CHECK_SHARED},
        {a_retry_may_succeed_after_a_takeover, CHECK_SHARED},
        {either_of_two_concurrent_pages_may_have_the_lease, CHECK_SHARED},
    };
    tales_check(histories, ARRAY_COUNT(histories));
}
