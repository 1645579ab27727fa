/* tests/chatd/bots/actions_test.c -- clicks on the buttons and menus of a connected bot, and polls.
 *
 * Method: one node and two front-ends, on virtual time. The users are on the first front-end, and
 * the bot has a connection to each. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/proto/json.h"
#include "tests/chatd/lib/people.h"

#define BUTTONS                                                                              \
    "{\"text\":\"Deploy?\",\"actions\":[{\"id\":\"ok\",\"label\":\"Yes\",\"value\":\"41\"}," \
    "{\"id\":\"env\",\"label\":\"Where\",\"options\":[{\"label\":\"A\",\"value\":\"a\"}]}]}"

static struct cluster cluster;
static struct talker alice, bob, bot, twin; /* `twin` is a second process of the bot. */
static char group[128], bot_id[64], click[40];
static int message, keys_count;

static const char *text_in(json_t *tree, const char *outer, const char *inner)
{
    return json_member_text(json_object_get(tree, outer), inner);
}

/* Send an event of this kind, and return its seq. */
static int post(struct talker *who, const char *kind, const char *more)
{
    say(who, "{\"i\":3,\"send\":{\"c\":\"%s\",\"key\":\"%d\",\"k\":\"%s\",\"re\":%d,%s}}", group,
        ++keys_count, kind, message > 0 ? message : 1, more);
    json_t *tree = answer(who, 3);
    int seq = (int)member(tree, "ok", "s");
    cr_assert_gt(seq, 0, "%s", text_in(tree, "err", "msg"));
    json_decref(tree);
    return seq;
}

static void set_up(void)
{
    char *out = NULL;
    cluster_set_up(&cluster, 1, 2);
    connect_as(&alice, &cluster, "alice", "d1", 1);
    connect_as(&bob, &cluster, "bob", "d1", 1);
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\",\"title\":\"Ops\",\"users\":[\"bob\"]}}");
    json_t *tree = answer(&alice, 2);
    snprintf(group, sizeof(group), "%s", text_in(tree, "ok", "c"));
    json_decref(tree);
    cr_assert_eq(cluster_parley(&cluster, &out, "bot add Approver --chat %s --json", group), 0);
    tree = json_loads(out, 0, NULL);
    snprintf(bot_id, sizeof(bot_id), "%s", json_member_text(tree, "user"));
    connect_with(&bot, &cluster, json_member_text(tree, "token"), 2);
    twin.user = "twin";
    ws_open(&twin.ws, cluster_front(&cluster, 1));
    say(&twin, "{\"i\":1,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"twin\"}}",
        json_member_text(tree, "token"));
    expect_ok(&twin, 1);
    json_decref(tree);
    free(out);
    message = post(&bot, "msg", "\"b\":" BUTTONS);
}

static void tear_down(void)
{
    struct talker *all[] = {&alice, &bob, &bot, &twin};
    for (size_t i = 0; i < ARRAY_COUNT(all); i++)
        ws_close(&all[i]->ws);
    cluster_tear_down(&cluster);
}
TestSuite(actions, .init = set_up, .fini = tear_down, .timeout = 120);

static void press(struct talker *who, const char *action, const char *value, const char *key)
{
    say(who,
        "{\"i\":5,\"action\":{\"c\":\"%s\",\"s\":%d,\"action\":\"%s\",\"value\":\"%s\",\"key\":\"%"
        "s\"}}",
        group, message, action, value, key);
}

/* Wait for the next click, and keep its id. */
static void expect_click(struct talker *who, const char *user, const char *value)
{
    json_t *tree = hear(who, "note"), *note = json_object_get(tree, "note");
    cr_assert_str_eq(json_member_text(note, "k"), "action");
    cr_expect_str_eq(text_in(note, "b", "u"), user);
    cr_expect_str_eq(text_in(note, "b", "value"), value);
    cr_expect_eq(member(note, "b", "s"), message);
    snprintf(click, sizeof(click), "%s", text_in(note, "b", "id"));
    json_decref(tree);
}

static bool take(struct talker *who, const char *key)
{
    say(who, "{\"i\":6,\"action.take\":{\"id\":\"%s\",\"key\":\"%s\"}}", click, key);
    json_t *tree = answer(who, 6), *taken = json_object_get(json_object_get(tree, "ok"), "taken");
    cr_assert(json_is_boolean(taken));
    bool result = json_is_true(taken);
    json_decref(tree);
    return result;
}

