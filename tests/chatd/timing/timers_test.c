/* tests/chatd/timing/timers_test.c -- reminders, scheduled messages and statuses that expire.
 *
 * Method: the test wraps the front-ends' requests to the log store, in order to count them and to
 * make selected ones fail. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdarg.h>
#include <time.h>

#include "chatd/db/timers.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/receiver.h"
#include "tests/chatd/timing/scene.h"

#define REMINDERS "'c':'d/bob#/bot:reminders'"
/* From the example of push.add in chatd/REFERENCE.md. */
#define KEYS                                                                                       \
    "{'auth':'BTBZMqHH6r4Tts7J_aSIgg','p256dh':'BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6" \
    "-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4'}"

enum { PROMISED_MS = 2000, RECOVERY_MS = 8000, HOUR_MS = 3600 * 1000, CATCH_UP_MS = 30000 };

static unsigned requests_count; /* Reads and writes of timers and their index. */
static unsigned writes_count;   /* Writes to timers, and to the chats that receive reminders. */
/* The write that brings `writes_count` to this value returns ERR_UNKNOWN. */
static unsigned failing_write;
static bool failing_write_commits, wake_fails;
static int64_t nodes_behind_ms;

static bool is_about_timers(struct slice stream)
{
    return slice_starts(stream, TIMERS_STREAM) || slice_starts(stream, TIMER_INDEX_STREAM);
}

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_commit) __real_db_commit, __wrap_db_commit;
__typeof__(client_query) __real_client_query, __wrap_client_query;
__typeof__(timers_wake) __real_timers_wake, __wrap_timers_wake;

int __wrap_db_commit(struct db_txn *txn)
{
    struct slice stream = txn->txn.stream;
    bool counted = slice_starts(stream, TIMERS_STREAM) || slice_starts(stream, DIRECT_STREAM);
    bool fails = counted && ++writes_count == failing_write;
    requests_count += is_about_timers(stream);
    int err = fails && !failing_write_commits ? 0 : __real_db_commit(txn);
    txn->outcome.time_ms -= nodes_behind_ms;
    return fails ? ERR_UNKNOWN : err;
}

void __wrap_client_query(struct client *client, struct client_query *req)
{
    requests_count += is_about_timers(req->query.stream);
    __real_client_query(client, req);
}

