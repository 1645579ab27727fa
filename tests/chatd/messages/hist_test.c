/* tests/chatd/messages/hist_test.c -- a page of a chat has what it was asked for. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "tests/chatd/lib/people.h"

enum { TEXT_BYTES = 30000 };

static struct cluster cluster; /* Each test runs in its own process. */
static struct talker alice, bob;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    connect_as(&alice, &cluster, "alice", "d", 1);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    cluster_tear_down(&cluster);
}
TestSuite(hist, .init = set_up, .fini = tear_down, .timeout = 120);

/* Alice says number n, in so many bytes. */
static void send_long(const char *chat, int n, int bytes)
{
    static char text[TEXT_BYTES + 1];
    memset(text, 'x', (size_t)bytes);
    text[bytes] = '\0';
    say(&alice, "{\"i\":9,\"send\":{\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",\"b\":{\"text\":\"%s\"}}}",
        chat, n, text);
    expect_ok(&alice, 9);
}

/* First and last seq of an answer's events; 0: there are none. */
struct range {
    json_int_t first, last;
};
static struct range range_of(json_t *tree)
{
    json_t *list = json_object_get(json_object_get(tree, "ok"), "ev");
    size_t count = json_array_size(list);
    struct range range = {0, 0};
    cr_assert_not_null(list);
    if (count > 0) range.first = json_integer_value(json_object_get(json_array_get(list, 0), "s"));
    if (count > 0) range.last = range.first + (json_int_t)count - 1;
    json_decref(tree);
    return range;
}

/* Some ten of these fit into an answer. */
Test(hist, around_an_event_is_that_event_however_long_all_are)
{
    for (int n = 1; n <= 40; n++)
        send_long("d/alice/alice", n, TEXT_BYTES);
    for (int around = 1; around <= 40; around += 13) {
        say(&alice, "{\"i\":2,\"hist\":{\"c\":\"d/alice/alice\",\"around\":%d}}", around);
        struct range range = range_of(answer(&alice, 2));
        cr_expect_leq(range.first, around);
        cr_expect_geq(range.last, around);
        cr_expect(around == 1 || range.first < around, "and some before it");
    }
}

Test(hist, since_a_time_before_one_joined_is_since_one_joined)
{
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\"}}");
    json_t *made = answer(&alice, 2);
    const char *chat = json_string_value(json_object_get(json_object_get(made, "ok"), "c"));
    cr_assert_not_null(chat);
    for (int n = 1; n <= 10; n++)
        send_long(chat, n, 1);
    say(&alice, "{\"i\":3,\"chat.add\":{\"c\":\"%s\",\"users\":[\"bob\"]}}", chat);
    expect_ok(&alice, 3); /* Event 12. */
    send_long(chat, 11, 1);
    connect_as(&bob, &cluster, "bob", "d", 1);
    say(&bob, "{\"i\":2,\"hist\":{\"c\":\"%s\",\"at\":1,\"limit\":5}}", chat);
    struct range range = range_of(answer(&bob, 2));
    cr_expect_eq(range.first, 12);
    cr_expect_eq(range.last, 13);
    json_decref(made);
    ws_close(&bob.ws);
}

/* Until the chat's first messages are gone; where it begins then. */
static json_int_t trimmed_first(const char *chat)
{
    json_int_t first = 1;
    for (unsigned i = 0; i < 200 && first == 1; i++) {
        char *said;
        if (i > 0) cluster_advance(250);
        cr_assert_eq(cluster_parley(&cluster, &said, "retention %s --json", chat), 0);
        json_t *kept = json_loads(said, 0, NULL);
        first = json_integer_value(json_object_get(kept, "first"));
        json_decref(kept);
        free(said);
    }
    return first;
}