static void expect_missed(struct talker *who)
{
    json_t *tree = answer(who, 5);
    cr_expect_str_eq(text_in(tree, "err", "t"), "BOT");
    cr_expect(json_is_true(json_object_get(json_object_get(tree, "err"), "missed")));
    json_decref(tree);
}

static void manage(const char *operation, const char *user, const char *more)
{
    say(&alice, "{\"i\":7,\"%s\":{\"c\":\"%s\",\"users\":[\"%s\"]%s}}", operation, group, user,
        more);
    expect_ok(&alice, 7);
}

Test(actions, one_process_of_the_bot_gets_a_click_once)
{
    press(&bob, "ok", "41", "first");
    expect_click(&bot, "bob", "41");
    expect_click(&twin, "bob", "41");
    cr_expect_not(take(&alice, "x"), "only the bot can take it");
    cr_expect(take(&twin, "x"));
    cr_expect_not(take(&bot, "y"));
    cr_expect(take(&twin, "x"), "the response to the first request may have been lost");
    expect_ok(&bob, 5);

    (void)post(&bot, "edit",
               "\"b\":{\"text\":\"Approved\",\"actions\":[{\"id\":\"undo\",\"label\":\"Undo\"}]}");
    press(&bob, "ok", "41", "first");
    expect_ok(&bob, 5);
    press(&alice, "undo", "", "first");
    expect_click(&bot, "alice", ""); /* Not Bob's retry. */
}

Test(actions, of_two_simultaneous_takes_one_succeeds)
{
    static const char TAKE[] = "{\"i\":%d,\"action.take\":{\"id\":\"%s\",\"key\":\"%d\"}}";
    struct talker *both[] = {&bot, &twin};
    int taken_count = 0;
    press(&bob, "ok", "41", "k");
    expect_click(&bot, "bob", "41");
    for (int i = 0; i < 2; i++)
        say(both[i], TAKE, 6, click, i);
    for (int i = 0; i < 2; i++) {
        json_t *tree = answer(both[i], 6);
        taken_count += json_is_true(json_object_get(json_object_get(tree, "ok"), "taken"));
        json_decref(tree);
    }
    cr_expect_eq(taken_count, 1);
}

Test(actions, a_click_that_nobody_takes_in_time_fails_for_good)
{
    press(&bob, "env", "a", "k");
    expect_click(&bot, "bob", "a");
    expect_missed(&bob);
    cr_expect_not(take(&bot, "late"));
    press(&bob, "env", "a", "k");
    expect_missed(&bob);

    manage("chat.kick", bot_id, "");
    press(&bob, "ok", "41", "k");
    expect_missed(&bob);
    manage("chat.add", bot_id, "");
    press(&alice, "ok", "41", "k");
    expect_click(&bot, "alice", "41"); /* The bot heard nothing while it was not a member. */
}

Test(actions, only_what_the_message_offers_now_can_be_clicked)
{
    press(&bob, "ok", "42", "k");
    expect_err(&bob, 5, 409, "VER");
    press(&bob, "env", "", "k");
    expect_err(&bob, 5, 409, "VER");
    (void)post(&bot, "edit",
               "\"b\":{\"actions\":[{\"id\":\"ok\",\"label\":\"Y\",\"value\":\"42\"}]}");
    press(&bob, "ok", "41", "k");
    expect_err(&bob, 5, 409, "VER");
    (void)post(&bot, "del", "\"b\":{}");
    press(&bob, "ok", "42", "k");
    expect_err(&bob, 5, 409, "GONE");
    message = post(&alice, "msg", "\"b\":" BUTTONS);
    press(&bob, "ok", "41", "k");
    expect_err(&bob, 5, 422, "FIELD");
}

/* Takes `actions`. */
static void expect_invalid(json_t *actions, const char *field)
{
    char *text = json_dumps(actions, JSON_COMPACT);
    json_decref(actions);
    for (int edit = 0; edit <= 1; edit++) {
        say(&bot,
            "{\"i\":3,\"send\":{\"c\":\"%s\",\"key\":\"bad\",\"k\":\"%s\",\"re\":%d,"
            "\"b\":{\"actions\":%s}}}",
            group, edit ? "edit" : "msg", message, text);
        json_t *tree = answer(&bot, 3);
        cr_expect_eq(member(tree, "err", "code"), 422, "%s", field);
        cr_expect_not_null(strstr(text_in(tree, "err", "msg"), field), "%s", field);
        json_decref(tree);
    }
    free(text);
}