int __wrap_timers_wake(struct task *task, struct slice user)
{
    bool fails = wake_fails;
    wake_fails = false;
    return fails ? ERR_NO_LEADER : __real_timers_wake(task, user);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(timers, .init = scene_set_up, .fini = scene_tear_down);

static long long in(int ms)
{
    struct timespec now;
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000 + ms;
}

static int bob(const char *op, const char *format, ...) PRINTF_LIKE(2, 3);
static int bob(const char *op, const char *format, ...)
{
    char fields[512];
    va_list args;
    va_start(args, format);
    vsnprintf(fields, sizeof(fields), format, args);
    va_end(args);
    return attempt("bob#", op, fields);
}

/* Schedule a message from Bob. `text` also serves as the timer's id. */
static void schedule(const char *text, long long at)
{
    cr_assert_eq(
        bob("timer.send", "'id':'%s','at':%lld,'c':'$C','b':{'text':'%s'},'notice':'unsent'", text,
            at, text),
        200);
}

static void remind(const char *text, long long at)
{
    cr_assert_eq(bob("timer.remind", "'id':'%s','at':%lld,'text':'%s'", text, at, text), 200);
}

static int posted(const char *text)
{
    must("ann#", "hist", "'c':'$C'");
    return occurrences(text);
}

static int reminded(const char *text)
{
    int status = bob("hist", REMINDERS);
    cr_assert(status == 200 || status == 404);
    return occurrences(text);
}

static int listed(const char *text)
{
    must("bob#", "timers", "");
    return occurrences(text);
}

static void expect_unsent(const char *error)
{
    cr_expect_eq(posted("lunch"), 0, "%s", error);
    cr_expect_eq(listed("'text':'lunch'"), 1, "%s", error);
    cr_expect_eq(occurrences(error), 1, "%s", error);
    cr_expect_eq(reminded("unsent"), 1, "%s", error);
}

Test(timers, they_fire_on_time_and_in_order_as_they_were_last_changed)
{
    long long at = in(5000);
    schedule("dropped", at);
    schedule("one!", at);
    must("bob#", "timer.cancel", "'id':'dropped'");
    schedule("two!", at); /* This timer reuses the canceled timer's slot. */
    schedule("two!", at);
    remind("tea", in(HOUR_MS));
    remind("later", at);
    cr_assert_eq(bob("timer.set", "'id':'tea','at':%lld,'text':'milk'", at), 200);
    cr_assert_eq(bob("timer.set", "'id':'later','at':%lld", in(HOUR_MS)), 200);
    cr_expect_eq(bob("timer.remind", "'id':'tea','at':0,'text':'other'"), 409);
    cr_expect_eq(attempt("eve#", "timer.cancel", "'id':'tea'"), 409);
    cluster_advance((int)(at - in(100)));
    cr_expect_eq(posted("'text'") + reminded("'text'"), 0);
    cluster_advance(PROMISED_MS);
    cr_expect_eq(posted("'text'"), 2);
    must("ann#", "hist", "'c':'$C','limit':2"); /* Fetch the join event and the first message. */
    cr_expect(occurrences("one!") == 1 && occurrences("two!") == 0);
    cr_expect(reminded("'text'") == 1 && occurrences("milk") == 1);
    cr_expect_eq(listed("'id'"), 1);
    cr_expect_eq(bob("timer.cancel", "'id':'one!'"), 409);
    schedule("two!", at); /* A retry after the timer has fired must not post the message again. */
    cluster_advance(PROMISED_MS);
    cr_expect_eq(posted("two!"), 1);
}

Test(timers, a_reminder_is_pushed_and_stays_unread_also_for_a_guest)
{
    struct receiver service;
    receiver_open(&service);
    cr_assert_eq(cluster_parley(&cluster, NULL, "user role u/bob1 guest"), 0);
    must("bob#", "push.get", "");
    cr_assert_eq(bob("push.add", "'endpoint':'http://127.0.0.1:%u/bob','keys':" KEYS, service.port),
                 200);
    remind("tea", in(3000));
    receiver_take(&service);
    receiver_answer(&service, 201, "");
    receiver_close(&service);
    must("bob#", "inbox", "");
    cr_expect(occurrences("'text':'tea'") == 1 && occurrences("'unread':1") == 1);
    must("bob#", "user.get", "'user':'bot:reminders'");
    cr_expect(occurrences("'name':'Reminders'") == 1 && occurrences("suspended") == 0);
    scene_make_admin("ann#");
    cr_expect_eq(attempt("ann#", "hist", REMINDERS), 404);
    cr_expect_eq(attempt("ann#", "bot.adopt", "'user':'bot:reminders'"), 422);
}

Test(timers, only_its_owner_deletes_a_reminder_and_nobody_edits_it)
{
    remind("tea", 0);
    cluster_advance(PROMISED_MS);
    cr_expect_eq(attempt("eve#", "send", REMINDERS ",'key':'a','k':'del','re':1"), 404);
    cr_expect_eq(bob("send", REMINDERS ",'key':'b','k':'edit','re':1,'b':{}"), 403);
    cr_expect_eq(reminded("'tea'"), 1);
    cr_expect_eq(bob("send", REMINDERS ",'key':'c','k':'del','re':1"), 200);
    remind("tea", 0); /* A late retry must not bring back the deleted reminder. */
    cluster_advance(PROMISED_MS);
    cr_expect_eq(reminded("'tea'") + listed("'id'"), 0);
}

Test(timers, a_scheduled_message_reads_nothing_for_its_author)
{
    schedule("lunch", 0);
    cluster_advance(PROMISED_MS);
    must("bob#", "inbox", "");
    cr_expect(occurrences("lunch") == 1 && occurrences("'unread':0") == 1);
    must("ann#", "send", MESSAGE ",'key':'a','ment':['bob#']");
    must("ann#", "send", MESSAGE ",'key':'b','ment':['bob#'],'th':2");
    schedule("dinner", 0);
    must("bob#", "timer.send", "'id':'r','at':0,'c':'$C','th':2,'b':{},'ment':['eve#']");
    cluster_advance(PROMISED_MS);
    cr_expect_eq(listed("'id'"), 0);
    must("bob#", "activity", "");
    cr_expect_eq(occurrences("'unread':true"), 2);
    must("eve#", "activity", "");
    cr_expect_eq(occurrences("'th':2"), 1);
}

Test(timers, the_rights_at_the_time_of_sending_decide)
{
    static const struct {
        const char *op, *fields, *error;
    } CHANGES[] = {
        {"chat.role", "'c':'$C','users':['bob#'],'role':'reader'", "DENIED"},
        {"chat.archive", "'c':'$C'", "DENIED"},
        {"user.silence", "'user':'bob#','until':4000000000000", "MUTED"},
        {"chat.kick", "'c':'$C','users':['bob#']", "NOCHAT"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CHANGES); i++) {
        scene_next();
        scene_make_admin("ann#");
        schedule("lunch", in(1000));
        must("ann#", CHANGES[i].op, CHANGES[i].fields);
        cluster_advance(1000 + PROMISED_MS);
        expect_unsent(CHANGES[i].error);
    }
    must("bob#", "chat.join", "'c':'$C'");
    must("bob#", "timer.set", "'id':'lunch','at':0");
    cluster_advance(PROMISED_MS);
    cr_expect_eq(posted("lunch"), 1);
}

Test(timers, a_deactivation_holds_a_message_even_after_the_reactivation)
{
    scene_make_admin("ann#");
    schedule("lunch", in(5000));
    must("ann#", "user.deactivate", "'user':'bob#'");
    scene_reactivate("bob#");
    cluster_advance(5000 + PROMISED_MS);
    cr_expect(posted("lunch") == 0 && listed("LOGOUT") == 1 && reminded("could not be sent") == 1);
}

Test(timers, no_plain_text_goes_to_an_encrypted_chat)
{
    put_identity(&cluster, "ann1");
    put_identity(&cluster, "bob1");
    put_identity(&cluster, "eve1");
    must("ann#", "chat.set", "'c':'$C','settings':{'join':'invite'}");
    schedule("lunch", in(3000));
    must("ann#", "chat.encrypt", "'c':'$C'");
    cr_expect_eq(bob("timer.send", "'id':'x','at':0,'c':'$C','b':{}"), 403);
    cr_expect_eq(bob("timer.set", "'id':'lunch','b':{}"), 403);
    cluster_advance(3000 + PROMISED_MS);
    expect_unsent("ENCRYPTED");
}

Test(timers, slow_mode_delays_only_its_chat_and_allows_canceling)
{
    must("ann#", "chat.set", "'c':'$C','settings':{'pace':10}");
    schedule("lunch", 0);
    schedule("dropped", 0);
    schedule("dinner", 0);
    remind("tea", 0);
    cluster_advance(PROMISED_MS);
    cr_expect(posted("'text'") == 1 && reminded("tea") == 1);
    must("bob#", "timer.cancel", "'id':'dropped'");
    cluster_advance(10000 + PROMISED_MS);
    cr_expect(posted("'text'") == 2 && occurrences("dinner") == 1);
}

Test(timers, a_message_that_must_be_retried_is_not_overtaken)
{
    long long at = in(500);
    schedule("lunch", at);
    schedule("dinner", at);
    failing_write = writes_count + 1; /* Fail the first attempt to send "lunch". */
    cluster_advance(RECOVERY_MS);
    cr_assert_eq(posted("'text'"), 2);
    must("ann#", "hist", "'c':'$C','limit':2"); /* Fetch the join event and the first message. */
    cr_expect(occurrences("lunch") == 1 && occurrences("dinner") == 0);
}

Test(timers, one_that_is_hours_late_is_retried_as_soon_as_any_other)
{
    failing_write = writes_count + 2; /* The first write stores the timer. */
    schedule("lunch", in(-13 * HOUR_MS));
    cluster_advance(RECOVERY_MS);
    cr_assert_geq(writes_count, failing_write);
    cr_expect_eq(posted("lunch"), 1);
}

/* Schedule a reminder, a message, and a reply that will be refused because it has no root. */
static void start_three(void)
{
    long long at = in(500);
    scene_next();
    remind("tea", at);
    schedule("lunch", at);
    cr_assert_eq(
        bob("timer.send", "'id':'r','at':%lld,'c':'$C','th':99,'b':{},'notice':'unsent'", at), 200);
    writes_count = 0;
}
enum { WRITES_OF_THREE = 10 };

static void expect_three_once(unsigned write)
{
    cr_expect_eq(posted("lunch"), 1, "write %u", write);
    cr_expect(reminded("'tea'") == 1 && occurrences("unsent") == 1, "write %u", write);
    cr_expect(listed("'id'") == 1 && occurrences("'error'") == 1, "write %u", write);
}

Test(timers, each_fires_once_whichever_write_has_an_unknown_outcome)
{
    for (unsigned i = 0; i < 2 * WRITES_OF_THREE; i++) {
        start_three();
        failing_write = 1 + i / 2;
        failing_write_commits = i % 2;
        cluster_advance(2 * PROMISED_MS);
        cr_assert_geq(writes_count, failing_write);
        expect_three_once(failing_write);
        failing_write = 0;
    }
}

static void run_until_write(unsigned write)
{
    for (long long end = in(RECOVERY_MS); writes_count < write; cluster_step())
        cr_assert_lt(in(0), end);
}

/* Bob schedules a reply in a thread that does not exist. Write 1 marks the timer as firing, and
 * write 2 marks it as refused. The test logs Bob out at each of these writes. */
Test(timers, a_logout_discards_the_notice_of_a_message_that_is_firing_or_refused)
{
    for (unsigned write = 1; write <= 2; write++) {
        char chat[64];
        scene_next();
        scene_make_admin("ann#");
        cr_assert_eq(bob("timer.send",
                         "'id':'r','at':%lld,'c':'$C','th':99,'b':{},'notice':'unsent'", in(500)),
                     200);
        writes_count = 0;
        failing_write = write;
        failing_write_commits = true;
        run_until_write(write);
        must("ann#", "user.logout", "'user':'bob#'");
        cluster_advance(RECOVERY_MS);
        snprintf(chat, sizeof(chat), "d/bob%u/" REMINDER_BOT, write + 1);
        struct buf rows = read_rows(&cluster, query_records(slice_str(chat), 1, 1));
        cr_expect_not_null(memmem(rows.data, rows.len, "30 days", 7), "write %u", write);
        buf_free(&rows);
    }
}

Test(timers, a_message_that_may_have_been_sent_is_not_reported_as_refused)
{
    scene_make_admin("ann#");
    schedule("lunch", in(500));
    failing_write = writes_count + 2; /* Fail the write that removes the timer. */
    run_until_write(failing_write);
    must("ann#", "user.deactivate", "'user':'bob#'");
    cluster_advance(RECOVERY_MS);
    scene_reactivate("bob#");
    cr_expect_eq(listed("UNKNOWN"), 1);
    must("bob#", "timer.set", "'id':'lunch','at':0");
    cluster_advance(PROMISED_MS);
    cr_expect(posted("lunch") == 1 && listed("'id'") == 0);
}

Test(timers, each_fires_once_when_its_programs_are_killed)
{
    /* The front-end removes a timer right after posting its reminder or message. These removals are
     * writes 4 and 6. Fail each of them, and kill a front-end. At writes 3 and 5, kill the node
     * instead. */
    for (unsigned write = 3; write <= 6; write++) {
        start_three();
        bool node = write % 2 == 1;
        failing_write = node ? 0 : write;
        run_until_write(write);
        cluster_kill(&cluster, node ? "logd" : "chatd", 1, SIGKILL);
        if (write == 4) cluster_kill(&cluster, "chatd", 2, SIGKILL);
        (node ? cluster_restart_logd : cluster_restart_chatd)(&cluster, 1);
        cluster_advance(RECOVERY_MS);
        expect_three_once(write);
    }
}

Test(timers, another_front_end_takes_over)
{
    char user[16], fields[128];
    cluster_advance(PROMISED_MS);
    for (int i = 0; i < 12; i++) {
        snprintf(user, sizeof(user), "user%d", i);
        snprintf(fields, sizeof(fields), "'id':'x','at':%lld,'c':'$C','b':{'text':'lunch'}",
                 in(3000));
        must(user, "chat.join", "'c':'$C'");
        must(user, "timer.send", fields);
    }
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    cluster_advance(RECOVERY_MS);
    cr_expect_eq(posted("lunch"), 12);
}

Test(timers, a_timer_that_missed_the_index_still_fires)
{
    wake_fails = true;
    remind("tea", 0);
    cluster_advance(RECOVERY_MS);
    cr_expect_eq(reminded("tea"), 1);
}

Test(timers, a_front_end_whose_clock_is_ahead_fires_nothing_early)
{
    nodes_behind_ms = HOUR_MS;
    remind("tea", in(0));
    cluster_advance(RECOVERY_MS);
    cr_expect_eq(reminded("tea"), 0);
    nodes_behind_ms = 0;
    cluster_advance(RECOVERY_MS);
    cr_expect_eq(reminded("tea"), 1);
}

Test(timers, a_message_that_is_a_day_late_is_held_for_30_days)
{
    schedule("lunch", in(-25 * HOUR_MS));
    remind("tea", in(-25 * HOUR_MS));
    cluster_advance(PROMISED_MS);
    expect_unsent("LATE");
    cr_expect_eq(reminded("tea"), 1);
    for (int day = 29; day <= 30; day++) {
        cluster_set_clock_forward((day == 29 ? 29ULL : 1ULL) * 24 * HOUR_MS);
        cluster_advance(CATCH_UP_MS);
        struct buf rows = read_rows(&cluster, query_attributes(slice_str(TIMERS_STREAM "bob1"),
                                                               slice_str(TIMER_DETAILS), 10));
        cr_expect_eq(rows.len > 0, day == 29);
        buf_free(&rows);
    }
}

Test(timers, a_status_ends_by_itself_unless_it_was_replaced)
{
    struct talker phone;
    cr_assert_eq(bob("me.set", "'status':'lunch','status_until':%lld", in(2000)), 200);
    scene_connect(&phone, "bob#");
    must("ann#", "user.get", "'user':'bob#'");
    cr_expect_eq(occurrences("'status"), 2);
    cr_assert_eq(listen_for(&phone, 2000 + PROMISED_MS), 0);
    cr_expect_eq(occurrences("'me':"), 1);
    ws_close(&phone.ws);
    must("ann#", "user.get", "'user':'bob#'");
    cr_expect_eq(occurrences("'status"), 0);
    cr_assert_eq(bob("me.set", "'status':'lunch','status_until':%lld", in(1000)), 200);
    must("bob#", "me.set", "'status':'away'");
    cluster_advance(1000 + PROMISED_MS);
    must("ann#", "user.get", "'user':'bob#'");
    cr_expect_eq(occurrences("'status':'away'"), 1);
}

/* Method: write the index entries directly, for 100,000 users with one timer each. */
Test(timers, a_hundred_thousand_cause_no_requests_and_no_delay)
{
    enum { BATCH = 2000, BATCHES = 50 };
    static struct txn_set sets[BATCH];
    static char keys[BATCH][16];
    uint8_t due[8];
    char name[SCHEMA_NAME_BYTES];
    put_u64(due, (uint64_t)in(HOUR_MS));
    for (unsigned batch = 0; batch < BATCHES; batch++) {
        for (unsigned i = 0; i < BATCH; i++) {
            snprintf(keys[i], sizeof(keys[i]), TIMER_INDEX_USER "%u", batch * BATCH + i);
            sets[i] = (struct txn_set){.key = slice_str(keys[i]), .value = {due, sizeof(due)}};
        }
        put_txn(&cluster, (struct txn){.stream = timer_shard_stream(batch % TIMER_SHARDS, name),
                                       .sets = sets,
                                       .sets_count = BATCH});
    }
    long long at = in(RECOVERY_MS + 20000);
    remind("tea", at);
    cluster_advance(RECOVERY_MS);
    requests_count = 0;
    /* Loading the index moved the virtual clock too, so wait until just before the due time. */
    cluster_advance((int)(at - in(100)));
    cr_expect_eq(requests_count, 0);
    cluster_advance(PROMISED_MS);
    cr_expect(requests_count > 0 && requests_count < 10, "%u requests", requests_count);
    cr_expect_eq(reminded("tea"), 1);
}
