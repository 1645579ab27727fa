/* tests/chatd/timing/retention_week_test.c -- when the messages that a shortened retention policy
 * has hidden are deleted, and when a policy starts to apply to a chat's copy from a backup.
 *
 * Method: the test moves the wall clock of all programs. retention_undo_test covers what returns.
 */
#include <criterion/criterion.h>
#include <criterion/new/assert.h>
#include <stdlib.h>

#include "tests/chatd/timing/scene.h"

enum { MINUTE_MS = 60 * 1000, HOUR_MS = 60 * MINUTE_MS, DAY_MS = 24 * HOUR_MS };

static char chat[64];

#define PARLEY(...)                                                                  \
    do {                                                                             \
        char *said_;                                                                 \
        cr_assert_eq(cluster_parley(&cluster, &said_, __VA_ARGS__), 0, "%s", said_); \
        free(said_);                                                                 \
        cluster_advance(2000);                                                       \
    } while (0)

/* A partition's time follows a jump of the clocks only gradually, and only while it is written to.
 */
static void jump(int64_t ms)
{
    static unsigned topics_count;
    char fields[128];
    scene_move_clock(ms);
    for (int i = 0; i < 3; i++) {
        snprintf(fields, sizeof(fields), "'c':'%s','topic':'%u'", chat, ++topics_count);
        must("ann#", "chat.set", fields);
        if (i < 2) cluster_advance(10 * 1000);
    }
}

/* The nodes look at a chat with its own policy every minute. */
static void pass_hours(int64_t hours)
{
    jump(hours * HOUR_MS);
    cluster_advance(MINUTE_MS + 10 * 1000);
}

static void pass_days(int64_t days)
{
    pass_hours(24 * days);
}

/* The group gets messages that are 100, 50 and 10 days old. */
static void set_up(void)
{
    CHECK(setenv("LOGD_TRUST_CLOCK", "on", 1) == 0);
    scene_set_up_with(1, 1);
    snprintf(chat, sizeof(chat), "%s", said(&response, "c"));
    scene_make_admin("ann#");
    must("ann#", "send", MESSAGE ",'key':'100'");
    jump(INT64_C(50) * DAY_MS);
    must("ann#", "send", MESSAGE ",'key':'50'");
    jump(INT64_C(40) * DAY_MS);
    must("ann#", "send", MESSAGE ",'key':'10'");
    jump(INT64_C(10) * DAY_MS);
}

TestSuite(retention_week, .init = set_up, .fini = scene_tear_down);

static int messages(void)
{
    char fields[128];
    snprintf(fields, sizeof(fields), "'c':'%s','back':true", chat);
    must("bob#", "hist", fields);
    return occurrences("'text':'hi'");
}

static int messages_that_return(void)
{
    PARLEY("retention %s --forever", chat);
    return messages();
}

Test(retention_week, each_shortening_has_its_own_week)
{
    PARLEY("retention %s --days 90 --yes", chat);
    cr_expect(eq(int, messages(), 2));
    pass_days(5);
    PARLEY("retention %s --days 30 --yes", chat);
    cr_expect(eq(int, messages(), 1));
    pass_days(6);
    cr_expect(eq(int, messages_that_return(), 2));
}

Test(retention_week, shortenings_are_undone_one_by_one_until_the_last_day)
{
    for (int days = 90; days >= 20; days -= 5) /* More than the list holds. */
        PARLEY("retention %s --days %d --yes", chat, days);
    pass_days(6);
    PARLEY("retention %s --undo", chat);
    must("ann#", "retention", "'c':'$C'");
    cr_expect_eq(occurrences("'days':25"), 1);
    cr_expect(eq(int, messages(), 1));
    for (int i = 0; i < 7; i++)
        PARLEY("retention %s --undo", chat);
    cr_expect(eq(int, messages(), 3));
}

Test(retention_week, repeating_a_policy_does_not_extend_the_week)
{
    for (int i = 0; i < 2; i++) {
        must("ann#", "retention.set", "'c':'$C','days':30");
        pass_days(4);
    }
    must("ann#", "retention", "'c':'$C'");
    cr_expect_eq(occurrences("undo"), 0);
    cr_expect(eq(int, messages_that_return(), 1));
}

Test(retention_week, the_earlier_policy_still_deletes)
{
    PARLEY("retention %s --days 52 --now --yes", chat);
    PARLEY("retention %s --days 30 --yes", chat);
    pass_days(3);
    cr_expect(eq(int, messages_that_return(), 1));
}

