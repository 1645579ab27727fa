/* tests/raft/grid_level_test.c -- a cluster whose upgrade from an old release is unfinished. */
#include <criterion/criterion.h>

#include "log/base/level.h"
#include "raft/client/restored.h"
#include "tests/raft/grid_rig.h"

static bool raised(void *arg)
{
    (void)arg;
    return grid_raised(&grid);
}

Test(grid_level, an_unfinished_upgrade_survives_a_power_cut_and_can_be_finished, .timeout = 60)
{
    grid_set_up_at(&grid, 1, 2, 3, MEMORY);
    writer_start("s", 1);
    writer_wait();
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    cr_expect(client_upgrade_pending(grid.client));
    cr_expect_eq(client_level(grid.client), LEVEL_FLOOR);
    cr_assert(world_run_until(grid.world, raised, NULL, 60 * SECOND_US));
    cr_expect_not(client_upgrade_pending(grid.client));
    grid_tear_down(&grid);
}
