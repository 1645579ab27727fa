/* tests/chatd/bots/slack_event_test.c -- Slack events that refer to unreadable messages. */
#include "chatd/bots/slack_event.h"

#include <criterion/criterion.h>

static int query_err;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_query) __wrap_db_query;

int __wrap_db_query(struct task *task, struct store_query *query)
{
    (void)task, (void)query;
    return query_err;
}
// NOLINTEND(bugprone-reserved-identifier)

Test(slack_event, an_edit_waits_for_an_unavailable_message_but_not_for_a_lost_one)
{
    struct scheduler scheduler = {0};
    struct task *task = task_create(&scheduler);
    const struct record_view edit = {.kind = EVENT_EDIT,
                                     .seq = 2,
                                     .ref = 1,
                                     .producer = slice_str("ann/phone"),
                                     .payload = slice_str("{}")};
    const struct slack_event event = {.bot = slice_str("bot:b"),
                                      .chat = slice_str("g/1"),
                                      .key = slice_str("secret"),
                                      .id = "1",
                                      .record = &edit};
    query_err = ERR_COLD;
    cr_expect_eq(slack_event_write(task, &event, task_buf(task)), ERR_COLD);
    query_err = ERR_COLD_LOST;
    cr_expect_eq(slack_event_write(task, &event, task_buf(task)), ERR_NOT_FOUND);
    task_destroy(task);
    scheduler_close(&scheduler);
}
