/* tests/chatd/rpc/retry_test.c -- a request takes effect once, and never after its deadline.
 *
 * Front-end 1 gets the attempt that is held up, and front-end 2 the retry. The tests run in virtual
 * time. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdlib.h>

#include "chatd/db/db.h"
#include "log/base/bytes.h"
#include "tests/chatd/streams/requests.h"
#include "tests/chatd/timing/scene.h"

#define ID "'id':'0123456789abcdef',"
#define OTHER_ID "'id':'fedcba9876543210',"

static struct talker first, second;
static char chat[64];

/* The next transaction on a stream with this prefix is held back, as if its front-end had stalled
 * just before sending it. With `lose_outcomes`, front-ends never store a response. */
static const char *stall_at;
static bool lose_outcomes;
static struct {
    struct client *client;
    struct client_txn *request;
    struct buf bytes;
} stalled;

void __real_client_txn(struct client *client, struct client_txn *request);
void __wrap_client_txn(struct client *client, struct client_txn *request);
void __wrap_client_txn(struct client *client, struct client_txn *request)
{
    const struct txn *txn = request->txn;
    if (lose_outcomes && slice_starts(txn->stream, REQUESTS_STREAM) &&
        txn->checks[0].kind == TXN_IF_EQUALS) {
        request->done(request, ERR_CANCELED, NULL, 0);
    } else if (stall_at != NULL && slice_starts(txn->stream, stall_at)) {
        stall_at = NULL;
        stalled.client = client;
        stalled.request = request;
        CHECK(txn_encode(txn, &stalled.bytes) == 0);
    } else {
        __real_client_txn(client, request);
    }
}

static void resume(void)
{
    struct txn txn;
    cr_assert_eq(txn_decode(buf_bytes(&stalled.bytes), &txn), 0);
    stalled.request->txn = &txn;
    __real_client_txn(stalled.client, stalled.request);
    txn_free(&txn);
    buf_free(&stalled.bytes);
}

static void set_up(void)
{
    scene_set_up();
    snprintf(chat, sizeof(chat), "%s", said(&response, "c"));
    connect_as(&first, &cluster, "ann1", "one", 1);
    connect_as(&second, &cluster, "ann1", "two", 2);
}

static void tear_down(void)
{
    ws_close(&first.ws);
    ws_close(&second.ws);
    json_decref(reply);
    scene_tear_down();
}
TestSuite(retry, .init = set_up, .fini = tear_down, .timeout = 240);

static void become_namespace(const char *args)
{
    char *token = namespace_token(&cluster, args);
    ws_close(&first.ws);
    ws_close(&second.ws);
    connect_with(&first, &cluster, token, 1);
    connect_with(&second, &cluster, token, 2);
    free(token);
}

/* `identity` is empty, or members that end with a comma. */
static int request(struct talker *who, const char *identity, const char *op, const char *fields)
{
    say(who, "%s", json("{'i':%d,%s'%s':{%s}}", ++last_id, identity, op, fields));
    return last_id;
}
#define CALL(who, identity, op, fields, members) \
    receive(who, request(who, identity, op, fields), members)

static const char *max(void)
{
    static char fields[128];
    snprintf(fields, sizeof(fields), "'c':'%s','users':['max']", chat);
    return fields;
}

static bool max_is_member(void)
{
    return attempt("max", "chat.get", "'c':'$C'") == 200;
}

/* ---- identity ---- */

Test(retry, a_late_copy_gets_the_first_outcome_and_undoes_nothing)
{
    CALL(&second, ID, "chat.add", max(), "");
    json_int_t seq = number("seq");
    CALL(&second, OTHER_ID, "chat.kick", max(), "");
    CALL(&first, ID, "chat.add", max(), "");
    cr_expect_eq(number("seq"), seq);
    cr_expect_not(max_is_member());
}

Test(retry, a_request_that_changed_nothing_or_was_refused_stays_that_way)
{
    CALL(&second, "", "chat.add", max(), "");
    CALL(&second, ID, "chat.add", max(), "");
    CALL(&second, "", "chat.kick", max(), "");
    CALL(&first, ID, "chat.add", max(), "");
    cr_expect_not(max_is_member());

    char role[160];
    snprintf(role, sizeof(role), "%s,'role':'admin'", max());
    CALL(&second, OTHER_ID, "chat.role", role, "'t':'FIELD','msg':'max is not a member'");
    CALL(&second, "", "chat.add", max(), "");
    CALL(&first, OTHER_ID, "chat.role", role, "'t':'FIELD','msg':'max is not a member'");
}

