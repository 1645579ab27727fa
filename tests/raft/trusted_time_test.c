/* tests/raft/trusted_time_test.c -- how quickly the trusted time follows clocks that have jumped.
 */
#include "raft/node/trusted_time.h"

#include <criterion/criterion.h>

enum { MINUTE = 60 * 1000, HOUR = 60 * MINUTE, DAY = 24 * HOUR };
static const int64_t START = (int64_t)20000 * DAY;

/* Simulate `hours` hours, one minute at a time. `*clocks_ms` is the nodes' wall-clock time, and
 * advances too. */
static void run_hours(struct trusted_time *time, int64_t *clocks_ms, int hours)
{
    for (int minute = 0; minute < 60 * hours; minute++)
        trusted_time_advance(time, *clocks_ms += MINUTE, MINUTE);
}

Test(trusted_time, a_weekend_with_a_wrong_year_costs_at_most_that_weekend)
{
    struct trusted_time time = {.ms = START};
    int64_t clocks_ms = START + (int64_t)365 * DAY;
    run_hours(&time, &clocks_ms, 72);
    cr_expect_leq(time.ms - START, 2 * 72 * HOUR);
}

Test(trusted_time, a_month_of_downtime_is_made_up_within_five_days)
{
    struct trusted_time time = {.ms = START};
    int64_t clocks_ms = START + (int64_t)31 * DAY;
    run_hours(&time, &clocks_ms, 5 * 24);
    cr_expect_eq(time.ms, clocks_ms);

    int64_t right_ms = clocks_ms;
    clocks_ms += (int64_t)365 * DAY;
    run_hours(&time, &clocks_ms, 1);
    cr_expect_leq(time.ms - right_ms, 2 * HOUR, "the next jump is followed slowly again");
}

Test(trusted_time, a_clock_that_goes_back_and_returns_causes_no_delay)
{
    struct trusted_time time = {.ms = START};
    int64_t clocks_ms = 0;
    run_hours(&time, &clocks_ms, 1);
    clocks_ms += START;
    run_hours(&time, &clocks_ms, 2);
    cr_expect_eq(time.ms, clocks_ms);
}

Test(trusted_time, a_restored_cluster_waits_for_a_day)
{
    struct trusted_time time = {0};
    int64_t clocks_ms = START;
    run_hours(&time, &clocks_ms, 23);
    cr_expect_eq(time.ms, 0);
    run_hours(&time, &clocks_ms, 2);
    cr_expect_eq(time.ms, clocks_ms);
}
