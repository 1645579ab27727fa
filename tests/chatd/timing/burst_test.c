/* tests/chatd/timing/burst_test.c -- a user cannot bypass the CPU budget (admin/docs/limits.md) by
 * sending many costly requests at once. */
#include <criterion/criterion.h>

#include "tests/chatd/timing/scene.h"

enum {
    BOTS = 20,
    REQUESTS = 100,
    /* The user may spend 10 ms of CPU time per second. The burst allowance covers two seconds, and
     * the test waits for one more second. */
    BUDGET_US = 3 * 10000,
    /* The minimum CPU cost of a request. Each request makes at least one read per bot. */
    REQUEST_US_MIN = BOTS * 25,
};

TestSuite(burst, .init = scene_set_up, .fini = scene_tear_down);

Test(burst, listings_that_arrive_together_wait_for_the_budget)
{
    struct talker ann;
    scene_make_admin("ann#");
    for (int i = 0; i < BOTS; i++)
        must("ann#", "bot.add", "'name':'Bot'");
    restart_front(&cluster, 2, "--limit-cpu 10");
    scene_connect(&ann, "ann#");
    for (int i = 0; i < REQUESTS; i++)
        submit(&ann, "integrations", "'kind':'bot'");

    cr_assert_eq(listen_for(&ann, 1000), 0);
    int early = occurrences("'integrations'");
    cr_expect(early > 0 && early <= BUDGET_US / REQUEST_US_MIN, "%d were answered", early);
    cr_assert_eq(listen_for(&ann, 60000), 0);
    cr_expect_eq(early + occurrences("'integrations'"), REQUESTS);
    ws_close(&ann.ws);
}
