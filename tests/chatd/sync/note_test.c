/* tests/chatd/sync/note_test.c -- a note is an ephemeral message, such as a call offer. It must
 * reach a member's devices even if they have not opened the chat, or calls would not ring.
 *
 * Method: one node and two front-ends. Requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

#define DIRECT "d/alice/bob"

static struct cluster cluster;
static struct talker alice, phone, desk;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    connect_as(&alice, &cluster, "alice", "laptop", 1);
    connect_as(&phone, &cluster, "bob", "phone", 1);
    connect_as(&desk, &cluster, "bob", "desk", 2);
    say(&alice, "{\"i\":2,\"send\":{\"c\":\"" DIRECT "\",\"n\":1,\"k\":\"call\"}}");
    expect_ok(&alice, 2); /* The `call` event gets seq 1, which offers refer to in `re`. */
    say(&phone, "{\"i\":2,\"inbox\":{}}"); /* This subscribes the front-end to Bob's updates. */
    expect_ok(&phone, 2);
    say(&desk, "{\"i\":2,\"inbox\":{}}");
    expect_ok(&desk, 2);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    ws_close(&phone.ws);
    ws_close(&desk.ws);
    cluster_tear_down(&cluster);
}
TestSuite(note, .init = set_up, .fini = tear_down, .timeout = 120);

/* Skip to the next note of this kind, and check that the string `x` in its body has length
 * `bytes`. */
static void expect_note(struct talker *p, const char *kind, size_t bytes)
{
    for (;;) {
        json_t *tree = hear(p, "note"), *note = json_object_get(tree, "note");
        bool found = strcmp(json_string_value(json_object_get(note, "k")), kind) == 0;
        if (found) {
            cr_expect_str_eq(json_string_value(json_object_get(note, "u")), "alice");
            cr_expect_str_eq(json_string_value(json_object_get(note, "d")), "laptop");
            json_t *x = json_object_get(json_object_get(note, "b"), "x");
            cr_expect_eq(json_string_length(x), bytes);
        }
        json_decref(tree);
        if (found) return;
    }
}

Test(note, offers_of_any_size_reach_all_devices_in_order)
{
    static const size_t SIZES[] = {0, 1, 4000, 4096, 8200, 16384, 32000};
    char *text = mem_zero(BODY_BYTES_MAX);
    for (size_t i = 0; i < ARRAY_COUNT(SIZES); i++) {
        memset(text, 'x', SIZES[i]);
        text[SIZES[i]] = '\0';
        say(&alice,
            "{\"note\":{\"c\":\"" DIRECT
            "\",\"k\":\"offer\",\"re\":1,\"to\":{\"u\":\"bob\"},"
            "\"b\":{\"x\":\"%s\"}}}\n"
            "{\"i\":3,\"note\":{\"c\":\"" DIRECT "\",\"k\":\"ice\",\"to\":{\"u\":\"bob\"}}}",
            text);
        expect_ok(&alice, 3);
        expect_note(&phone, "offer", SIZES[i]);
        expect_note(&phone, "ice", 0);
        expect_note(&desk, "offer", SIZES[i]);
        expect_note(&desk, "ice", 0);
    }
    free(text);
}

Test(note, a_note_can_target_one_device)
{
    say(&alice, "{\"i\":3,\"note\":{\"c\":\"" DIRECT
                "\",\"k\":\"busy\",\"to\":{\"u\":\"bob\",\"dev\":\"desk\"}}}\n"
                "{\"i\":4,\"note\":{\"c\":\"" DIRECT "\",\"k\":\"end\",\"to\":{\"u\":\"bob\"}}}");
    expect_ok(&alice, 3);
    expect_note(&desk, "busy", 0);
    expect_note(&desk, "end", 0);
    json_t *tree = hear(&phone, "note");
    cr_expect_str_eq(json_string_value(json_object_get(json_object_get(tree, "note"), "k")), "end");
    json_decref(tree);
}

Test(note, only_members_send_and_receive_notes)
{
    struct talker eve;
    connect_as(&eve, &cluster, "eve", "phone", 2);
    say(&eve, "{\"i\":3,\"note\":{\"c\":\"" DIRECT
              "\",\"k\":\"offer\",\"re\":1,\"to\":{\"u\":\"bob\"}}}");
    expect_err(&eve, 3, 404, "NOCHAT");
    say(&alice, "{\"i\":3,\"note\":{\"c\":\"" DIRECT
                "\",\"k\":\"offer\",\"re\":1,\"to\":{\"u\":\"eve\"}}}");
    expect_err(&alice, 3, 422, "FIELD");
    say(&alice, "{\"i\":3,\"note\":{\"c\":\"" DIRECT "\",\"k\":\"offer\",\"re\":1}}");
    expect_err(&alice, 3, 422, "FIELD");
    ws_close(&eve.ws);
}

