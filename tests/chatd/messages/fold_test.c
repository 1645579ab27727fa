/* tests/chatd/messages/fold_test.c -- hist with `fold` returns the current state of each message.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

static struct cluster cluster; /* Each test runs in its own process. */
static struct talker alice, bob;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    connect_as(&alice, &cluster, "alice", "d", 1);
    connect_as(&bob, &cluster, "bob", "d", 1);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    ws_close(&bob.ws);
    cluster_tear_down(&cluster);
}
TestSuite(fold, .init = set_up, .fini = tear_down, .timeout = 300);

#define CHAT "d/alice/bob"

/* Send an event to CHAT, and return its seq. `rest` is the JSON after the `n` field. */
static json_int_t send(struct talker *who, const char *rest)
{
    static int numbers[2];
    int *n = &numbers[who == &bob];
    say(who, "{\"i\":9,\"send\":{\"c\":\"" CHAT "\",\"n\":%d,%s}}", ++*n, rest);
    json_t *tree = answer(who, 9);
    json_int_t seq = member(tree, "ok", "s");
    char *text = json_dumps(tree, 0);
    cr_assert_gt(seq, 0, "%s: %s", rest, text);
    free(text);
    json_decref(tree);
    return seq;
}

static json_int_t send_text(struct talker *who, const char *text)
{
    char rest[200];
    snprintf(rest, sizeof(rest), "\"k\":\"msg\",\"b\":{\"text\":\"%s\"}", text);
    return send(who, rest);
}

static void change(struct talker *who, const char *kind, json_int_t re, const char *body)
{
    char rest[200];
    snprintf(rest, sizeof(rest), "\"k\":\"%s\",\"re\":%d,\"b\":%s", kind, (int)re, body);
    (void)send(who, rest);
}

/* Send a `hist` request with these extra fields, and return the response's `ok` member. */
static json_t *hist(struct talker *who, const char *fields)
{
    say(who, "{\"i\":5,\"hist\":{\"c\":\"" CHAT "\",\"fold\":true%s}}", fields);
    json_t *tree = answer(who, 5), *ok = json_object_get(tree, "ok");
    char *text = json_dumps(tree, 0);
    cr_assert_not_null(ok, "%s", text);
    free(text);
    json_incref(ok);
    json_decref(tree);
    return ok;
}

/* Return the field `key` of event `i` as JSON text, or "" if the field is missing. */
static const char *event_field(json_t *ok, size_t i, const char *key)
{
    static char text[8][400];
    static unsigned used;
    json_t *value = json_object_get(json_array_get(json_object_get(ok, "ev"), i), key);
    char *at = text[used++ % 8], *made = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
    snprintf(at, sizeof(text[0]), "%s", made == NULL ? "" : made);
    free(made);
    return at;
}

Test(fold, a_message_has_its_latest_text_reactions_and_pin)
{
    json_int_t first = send_text(&alice, "helo"), second = send_text(&bob, "hi");
    change(&alice, "edit", first, "{\"text\":\"hallo\"}");
    change(&alice, "edit", first, "{\"text\":\"hello\"}");
    change(&alice, "react", first, "{\"e\":\"+1\"}");
    change(&alice, "react", first, "{\"e\":\"+1\",\"on\":true}");
    /* The escaped and the literal form of an emoji must count as the same reaction. */
    change(&bob, "react", first, "{\"e\":\"\\u2764\"}");
    change(&alice, "react", first, "{\"e\":\"❤\"}");
    change(&bob, "react", first, "{\"e\":\"no\"}");
    change(&bob, "react", first, "{\"e\":\"no\",\"on\":false}");
    change(&bob, "pin", first, "{}");
    change(&alice, "pin", second, "{\"on\":true}");
    change(&alice, "pin", second, "{\"on\":false}");
    json_int_t third = send_text(&alice, "never mind");
    change(&alice, "react", third, "{\"e\":\"+1\"}");
    change(&alice, "del", third, "{}");

    json_t *ok = hist(&bob, "");
    json_t *events = json_object_get(ok, "ev");
    size_t at = json_array_size(events) - 3; /* The chat may start with a creation event. */
    cr_expect_not_null(strstr(event_field(ok, at, "e"), "\"b\":{\"text\":\"hello\"}"));
    cr_expect_str_eq(event_field(ok, at, "r"), "[[\"❤\",2,true],[\"+1\",1,false]]");
    cr_expect_str_eq(event_field(ok, at, "pin"), "true");
    cr_expect_str_eq(event_field(ok, at, "x"), "");
    cr_expect_str_eq(event_field(ok, at + 1, "b"), "{\"text\":\"hi\"}");
    cr_expect_str_eq(event_field(ok, at + 1, "pin"), "");
    cr_expect_str_eq(event_field(ok, at + 1, "r"), "");
    cr_expect_str_eq(event_field(ok, at + 2, "x"), "true");
    cr_expect_str_eq(event_field(ok, at + 2, "b"), "");
    cr_expect_str_eq(event_field(ok, at + 2, "r"), "");
    json_decref(ok);
}

