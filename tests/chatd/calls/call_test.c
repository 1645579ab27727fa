/* tests/chatd/calls/call_test.c -- all members see the same participants in a group call.
 *
 * Method: one node, two front-ends, and a group per scenario. An observer on each front-end waits
 * for the final state, because concurrent changes may be reported together. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

/* A call holds six users, so the first seven (Ann to Gus) do not all fit. The scenario with lost
 * connections uses Hal, Ivy and Jon. */
enum { CALL_CAPACITY = 6, HAL = CALL_CAPACITY + 1, IVY, JON, PEOPLE };
static const char *const USERS[PEOPLE] = {"ann", "ben", "cat", "dan", "eve",
                                          "fay", "gus", "hal", "ivy", "jon"};

/* A client that only watches a call. It sends no requests after hello, because waiting for a reply
 * would discard pushes. */
struct observer {
    struct talker talker;
    char group[64];
    json_int_t version;
    char in[256]; /* The last reported participants: "ann/phone ben/phone ". */
};

static struct cluster cluster;
static struct talker people[PEOPLE], owner, laptop = {.ws.fd = -1}; /* The laptop is Jon's. */
/* The clients in `watchers` watch the current scenario's group. Those in `loss_watchers` watch the
 * group whose participants lose their connections. */
static struct observer watchers[2], loss_watchers[2];
static char group[64]; /* The current group. */

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    connect_as(&owner, &cluster, "owner", "phone", 1);
    for (unsigned i = 0; i < PEOPLE; i++)
        connect_as(&people[i], &cluster, USERS[i], "phone", 1 + i % 2);
    for (unsigned i = 0; i < 2; i++) {
        connect_as(&watchers[i].talker, &cluster, "look", i == 0 ? "laptop" : "phone", i + 1);
        connect_as(&loss_watchers[i].talker, &cluster, "wait", i == 0 ? "laptop" : "phone", i + 1);
    }
}
static void tear_down(void)
{
    for (unsigned i = 0; i < PEOPLE; i++)
        ws_close(&people[i].ws);
    for (unsigned i = 0; i < 2; i++) {
        ws_close(&watchers[i].talker.ws);
        ws_close(&loss_watchers[i].talker.ws);
    }
    ws_close(&owner.ws);
    ws_close(&laptop.ws);
    cluster_tear_down(&cluster);
}
TestSuite(call, .init = set_up, .fini = tear_down, .timeout = 300);

/* Send keepalives, because a silent connection is removed from its call. */
static void send_keepalives(void)
{
    for (unsigned i = 0; i < PEOPLE; i++)
        if (people[i].ws.fd >= 0) say(&people[i], "{}");
    if (laptop.ws.fd >= 0) say(&laptop, "{}");
}

/* ---- participants ---- */

static void update_participants(struct observer *watcher, json_t *call)
{
    size_t at, len = 0;
    json_t *one;
    const char *c = json_string_value(json_object_get(call, "c"));
    if (c == NULL || strcmp(c, watcher->group) != 0) return;
    if (json_integer_value(json_object_get(call, "ver")) < watcher->version) return;
    watcher->version = json_integer_value(json_object_get(call, "ver"));
    watcher->in[0] = '\0';
    json_array_foreach(json_object_get(call, "in"), at, one)
    {
        len += (size_t)snprintf(watcher->in + len, sizeof(watcher->in) - len, "%s/%s ",
                                json_string_value(json_object_get(one, "u")),
                                json_string_value(json_object_get(one, "d")));
    }
}

/* Read the next push, and update the participants from its `call` or `inbox` member. */
static void read_push(struct observer *watcher)
{
    size_t at;
    json_t *chat;
    for (int i = 0; i < WS_WAIT_MS / 1000 && !ws_waits(&watcher->talker.ws, 1000); i++)
        send_keepalives();
    struct slice text = ws_text(&watcher->talker.ws);
    cr_assert_not_null(text.data, "%s hears no more; last: %s", watcher->talker.user, watcher->in);
    json_t *tree = json_loadb(text.data, text.len, 0, NULL);
    update_participants(watcher, json_object_get(tree, "call"));
    json_array_foreach(json_object_get(json_object_get(tree, "inbox"), "chats"), at, chat)
        update_participants(watcher, json_object_get(chat, "call"));
    json_decref(tree);
}

/* Wait until both observers see exactly these participants. */
static void expect_seen(struct observer pair[2], const char *in)
{
    for (unsigned i = 0; i < 2; i++)
        while (strcmp(pair[i].in, in) != 0)
            read_push(&pair[i]);
}

static void expect_in(const char *in)
{
    expect_seen(watchers, in);
}

/* ---- user actions ---- */

static void ask(struct talker *who, const char *op)
{
    send_keepalives();
    say(who, "{\"i\":5,\"%s\":{\"c\":\"%s\"}}", op, group);
}

/* Returns the error code, or 0 on success. Retryable errors are retried. */
static int done(struct talker *who, const char *op)
{
    for (;;) {
        json_t *tree = answer(who, 5), *err = json_object_get(tree, "err");
        int code = (int)json_integer_value(json_object_get(err, "code"));
        bool again = json_is_true(json_object_get(err, "retry"));
        json_decref(tree);
        if (!again) return code;
        ask(who, op);
    }
}

static int join(struct talker *who)
{
    ask(who, "call.join");
    return done(who, "call.join");
}

static int leave(struct talker *who)
{
    ask(who, "call.leave");
    return done(who, "call.leave");
}

