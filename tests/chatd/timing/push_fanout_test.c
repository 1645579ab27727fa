/* tests/chatd/timing/push_fanout_test.c -- which push notifications are sent when the fan-out to a
 * chat's members is slow.
 *
 * The test injects delays with the linker's --wrap option, so it needs only a few users. */
#include <criterion/criterion.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>

#include "chatd/db/watch.h"
#include "chatd/notify/delivery.h"
#include "chatd/notify/push.h"
#include "chatd/notify/webpush.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/receiver.h"
#include "tests/chatd/timing/scene.h"

/* From the example of push.add in chatd/REFERENCE.md. */
#define KEYS                                                                                       \
    "{'auth':'BTBZMqHH6r4Tts7J_aSIgg','p256dh':'BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6" \
    "-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4'}"

enum { QUIET_MS = 3000, TAKEOVER_MS = 6000, TEXT_BYTES = 512 };

static struct receiver service;
static struct buf sent;     /* The plaintext of all notifications sent so far. */
static bool queue_full;     /* If true, the delivery queue appears full, which stalls fan-outs. */
static bool bobs_down;      /* If true, lookups stall for users whose id starts with "bob". */
static bool positions_down; /* If true, loading the saved progress of fan-outs times out. */
static void (*query_done)(struct client_query *query, int err);

static void watch_again(struct env_timer *timer)
{
    db_watch_start(CONTAINER_OF(timer, struct db_watch, retry));
}

/* Simulate a watch that has fallen behind a purge. When the attribute "reset" first appears in a
 * user's stream, item_or_reset ends that stream's watch with ERR_RESET. */
static const struct tail_handlers *user_handlers;
static bool watch_was_reset;
static void item_or_reset(void *watch, const struct item_view *item)
{
    user_handlers->item(watch, item);
    if (watch_was_reset || !slice_is(item->key, "reset")) return;
    watch_was_reset = true;
    user_handlers->ended(watch, ERR_RESET);
}

static void time_out(struct client_query *query, int err)
{
    query_done(query, err == ERR_CANCELED ? err : ERR_TIMEOUT);
}

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_watch_start) __real_db_watch_start, __wrap_db_watch_start;
__typeof__(client_query) __real_client_query, __wrap_client_query;
__typeof__(deliveries_have_capacity) __real_deliveries_have_capacity,
    __wrap_deliveries_have_capacity;
__typeof__(webpush_encrypt) __real_webpush_encrypt, __wrap_webpush_encrypt;

void __wrap_db_watch_start(struct db_watch *watch)
{
    struct slice rest;
    if (bobs_down && slice_after(watch->stream, USER_STREAM "bob", &rest)) {
        env_timer_init(&watch->retry, watch_again);
        env_timer_start(watch->env, &watch->retry, 1000);
    } else {
        static struct tail_handlers handlers;
        if (slice_starts(watch->stream, USER_STREAM)) {
            user_handlers = watch->handlers;
            handlers = *user_handlers;
            handlers.item = item_or_reset;
            watch->handlers = &handlers;
        }
        __real_db_watch_start(watch);
    }
}

void __wrap_client_query(struct client *client, struct client_query *req)
{
    struct slice rest;
    if (positions_down && slice_after(req->query.stream, PUSH_RETRY_STREAM, &rest)) {
        query_done = req->done;
        req->done = time_out;
    }
    __real_client_query(client, req);
}

bool __wrap_deliveries_have_capacity(const struct deliveries *deliveries, unsigned coming_count,
                                     bool large)
{
    return !queue_full && __real_deliveries_have_capacity(deliveries, coming_count, large);
}

void __wrap_webpush_encrypt(const struct webpush_keys *keys, struct slice text, struct buf *out)
{
    buf_put(&sent, text.data, text.len);
    __real_webpush_encrypt(keys, text, out);
}
// NOLINTEND(bugprone-reserved-identifier)

static void subscribe(const char *user)
{
    char fields[TEXT_BYTES];
    struct talker device;
    scene_connect(&device, user);
    snprintf(fields, sizeof(fields), "'endpoint':'http://127.0.0.1:%u/%s','keys':" KEYS,
             service.port, user);
    submit(&device, "push.add", fields);
    cr_assert_eq(status_of(&device), 200);
    ws_close(&device.ws);
}