Test(retry, an_id_belongs_to_one_caller_and_one_request)
{
    struct talker bob;
    CALL(&first, ID, "me.block", "'user':'eve1'", "");
    cluster_advance(100);
    CALL(&first, ID, "me.unblock", "'user':'eve1'", "'t':'REUSED'");
    CALL(&first, "'id':'short',", "me.unblock", "'user':'eve1'", "'t':'FIELD'");
    connect_as(&bob, &cluster, "bob1", "one", 1);
    CALL(&bob, ID, "me.block", "'user':'max'", "");
    must("bob1", "me.blocks", "");
    cr_expect_eq(occurrences("'max'"), 1);
    ws_close(&bob.ws);
}

static char secret[256];
static unsigned outcomes_count;
static void inspect_outcomes(struct task *task)
{
    outcomes_count = 0;
    for (unsigned shard = 0; shard < 16; shard++) {
        struct slice rows;
        cr_assert_eq(db_list(task, task_format(task, REQUESTS_STREAM "%u", shard),
                             slice_str(REQUEST_OUTCOME), 10000, &rows),
                     0);
        for (struct item_view item; next_item(&rows, &item); outcomes_count++)
            cr_assert(secret[0] == '\0' ||
                      memmem(item.value.data, item.value.len, secret, strlen(secret)) == NULL);
    }
}

Test(retry, a_secret_is_returned_again_but_is_not_stored_readably)
{
    char fields[128], members[300];
    snprintf(fields, sizeof(fields), "'c':'%s','name':'Alerts'", chat);
    CALL(&first, ID, "hook.new", fields, "");
    snprintf(secret, sizeof(secret), "%s", json_string_value(json_object_get(result, "path")));
    snprintf(members, sizeof(members), "'path':'%s'", secret);
    cluster_advance(100);
    CALL(&second, ID, "hook.new", fields, members);
    with_task(&cluster, inspect_outcomes);
    cr_expect_eq(outcomes_count, 1);
}

Test(retry, outcomes_are_kept_for_ten_minutes_and_then_forgotten)
{
    enum { EACH_ROUND = 1500 };
    CALL(&first, ID, "chat.add", max(), "");
    CALL(&first, "", "chat.kick", max(), "");
    for (int round = 0; round < 3; round++) {
        for (int i = 0; i < EACH_ROUND; i++) {
            char id[64];
            snprintf(id, sizeof(id), "'id':'%d-%016d',", round, i);
            CALL(&first, id, "me.prefs", "", "");
            cluster_advance(20);
        }
        if (round == 0) CALL(&second, ID, "chat.add", max(), "");
        scene_move_clock(REQUEST_KEEP_MS);
        cluster_advance(2000);
    }
    cr_expect_not(max_is_member());
    with_task(&cluster, inspect_outcomes);
    cr_expect_geq(outcomes_count, EACH_ROUND);
    cr_expect_lt(outcomes_count, 2 * EACH_ROUND);
}

Test(retry, a_rerun_after_a_crash_does_not_write_again)
{
    lose_outcomes = true;
    CALL(&first, ID, "chat.add", max(), "");
    json_int_t seq = number("seq");
    CALL(&second, "", "chat.kick", max(), "");
    CALL(&second, ID, "chat.add", max(), "'t':'UNKNOWN','retry':true");
    cluster_advance(17000);
    CALL(&second, ID, "chat.add", max(), "");
    cr_expect_eq(number("seq"), seq);
    cr_expect_not(max_is_member());
    must("max", "inbox", "");
    cr_expect_eq(occurrences("$C"), 0);
}

/* ---- deadlines ---- */

Test(retry, the_leader_refuses_a_write_that_was_held_up_past_its_deadline)
{
    stall_at = "c/";
    int held = request(&first, ID, "chat.add", max());
    cluster_advance(1000);
    CALL(&second, ID, "chat.add", max(), "'t':'UNKNOWN','retry':true");
    cluster_advance(16000);
    CALL(&second, ID, "chat.add", max(), "");
    CALL(&second, "", "chat.kick", max(), "");
    resume();
    receive(&first, held, "'t':'RATE','retry':true");
    cr_expect_not(max_is_member());
}

Test(retry, a_send_and_an_append_without_an_id_expire_too)
{
    char fields[160];
    snprintf(fields, sizeof(fields), "'c':'%s','key':'k','k':'msg','b':{}", chat);
    stall_at = "c/";
    int held = request(&first, "", "send", fields);
    cluster_advance(16000);
    resume();
    receive(&first, held, "'t':'RATE'");

    become_namespace("create shop");
    stall_at = "app/shop/orders";
    held = request(&first, "", "stream.append", "'stream':'orders','records':['a']");
    cluster_advance(16000);
    resume();
    receive(&first, held, "'t':'RATE'");
    ASK(&second, "info", "'stream':'orders'", "'last':0");
}