/* What people do with messages that are gone works, and says where the chat begins. */
Test(hist, a_chat_goes_on_when_its_beginning_is_trimmed)
{
    const char *chat = "d/alice/alice";
    char *said;
    for (int n = 1; n <= 40; n++)
        send_long(chat, n, 1000);
    cr_expect_eq(cluster_parley(&cluster, &said, "retention %s --bytes 20000 --yes", chat), 0, "%s",
                 said);
    cr_expect_not_null(strstr(said, "the last 20000 bytes"), "%s", said);
    free(said);
    json_int_t first = trimmed_first(chat);
    cr_assert(first > 10 && first < 25, "%d", (int)first);

    say(&alice, "{\"i\":2,\"hist\":{\"c\":\"%s\",\"from\":1}}", chat);
    cr_expect_eq(range_of(answer(&alice, 2)).first, first);
    say(&alice, "{\"i\":3,\"hist\":{\"c\":\"%s\",\"from\":5,\"back\":true}}", chat);
    cr_expect_eq(range_of(answer(&alice, 3)).first, 0);
    say(&alice, "{\"i\":4,\"mark\":{\"c\":\"%s\",\"read\":2}}", chat);
    expect_ok(&alice, 4);
    say(&alice, "{\"i\":5,\"open\":{\"c\":\"%s\",\"from\":2,\"what\":[\"ev\"]}}", chat);
    expect_ok(&alice, 5);
    json_t *closed = hear(&alice, "closed");
    cr_expect_eq(member(closed, "closed", "first"), first);
    json_decref(closed);
    static char text[1001];
    memset(text, 'x', 1000);
    say(&alice, "{\"i\":6,\"send\":{\"c\":\"%s\",\"n\":39,\"k\":\"msg\",\"b\":{\"text\":\"%s\"}}}",
        chat, text);
    json_t *again = answer(&alice, 6);
    json_int_t last = member(again, "ok", "s");
    json_decref(again);
    say(&alice, "{\"i\":7,\"send\":{\"c\":\"%s\",\"n\":10,\"k\":\"msg\",\"b\":{\"text\":\"%s\"}}}",
        chat, text);
    again = answer(&alice, 7);
    cr_expect_eq(member(again, "ok", "s"), last - 29, "sent once, though it is gone");
    json_decref(again);
}

Test(hist, a_thread_goes_on_when_its_root_is_trimmed)
{
    const char *chat = "d/alice/alice";
    static const char REPLY[] =
        "{\"i\":2,\"send\":{\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",\"b\":{},\"th\":%d}}";
    char *said;
    for (int n = 1; n <= 40; n++)
        send_long(chat, n, 1000);
    say(&alice, REPLY, chat, 41, 5);
    expect_ok(&alice, 2);
    cr_expect_eq(cluster_parley(&cluster, &said, "retention %s --bytes 20000 --yes", chat), 0, "%s",
                 said);
    free(said);
    cr_assert_gt(trimmed_first(chat), 6);
    say(&alice, REPLY, chat, 42, 5);
    expect_ok(&alice, 2);
    say(&alice, REPLY, chat, 43, 6);
    expect_err(&alice, 2, 409, "GONE"); /* That message never had a thread. */
}

static json_int_t hist_next(const char *fields)
{
    say(&alice, "{\"i\":2,\"hist\":{\"c\":\"d/alice/alice\"%s}}", fields);
    json_t *page = answer(&alice, 2);
    json_int_t next = member(page, "ok", "next");
    json_decref(page);
    return next;
}

/* So that whoever goes on from there misses nothing, and gets nothing twice. */
Test(hist, the_next_page_begins_behind_what_was_asked_for)
{
    for (int n = 1; n <= 9; n++)
        send_long("d/alice/alice", n, 1);
    cr_expect_eq(hist_next(",\"from\":2,\"to\":4"), 5);
    cr_expect_eq(hist_next(",\"from\":2,\"to\":4,\"fold\":true"), 5);
    cr_expect_eq(hist_next(",\"at\":4000000000000"), 10, "nothing is of that time yet");
    cr_expect_eq(hist_next(",\"at\":4000000000000,\"fold\":true"), 10);
}

Test(hist, a_mention_that_is_trimmed_counts_no_more)
{
    const char *chat = "d/alice/bob";
    char *said;
    connect_as(&bob, &cluster, "bob", "d", 1);
    say(&alice,
        "{\"i\":2,\"send\":{\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{},\"ment\":[\"bob\"]}}",
        chat);
    expect_ok(&alice, 2);
    for (int trimmed = 0; trimmed < 2; trimmed++) {
        say(&bob, "{\"i\":3,\"inbox\":{}}");
        json_t *tree = answer(&bob, 3);
        json_t *row = json_array_get(json_object_get(json_object_get(tree, "ok"), "chats"), 0);
        cr_expect_eq(json_integer_value(json_object_get(row, "ment")), !trimmed);
        json_decref(tree);
        if (trimmed) break;
        for (int n = 2; n <= 40; n++)
            send_long(chat, n, 1000);
        cr_expect_eq(cluster_parley(&cluster, &said, "retention %s --bytes 20000 --yes", chat), 0,
                     "%s", said);
        free(said);
        cr_assert_gt(trimmed_first(chat), 1);
    }
    ws_close(&bob.ws);
}
