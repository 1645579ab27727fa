/* tests/chatd/rpc/inputs_test.c -- ordinary requests at the edges: old numbers, ties, full quotas,
 * people who left.
 *
 * Method: one node, two front-ends; what people say and hear is text, as on the wire. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

#define DIRECT "d/alice/bob"

static struct cluster cluster;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
}
static void tear_down(void)
{
    cluster_tear_down(&cluster);
}
TestSuite(inputs, .init = set_up, .fini = tear_down, .timeout = 120);

static void send_text(struct talker *p, const char *chat, int n, const char *text)
{
    say(p, "{\"i\":%d,\"send\":{\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",\"b\":{\"text\":\"%s\"}}}",
        100 + n, chat, n, text);
}

/* A member of the answer to i, which is ok. */
static json_int_t number(struct talker *p, int i, const char *name)
{
    json_t *tree = answer(p, i);
    cr_expect_not_null(json_object_get(tree, "ok"), "request %d", i);
    json_int_t value = member(tree, "ok", name);
    json_decref(tree);
    return value;
}

Test(inputs, a_number_of_long_ago_is_never_taken_for_sent)
{
    struct talker alice;
    connect_as(&alice, &cluster, "alice", "phone", 1);
    for (int n = 1; n <= 40; n++) {
        send_text(&alice, DIRECT, n, "words");
        expect_ok(&alice, 100 + n);
    }
    send_text(&alice, DIRECT, 3, "other words");
    json_t *tree = answer(&alice, 103), *err = json_object_get(tree, "err");
    cr_expect_str_eq(json_string_value(json_object_get(err, "t")), "USED");
    cr_expect_eq(json_integer_value(json_object_get(err, "code")), 409);
    cr_expect(json_is_true(json_object_get(err, "used")));
    cr_expect_eq(json_integer_value(json_object_get(err, "n")), 40);
    json_decref(tree);
    ws_close(&alice.ws);
}

/* A client that gave a message up asks what became of its number: that it was refused, and why. */
Test(inputs, a_void_tells_why_its_number_was_refused)
{
    struct talker alice;
    connect_as(&alice, &cluster, "alice", "phone", 1);
    send_text(&alice, DIRECT, 1, "words");
    expect_ok(&alice, 101);
    say(&alice,
        "{\"i\":2,\"send\":{\"c\":\"" DIRECT "\",\"n\":2,\"k\":\"msg\",\"b\":{},\"if_head\":9}}");
    expect_err(&alice, 2, 409, "HEAD");
    say(&alice, "{\"i\":3,\"send\":{\"c\":\"" DIRECT "\",\"n\":2,\"k\":\"void\"}}");
    expect_err(&alice, 3, 409, "HEAD");
    say(&alice, "{\"i\":4,\"send\":{\"c\":\"" DIRECT
                "\",\"n\":3,\"k\":\"react\",\"re\":7,\"b\":{\"e\":\"+1\"}}}");
    expect_err(&alice, 4, 422, "FIELD");
    say(&alice, "{\"i\":5,\"send\":{\"c\":\"" DIRECT
                "\",\"n\":4,\"k\":\"react\",\"re\":1,\"b\":{\"e\":\"+1\"},\"if_head\":9}}");
    expect_err(&alice, 5, 409, "HEAD");
    ws_close(&alice.ws);
}

Test(inputs, each_refusal_of_a_send_tells_whether_the_number_was_used)
{
    static const char *const bodies[] = {"{\"a\":\"\\ud83d\"}", "{\"a\":1,\"a\":2}",
                                         "{\"a\":1e999}", "{", "7"};
    struct talker alice;
    connect_as(&alice, &cluster, "alice", "phone", 1);
    for (size_t i = 0; i < ARRAY_COUNT(bodies); i++) {
        say(&alice, "{\"i\":7,\"send\":{\"c\":\"" DIRECT "\",\"n\":3,\"k\":\"msg\",\"b\":%s}}",
            bodies[i]);
        json_t *tree = hear(&alice, "err"), *err = json_object_get(tree, "err");
        cr_expect(json_is_false(json_object_get(err, "used")), "%s", bodies[i]);
        cr_expect_eq(json_integer_value(json_object_get(err, "n")), 2, "%s", bodies[i]);
        json_decref(tree);
    }
    /* What is JSON is the client's affair, however large its numbers are. */
    say(&alice, "{\"i\":8,\"send\":{\"c\":\"" DIRECT
                "\",\"n\":1,\"k\":\"msg\","
                "\"b\":{\"id\":9007199254740993,\"x\":0.10}}}");
    expect_ok(&alice, 8);
    ws_close(&alice.ws);
}

