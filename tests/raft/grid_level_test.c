/* tests/raft/grid_level_test.c -- new features are not used until all nodes support them. */
#include <criterion/criterion.h>

#include "log/base/level.h"
#include "raft/client/client_impl.h"
#include "tests/raft/grid_rig.h"

static struct {
    struct client_txn txn;
    struct client_query query;
    int err;
    bool done;
} ask;

static bool answered(void *arg)
{
    (void)arg;
    return ask.done;
}

static int answer(void)
{
    cr_assert(world_run_until(grid.world, answered, NULL, 30 * SECOND_US));
    return ask.err;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)txn;
    (void)after_ms;
    ask.err = err != 0 ? err : outcome->status;
    ask.done = true;
}

static int change(const struct txn *txn)
{
    ask.done = false;
    ask.txn = (struct client_txn){.txn = txn, .done = txn_done};
    client_txn(grid.client, &ask.txn);
    return answer();
}

static void query_done(struct client_query *query, int err)
{
    buf_free(&query->query.rows);
    ask.err = err;
    ask.done = true;
}

static int read(enum store_query_kind kind, const struct txn_check *check)
{
    ask.done = false;
    ask.query = (struct client_query){.query = {.kind = kind,
                                                .stream = slice_str("s"),
                                                .to = 1,
                                                .picks = {"\1\0\0\0\0\0\0", 8},
                                                .checks = check,
                                                .checks_count = check != NULL,
                                                .limit_count = 10,
                                                .limit_bytes = 1000},
                                      .done = query_done};
    client_query(grid.client, &ask.query);
    return answer();
}

static bool raised(void *arg)
{
    (void)arg;
    return grid_raised(&grid);
}

/* New request types must be refused until the cluster level is raised. An older node would close
 * the connection on receiving one, which would fail all pending requests. */
Test(grid_level, new_request_types_wait_for_the_cluster_level, .timeout = 60)
{
    struct txn_set set = {.key = slice_str("role"), .value = slice_str("reader")};
    struct txn_check check = {
        .kind = TXN_IF_DIFFERS, .key = slice_str("role"), .value = slice_str("owner")};
    struct txn_record listed = {.ref = 1, .flags = RECORD_LISTED};
    struct txn writes = {.stream = slice_str("s"), .records = &listed, .records_count = 1};
    struct txn checks = {.stream = slice_str("s"),
                         .checks = &check,
                         .checks_count = 1,
                         .sets = &set,
                         .sets_count = 1};
    grid_set_up_at(&grid, LEVEL_FIRST, 2, 3, MEMORY);
    writer_start("s", 1);
    writer_wait();
    cr_assert_eq(change(&(struct txn){.stream = slice_str("s"), .sets = &set, .sets_count = 1}), 0);
    for (unsigned i = 0; i < 2; i++) {
        int want = i == 0 ? ERR_LEVEL : 0;
        cr_expect_eq(change(&writes), want);
        cr_expect_eq(change(&checks), want);
        cr_expect_eq(read(STORE_ABOUT, NULL), want);
        cr_expect_eq(read(STORE_LISTED, NULL), want);
        cr_expect_eq(read(STORE_PICKED, NULL), want);
        cr_expect_eq(read(STORE_RECORDS, &check), want);
        cr_expect_eq(read(STORE_RECORDS, NULL), 0);
        cr_assert(world_run_until(grid.world, raised, NULL, 60 * SECOND_US));
    }
    check.value = set.value;
    cr_expect_eq(change(&checks), ERR_REJECTED, "it has that value");
    grid_tear_down(&grid);
}

Test(grid_level, a_write_waits_for_a_leader_that_has_not_learned_the_new_level, .timeout = 60)
{
    grid_set_up_at(&grid, LEVEL_FIRST, 2, 3, MEMORY);
    writer_start("s", 2);
    writer_wait();
    grid.client->map.level = LEVEL_MAX;
    ask.txn = (struct client_txn){.txn = &(struct txn){.stream = slice_str("s"), .trim = 2},
                                  .done = txn_done};
    client_txn(grid.client, &ask.txn);
    world_run_for(grid.world, SECOND_US);
    cr_assert(world_run_until(grid.world, raised, NULL, 60 * SECOND_US));
    cr_expect_eq(answer(), 0, "%s", err_name(ask.err));
    grid_tear_down(&grid);
}
