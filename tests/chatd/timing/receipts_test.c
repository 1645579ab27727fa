/* tests/chatd/timing/receipts_test.c -- which clients get a delivery or read receipt, and when.
 * Also tests a group's inbox row when the front-end has not loaded the group's members. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "tests/chatd/timing/scene.h"

enum { SECOND_MS = 1000, QUIET_MS = 35000 /* An idle chat is unloaded after this long. */ };

#define ROW "'unread'"
#define LEAN ",\"lean\":true"

static struct talker ann, bob, eve;

TestSuite(receipts, .init = scene_set_up, .fini = scene_tear_down, .timeout = 300);

static void ask(struct talker *p, const char *op, const char *fields)
{
    submit(p, op, fields);
    cr_assert_eq(status_of(p), 200, "%s", op);
}

static void log_in(struct talker *p, const char *user, const char *hello_fields)
{
    char *token = cluster_token(&cluster, user);
    p->user = user;
    ws_open(&p->ws, cluster_front(&cluster, 2));
    chat_hello(&p->ws, 1, token, "phone", hello_fields);
    free(token);
    expect_ok(p, 1);
}

/* Listen for one second, and count the occurrences of `text` in the received data. */
static int heard(struct talker *p, const char *text)
{
    cr_assert_eq(listen_for(p, SECOND_MS), 0);
    return occurrences(text);
}

/* Open the group as all three users, and wait until each receives Ann's message (event 2). */
static void follow_and_send(const char *hello_fields)
{
    struct talker *all[] = {&ann, &bob, &eve};
    const char *users[] = {"ann1", "bob1", "eve1"};
    for (size_t i = 0; i < ARRAY_COUNT(all); i++) {
        log_in(all[i], users[i], hello_fields);
        ask(all[i], "open", "'c':'$C'");
    }
    must("ann#", "send", MESSAGE ",'key':'first'");
    for (size_t i = 0; i < ARRAY_COUNT(all); i++)
        cr_assert_eq(heard(all[i], "'ev'"), 1);
}

Test(receipts, reach_only_the_author_and_within_a_second)
{
    follow_and_send(LEAN);
    submit(&bob, "mark", "'c':'$C','recv':2");
    cr_expect_eq(heard(&ann, "'u':'bob#','recv':2,'read':1"), 1);
    cr_expect_eq(heard(&bob, "$C"), 0);
    submit(&bob, "mark", "'c':'$C','read':2");
    cr_expect_eq(heard(&ann, "'u':'bob#','recv':2,'read':2"), 1);
    cr_expect_eq(occurrences(ROW), 0);
    cr_expect_eq(heard(&bob, "'unread':0"), 1);
    cr_expect_eq(heard(&eve, "$C"), 0);
}

Test(receipts, reach_every_client_that_is_not_lean_but_change_only_the_own_row)
{
    follow_and_send("");
    submit(&bob, "mark", "'c':'$C','recv':2");
    cr_expect_eq(heard(&eve, "'u':'bob#','recv':2"), 1);
    cr_expect_eq(occurrences(ROW), 0);
    cr_expect_eq(heard(&bob, "'u':'bob#','recv':2"), 1);
    cr_expect_eq(occurrences(ROW), 1);
}

Test(receipts, of_an_old_message_are_pushed_on_request)
{
    must("ann#", "send", MESSAGE ",'key':'first'");
    for (int i = 0; i < 40; i++) {
        char fields[128];
        snprintf(fields, sizeof(fields), MESSAGE ",'key':'%d'", i);
        must("eve#", "send", fields);
    }
    log_in(&ann, "ann1", LEAN);
    ask(&ann, "open", "'c':'$C'");
    cr_expect_eq(occurrences("'wrote':0"), 1);
    must("bob#", "mark", "'c':'$C','recv':2");
    cr_expect_eq(heard(&ann, "'mark'"), 0);
    ask(&ann, "open", "'c':'$C','wrote':2");
    must("bob#", "mark", "'c':'$C','read':2");
    cr_expect_eq(heard(&ann, "'u':'bob#','recv':2,'read':2"), 1);
}

Test(receipts, a_private_read_does_not_show_as_a_delivery)
{
    must("bob#", "me.prefs", "'receipts':false");
    follow_and_send(LEAN);
    ask(&bob, "mark", "'c':'$C','read':2");
    cr_expect_eq(heard(&ann, "'mark'"), 0);
    must("ann#", "seen", "'c':'$C','s':2");
    cr_expect_eq(occurrences("'u':'bob#','recv':false,'read':false"), 1);
}