/* A call must be recorded in the chat before it can ring. */
Test(note, an_offer_names_the_event_of_its_call)
{
    static const char *const WRONG[] = {"", ",\"re\":2", ",\"re\":3"};
    say(&alice, "{\"i\":2,\"send\":{\"c\":\"" DIRECT "\",\"n\":2,\"k\":\"msg\",\"b\":{}}}");
    expect_ok(&alice, 2);
    for (size_t i = 0; i < ARRAY_COUNT(WRONG); i++) {
        say(&alice,
            "{\"i\":3,\"note\":{\"c\":\"" DIRECT "\",\"k\":\"offer\",\"to\":{\"u\":\"bob\"}%s}}",
            WRONG[i]);
        expect_err(&alice, 3, 422, "FIELD");
    }
    say(&alice, "{\"i\":3,\"note\":{\"c\":\"" DIRECT
                "\",\"k\":\"offer\",\"to\":{\"u\":\"bob\"},\"re\":1}}");
    expect_ok(&alice, 3);
    json_t *tree = hear(&desk, "note");
    cr_expect_eq(member(tree, "note", "re"), 1);
    json_decref(tree);
}

Test(note, notes_from_a_blocked_user_are_silently_dropped)
{
    say(&phone, "{\"me.block\":{\"user\":\"alice\"}}");
    json_decref(hear(&phone, "me"));
    json_decref(hear(&desk, "me")); /* Both front-ends have now seen the block. */
    say(&alice, "{\"i\":3,\"note\":{\"c\":\"" DIRECT
                "\",\"k\":\"offer\",\"re\":1,\"to\":{\"u\":\"bob\"}}}");
    expect_ok(&alice, 3);
    say(&phone, "{\"me.unblock\":{\"user\":\"alice\"}}");
    json_decref(hear(&desk, "me"));
    say(&alice, "{\"i\":3,\"note\":{\"c\":\"" DIRECT "\",\"k\":\"end\",\"to\":{\"u\":\"bob\"}}}");
    expect_ok(&alice, 3);
    json_t *tree = hear(&desk, "note");
    cr_expect_str_eq(json_string_value(json_object_get(json_object_get(tree, "note"), "k")), "end");
    json_decref(tree);
}

/* A flood is refused with a retry delay. */
Test(note, notes_are_rate_limited)
{
    char *text = mem_zero(BODY_BYTES_MAX);
    bool refused = false;
    memset(text, 'x', 32000);
    for (int i = 0; i < 200 && !refused; i++) {
        say(&alice,
            "{\"i\":3,\"note\":{\"c\":\"" DIRECT
            "\",\"k\":\"offer\",\"re\":1,\"to\":{\"u\":\"bob\"},"
            "\"b\":{\"x\":\"%s\"}}}",
            text);
        json_t *tree = answer(&alice, 3), *err = json_object_get(tree, "err");
        refused = err != NULL;
        if (refused) {
            cr_expect_str_eq(json_string_value(json_object_get(err, "t")), "RATE");
            cr_expect_gt(json_integer_value(json_object_get(err, "after_ms")), 0);
        }
        json_decref(tree);
    }
    cr_expect(refused);
    free(text);
}

/* ---- presence ---- */

/* Wait until Alice receives a presence update for Bob that contains `field`. If `there` is false,
 * wait for an update without `field`. */
static void expect_presence(const char *field, bool there)
{
    for (bool found = false; !found;) {
        json_t *tree = hear(&alice, "pres");
        found = (json_object_get(json_object_get(tree, "pres"), field) != NULL) == there;
        json_decref(tree);
    }
}

Test(note, a_user_with_no_active_device_is_away)
{
    say(&phone, "{\"i\":3,\"pres.set\":{\"active\":false}}");
    expect_ok(&phone, 3);
    say(&alice, "{\"i\":3,\"pres.watch\":{\"c\":\"" DIRECT "\",\"users\":[\"bob\"]}}");
    expect_ok(&alice, 3);
    say(&desk, "{\"i\":3,\"pres.set\":{\"active\":false}}");
    expect_ok(&desk, 3);
    expect_presence("away", true);
    say(&desk, "{\"i\":3,\"pres.set\":{\"active\":true}}");
    expect_ok(&desk, 3);
    expect_presence("away", false);
    say(&desk, "{\"i\":3,\"me.set\":{\"dnd\":4000000000000}}");
    expect_ok(&desk, 3);
    expect_presence("dnd", true);
    say(&desk, "{\"i\":3,\"me.set\":{\"dnd\":0}}");
    expect_ok(&desk, 3);
    expect_presence("dnd", false);
}