static void set_up(void)
{
    scene_set_up();
    receiver_open(&service);
    must("ann#", "push.get", ""); /* The first call creates the server's VAPID key. */
    subscribe("bob#");
    subscribe("eve#");
    cluster_advance(2000); /* Wait until Bob and Eve count as offline. */
}

static void tear_down(void)
{
    receiver_close(&service);
    scene_tear_down();
    buf_free(&sent);
}

TestSuite(push_fanout, .init = set_up, .fini = tear_down);

/* Accept notifications until none has arrived for `quiet_ms`. */
static void serve(int quiet_ms)
{
    while (poll(&(struct pollfd){.fd = service.listener, .events = POLLIN}, 1, quiet_ms) == 1) {
        receiver_take(&service);
        receiver_answer(&service, 201, "");
    }
}

static void mention_all(unsigned front, const char *text)
{
    static unsigned key;
    char fields[TEXT_BYTES];
    struct ws ws;
    snprintf(fields, sizeof(fields),
             "'c':'$C','key':'m%u','k':'msg','b':{'text':'%s'},'ment':['" MENTION_ALL "']", key++,
             text);
    attempt_begin(&ws, front, (struct request_template){"ann#", "send", fields});
    cr_assert_eq(attempt_finish(&ws), 200);
}

static void announce(unsigned front, const char *text)
{
    mention_all(front, text);
    serve(QUIET_MS);
}

static void expect_sent(const char *text, unsigned expected)
{
    unsigned count = 0;
    for (size_t i = 0; i + strlen(text) <= sent.len; i++)
        count += memcmp(sent.data + i, text, strlen(text)) == 0;
    cr_expect_eq(count, expected, "\"%s\" was sent %u times, not %u", text, count, expected);
}

static unsigned long dropped_count(void)
{
    static const char NAME[] = "chatd_dropped_total{kind=\"fanout\"} ";
    unsigned long count = 0;
    for (unsigned front = 1; front <= cluster.fronts; front++) {
        struct buf page = {0};
        cr_assert_eq(http_get((uint16_t)(cluster.port + 1100 + front), "/metrics", &page), 200);
        buf_u8(&page, 0);
        const char *line = strstr((const char *)page.data, NAME);
        cr_assert_not_null(line);
        count += strtoul(line + strlen(NAME), NULL, 10);
        buf_free(&page);
    }
    return count;
}

static void resume(void)
{
    serve(QUIET_MS);
    queue_full = false;
    serve(QUIET_MS);
}

/* Post a message, and run `op` after the fan-out has read the message but before it has notified
 * anyone. */
static void interrupt(const char *text, const char *op, const char *fields)
{
    queue_full = true;
    announce(1, text);
    must("ann#", op, fields);
    resume();
}

Test(push_fanout, changes_apply_to_the_remaining_members)
{
    interrupt("typo", "send", "'c':'$C','key':'e','k':'edit','re':2,'b':{'text':'corrected'}");
    expect_sent("typo", 0);
    expect_sent("corrected", 2);
    interrupt("regretted", "send", "'c':'$C','key':'d','k':'del','re':4");
    expect_sent("regretted", 0);
    interrupt("members only", "chat.kick", "'c':'$C','users':['bob#']");
    expect_sent("members only", 1);

    sent.len = 0;
    queue_full = true;
    announce(1, "secret");
    cr_assert_eq(cluster_parley(&cluster, NULL, "org notifications none"), 0);
    resume();
    expect_sent("\"ts\"", 1);
    expect_sent("secret", 0);
    expect_sent("Group", 0);

    sent.len = 0;
    interrupt("farewell", "chat.delete", "'c':'$C'");
    expect_sent("\"ts\"", 0);
}

Test(push_fanout, purged_settings_do_not_outlive_a_restart_of_the_watch)
{
    must("bob#", "push.set", "'rule':'nothing'");
    announce(1, "before");
    expect_sent("before", 1);
    const struct txn_set reset = {.key = slice_str("reset"), .value = slice_str(VALUE_SET)};
    put_txn(&cluster, (struct txn){.stream = slice_str(USER_STREAM "bob1"),
                                   .sets = &reset,
                                   .sets_count = 1,
                                   .forget = INT64_MAX});
    subscribe("bob#");
    cluster_advance(QUIET_MS);
    cr_assert(watch_was_reset);
    announce(1, "after");
    expect_sent("after", 2);
}