Test(retention_week, a_default_is_undone_within_its_week_and_final_afterward)
{
    must("ann#", "retention.set", "'kind':'groups','days':30");
    pass_days(6);
    cr_expect(eq(int, messages(), 1));
    PARLEY("org retention --undo");
    cr_expect(eq(int, messages(), 3));
    PARLEY("org retention --days 90 --yes");
    pass_days(7);
    cr_expect_eq(cluster_parley(&cluster, NULL, "org retention --undo"), 1);
    PARLEY("org retention --days 90 --yes"); /* Instead of waiting for the hourly sweep. */
    cr_expect(eq(int, messages_that_return(), 2));
}

Test(retention_week, a_chat_keeps_its_week_when_it_leaves_or_joins_the_default)
{
    PARLEY("org retention --days 30 --yes");
    PARLEY("retention %s --days 90 --yes", chat);
    pass_days(6);
    cr_expect(eq(int, messages(), 2));
    cr_expect(eq(int, messages_that_return(), 3));
    pass_days(2);
    PARLEY("retention %s --default --yes", chat);
    pass_days(6);
    cr_expect(eq(int, messages(), 1));
    PARLEY("retention %s --undo", chat);
    cr_expect(eq(int, messages(), 3));
}

static bool prints(const char *command, const char *text)
{
    char *output;
    cr_assert_eq(cluster_parley(&cluster, &output, "%s", command), 0, "%s", output);
    bool found = strstr(output, text) != NULL;
    free(output);
    return found;
}

Test(retention_week, only_the_default_can_end_its_own_week_and_the_audit_log_says_so)
{
    PARLEY("org retention --days 30 --yes");
    cr_expect_eq(cluster_parley(&cluster, NULL, "retention %s --now --yes", chat), 1);
    PARLEY("org retention --now --yes");
    cr_expect(prints("audit", "30 days (--now)"));
    PARLEY("retention %s --days 5 --yes", chat);
    PARLEY("retention %s --undo", chat);
    cr_expect(prints("audit", "(--undo)"));
}

Test(retention_week, an_undo_in_the_console_restores_the_size_limit)
{
    char command[128];
    PARLEY("retention %s --days 90 --bytes 777777 --now --yes", chat);
    must("ann#", "retention.set", "'c':'$C','days':30");
    must("ann#", "retention.set", "'c':'$C','days':90");
    snprintf(command, sizeof(command), "retention %s", chat);
    cr_expect(prints(command, "90 days, the last 777777 bytes"));
}

Test(retention_week, hidden_events_after_a_backup_do_not_count_as_lost)
{
    PARLEY("backup %s/backups", cluster.dir.path);
    must("ann#", "send", MESSAGE ",'key':'later'");
    jump(INT64_C(5) * DAY_MS);
    PARLEY("retention %s --days 1 --yes", chat);
    cr_assert(eq(int, messages(), 0));
    PARLEY("chat restore %s/backups %s --title Copy", cluster.dir.path, chat);
}

/* Point `chat` to a copy that has all three messages, and a policy that keeps only one. */
static void restore_copy(void)
{
    PARLEY("backup %s/backups", cluster.dir.path);
    PARLEY("retention %s --days 30 --now --yes", chat);
    PARLEY("chat restore %s/backups %s --title Copy", cluster.dir.path, chat);
    must("bob#", "inbox", "");
    const json_t *row;
    size_t i;
    json_array_foreach(
        json_object_get(response.body, "chats"), i,
        row) if (strcmp(json_string_value(json_object_get(row, "c")), chat) != 0) break;
    cr_assert_not_null(row);
    snprintf(chat, sizeof(chat), "%s", json_string_value(json_object_get(row, "c")));
    PARLEY("chat unarchive %s", chat);
}

Test(retention_week, now_ends_the_pause_of_a_copy)
{
    restore_copy();
    PARLEY("retention %s --days 30 --now --yes", chat);
    cluster_advance(10 * 1000);
    cr_expect(eq(int, messages(), 1));
}

Test(retention_week, a_copy_from_a_backup_follows_the_policy_after_a_day_and_can_be_deleted)
{
    restore_copy();
    pass_hours(23);
    cr_expect(eq(int, messages(), 3));
    pass_hours(1);
    cr_expect(eq(int, messages(), 1));
    char fields[128];
    snprintf(fields, sizeof(fields), "'c':'%s'", chat);
    must("ann#", "chat.delete", fields);
}
