/* tests/jepsen/sim_watchdog_test.c -- the simulator tells a stalled run from an expensive one. */
#include <criterion/criterion.h>
#include <time.h>

#include "jepsen/sim/runner.h"

enum { PERIOD_MS = 300 };

static struct runner runner;
static uint64_t speed; /* Virtual time per unit of CPU time. */
static unsigned periods;

static void set_up(void)
{
    runner_open(&runner);
    runner.watchdog_ms = PERIOD_MS;
}

static void tear_down(void)
{
    runner_close(&runner);
}
TestSuite(sim_watchdog, .init = set_up, .fini = tear_down);

/* Virtual time starts at 100 s, so only recent progress reveals a stall. */
static void spin(const struct trial_options *options, struct trial *trial)
{
    (void)options;
    for (uint64_t us = 0; us < (uint64_t)periods * PERIOD_MS * 1000; us = (uint64_t)clock())
        trial->now_us = 100000000 + us * speed;
    trial->end = TRIAL_HELD;
}

static enum trial_end run(uint64_t run_speed, unsigned run_periods)
{
    speed = run_speed;
    periods = run_periods;
    runner_try(&runner, &(struct trial_options){0}, spin);
    return runner.trial->end;
}

Test(sim_watchdog, an_expensive_run_passes)
{
    cr_assert_eq(run(1000000, 3), TRIAL_HELD, "%s", runner.trial->why);
}

Test(sim_watchdog, a_run_that_stands_still_or_crawls_fails)
{
    for (uint64_t low_speed = 0; low_speed <= 1; low_speed++) {
        cr_assert_eq(run(low_speed, 20), TRIAL_VIOLATED);
        cr_assert(strstr(runner.trial->why, "stalled"), "%s", runner.trial->why);
    }
}

Test(sim_watchdog, a_run_that_advances_without_end_fails)
{
    cr_assert_eq(run(1000000, 50), TRIAL_VIOLATED);
    cr_assert(strstr(runner.trial->why, "did not finish"), "%s", runner.trial->why);
}