Test(push_fanout, members_who_cannot_be_looked_up_do_not_block_the_others)
{
    /* A fan-out cannot look up this many members at once. In total, the messages need over 5,000
     * lookups. */
    enum { BOBS = 260, MESSAGES = 21 };
    for (unsigned i = 0; i < BOBS; i++) {
        char user[32];
        snprintf(user, sizeof(user), "bob-%u", i);
        must(user, "chat.join", "'c':'$C'");
        subscribe(user);
    }
    bobs_down = true;
    announce(1, "hello");
    cr_expect_eq(dropped_count(), 0);
    for (unsigned i = 1; i < MESSAGES; i++)
        announce(1, "hello");
    expect_sent("hello", MESSAGES);
    cr_expect_gt(dropped_count(), 0);
}

Test(push_fanout, late_messages_are_dropped_and_counted)
{
    bobs_down = true;
    announce(1, "waiting");
    cluster_skip_time(PUSH_OLD_MS);
    serve(QUIET_MS);
    bobs_down = false;
    serve(QUIET_MS);
    expect_sent("waiting", 1);
    cr_expect_eq(dropped_count(), 1);

    unsigned long before = dropped_count();
    mention_all(1, "unseen");
    cluster_skip_time(PUSH_OLD_MS);
    serve(QUIET_MS);
    expect_sent("unseen", 0);
    cr_expect_eq(dropped_count(), before + 1);
}

/* Resume front-end `front` and pause the other one, so that `front` takes over all feeds. */
static void move_feeds_to(unsigned front)
{
    kill(cluster_pid(&cluster, "chatd", front), SIGCONT);
    kill(cluster_pid(&cluster, "chatd", 3 - front), SIGSTOP);
    serve(TAKEOVER_MS);
}

Test(push_fanout, a_saved_position_that_loads_late_is_continued)
{
    move_feeds_to(1);
    queue_full = true;
    announce(1, "inherited");
    must("ann#", "chat.set",
         /* Append another event, because a feed repeats its last record after a takeover. Front-end
          * 2 must then use the saved fan-out position to find the message. */
         "'c':'$C','title':'Later'");
    serve(CLIENT_FEED_LEASE_MS);
    positions_down = true;
    move_feeds_to(2);
    announce(2, "newer");
    positions_down = false;
    resume();
    expect_sent("inherited", 2);
    expect_sent("newer", 2);
    kill(cluster_pid(&cluster, "chatd", 1), SIGCONT);
}

Test(push_fanout, a_feed_that_returns_does_not_repeat_what_was_sent_meanwhile)
{
    move_feeds_to(2);
    positions_down = bobs_down = true;
    move_feeds_to(1);
    announce(1, "unsaved");
    move_feeds_to(2);
    announce(2, "meanwhile");
    /* A feed may repeat its last record after a takeover. Post an extra message, so that
     * "meanwhile" is not the last record. */
    announce(2, "boundary");
    serve(CLIENT_FEED_LEASE_MS);
    move_feeds_to(1);
    announce(1, "returned");
    expect_sent("meanwhile", 1);
    expect_sent("returned", 1);

    sent.len = 0;
    bobs_down = false;
    serve(QUIET_MS);
    expect_sent("unsaved", 1);
    kill(cluster_pid(&cluster, "chatd", 2), SIGCONT);
}

/* ---- mention.send ---- */

/* Send a request as Ann. `fields` ends with a field name, and `seq` is appended as that field's
 * value. */
static void request_about(const char *op, const char *fields, json_int_t seq)
{
    char all[TEXT_BYTES];
    snprintf(all, sizeof(all), "%s:%lld", fields, seq);
    must("ann#", op, all);
    serve(QUIET_MS);
}

/* Post a message as Ann, discard the notifications that it causes, and return its seq. */
static json_int_t post_draft(void)
{
    must("ann#", "send", "'c':'$C','key':'draft','k':'msg','b':{'text':'draft'}");
    json_int_t seq = json_integer_value(json_object_get(response.body, "s"));
    serve(QUIET_MS);
    sent.len = 0;
    return seq;
}

