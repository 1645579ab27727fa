/* tests/chatd/messages/seen_test.c -- who has received and read a message, in a group of any size.
 *
 * Method: one node, one front-end; requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

static struct cluster cluster;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
}
static void tear_down(void)
{
    cluster_tear_down(&cluster);
}
TestSuite(seen, .init = set_up, .fini = tear_down, .timeout = 120);

/* Send a `seen` request, and return its read count. `out` receives text such as "bob:r carol:- ",
 * where r means read, d delivered, and - neither. */
static json_int_t query_seen(struct talker *p, const char *chat, json_int_t s, int limit,
                             const char *from, char out[512])
{
    size_t i, len = 0;
    json_t *one;
    say(p, "{\"i\":9,\"seen\":{\"c\":\"%s\",\"s\":%lld,\"limit\":%d%s%s%s}}", chat, (long long)s,
        limit, from == NULL ? "" : ",\"from\":\"", from == NULL ? "" : from,
        from == NULL ? "" : "\"");
    json_t *tree = answer(p, 9), *ok = json_object_get(tree, "ok");
    cr_assert_not_null(ok);
    out[0] = '\0';
    json_array_foreach(json_object_get(ok, "users"), i, one)
    {
        bool read = json_is_true(json_object_get(one, "read"));
        bool received = json_is_true(json_object_get(one, "recv"));
        len += (size_t)snprintf(out + len, 512 - len, "%s:%c ",
                                json_string_value(json_object_get(one, "u")),
                                read ? 'r' : (received ? 'd' : '-'));
    }
    if (json_is_true(json_object_get(ok, "more")))
        snprintf(out + len, 512 - len, "> %s", json_string_value(json_object_get(ok, "next")));
    json_int_t count = json_integer_value(json_object_get(ok, "read"));
    json_decref(tree);
    return count;
}

Test(seen, members_with_access_are_listed_in_pages)
{
    struct talker alice, bob, eve;
    char chat[64], text[512];
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 1);
    connect_as(&eve, &cluster, "eve", "phone", 1);
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\",\"users\":[\"bob\",\"carol\",\"dave\"]}}");
    json_t *tree = answer(&alice, 2);
    snprintf(chat, sizeof(chat), "%s",
             json_string_value(json_object_get(json_object_get(tree, "ok"), "c")));
    json_decref(tree);
    say(&alice, "{\"i\":3,\"send\":{\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{}}}", chat);
    tree = answer(&alice, 3);
    json_int_t s = member(tree, "ok", "s");
    json_decref(tree);
    say(&alice, "{\"i\":4,\"chat.add\":{\"c\":\"%s\",\"users\":[\"late\"]}}", chat);
    expect_ok(&alice, 4);
    cr_expect_eq(query_seen(&alice, chat, s, 100, NULL, text), 1);
    cr_expect_str_eq(text, "alice:r bob:- carol:- dave:- ", "who joined later cannot read it");

    say(&bob, "{\"i\":3,\"mark\":{\"c\":\"%s\",\"recv\":%lld}}", chat, (long long)s);
    expect_ok(&bob, 3);
    cr_expect_eq(query_seen(&alice, chat, s, 2, NULL, text), 1);
    cr_expect_str_eq(text, "alice:r bob:d > bob");
    say(&bob, "{\"i\":3,\"mark\":{\"c\":\"%s\",\"read\":%lld}}", chat, (long long)s);
    expect_ok(&bob, 3);
    cr_expect_eq(query_seen(&alice, chat, s, 2, "alice", text), 1);
    cr_expect_str_eq(text, "bob:r carol:- > carol");
    cr_expect_eq(query_seen(&alice, chat, s, 100, "carol", text), 0);
    cr_expect_str_eq(text, "dave:- ");

    say(&eve, "{\"i\":3,\"seen\":{\"c\":\"%s\",\"s\":%lld}}", chat, (long long)s);
    expect_err(&eve, 3, 404, "NOCHAT");
    say(&bob, "{\"i\":3,\"seen\":{\"c\":\"%s\",\"s\":%lld}}", chat, (long long)s + 9);
    expect_err(&bob, 3, 422, "FIELD");
    ws_close(&alice.ws);
    ws_close(&bob.ws);
    ws_close(&eve.ws);
}

/* Wait until `p` gets a receipt from `user`. Returns its `first` field, or 0 if that is absent. */
static json_int_t first_of(struct talker *p, const char *user)
{
    for (;;) {
        json_t *tree = hear(p, "mark");
        bool theirs = strcmp(json_string_value(json_object_get(json_object_get(tree, "mark"), "u")),
                             user) == 0;
        json_int_t first = member(tree, "mark", "first");
        json_decref(tree);
        if (theirs) return first;
    }
}

Test(seen, receipts_include_the_first_readable_seq)
{
    struct talker alice;
    char chat[64];
    connect_as(&alice, &cluster, "alice", "phone", 1);
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\"}}");
    json_t *tree = answer(&alice, 2);
    snprintf(chat, sizeof(chat), "%s",
             json_string_value(json_object_get(json_object_get(tree, "ok"), "c")));
    json_decref(tree);
    say(&alice, "{\"i\":3,\"send\":{\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{}}}", chat);
    expect_ok(&alice, 3);
    say(&alice, "{\"i\":4,\"open\":{\"c\":\"%s\"}}", chat);
    expect_ok(&alice, 4);
    say(&alice, "{\"chat.add\":{\"c\":\"%s\",\"users\":[\"late\"]}}", chat);
    cr_assert_eq(first_of(&alice, "late"), 3, "the message is event 2");
    say(&alice, "{\"i\":4,\"open\":{\"c\":\"%s\"}}", chat);
    tree = answer(&alice, 4);
    char *text = json_dumps(tree, JSON_COMPACT);
    cr_expect_not_null(strstr(text, "{\"u\":\"late\",\"recv\":3,\"read\":3,\"first\":3}"), "%s",
                       text);
    free(text);
    json_decref(tree);
    say(&alice, "{\"chat.set\":{\"c\":\"%s\",\"settings\":{\"history\":\"all\"}}}", chat);
    cr_expect_eq(first_of(&alice, "late"), 0);
    ws_close(&alice.ws);
}
