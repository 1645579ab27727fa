/* tests/raft/part_apply_test.c -- unapplied entries when a replica stops. */
#include <criterion/criterion.h>

#include "log/env/env_uv.h"
#include "raft/part/part_impl.h"

/* Entries can still commit after a replica stops, because its Raft instance keeps running to
 * transfer leadership or to finish writing a snapshot. */
Test(part_apply, entries_are_committed_after_the_replica_stopped)
{
    struct env_uv *uv;
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    struct part part = {.env = env_uv_env(uv)};
    apply_queue(&part, 1, 1, GATE_NORMAL, slice_str("waits"));
    part.stopping.err = ERR_DIVERGED;
    for (index_t index = 2; index < 5; index++)
        apply_queue(&part, index, 1, GATE_NORMAL, slice_str("never applied"));
    cr_expect_eq(apply_committed(&part), 4);
    apply_drop(&part);
    cr_expect_null(part.applying.first);
    env_uv_destroy(uv);
}