/* Page through the chat, check that each message comes once and in order, and count them. */
static unsigned walk(bool back)
{
    char fields[100] = "";
    unsigned count = 0;
    json_int_t last = back ? INT64_MAX : 0;
    for (bool more = true; more;) {
        snprintf(fields + strlen(fields), 50, ",\"limit\":7%s", back ? ",\"back\":true" : "");
        json_t *ok = hist(&alice, fields), *events = json_object_get(ok, "ev");
        size_t size = json_array_size(events);
        for (size_t i = 0; i < size; i++) {
            json_t *event = json_array_get(events, back ? size - 1 - i : i);
            json_int_t seq = json_integer_value(json_object_get(event, "s"));
            cr_expect(back ? seq < last : seq > last);
            last = seq;
            const char *kind = json_string_value(json_object_get(event, "k"));
            count += strcmp(kind, "msg") == 0;
        }
        more = json_is_true(json_object_get(ok, "more"));
        snprintf(fields, sizeof(fields), ",\"from\":%d",
                 (int)json_integer_value(json_object_get(ok, back ? "prev" : "next")));
        json_decref(ok);
    }
    return count;
}

Test(fold, page_limits_count_only_messages)
{
    enum { MESSAGES = 24, BETWEEN = 12 };
    json_int_t middle = 0;
    for (int i = 0; i < MESSAGES; i++) {
        json_int_t seq = send_text(&alice, "a line");
        if (i == MESSAGES / 2) middle = seq;
        for (int k = 0; k < BETWEEN; k++)
            change(&bob, "react", seq,
                   k % 2 == 0 ? "{\"e\":\"+1\"}" : "{\"e\":\"+1\",\"on\":false}");
    }
    cr_expect_eq(walk(false), MESSAGES);
    cr_expect_eq(walk(true), MESSAGES);

    char fields[60];
    snprintf(fields, sizeof(fields), ",\"around\":%d,\"limit\":5", (int)middle);
    json_t *ok = hist(&alice, fields), *events = json_object_get(ok, "ev");
    cr_expect_eq(json_array_size(events), 5);
    cr_expect_eq(json_integer_value(json_object_get(json_array_get(events, 2), "s")), middle);
    json_int_t time = json_integer_value(json_object_get(json_array_get(events, 2), "ts"));
    json_decref(ok);

    snprintf(fields, sizeof(fields), ",\"at\":%lld,\"limit\":1", (long long)time);
    ok = hist(&alice, fields);
    cr_expect_leq(
        json_integer_value(json_object_get(json_array_get(json_object_get(ok, "ev"), 0), "s")),
        middle + BETWEEN + 1);
    json_decref(ok);
}

/* If a message's reactions do not fit in a page, the page ends before that message. The exception
 * is a page's first message: the server returns it anyway, and sets `part`. */