Test(inputs, a_quota_is_no_rate)
{
    struct talker alice;
    struct buf users = {0};
    connect_as(&alice, &cluster, "alice", "phone", 1);
    for (int part = 0; part < 2; part++) {
        users.len = 0;
        for (int i = 0; i < 300; i++) {
            char name[16];
            int len = snprintf(name, sizeof(name), "%s\"u%d-%d\"", i == 0 ? "" : ",", part, i);
            buf_put(&users, name, (size_t)len);
        }
        say(&alice, "{\"i\":%d,\"chat.new\":{\"key\":\"%d\",\"users\":[%.*s]}}", 2 + part, part,
            (int)users.len, (const char *)users.data);
        json_t *tree = answer(&alice, 2 + part);
        const char *chat = json_string_value(json_object_get(json_object_get(tree, "ok"), "c"));
        say(&alice, "{\"i\":%d,\"pres.watch\":{\"c\":\"%s\",\"users\":[%.*s]}}", 4 + part, chat,
            (int)users.len, (const char *)users.data);
        json_decref(tree);
        if (part == 0) expect_ok(&alice, 4);
    }
    json_t *tree = answer(&alice, 5), *err = json_object_get(tree, "err");
    cr_expect_str_eq(json_string_value(json_object_get(err, "t")), "QUOTA");
    cr_expect(json_is_false(json_object_get(err, "retry")));
    json_decref(tree);
    buf_free(&users);
    ws_close(&alice.ws);
}

Test(inputs, who_left_or_joined_late_is_told_what_is_theirs_to_know)
{
    struct talker alice, bob;
    char chat[64];
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\",\"title\":\"Team\"}}");
    json_t *tree = answer(&alice, 2);
    snprintf(chat, sizeof(chat), "%s",
             json_string_value(json_object_get(json_object_get(tree, "ok"), "c")));
    json_decref(tree);
    send_text(&alice, chat, 1, "before bob");
    expect_ok(&alice, 101);
    say(&alice, "{\"i\":3,\"chat.add\":{\"c\":\"%s\",\"users\":[\"bob\"]}}", chat);
    json_int_t joined = number(&alice, 3, "seq");
    say(&bob, "{\"i\":3,\"chat.get\":{\"c\":\"%s\"}}", chat);
    cr_expect_eq(number(&bob, 3, "first"), joined);

    /* The same title and settings are no event. */
    say(&alice, "{\"i\":4,\"chat.set\":{\"c\":\"%s\",\"title\":\"Team\",\"settings\":{}}}", chat);
    cr_expect_eq(number(&alice, 4, "seq"), joined);

    say(&bob, "{\"i\":4,\"open\":{\"c\":\"%s\",\"from\":%lld}}", chat, (long long)joined);
    expect_ok(&bob, 4);
    say(&alice, "{\"i\":5,\"chat.kick\":{\"c\":\"%s\",\"users\":[\"bob\"]}}", chat);
    json_int_t kicked = number(&alice, 5, "seq");
    tree = hear(&bob, "closed");
    cr_expect_geq(member(tree, "closed", "head"), member(tree, "closed", "s"));
    json_decref(tree);
    send_text(&alice, chat, 2, "without bob");
    expect_ok(&alice, 102);
    say(&bob, "{\"i\":5,\"chat.leave\":{\"c\":\"%s\"}}", chat);
    cr_expect_leq(number(&bob, 5, "seq"), kicked, "nothing of what came after");
    ws_close(&alice.ws);
    ws_close(&bob.ws);
}