Test(retry, a_deadline_from_a_wrong_clock_is_refused_with_the_cluster_time)
{
    char identity[64];
    CALL(&first, "'deadline':1,", "chat.add", max(), "'t':'EXPIRED','retry':true");
    snprintf(identity, sizeof(identity), "'deadline':%lld,", number("now") + 3600000);
    CALL(&first, identity, "chat.add", max(), "'t':'EXPIRED','retry':true");
    cr_expect_not(max_is_member());
    snprintf(identity, sizeof(identity), "'deadline':%lld,", number("now") + 10000);
    CALL(&first, identity, "chat.add", max(), "");
}

Test(retry, a_plain_http_request_is_dropped_once_its_client_has_left)
{
    struct ws ws;
    must("ann#", "chat.get", "'c':'$C'");
    cr_assert_eq(kill(cluster_pid(&cluster, "chatd", 1), SIGSTOP), 0);
    attempt_begin(&ws, 1,
                  (struct request_template){"ann#", "chat.add", "'c':'$C','users':['max']"});
    ws_close(&ws);
    cr_assert_eq(kill(cluster_pid(&cluster, "chatd", 1), SIGCONT), 0);
    cluster_advance(2000);
    cr_expect_not(max_is_member());
}

/* ---- appends ---- */

#define PAID "'stream':'order','records':['paid']"

Test(retry, an_append_is_recognized_after_its_stream_was_deleted)
{
    static const char *const KINDS[] = {PAID, PAID ",'key':'k'", PAID ",'producer':'p','n':1"};
    become_namespace("create shop");
    for (int i = 0; i < 3; i++) {
        char id[64], members[64];
        snprintf(id, sizeof(id), "'id':'%016d',", i);
        snprintf(members, sizeof(members), "'last':%d,'duplicate':true", i + 1);
        CALL(&first, id, "stream.append", KINDS[i], "");
        ASK(&second, "delete", "'stream':'order'", "");
        CALL(&second, id, "stream.append", KINDS[i], members);
    }
    CALL(&first, "'id':'0000000000000000',", "stream.append", "'stream':'order','records':['x']",
         "'t':'REUSED'");
    ASK(&second, "info", "'stream':'order'", "'first':4,'last':3");
}

Test(retry, the_append_that_filled_the_quota_gets_its_outcome_again)
{
    char fields[32000];
    become_namespace("create shop --quota 16K");
    snprintf(fields, sizeof(fields), "'stream':'s','records':['%30000s']", "");
    CALL(&first, ID, "stream.append", fields, "'last':1");
    cluster_advance(4000);
    CALL(&second, OTHER_ID, "stream.append", fields, "'t':'QUOTA'");
    CALL(&second, ID, "stream.append", fields, "'last':1,'duplicate':true");
}

Test(retry, an_append_without_any_identity_is_never_called_safe_to_retry)
{
    become_namespace("create shop");
    CALL(&first, "", "stream.append", PAID, "");
    cluster_hold_link(&cluster, 1);
    CALL(&first, "", "stream.append", PAID, "'t':'UNKNOWN','retry':false");
    cluster_release_link(&cluster, 1);
}

/* ---- requests that have no id ---- */

Test(retry, a_canceled_timer_does_not_come_back)
{
    const char *timer = "'id':'t1','at':4000000000000,'c':'$C','b':{'text':'hi'}";
    must("ann#", "timer.send", timer);
    must("ann#", "timer.cancel", "'id':'t1'");
    cr_expect_eq(attempt("ann#", "timer.send", timer), 409);
    scene_move_clock(25 * 3600 * 1000);
    cluster_advance(2000);
    must("ann#", "timer.send", timer);
}

static int post_alert(const char *path, bool stall)
{
    struct ws ws;
    struct buf text = {0};
    buf_printf(&text,
               "POST %s HTTP/1.1\r\nHost: x\r\nContent-Length: 15\r\n\r\n{\"text\":\"fire\"}",
               path);
    stall_at = stall ? "c/" : NULL;
    ws_connect(&ws, cluster_front(&cluster, 1));
    ws_write(&ws, buf_bytes(&text));
    if (stall) {
        cluster_advance(1000);
        cluster_hold_link(&cluster, 1);
        resume();
        cluster_advance(45000);
        cluster_release_link(&cluster, 1);
        cluster_advance(5000);
    }
    buf_free(&text);
    int status = http_answer(&ws, &text);
    buf_free(&text);
    return status;
}

Test(retry, a_webhook_that_is_repeated_after_an_unknown_outcome_posts_once)
{
    char path[256];
    must("ann#", "hook.new", "'c':'$C','name':'Alerts'");
    snprintf(path, sizeof(path), "%s", said(&response, "path"));
    cr_assert_eq(post_alert(path, true), 503);
    cr_assert_eq(post_alert(path, false), 200);
    must("ann#", "hist", "'c':'$C','from':1");
    cr_expect_eq(occurrences("fire"), 1);
    cr_assert_eq(post_alert(path, false), 200);
    must("ann#", "hist", "'c':'$C','from':1");
    cr_expect_eq(occurrences("fire"), 2, "two identical alerts are still two");
}