Test(fold, large_reactions_shorten_a_page)
{
    enum { MANY = 60, BODY_BYTES = 32000 };
    static char rest[BODY_BYTES + 100], filler[BODY_BYTES - 100];
    json_int_t light = send_text(&alice, "light"), heavy = send_text(&alice, "heavy");
    memset(filler, 'x', sizeof(filler) - 1);
    for (int i = 0; i < MANY; i++) {
        snprintf(rest, sizeof(rest),
                 "\"k\":\"react\",\"re\":%d,\"b\":{\"e\":\"%d\",\"more\":\"%s\"}", (int)heavy, i,
                 filler);
        (void)send(&bob, rest);
    }
    char fields[60];
    snprintf(fields, sizeof(fields), ",\"from\":%d", (int)light);
    json_t *ok = hist(&alice, fields);
    cr_expect_eq(json_array_size(json_object_get(ok, "ev")), 1);
    cr_expect(json_is_true(json_object_get(ok, "more")));
    cr_expect_eq(json_integer_value(json_object_get(ok, "next")), heavy);
    json_decref(ok);
    snprintf(fields, sizeof(fields), ",\"from\":%d", (int)heavy);
    ok = hist(&alice, fields);
    cr_expect_str_eq(event_field(ok, 0, "part"), "true");
    cr_expect_str_neq(event_field(ok, 0, "r"), "");
    json_decref(ok);
}

/* ---- history from before a user joined ---- */

static void expect_no_body(json_t *event, json_int_t re)
{
    char *text = json_dumps(event, 0);
    cr_expect_eq(json_integer_value(json_object_get(event, "re")), re, "%s", text);
    cr_expect_null(json_object_get(event, "b"), "%s", text);
    free(text);
}

Test(fold, a_new_member_cannot_read_edits_of_earlier_messages)
{
    struct talker carol;
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\"}}");
    json_t *made = answer(&alice, 2);
    const char *chat = json_string_value(json_object_get(json_object_get(made, "ok"), "c"));
    say(&alice, "{\"i\":3,\"send\":{\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"a\"}}}",
        chat);
    json_t *sent = answer(&alice, 3);
    json_int_t seq = member(sent, "ok", "s");
    json_decref(sent);
    say(&alice, "{\"i\":4,\"chat.add\":{\"c\":\"%s\",\"users\":[\"carol\"]}}", chat);
    expect_ok(&alice, 4);
    connect_as(&carol, &cluster, "carol", "d", 1);
    say(&carol, "{\"i\":2,\"open\":{\"c\":\"%s\"}}", chat);
    expect_ok(&carol, 2);
    say(&alice,
        "{\"i\":5,\"send\":{\"c\":\"%s\",\"n\":2,\"k\":\"edit\",\"re\":%d,\"b\":{\"text\":\"b\"}}}",
        chat, (int)seq);
    expect_ok(&alice, 5);

    json_t *push = hear(&carol, "ev");
    expect_no_body(json_object_get(push, "ev"), seq);
    json_decref(push);
    say(&carol, "{\"i\":6,\"hist\":{\"c\":\"%s\",\"back\":true,\"limit\":1}}", chat);
    json_t *page = answer(&carol, 6);
    expect_no_body(json_array_get(json_object_get(json_object_get(page, "ok"), "ev"), 0), seq);
    json_decref(page);
    say(&carol, "{\"i\":7,\"inbox\":{}}");
    page = answer(&carol, 7);
    json_t *row = json_array_get(json_object_get(json_object_get(page, "ok"), "chats"), 0);
    expect_no_body(json_object_get(row, "last"), seq);
    json_decref(page);
    say(&carol, "{\"i\":8,\"hist\":{\"c\":\"%s\",\"fold\":true}}", chat);
    page = answer(&carol, 8);
    json_t *events = json_object_get(json_object_get(page, "ok"), "ev");
    cr_expect_eq(json_array_size(events), 1, "that they joined");
    json_decref(page);
    json_decref(made);
    ws_close(&carol.ws);
}

/* With this many reactions, the server caches the counts until the next reaction. Each reader must
 * still see which reactions are their own. */
