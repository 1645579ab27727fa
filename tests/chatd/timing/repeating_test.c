/* tests/chatd/timing/repeating_test.c -- reminders and scheduled messages that repeat.
 *
 * Method: the test moves the wall clock of all programs. It begins on January 15, 2027, at 8:00
 * UTC, which is 9:00 in Berlin. recurrence_test covers the calendar. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>

#include "chatd/db/timers.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "tests/chatd/lib/people.h"
#include "tests/chatd/timing/scene.h"

#define REMINDERS "'c':'d/bob#/bot:reminders'"
#define DAILY_AT(time) "'repeat':{'every':'day','start':'2027-01-01T" time "','tz':'Europe/Berlin'}"
#define DAILY DAILY_AT("12:00") /* In winter, this is 11:00 UTC. */
#define TEA "'id':'tea','at':0,'text':'green',"
#define LUNCH "'id':'lunch','at':0,'c':'$C','b':{'text':'soup'},"

/* SETTLE_MS lets the nodes' timestamps follow a jump of ten years. */
enum { SETTLE_MS = 45000, DAY_MS = 24 * 3600 * 1000 };

static unsigned writes_count;  /* Writes to timers, and to the chats that receive reminders. */
static unsigned failing_write; /* The write with this number returns ERR_UNKNOWN. */
static bool failing_write_commits;
static int64_t nodes_behind_ms;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_commit) __real_db_commit, __wrap_db_commit;

