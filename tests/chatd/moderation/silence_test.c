/* tests/chatd/moderation/silence_test.c -- a silenced user cannot write, but can do everything
 * else.
 *
 * Method: one node, two front-ends; requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

#define FAR_FUTURE "4000000000000" /* A time in the year 2096, in Unix milliseconds. */
#define DIRECT "d/alice/mallory"

static struct cluster cluster;
/* `phone` and `desk` are Mallory's connections, to different front-ends. */
static struct talker alice, phone, desk;

static void parley(int code, const char *args, const char *says)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s", args), code, "%s: %s", args, out);
    cr_expect_not_null(strstr(out, says), "%s: %s", args, out);
    free(out);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    parley(0, "user role alice admin", "");
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&phone, &cluster, "mallory", "phone", 1);
    connect_as(&desk, &cluster, "mallory", "desk", 2);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    ws_close(&phone.ws);
    ws_close(&desk.ws);
    cluster_tear_down(&cluster);
}
TestSuite(silence, .init = set_up, .fini = tear_down, .timeout = 120);

static void silence(const char *until)
{
    say(&alice, "{\"i\":2,\"user.silence\":{\"user\":\"mallory\",\"until\":%s}}", until);
    expect_ok(&alice, 2);
}

/* Send a request, and return its error code or 0. Front-ends learn asynchronously that a user is
 * silenced, so callers poll with an idempotent request. */
static int code_of(struct talker *p, const char *op, const char *fields)
{
    say(p, "{\"i\":3,\"%s\":{%s}}", op, fields);
    json_t *tree = answer(p, 3);
    int code = (int)member(tree, "err", "code");
    if (code == 423) cr_expect_gt(member(tree, "err", "until"), 0);
    json_decref(tree);
    return code;
}

static void await(struct talker *p, int code)
{
    while (code_of(p, "chat.new", "\"key\":\"the same\"") != code)
        ;
}

Test(silence, only_writing_is_blocked_on_every_front_end)
{
    static const char *const BLOCKED[][2] = {
        {"send", "\"c\":\"" DIRECT "\",\"n\":2,\"k\":\"msg\",\"b\":{}"},
        {"send", "\"c\":\"" DIRECT "\",\"n\":3,\"k\":\"edit\",\"re\":1,\"b\":{}"},
        {"send", "\"c\":\"" DIRECT "\",\"n\":4,\"k\":\"react\",\"re\":1,\"b\":{\"e\":\"+1\"}"},
        {"send", "\"c\":\"" DIRECT "\",\"n\":5,\"k\":\"pin\",\"re\":1"},
        {"send", "\"c\":\"" DIRECT "\",\"n\":6,\"k\":\"call\""},
        {"send", "\"c\":\"" DIRECT "\",\"n\":7,\"k\":\"msg\",\"th\":1,\"b\":{}"},
        {"send", "\"c\":\"d/bob/mallory\",\"n\":1,\"k\":\"msg\",\"b\":{}"},
        {"note", "\"c\":\"" DIRECT "\",\"k\":\"typing\""},
        {"chat.new", "\"key\":\"k\",\"title\":\"Rude\",\"users\":[\"alice\"]"},
        {"chat.set", "\"c\":\"c/1\",\"title\":\"Rude\""},
        {"chat.add", "\"c\":\"c/1\",\"users\":[\"alice\"]"},
    };
    static const char *const ALLOWED[][2] = {
        {"hist", "\"c\":\"" DIRECT "\""},
        {"mark", "\"c\":\"" DIRECT "\",\"read\":1"},
        {"me.block", "\"user\":\"alice\""},
        {"me.unblock", "\"user\":\"alice\""},
        {"send", "\"c\":\"" DIRECT "\",\"n\":8,\"k\":\"del\",\"re\":1"},
    };
    cr_assert_eq(code_of(&phone, "send", "\"c\":\"" DIRECT "\",\"n\":1,\"k\":\"msg\",\"b\":{}"), 0);
    silence(FAR_FUTURE);
    await(&phone, 423);
    await(&desk, 423);
    for (size_t i = 0; i < ARRAY_COUNT(BLOCKED); i++)
        cr_expect_eq(code_of(&phone, BLOCKED[i][0], BLOCKED[i][1]), 423, "%s", BLOCKED[i][1]);
    cr_expect_eq(code_of(&desk, "send", "\"c\":\"" DIRECT "\",\"n\":1,\"k\":\"msg\",\"b\":{}"),
                 423);
    for (size_t i = 0; i < ARRAY_COUNT(ALLOWED); i++)
        cr_expect_eq(code_of(&phone, ALLOWED[i][0], ALLOWED[i][1]), 0, "%s", ALLOWED[i][1]);
    cr_expect_eq(code_of(&alice, "chat.get", "\"c\":\"d/bob/mallory\""), 404);

    struct talker fresh; /* A new connection is silenced from the start. */
    connect_as(&fresh, &cluster, "mallory", "new", 2);
    cr_expect_eq(code_of(&fresh, "chat.new", "\"key\":\"k\""), 423);
    ws_close(&fresh.ws);
}