Test(fold, cached_reaction_counts_are_updated)
{
    enum { MANY = 60 };
    char fields[60];
    json_int_t seq = send_text(&alice, "popular");
    change(&alice, "react", seq, "{\"e\":\"first\"}");
    for (int i = 1; i < MANY; i++)
        change(&bob, "react", seq, i % 2 ? "{\"e\":\"first\"}" : "{\"e\":\"second\"}");
    snprintf(fields, sizeof(fields), ",\"from\":%d,\"limit\":1", (int)seq);
    static const struct {
        const char *then, *alice, *bob;
    } STEPS[] = {
        {"{\"e\":\"second\"}", "[[\"first\",2,true],[\"second\",1,false]]",
         "[[\"first\",2,true],[\"second\",1,true]]"},
        {"{\"e\":\"first\",\"on\":false}", "[[\"first\",1,true],[\"second\",1,false]]",
         "[[\"first\",1,false],[\"second\",1,true]]"},
        {"{\"e\":\"second\",\"on\":false}", "[[\"first\",1,true]]", "[[\"first\",1,false]]"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(STEPS); i++) {
        change(&bob, "react", seq, STEPS[i].then);
        for (int again = 0; again < 2; again++) {
            json_t *ok = hist(&alice, fields);
            cr_expect_str_eq(event_field(ok, 0, "r"), STEPS[i].alice, "%s",
                             event_field(ok, 0, "r"));
            json_decref(ok);
            ok = hist(&bob, fields);
            cr_expect_str_eq(event_field(ok, 0, "r"), STEPS[i].bob, "%s", event_field(ok, 0, "r"));
            json_decref(ok);
        }
    }
    change(&alice, "del", seq, "{}");
    json_t *ok = hist(&bob, fields);
    cr_expect_str_eq(event_field(ok, 0, "r"), "");
    cr_expect_str_eq(event_field(ok, 0, "x"), "true");
    json_decref(ok);
}

/* Check the chat's pinned messages. `want` lists their seqs, as in "7 4 ". */
static void expect_pins(struct talker *who, const char *want)
{
    char got[200] = "";
    json_t *pin;
    size_t i;
    say(who, "{\"i\":6,\"pins\":{\"c\":\"" CHAT "\"}}");
    json_t *tree = answer(who, 6);
    json_array_foreach(json_object_get(json_object_get(tree, "ok"), "pins"), i, pin)
    {
        size_t at = strlen(got);
        snprintf(got + at, sizeof(got) - at, "%d ",
                 (int)json_integer_value(json_object_get(pin, "s")));
    }
    cr_expect_str_eq(got, want);
    json_decref(tree);
}

Test(fold, pinned_messages_are_listed_the_latest_first)
{
    char want[100];
    json_int_t one = send_text(&alice, "one"), two = send_text(&bob, "two");
    json_int_t three = send_text(&bob, "three");
    expect_pins(&bob, "");
    change(&alice, "pin", one, "{}");
    change(&bob, "pin", two, "{\"on\":true}");
    change(&bob, "pin", three, "{}");
    snprintf(want, sizeof(want), "%d %d %d ", (int)three, (int)two, (int)one);
    expect_pins(&alice, want);
    change(&alice, "pin", two, "{\"on\":false}");
    change(&bob, "del", three, "{}");
    change(&bob, "pin", one, "{}");
    snprintf(want, sizeof(want), "%d ", (int)one);
    expect_pins(&bob, want);
}

/* The front-end still has the event in memory. */
Test(fold, an_expired_message_is_neither_in_the_inbox_nor_replayed)
{
    send_text(&alice, "old");
    put_txn(&cluster, (struct txn){.stream = slice_str(CHAT), .trim = INT64_MAX});
    for (bool expired = false; !expired;) {
        json_t *tree = hear(&bob, "inbox");
        json_t *row = json_array_get(json_object_get(json_object_get(tree, "inbox"), "chats"), 0);
        expired = json_integer_value(json_object_get(row, "first")) == 2;
        cr_expect(!expired || json_object_get(json_object_get(row, "last"), "b") == NULL);
        json_decref(tree);
    }
    say(&bob, "{\"i\":5,\"open\":{\"c\":\"" CHAT "\",\"from\":0}}");
    json_t *closed = hear(&bob, "closed");
    cr_expect_eq(member(closed, "closed", "first"), 2);
    json_decref(closed);
}