/* The owner hands over, becomes an admin, and may leave then; joining points stay. */
Test(inputs, an_owner_hands_over_and_leaves)
{
    struct talker alice, bob;
    char chat[64];
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\",\"title\":\"Team\"}}");
    json_t *tree = answer(&alice, 2);
    snprintf(chat, sizeof(chat), "%s",
             json_string_value(json_object_get(json_object_get(tree, "ok"), "c")));
    json_decref(tree);
    say(&alice, "{\"i\":3,\"chat.add\":{\"c\":\"%s\",\"users\":[\"bob\",\"carol\"]}}", chat);
    json_int_t joined = number(&alice, 3, "seq");
    say(&alice, "{\"i\":4,\"chat.leave\":{\"c\":\"%s\"}}", chat);
    expect_err(&alice, 4, 403, "DENIED");
    say(&bob, "{\"i\":4,\"chat.role\":{\"c\":\"%s\",\"users\":[\"carol\"],\"role\":\"admin\"}}",
        chat);
    expect_err(&bob, 4, 403, "DENIED");
    say(&alice, "{\"i\":5,\"chat.owner\":{\"c\":\"%s\",\"user\":\"dave\"}}", chat);
    expect_err(&alice, 5, 422, "FIELD");
    say(&alice, "{\"i\":6,\"chat.owner\":{\"c\":\"%s\",\"user\":\"bob\"}}", chat);
    expect_ok(&alice, 6);
    say(&alice, "{\"i\":6,\"chat.owner\":{\"c\":\"%s\",\"user\":\"bob\"}}", chat);
    expect_ok(&alice, 6); /* As after a lost answer: it is so already. */
    say(&bob, "{\"i\":7,\"chat.get\":{\"c\":\"%s\"}}", chat);
    tree = answer(&bob, 7);
    json_t *ok = json_object_get(tree, "ok");
    cr_expect_str_eq(json_string_value(json_object_get(ok, "role")), "owner");
    cr_expect_eq(json_integer_value(json_object_get(ok, "first")), joined);
    json_decref(tree);
    say(&bob, "{\"i\":8,\"chat.role\":{\"c\":\"%s\",\"users\":[\"alice\"],\"role\":\"member\"}}",
        chat);
    expect_ok(&bob, 8);
    say(&alice, "{\"i\":9,\"chat.leave\":{\"c\":\"%s\"}}", chat);
    expect_ok(&alice, 9);
    ws_close(&alice.ws);
    ws_close(&bob.ws);
}

/* The list goes by the last event: what is read moves nothing. Pages hold what was asked for. */
Test(inputs, the_list_is_paged_by_events_alone)
{
    enum { CHATS = 25, PAGE = 3 };
    struct talker alice, writers[CHATS];
    char name[16], chat[40], first[40] = "";
    int seen = 0;
    connect_as(&alice, &cluster, "alice", "phone", 1);
    for (int i = 0; i < CHATS; i++) {
        snprintf(name, sizeof(name), "w%02d", i);
        connect_as(&writers[i], &cluster, name, "phone", 2);
        snprintf(chat, sizeof(chat), "d/alice/%s", name);
        if (i == 0) snprintf(first, sizeof(first), "%s", chat);
        send_text(&writers[i], chat, 1, "hello");
    }
    for (int i = 0; i < CHATS; i++)
        expect_ok(&writers[i], 101);
    say(&alice, "{\"i\":2,\"mark\":{\"c\":\"%s\",\"read\":1}}", first);
    expect_ok(&alice, 2);

    json_int_t before = 0, last_ms = INT64_MAX;
    for (bool more = true; more;) {
        say(&alice, "{\"i\":3,\"inbox\":{\"limit\":%d,\"before\":%lld}}", PAGE, (long long)before);
        json_t *tree = answer(&alice, 3), *ok = json_object_get(tree, "ok"), *row;
        json_t *rows = json_object_get(ok, "chats");
        size_t at;
        cr_assert_leq(json_array_size(rows), PAGE);
        cr_assert(json_array_size(rows) > 0 && seen <= CHATS);
        json_array_foreach(rows, at, row)
        {
            json_int_t ms = member(row, "last", "ts");
            cr_expect_leq(ms, last_ms);
            last_ms = ms;
            seen++;
        }
        before = json_integer_value(json_object_get(ok, "before"));
        more = json_is_true(json_object_get(ok, "more"));
        json_decref(tree);
    }
    cr_expect_eq(seen, CHATS);
    for (int i = 0; i < CHATS; i++)
        ws_close(&writers[i].ws);
    ws_close(&alice.ws);
}

