/* tests/raft/grid_budget_test.c -- who gets the last space on the disks, and when it comes back.
 *
 * Method: tests/raft/grid_rig.h. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>

enum { NODES = 3, MIB = 1024 * 1024, RECORD_BYTES = 16 * 1024 };

static void set_up(void)
{
    grid_set_up(&grid, 4, NODES, MEMORY);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_budget, .init = set_up, .fini = tear_down, .timeout = 120);

static int result;

static void committed(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    (void)request, (void)after_ms;
    result = err != 0 ? err : outcome->status;
}

static bool has_result(void *arg)
{
    (void)arg;
    return result <= 0;
}

static int commit(struct txn txn)
{
    struct client_txn request = {.txn = &txn, .done = committed};
    result = 1;
    client_txn(grid.client, &request);
    cr_assert(world_run_until(grid.world, has_result, NULL, 60 * (uint64_t)SECOND_US));
    return result;
}

/* The payload cannot be compressed. */
static int append(bool application)
{
    static uint64_t noise[RECORD_BYTES / 8], state = 1;
    for (size_t i = 0; i < ARRAY_COUNT(noise); i++)
        noise[i] = state = state * 6364136223846793005u + (state >> 29) + 1;
    struct txn_record record = {.flags = RECORD_COUNTED, .payload = {noise, sizeof(noise)}};
    world_run_for(grid.world, SECOND_US / 5);
    return commit((struct txn){.stream = slice_str(application ? "app" : "chat"),
                               .records = &record,
                               .records_count = 1,
                               .packed = application});
}

static unsigned fill(bool application)
{
    unsigned count = 0;
    for (int err; (err = append(application)) != ERR_NO_SPACE; count++)
        cr_assert(err == 0 && count < 2000, "%s", err_text(err));
    return count;
}

static uint64_t used_bytes(unsigned node)
{
    return disk_used(sim_node_disk(grid.nodes[node].sim));
}

Test(grid_budget, applications_are_refused_first_then_chat_and_deletions_never)
{
    cr_assert_eq(append(false), 0);
    for (unsigned i = 0; i < NODES; i++)
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), used_bytes(i) + 12 * (uint64_t)MIB);
    unsigned appended = fill(true);
    cr_expect_gt(appended, 100);
    cr_expect_gt(fill(false), 100, "chat gets space that the application does not");
    uint64_t full_bytes = used_bytes(0);
    cr_assert_eq(commit((struct txn){.stream = slice_str("app"), .trim = INT64_MAX}), 0);
    world_run_for(grid.world, 60 * (uint64_t)SECOND_US);
    cr_expect_lt(used_bytes(0), full_bytes - (uint64_t)appended * RECORD_BYTES * 3 / 4);
    cr_expect_eq(append(false), 0);
    cr_expect_eq(append(true), 0);
}

Test(grid_budget, one_scarce_disk_refuses_nothing)
{
    for (unsigned i = 0; i < NODES; i++) {
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), used_bytes(i) + 3 * (uint64_t)MIB);
        world_run_for(grid.world, 3 * (uint64_t)SECOND_US);
        cr_expect_eq(append(true), 0);
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), UINT64_MAX / 2);
    }
}