Test(actions, a_bot_cannot_send_a_button_that_nobody_could_click)
{
    json_t *many = json_array();
    for (int i = 0; i <= 100; i++)
        json_array_append_new(many, json_pack("{s:s, s:s}", "id", "a", "label", "A"));
    expect_invalid(many, "b.actions must");
    expect_invalid(json_object(), "b.actions must");
    expect_invalid(json_pack("[{s:s}]", "label", "A"), "b.actions[0].id must");
    expect_invalid(json_pack("[{s:s}]", "id", "a"), "b.actions[0].label must");
    expect_invalid(json_pack("[{s:s, s:s, s:i}]", "id", "a", "label", "A", "value", 41),
                   "b.actions[0].value must");
    expect_invalid(json_pack("[{s:s, s:s, s:b}]", "id", "a", "label", "A", "confirm", true),
                   "b.actions[0].confirm must");
    expect_invalid(json_pack("[{s:s, s:s, s:[{s:s, s:o}]}]", "id", "a", "label", "A", "options",
                             "label", "B", "value", json_sprintf("%08001d", 0)),
                   "b.actions[0].options[0].value must");
    (void)post(&alice, "msg", "\"b\":{\"actions\":7}"); /* Only a bot's message has buttons. */
}

Test(actions, a_click_needs_the_current_right_to_react)
{
    manage("chat.role", "bob", ",\"role\":\"reader\"");
    press(&bob, "ok", "41", "k");
    expect_err(&bob, 5, 403, "DENIED");
    manage("chat.kick", "bob", "");
    press(&bob, "ok", "41", "k");
    expect_err(&bob, 5, 404, "NOCHAT");
    manage("chat.add", "bob", ""); /* The message is from before this join. */
    press(&bob, "ok", "41", "k");
    expect_err(&bob, 5, 404, "NOCHAT");
    say(&alice, "{\"i\":7,\"chat.archive\":{\"c\":\"%s\"}}", group);
    expect_ok(&alice, 7);
    press(&alice, "ok", "41", "k");
    expect_err(&alice, 5, 403, "DENIED");
}

Test(actions, only_a_bot_replies_privately_and_only_to_a_member)
{
    static const char NOTE[] =
        "{\"i\":8,\"note\":{\"c\":\"%s\",\"k\":\"command\",\"to\":{\"u\":\"%s\"},\"b\":{\"text\":"
        "\"psst\"}}}";
    say(&alice, NOTE, group, "bob");
    expect_err(&alice, 8, 422, "FIELD");
    say(&bot, NOTE, group, "carol");
    expect_err(&bot, 8, 422, "FIELD");
    say(&bot, NOTE, group, "bob");
    json_t *tree = hear(&bob, "note");
    cr_expect_str_eq(text_in(tree, "note", "u"), bot_id);
    json_decref(tree);
}

static int vote(struct talker *who, const char *emoji, bool on)
{
    char body[64];
    snprintf(body, sizeof(body), "\"b\":{\"e\":\"%s\",\"on\":%s}", emoji, on ? "true" : "false");
    return post(who, "react", body);
}

static void expect_votes(const char *expected)
{
    say(&bot, "{\"i\":9,\"poll.get\":{\"c\":\"%s\",\"s\":%d}}", group, message);
    json_t *tree = answer(&bot, 9);
    char *votes = json_dumps(json_object_get(json_object_get(tree, "ok"), "votes"), JSON_COMPACT);
    cr_expect_str_eq(votes, expected);
    free(votes);
    json_decref(tree);
}

#define ONE "1\uFE0F\u20E3"
#define TWO "2\uFE0F\u20E3"

Test(actions, each_person_has_one_vote_which_is_their_latest)
{
    expect_votes("{}");
    (void)vote(&bob, ONE, true);
    (void)vote(&alice, "\U0001F51F", true);
    (void)vote(&bob, TWO, true);
    (void)vote(&bob, "1", true);
    expect_votes("{\"alice\":10,\"bob\":2}");
    (void)vote(&bob, ONE, false);
    (void)vote(&alice, TWO, false);
    expect_votes("{\"alice\":10,\"bob\":2}");
    (void)vote(&bob, TWO, false);
    expect_votes("{\"alice\":10}");

    int poll = message;
    message = vote(&bob, ONE, true);
    (void)post(&alice, "del", "\"b\":{}");
    message = poll;
    expect_votes("{\"alice\":10}");
}