/* Bob's id sorts last, so the record has only a hash of his tag. */
Test(push_fanout, a_large_user_group_notifies_only_its_members)
{
    struct buf fields = {0};
    buf_str(&fields, "'users':['bob#'");
    for (int i = 0; i < RECORD_TAGS_MAX; i++)
        buf_printf(&fields, ",'a%d'", i);
    buf_put(&fields, "]", 2);
    scene_make_admin("ann#");
    char request[2048];
    snprintf(request, sizeof(request), "'c':'$C',%s", (const char *)fields.data);
    must("ann#", "chat.add", request);
    snprintf(request, sizeof(request), "'handle':'team',%s", (const char *)fields.data);
    must("ann#", "usergroup.set", request);
    buf_free(&fields);
    must("eve#", "push.set", "'rule':'mentions'");
    must("bob#", "push.set", "'rule':'mentions'");
    must("ann#", "send", "'c':'$C','key':'m','k':'msg','b':{'text':'fire'},'ment':['@group:team']");
    serve(QUIET_MS);
    expect_sent("fire", 1);
    cr_expect_not_null(strstr((char *)service.heard.data, "POST /bob"));
}

Test(push_fanout, a_late_mention_notifies_only_its_users_and_only_once)
{
    char place[TEXT_BYTES];
    must("eve#", "push.set", "'rule':'all'");
    must("bob#", "push.set", "'rule':'mentions'");
    json_int_t seq = post_draft();
    cluster_skip_time(PUSH_OLD_MS);
    request_about("send", "'c':'$C','key':'e','k':'edit','b':{'text':'edited'},'re'", seq);
    for (int i = 0; i < 2; i++)
        request_about("mention.send", "'c':'$C','users':['bob#'],'s'", seq);
    snprintf(place, sizeof(place), "\"s\":%lld,", seq);
    expect_sent(place, 1);
    expect_sent("edited", 1);
    cr_expect_not_null(strstr((char *)service.heard.data, "POST /bob"));
    must("bob#", "inbox", "");
    cr_expect_eq(occurrences("'ment':0"), 1);

    must("eve#", "me.block", "'user':'ann#'");
    request_about("mention.send", "'c':'$C','users':['eve#'],'s'", seq);
    expect_sent("edited", 1);
}

Test(push_fanout, a_late_mention_does_not_get_around_a_block)
{
    static const char MENTION[] = "'c':'d/ann#/bob#','users':['bob#'],'s':1";
    must("ann#", "send", "'c':'d/ann#/bob#','key':'k','k':'msg','b':{'text':'hello'}");
    must("ann#", "me.block", "'user':'bob#'");
    cr_expect_eq(attempt("ann#", "mention.send", MENTION), 403, "Bob could not answer");
    must("ann#", "me.unblock", "'user':'bob#'");
    must("ann#", "mention.send", MENTION);
}

Test(push_fanout, a_late_mention_does_not_get_around_slow_mode)
{
    json_int_t seq = post_draft();
    must("ann#", "chat.set", "'c':'$C','settings':{'pace':60}");
    request_about("mention.send", "'c':'$C','users':['eve#'],'s'", seq);
    expect_sent("draft", 1); /* Slow mode does not apply to Ann, who owns the group. */
    must("eve#", "send", MESSAGE ",'key':'k'");
    char fields[TEXT_BYTES];
    snprintf(fields, sizeof(fields), "'c':'$C','users':['bob#'],'s':%lld",
             json_integer_value(json_object_get(response.body, "s")));
    must("eve#", "mention.send", fields);
    serve(QUIET_MS);
    expect_sent("told", 1);
}

/* Add Bob to the group after a message was posted, and notify him of it with mention.send. Run `op`
 * while his notification is queued, and check that `expected` notifications are sent. */
static void mention_newcomer(const char *op, const char *fields, unsigned expected)
{
    must("ann#", "chat.set", "'c':'$C','settings':{'history':'all'}");
    must("bob#", "chat.leave", "'c':'$C'");
    json_int_t seq = post_draft();
    must("ann#", "chat.add", "'c':'$C','users':['bob#']");
    queue_full = true;
    request_about("mention.send", "'c':'$C','users':['bob#'],'s'", seq);
    if (strcmp(op, "chat.set") == 0) {
        must("ann#", op, fields);
        serve(QUIET_MS);
    } else {
        request_about(op, fields, seq);
    }
    resume();
    expect_sent("draft", expected);
}

Test(push_fanout, a_late_mention_notifies_a_new_member)
{
    mention_newcomer("mark", "'c':'$C','read'", 1);
}

Test(push_fanout, a_late_mention_ends_with_its_message)
{
    mention_newcomer("send", "'c':'$C','key':'d','k':'del','re'", 0);
}

Test(push_fanout, a_late_mention_ends_when_the_history_is_hidden)
{
    mention_newcomer("chat.set", "'c':'$C','settings':{'history':'joined'}", 0);
}