/* A retried send has the same outcome even if its sender was silenced in between. */
Test(silence, retried_sends_keep_their_outcome)
{
    static const char FIRST[] = "\"c\":\"" DIRECT "\",\"n\":1,\"k\":\"msg\",\"b\":{}";
    static const char SECOND[] = "\"c\":\"" DIRECT "\",\"n\":2,\"k\":\"msg\",\"b\":{}";
    static const char FORWARDED[] =
        "\"c\":\"d/mallory/mallory\",\"n\":1,\"k\":\"msg\","
        "\"fwd\":{\"c\":\"" DIRECT "\",\"s\":1}";
    cr_assert_eq(code_of(&phone, "send", FIRST), 0);
    cr_assert_eq(code_of(&phone, "send", FORWARDED), 0);
    silence(FAR_FUTURE);
    await(&phone, 423);
    cr_expect_eq(code_of(&phone, "send", FIRST), 0);
    cr_expect_eq(code_of(&phone, "send", FORWARDED), 0);
    say(&phone, "{\"i\":4,\"send\":{%s}}", SECOND);
    json_t *tree = answer(&phone, 4);
    cr_expect(json_is_true(json_object_get(json_object_get(tree, "err"), "used")));
    cr_expect_eq(member(tree, "err", "n"), 2);
    json_decref(tree);
    silence("0");
    await(&phone, 0);
    say(&phone, "{\"i\":4,\"send\":{%s}}", SECOND);
    expect_err(&phone, 4, 423, "MUTED");
    cr_expect_eq(code_of(&phone, "send", "\"c\":\"" DIRECT "\",\"n\":3,\"k\":\"msg\",\"b\":{}"), 0);
}

Test(silence, only_operators_can_silence_administrators)
{
    say(&alice, "{\"i\":2,\"user.silence\":{\"user\":\"alice\",\"until\":" FAR_FUTURE "}}");
    expect_err(&alice, 2, 403, "DENIED");
    parley(0, "user mute alice --hours 2", "alice is muted");
    await(&alice, 423);
    parley(0, "user mute alice --hours 0 --json", "{\"user\":\"alice\",\"hours\":0}");
    await(&alice, 0);
    parley(2, "user mute alice", "--hours");
}

/* The node is paused, so the connection closes while the administrator's role is being read. */
Test(silence, a_request_goes_on_after_the_administrator_disconnects)
{
    pid_t node = cluster_pid(&cluster, "logd", 1);
    cr_assert_eq(kill(node, SIGSTOP), 0);
    say(&alice, "{\"user.silence\":{\"user\":\"mallory\",\"until\":" FAR_FUTURE "}}");
    ws_send_frame(&alice.ws, WS_CLOSE, true, slice_str("\x03\xe8"));
    cr_expect(ws_ended(&alice.ws));
    cr_assert_eq(kill(node, SIGCONT), 0);
    for (int tries = 0; code_of(&phone, "chat.new", "\"key\":\"the same\"") != 423; tries++)
        cr_assert_lt(tries, 1000);
}