int __wrap_db_commit(struct db_txn *txn)
{
    struct slice stream = txn->txn.stream;
    bool counted = slice_starts(stream, TIMERS_STREAM) || slice_starts(stream, DIRECT_STREAM);
    bool fails = counted && ++writes_count == failing_write;
    int err = fails && !failing_write_commits ? 0 : __real_db_commit(txn);
    txn->outcome.time_ms -= nodes_behind_ms;
    return fails ? ERR_UNKNOWN : err;
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(repeating, .init = scene_set_up, .fini = scene_tear_down);

static int64_t ms_of(const char *utc)
{
    struct tm parts = {0};
    cr_assert_not_null(strptime(utc, "%Y-%m-%d %H:%M", &parts));
    return timegm(&parts) * 1000;
}

static void set_clock(const char *utc)
{
    struct timespec now;
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    scene_move_clock(ms_of(utc) - now.tv_sec * 1000);
}

static void go_to(const char *utc)
{
    set_clock(utc);
    cluster_advance(SETTLE_MS);
}

static int posted(const char *text)
{
    must("ann#", "hist", "'c':'$C'");
    return occurrences(text);
}

static int reminded(const char *text)
{
    int status = attempt("bob#", "hist", REMINDERS);
    cr_assert(status == 200 || status == 404);
    return occurrences(text);
}

static int listed(const char *text)
{
    must("bob#", "timers", "");
    return occurrences(text);
}

static int due_at(const char *utc)
{
    char field[32];
    snprintf(field, sizeof(field), "'at':%lld", (long long)ms_of(utc));
    return listed(field);
}

static void start_both(void)
{
    must("bob#", "timer.remind", TEA DAILY);
    must("bob#", "timer.send", LUNCH DAILY);
    cluster_advance(SETTLE_MS);
}

static void expect_both(int count, const char *next_utc)
{
    cr_expect_eq(reminded("green"), count, "before %s", next_utc);
    cr_expect_eq(posted("soup"), count, "before %s", next_utc);
    cr_expect_eq(due_at(next_utc), 2, "%s", next_utc);
}

static void restart_front_ends(void)
{
    for (unsigned j = 1; j <= 2; j++) {
        cluster_kill(&cluster, "chatd", j, SIGKILL);
        cluster_restart_chatd(&cluster, j);
    }
}

Test(repeating, each_occurrence_fires_once_until_the_series_is_canceled)
{
    start_both();
    go_to("2027-01-15 10:58");
    expect_both(0, "2027-01-15 11:00");
    go_to("2027-01-15 11:00");
    start_both(); /* A late retry changes nothing. */
    expect_both(1, "2027-01-16 11:00");
    cr_expect_eq(posted("'u':'bob#'"), 1);
    must("bob#", "send", REMINDERS ",'key':'done','k':'del','re':1");
    must("bob#", "timer.remind", "'id':'snooze','at':0,'text':'green'");
    go_to("2027-01-16 11:00");
    expect_both(2, "2027-01-17 11:00");
    must("bob#", "timer.cancel", "'id':'tea'");
    must("bob#", "timer.cancel", "'id':'lunch'");
    go_to("2027-01-17 11:00");
    cr_expect_eq(reminded("green") + posted("soup") + listed("'id'"), 4);
}

Test(repeating, a_skipped_or_repeated_time_fires_once)
{
    static const struct {
        const char *utc;
        int count;
    } STEPS[] = {{"2027-03-28 01:29", 0}, {"2027-03-28 01:30", 1}, {"2027-03-29 00:29", 1},
                 {"2027-03-29 00:30", 2}, {"2027-10-31 00:29", 3}, {"2027-10-31 00:30", 4},
                 {"2027-10-31 01:30", 4}, {"2027-11-01 01:30", 5}};
    go_to("2027-03-27 12:00");
    must("bob#", "timer.remind", TEA DAILY_AT("02:30"));
    for (size_t i = 0; i < ARRAY_COUNT(STEPS); i++) {
        go_to(STEPS[i].utc);
        cr_expect_eq(reminded("green"), STEPS[i].count, "%s", STEPS[i].utc);
    }
}

/* The reminder takes three writes that the wrapper sees, and the message two. */
Test(repeating, an_occurrence_is_stored_once_whichever_write_has_an_unknown_outcome)
{
    enum { WRITES = 5 };
    start_both();
    go_to("2027-01-15 11:00");
    for (int i = 0; i < 2 * WRITES; i++) {
        failing_write = writes_count + 1 + (unsigned)i / 2;
        failing_write_commits = i % 2;
        scene_move_clock(DAY_MS);
        cluster_advance(SETTLE_MS);
        cr_assert_geq(writes_count, failing_write);
        cr_expect(reminded("green") == i + 2 && posted("soup") == i + 2, "case %d", i);
    }
}

Test(repeating, an_occurrence_is_stored_once_if_the_front_ends_die_after_posting_it)
{
    start_both();
    go_to("2027-01-15 11:00");
    for (unsigned write = 3; write <= 5; write += 2) {
        failing_write = writes_count + write;
        scene_move_clock(DAY_MS);
        for (int ms = 0; writes_count < failing_write; ms += 10) {
            cr_assert_lt(ms, SETTLE_MS);
            cluster_advance(10);
        }
        restart_front_ends();
        cluster_advance(SETTLE_MS);
    }
    expect_both(3, "2027-01-18 11:00");
}

Test(repeating, a_long_downtime_causes_one_late_occurrence)
{
    start_both();
    set_clock("2027-02-20 15:00");
    restart_front_ends();
    cluster_advance(SETTLE_MS);
    expect_both(1, "2027-02-21 11:00");
    go_to("2027-09-01 15:00"); /* As when a virtual machine resumes. */
    expect_both(2, "2027-09-02 10:00");
}

Test(repeating, a_restore_causes_one_late_occurrence_and_holds_back_unposted_text)
{
    char backups[sizeof(cluster.dir.path) + 16];
    snprintf(backups, sizeof(backups), "%s/backups", cluster.dir.path);
    start_both();
    must("bob#", "timer.send", "'id':'edited','at':0,'c':'$C','b':{}," DAILY);
    go_to("2027-01-15 11:00");
    must("bob#", "timer.set", "'id':'edited','b':{'text':'secret'}");
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup %s", backups), 0);
    go_to("2027-01-20 15:00");
    cluster_restore(&cluster, backups, 16);
    cluster_advance(SETTLE_MS);
    expect_both(2, "2027-01-21 11:00");
    cr_expect(listed("RESTORED") == 1 && posted("secret") == 0 && reminded("has stopped") == 1);
    must("bob#", "timer.set", "'id':'lunch','b':{'text':'soup and bread'}");
    go_to("2027-01-21 11:00");
    expect_both(3, "2027-01-22 11:00");
}

Test(repeating, a_clock_that_was_ahead_costs_no_occurrence)
{
    start_both();
    go_to("2037-01-15 08:00");
    expect_both(1, "2037-01-15 11:00");
    go_to("2027-01-15 09:00");
    expect_both(1, "2027-01-15 11:00");
    go_to("2027-01-15 11:00");
    expect_both(2, "2027-01-16 11:00");

    go_to("2027-01-25 08:00");
    set_clock("2027-01-15 12:00");
    restart_front_ends();
    cluster_advance(SETTLE_MS);
    expect_both(3, "2027-01-16 11:00");
    go_to("2027-01-16 11:00");
    expect_both(4, "2027-01-17 11:00");
}

Test(repeating, a_front_end_whose_clock_stays_ahead_follows_the_nodes)
{
    start_both();
    nodes_behind_ms = INT64_C(10) * DAY_MS;
    go_to("2027-01-25 10:00");
    expect_both(0, "2027-01-15 11:00");
    go_to("2027-01-25 11:00");
    expect_both(1, "2027-01-16 11:00");
}

Test(repeating, a_clock_that_was_behind_repeats_no_occurrence)
{
    start_both();
    go_to("2027-01-15 11:00");
    go_to("2027-01-15 10:00");
    expect_both(1, "2027-01-16 11:00");
    go_to("2020-01-01 00:00");
    go_to("2027-01-15 12:00");
    expect_both(1, "2027-01-16 11:00");
}

Test(repeating, a_series_stops_with_one_notice_when_its_author_cannot_post)
{
    static const char *const CHANGES[][2] = {
        {"chat.role", "'c':'$C','users':['bob#'],'role':'reader'"},
        {"chat.archive", "'c':'$C'"},
        {"chat.delete", "'c':'$C'"},
        {"user.logout", "'user':'bob#'"},
        {"chat.kick", "'c':'$C','users':['bob#']"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CHANGES); i++) {
        scene_next();
        scene_make_admin("ann#");
        must("bob#", "timer.send", LUNCH DAILY);
        for (int day = 0; day < 3; day++) {
            if (day == 1) must("ann#", CHANGES[i][0], CHANGES[i][1]);
            scene_move_clock(DAY_MS);
            cluster_advance(SETTLE_MS);
        }
        cr_expect(listed("'error'") == 1 && reminded("has stopped") == 1, "%s", CHANGES[i][0]);
    }
    must("bob#", "chat.join", "'c':'$C'");
    must("bob#", "timer.set", "'id':'lunch'," DAILY);
    cluster_advance(SETTLE_MS);
    cr_expect(posted("soup") == 1 && listed("'error'") == 0);
    go_to("2027-01-30 11:00");
    cr_expect_eq(posted("soup"), 2);
}

Test(repeating, an_encrypted_chat_has_no_series)
{
    put_identity(&cluster, "ann1");
    put_identity(&cluster, "bob1");
    put_identity(&cluster, "eve1");
    must("ann#", "chat.set", "'c':'$C','settings':{'join':'invite'}");
    must("bob#", "timer.send", LUNCH DAILY);
    must("ann#", "chat.encrypt", "'c':'$C'");
    cr_expect_eq(attempt("bob#", "timer.send", "'id':'x','at':0,'c':'$C','b':{}," DAILY), 403);
    go_to("2027-01-15 11:00");
    cr_expect(posted("soup") == 0 && listed("ENCRYPTED") == 1 && reminded("has stopped") == 1);
}

Test(repeating, a_deactivated_user_gets_no_occurrences)
{
    scene_make_admin("ann#");
    must("bob#", "timer.remind", TEA DAILY);
    must("ann#", "user.deactivate", "'user':'bob#'");
    go_to("2027-01-15 11:00");
    scene_reactivate("bob#");
    go_to("2027-01-16 11:00");
    cr_expect_eq(reminded("green"), 1);
}

Test(repeating, a_series_can_be_changed_and_made_to_fire_only_once_more)
{
    must("bob#", "timer.remind", TEA DAILY);
    set_clock("2027-01-15 11:01"); /* The edit arrives before the job notices. */
    must("bob#", "timer.set", "'id':'tea','text':'black'," DAILY);
    cluster_advance(SETTLE_MS);
    cr_expect_eq(reminded("black"), 1);
    must("bob#", "timer.set",
         "'id':'tea','repeat':{'every':'week','start':'2027-01-19T09:00','tz':'Asia/Tokyo'}");
    cr_expect(due_at("2027-01-19 00:00") == 1 && occurrences("'interval':1,'days':[2]") == 1);
    must("bob#", "timer.set", "'id':'tea','repeat':{}");
    go_to("2027-01-19 00:00");
    cr_expect(reminded("black") == 2 && listed("'id'") == 0);
}

/* The form of version 0.4 sends `at` and no `repeat`, also if that time has passed meanwhile. */
Test(repeating, a_client_that_does_not_know_series_moves_only_one_occurrence)
{
    must("bob#", "timer.remind", TEA DAILY);
    go_to("2027-01-15 11:00");
    must("bob#", "timer.set", "'id':'tea','at':1800010800000,'text':'black'");
    cluster_advance(SETTLE_MS);
    cr_expect(reminded("black") == 0 && due_at("2027-01-16 11:00") == 1);
    must("bob#", "timer.set", "'id':'tea','at':1800100800000,'text':'black'");
    go_to("2027-01-16 11:00");
    cr_expect_eq(reminded("black"), 0);
    go_to("2027-01-16 12:00");
    cr_expect(reminded("black") == 1 && due_at("2027-01-17 11:00") == 1);
}

Test(repeating, series_are_limited)
{
    char fields[256];
    cr_expect_eq(attempt("bob#", "timer.remind", TEA "'repeat':{'every':'day'}"), 422);
    cr_expect_eq(
        attempt("bob#", "timer.remind", "'id':'x','at':9000000000000000,'text':'x'," DAILY), 422);
    for (int i = 0; i <= SERIES_MAX; i++) {
        snprintf(fields, sizeof(fields), "'id':'%d','at':0,'text':'x'," DAILY, i);
        cr_assert_eq(attempt("bob#", "timer.remind", fields), i < SERIES_MAX ? 200 : 429);
    }
    must("bob#", "timer.remind", "'id':'once','at':4000000000000,'text':'x'");
    cr_expect_eq(attempt("bob#", "timer.set", "'id':'once'," DAILY), 429);
    must("bob#", "timer.set", "'id':'0'," DAILY_AT("13:00"));
}

Test(repeating, check_repairs_a_series_export_has_its_rule_and_erasure_ends_it)
{
    char name[SCHEMA_NAME_BYTES], text[4096] = "";
    start_both();
    timer_shard_stream(hash64(slice_str("bob1")) % TIMER_SHARDS, name);
    put_attribute(&cluster, name,
                  (struct txn_set){slice_str(TIMER_INDEX_USER "bob1"), .flags = TXN_SET_DROP});
    cr_expect_eq(cluster_parley(&cluster, NULL, "check --wait 1"), 10);
    cr_expect_eq(cluster_parley(&cluster, NULL, "check --wait 1 --repair"), 0);
    go_to("2027-01-15 11:00");
    expect_both(1, "2027-01-16 11:00");

    cr_assert_eq(cluster_parley(&cluster, NULL, "user export u/bob1 %s/bob", cluster.dir.path), 0);
    snprintf(text, sizeof(text), "%s/bob/person.json", cluster.dir.path);
    json_t *exported = json_load_file(text, 0, NULL);
    json_t *rule =
        json_object_get(json_array_get(json_object_get(exported, "timers"), 0), "repeat");
    cr_expect_str_eq(json_string_value(json_object_get(rule, "tz")), "Europe/Berlin");
    json_decref(exported);

    cr_assert_eq(cluster_parley(&cluster, NULL, "user erase --yes u/bob1"), 0);
    go_to("2027-01-16 11:00");
    struct buf rows = read_rows(
        &cluster, query_attributes(slice_str(TIMERS_STREAM "bob1"), slice_str(""), TIMERS_MAX));
    cr_expect(rows.len == 0 && posted("soup") == 0);
    buf_free(&rows);
}
