/* tests/admin/bench/age_test.c -- the aging benchmark on a small scale: what it tells, what it
 * leaves. */
#include <criterion/criterion.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/lib/dir.h"

enum { RECORDS = 3000 };

/* The report of a run with these options more. */
static json_t *report_of(const char *options)
{
    struct dir dir;
    char command[1024];
    dir_set_up(&dir);
    snprintf(command, sizeof(command),
             "%s/parley bench age --records %d --chats 300 --partitions 2 --memory 32 --json --dir "
             "%s %s",
             PARLEY_PROGRAMS, RECORDS, dir.path, options);
    FILE *said = popen(command, "r");
    cr_assert_not_null(said);
    json_t *report = json_loadf(said, 0, NULL);
    cr_expect_eq(pclose(said), 0);
    cr_expect_eq(dir_count(&dir), 0);
    dir_tear_down(&dir);
    cr_assert_not_null(report);
    cr_expect_eq(json_integer_value(json_object_get(report, "transactions")), RECORDS);
    cr_expect_gt(json_real_value(json_object_get(report, "start_s")), 0);
    return report;
}

Test(age, every_transaction_is_told_and_no_file_is_left, .timeout = 120)
{
    json_t *report = report_of("");
    json_int_t messages = json_integer_value(json_object_get(report, "messages"));
    cr_expect(messages > RECORDS / 2 && messages < RECORDS, "marks and erasures are no messages");
    json_decref(report);
}

Test(age, a_batch_has_as_many_messages_as_asked, .timeout = 120)
{
    json_t *report = report_of("--batch 16");
    cr_expect_eq(json_integer_value(json_object_get(report, "messages")), 16 * RECORDS);
    json_decref(report);
}