Test(inputs, going_offline_tells_when)
{
    struct talker alice, bob;
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    send_text(&alice, DIRECT, 1, "hello");
    expect_ok(&alice, 101);
    say(&alice, "{\"i\":2,\"pres.watch\":{\"c\":\"" DIRECT "\",\"users\":[\"bob\"]}}");
    expect_ok(&alice, 2);
    ws_close(&bob.ws);
    for (json_int_t last = 0; last == 0;) {
        json_t *tree = hear(&alice, "pres"), *pres = json_object_get(tree, "pres");
        bool on = json_is_true(json_object_get(pres, "on"));
        last = json_integer_value(json_object_get(pres, "last"));
        cr_assert(on || last > 0, "gone, and not said when");
        json_decref(tree);
    }
    ws_close(&alice.ws);
}

/* A desk with more chats than a connection has seats: nothing new is lost from sight. */
Test(inputs, a_list_has_no_end)
{
    enum { CHATS = 2100, PAGE = 200, STEP = 14 };
    struct talker desk, other;
    static char chats[CHATS][40];
    connect_as(&desk, &cluster, "desk", "phone", 1);
    connect_as(&other, &cluster, "other", "phone", 2);
    for (int i = 0; i < CHATS; i += STEP) {
        for (int k = i; k < i + STEP; k++)
            say(&other, "{\"i\":%d,\"chat.new\":{\"key\":\"%d\",\"users\":[\"desk\"]}}", 1000 + k,
                k);
        for (int k = i; k < i + STEP; k++) {
            json_t *tree = hear(&other, "ok"), *ok = json_object_get(tree, "ok");
            snprintf(chats[k], sizeof(chats[k]), "%s", json_string_value(json_object_get(ok, "c")));
            json_decref(tree);
        }
    }
    /* Something happens in some of them; a customer of today writes too. */
    for (int i = 0; i < CHATS; i += CHATS / STEP) {
        send_text(&other, chats[i], 1, "news");
        expect_ok(&other, 101);
    }
    send_text(&other, "d/desk/other", 1, "a new customer");
    expect_ok(&other, 101);
    for (unsigned heard = 0; heard < STEP + 1;) {
        json_t *tree = hear(&desk, "inbox"), *row;
        size_t at;
        json_array_foreach(json_object_get(json_object_get(tree, "inbox"), "chats"), at, row)
        {
            const char *kind =
                json_string_value(json_object_get(json_object_get(row, "last"), "k"));
            if (kind != NULL && strcmp(kind, "msg") == 0) heard++;
        }
        json_decref(tree);
    }
    ws_close(&desk.ws);

    connect_as(&desk, &cluster, "desk", "laptop", 2);
    json_int_t before = 0;
    size_t seen = 0;
    for (bool more = true; more;) {
        say(&desk, "{\"i\":3,\"inbox\":{\"limit\":%d,\"before\":%lld}}", PAGE, (long long)before);
        json_t *tree = answer(&desk, 3), *ok = json_object_get(tree, "ok");
        cr_assert_not_null(ok);
        seen += json_array_size(json_object_get(ok, "chats"));
        before = json_integer_value(json_object_get(ok, "before"));
        more = json_is_true(json_object_get(ok, "more"));
        json_decref(tree);
    }
    cr_expect_eq(seen, CHATS + 1);
    ws_close(&desk.ws);
    ws_close(&other.ws);
}
