/* tests/lib/skips.c -- prints the test cases that were skipped at run time, because Criterion does
 * not list them. */
#include <criterion/criterion.h>
#include <criterion/hooks.h>
#include <criterion/stats.h>
#include <stdio.h>

ReportHook(POST_ALL)(struct criterion_global_stats *all)
{
    for (const struct criterion_suite_stats *suite = all->suites; suite; suite = suite->next) {
        for (const struct criterion_test_stats *one = suite->tests; one; one = one->next) {
            /* Ignore disabled cases, which include those that --filter excluded. */
            if (one->test_status != CR_STATUS_SKIPPED || one->test->data->disabled) continue;
            fprintf(stderr, "skipped: %s/%s: %s\n", one->test->category, one->test->name,
                    one->message != NULL ? one->message : "no reason given");
        }
    }
}