Test(receipts, an_invalid_mark_does_not_fail_the_others)
{
    follow_and_send(LEAN);
    submit(&bob, "mark", "'c':'$C','read':2");
    submit(&eve, "mark", "'c':'$C','recv':3");
    cr_expect_eq(status_of(&eve), 422);
    cr_expect_eq(status_of(&bob), 200);
}

Test(receipts, a_mark_is_stored_even_if_the_page_closes_at_once)
{
    must("ann#", "send", MESSAGE ",'key':'first'");
    log_in(&bob, "bob1", LEAN);
    /* Receipts are written in batches. After this write, the next receipt has to wait for a new
     * batch. */
    ask(&bob, "mark", "'c':'$C','recv':2");
    submit(&bob, "mark", "'c':'$C','read':2");
    cluster_advance(10);
    ws_close(&bob.ws);
    cluster_advance(SECOND_MS);
    must("bob#", "chat.get", "'c':'$C'");
    cr_expect_eq(occurrences("'read':2"), 1);
}

/* When a user marks an idle chat as read, only that user may get an inbox push. If `with_cursor` is
 * true, Eve connects with an inbox cursor, and the server knows only the chat's last seq. Otherwise
 * the server loads the chat once. */
static void expect_quiet_chat_wakes_only_the_reader(bool with_cursor)
{
    char hello_fields[128] = "";
    must("ann#", "send", MESSAGE ",'key':'first'");
    must("eve#", "inbox", "");
    if (with_cursor)
        snprintf(hello_fields, sizeof(hello_fields), ",\"iv\":\"%s\"", said(&response, "iv"));
    log_in(&eve, "eve1", hello_fields);
    cr_assert_eq(listen_for(&eve, QUIET_MS), 0);
    must("bob#", "mark", "'c':'$C','read':2");
    cr_expect_eq(heard(&eve, ROW), 0);
    must("eve#", "mark", "'c':'$C','read':2");
    cr_expect_eq(heard(&eve, "'unread':0"), 1);
    cr_assert_eq(listen_for(&eve, QUIET_MS), 0);
    must("ann#", "send", MESSAGE ",'key':'second'");
    cr_expect_eq(heard(&eve, "'unread':1"), 1);
}

Test(receipts, in_a_quiet_chat_only_the_reader_gets_a_row)
{
    expect_quiet_chat_wakes_only_the_reader(false);
}

Test(receipts, after_a_reconnect_only_the_reader_gets_a_row)
{
    expect_quiet_chat_wakes_only_the_reader(true);
}

Test(receipts, a_plain_message_replaces_the_row_until_the_chat_is_closed)
{
    follow_and_send(LEAN);
    must("ann#", "send", MESSAGE ",'key':'second'");
    cr_expect_eq(heard(&bob, ROW), 0);
    submit(&bob, "close", "'c':'$C'");
    cr_expect_eq(heard(&bob, "'unread':2"), 1);
    must("ann#", "send", MESSAGE ",'key':'third','ment':['eve#']");
    cr_expect_eq(heard(&eve, "'unread':3,'ment':1"), 1);
}

/* When Bob logs in, the front-end loads a summary of the group for his inbox. Each round changes
 * the group at a later step of that load. */
Test(receipts, a_summary_misses_no_change_while_it_loads)
{
    for (int steps = 0; steps < 24; steps++, scene_next()) {
        char user[16];
        bool kicks = steps % 2;
        snprintf(user, sizeof(user), "bob%d", steps + 1);
        log_in(&bob, user, LEAN);
        for (int i = 0; i < steps / 2; i++)
            cluster_step();
        cluster_hold_link(&cluster, 2);
        if (kicks) must("ann#", "chat.kick", "'c':'$C','users':['bob#']");
        must("ann#", "chat.set", "'c':'$C','title':'Secret'");
        must("ann#", "send", MESSAGE ",'key':'k','ment':['bob#']");
        cluster_release_link(&cluster, 2);
        cr_expect_eq(heard(&bob, "'open':true,'title':'Secret'") > 0, !kicks, "%d steps", steps);
        cr_expect_eq(occurrences("'unread':1,'ment':1") > 0, !kicks, "%d steps", steps);
        ws_close(&bob.ws);
    }
}