static void change(const char *op, const char *user)
{
    say(&owner, "{\"i\":6,\"%s\":{\"c\":\"%s\",\"users\":[\"%s\"]}}", op, group, user);
    expect_ok(&owner, 6);
}

static void make_group(const char *key, struct observer pair[2])
{
    say(&owner,
        "{\"i\":2,\"chat.new\":{\"key\":\"%s\",\"users\":[\"%s\",\"ann\",\"ben\",\"cat\",\"dan\","
        "\"eve\",\"fay\",\"gus\",\"hal\",\"ivy\",\"jon\"]}}",
        key, pair[0].talker.user);
    json_t *tree = answer(&owner, 2), *ok = json_object_get(tree, "ok");
    cr_assert_not_null(ok);
    snprintf(group, sizeof(group), "%s", json_string_value(json_object_get(ok, "c")));
    json_decref(tree);
    for (unsigned i = 0; i < 2; i++) {
        memcpy(pair[i].group, group, sizeof(group));
        pair[i].version = 0;
        pair[i].in[0] = '\0';
    }
}

/* ---- scenarios ---- */

static void only_one_of_two_users_gets_the_last_slot(void)
{
    for (unsigned i = 0; i < 5; i++)
        cr_assert_eq(join(&people[i]), 0);
    expect_in("ann/phone ben/phone cat/phone dan/phone eve/phone ");
    ask(&people[5], "call.join");
    ask(&people[6], "call.join");
    int fay = done(&people[5], "call.join"), gus = done(&people[6], "call.join");
    cr_expect((fay == 0 && gus == 409) || (fay == 409 && gus == 0), "%d, %d", fay, gus);
    char in[256];
    snprintf(in, sizeof(in), "ann/phone ben/phone cat/phone dan/phone eve/phone %s/phone ",
             fay == 0 ? "fay" : "gus");
    expect_in(in);
    cr_expect_eq(leave(&people[0]), 0);
    cr_expect_eq(join(&people[fay == 0 ? 6 : 5]), 0, "there is a place again");
}

/* A user who is added back to the group must still rejoin the call. */
static void removed_members_cannot_rejoin(void)
{
    cr_assert_eq(join(&people[0]), 0);
    cr_assert_eq(join(&people[1]), 0);
    cr_assert_eq(join(&people[2]), 0);
    change("chat.kick", "ann");
    change("chat.ban", "ben");
    expect_in("cat/phone ");
    cr_expect_eq(join(&people[0]), 404);
    cr_expect_eq(join(&people[1]), 404);
    change("chat.add", "ann");
    cr_expect_eq(leave(&people[2]), 0);
    expect_in("");
    cr_expect_eq(join(&people[0]), 0);
    expect_in("ann/phone ");
}

/* A call adds two events to the chat. The first marks the call's start, and WebRTC offers can refer
 * to it. The second records the call's duration. */
static void the_chat_records_the_call(void)
{
    cr_assert_eq(join(&people[0]), 0);
    cr_assert_eq(join(&people[1]), 0);
    ask(&people[0], "call.join");
    json_t *tree = answer(&people[0], 5);
    json_int_t seq = member(tree, "ok", "seq");
    json_decref(tree);
    say(&people[0],
        "{\"i\":7,\"note\":{\"c\":\"%s\",\"k\":\"offer\",\"re\":%lld,\"to\":{\"u\":\"ben\"}}}",
        group, (long long)seq);
    expect_ok(&people[0], 7);
    cr_expect_eq(leave(&people[0]), 0);
    cr_expect_eq(leave(&people[1]), 0);
    say(&owner, "{\"i\":7,\"hist\":{\"c\":\"%s\",\"from\":%lld}}", group, (long long)seq);
    tree = answer(&owner, 7);
    json_t *events = json_object_get(json_object_get(tree, "ok"), "ev");
    json_t *first = json_array_get(events, 0), *last = json_array_get(events, 1);
    cr_expect_eq(json_array_size(events), 2);
    cr_expect_str_eq(json_string_value(json_object_get(first, "k")), "call");
    cr_expect_eq(json_integer_value(json_object_get(last, "re")), seq);
    cr_expect_gt(member(last, "b", "ms"), 0);
    json_decref(tree);
}

/* Ivy soon reconnects on the same device, Hal never does, and Jon switches devices. */
static void disconnect_some_participants(void)
{
    for (unsigned i = HAL; i <= JON; i++)
        cr_assert_eq(join(&people[i]), 0);
    ws_close(&people[HAL].ws);
    ws_close(&people[IVY].ws);
    connect_as(&people[IVY], &cluster, "ivy", "phone", 1);
    cr_assert_eq(join(&people[IVY]), 0);
    connect_as(&laptop, &cluster, "jon", "laptop", 1);
    cr_assert_eq(join(&laptop), 0);
    cr_expect_eq(leave(&people[JON]), 0, "the phone is out already");
}

static void disconnected_participants_expire(void)
{
    expect_seen(loss_watchers, "ivy/phone jon/laptop ");
}

/* Lost connections take a long time to expire, so that scenario starts first and is checked
 * last. */
Test(call, all_members_see_the_same_participants)
{
    make_group("losses", loss_watchers);
    disconnect_some_participants();
    make_group("places", watchers);
    only_one_of_two_users_gets_the_last_slot();
    make_group("removals", watchers);
    removed_members_cannot_rejoin();
    make_group("events", watchers);
    the_chat_records_the_call();
    disconnected_participants_expire();
}
