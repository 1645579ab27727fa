/* tests/chatd/groups/groups_test.c -- bans, open groups, missing owners and per-user chat
 * preferences.
 *
 * Method: one node, two front-ends; requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/chat_codec.h"
#include "chatd/db/user_codec.h"
#include "tests/chatd/lib/people.h"

static struct cluster cluster;
static struct talker alice, bob, carol;
static char group[64]; /* A group that Alice created. */
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    connect_as(&carol, &cluster, "carol", "phone", 1);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    ws_close(&bob.ws);
    ws_close(&carol.ws);
    cluster_tear_down(&cluster);
}
TestSuite(groups, .init = set_up, .fini = tear_down, .timeout = 120);

/* Send op with these fields, and expect success. The caller decrefs the response. */
static json_t *ask(struct talker *p, const char *op, const char *fields)
{
    static int i = 10;
    say(p, "{\"i\":%d,\"%s\":{%s}}", ++i, op, fields);
    json_t *tree = answer(p, i);
    char *text = json_dumps(tree, 0);
    cr_assert_not_null(json_object_get(tree, "ok"), "%s: %s", op, text);
    free(text);
    return tree;
}

static void refuse(struct talker *p, const char *op, const char *fields, int code, const char *name)
{
    say(p, "{\"i\":9,\"%s\":{%s}}", op, fields);
    expect_err(p, 9, code, name);
}

/* Send `op` for the current group and expect success. Returns the response's seq. */
static json_int_t change(struct talker *p, const char *op, const char *fields)
{
    char text[400];
    snprintf(text, sizeof(text), "\"c\":\"%s\"%s%s", group, fields[0] == '\0' ? "" : ",", fields);
    json_t *tree = ask(p, op, text);
    json_int_t seq = member(tree, "ok", "seq");
    json_decref(tree);
    return seq;
}

static void expect_refused(struct talker *p, const char *op, const char *fields, int code,
                           const char *name)
{
    char text[400];
    snprintf(text, sizeof(text), "\"c\":\"%s\"%s%s", group, fields[0] == '\0' ? "" : ",", fields);
    refuse(p, op, text, code, name);
}

static void make_group(const char *fields)
{
    char text[300];
    static int made = 0;
    snprintf(text, sizeof(text), "\"key\":\"%d\"%s%s", ++made, fields[0] == '\0' ? "" : ",",
             fields);
    json_t *tree = ask(&alice, "chat.new", text);
    snprintf(group, sizeof(group), "%s",
             json_string_value(json_object_get(json_object_get(tree, "ok"), "c")));
    json_decref(tree);
}

static void expect_kind(struct talker *p, const char *kind, const char *user)
{
    json_t *tree = hear(p, "ev"), *ev = json_object_get(tree, "ev");
    json_t *users = json_object_get(json_object_get(ev, "b"), "users");
    cr_expect_str_eq(json_string_value(json_object_get(ev, "k")), kind);
    cr_expect_eq(json_array_size(users), 1);
    cr_expect_str_eq(json_string_value(json_array_get(users, 0)), user);
    json_decref(tree);
}

/* Send `op`, and return the length of `list` in the response. Sets *there if `name` is listed. */
static size_t count_of(struct talker *p, const char *op, const char *list, const char *name,
                       bool *there)
{
    char text[100];
    size_t at;
    json_t *one;
    snprintf(text, sizeof(text), "\"c\":\"%s\"", group);
    json_t *tree = ask(p, op, text), *all = json_object_get(json_object_get(tree, "ok"), list);
    size_t count = json_array_size(all);
    *there = false;
    json_array_foreach(all, at, one)
    {
        const char *user = json_string_value(json_is_string(one) ? one : json_object_get(one, "u"));
        *there |= strcmp(user, name) == 0;
    }
    json_decref(tree);
    return count;
}

/* ---- bans ---- */

Test(groups, a_banned_user_stays_out_until_unbanned)
{
    bool there;
    make_group("\"users\":[\"bob\",\"carol\"]");
    (void)change(&bob, "open", "");
    (void)change(&carol, "open", "");
    json_int_t seq = change(&alice, "chat.ban", "\"users\":[\"bob\"]");
    cr_expect_eq(change(&alice, "chat.ban", "\"users\":[\"bob\"]"), seq, "twice is once");
    expect_kind(&bob, "kick", "bob");
    json_t *closed = hear(&bob, "closed");
    cr_expect_str_eq(json_string_value(json_object_get(json_object_get(closed, "closed"), "why")),
                     "gone");
    json_decref(closed);
    expect_refused(&bob, "hist", "", 404, "NOCHAT");
    expect_refused(&alice, "chat.add", "\"users\":[\"dave\",\"bob\"]", 403, "DENIED");
    cr_expect_eq(count_of(&alice, "chat.members", "members", "dave", &there), 2);
    cr_expect_eq(count_of(&alice, "chat.bans", "users", "bob", &there), 1);
    cr_expect(there);

    (void)change(&alice, "chat.unban", "\"users\":[\"bob\"]");
    (void)change(&alice, "chat.add", "\"users\":[\"bob\"]");
    (void)change(&bob, "hist", "");
    expect_kind(&carol, "kick", "bob");
    expect_kind(&carol, "ban", "bob");
    expect_kind(&carol, "unban", "bob");
    expect_kind(&carol, "join", "bob");
}

/* Banning a non-member neither notifies them nor gives them any access. */
Test(groups, a_banned_non_member_is_not_notified)
{
    json_t *before = ask(&carol, "inbox", "\"iv\":\"2.0\"");
    char iv[1024], text[1100];
    snprintf(iv, sizeof(iv), "%s",
             json_string_value(json_object_get(json_object_get(before, "ok"), "iv")));
    json_decref(before);
    make_group("\"title\":\"Open\",\"settings\":{\"join\":\"open\"}");
    (void)change(&alice, "chat.ban", "\"users\":[\"carol\"]");
    (void)change(&alice, "chat.kick", "\"users\":[\"carol\"]");
    expect_refused(&carol, "chat.join", "", 404, "NOCHAT");
    expect_refused(&carol, "chat.leave", "", 404, "NOCHAT");
    snprintf(text, sizeof(text), "\"iv\":\"%s\"", iv);
    json_t *after = ask(&carol, "inbox", text);
    cr_expect_eq(json_array_size(json_object_get(json_object_get(after, "ok"), "gone")), 0);
    json_decref(after);
}

/* These settings keys had no meaning in the first release, so applications may have stored their
 * own values under them. Such values must be kept, and must have no effect. */
Test(groups, legacy_application_settings_are_kept_and_ignored)
{
    static const char OWN[] = "{\"join\":\"by mail\",\"send\":[\"email\"],\"pace\":-1}";
    char fields[200];
    snprintf(fields, sizeof(fields), "\"title\":\"Mail\",\"users\":[\"bob\"],\"settings\":%s", OWN);
    make_group(fields);
    snprintf(fields, sizeof(fields), "\"title\":\"Post\",\"settings\":%s", OWN);
    (void)change(&alice, "chat.set", fields);
    for (int n = 1; n <= 2; n++) {
        snprintf(fields, sizeof(fields), "\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",\"b\":{}", group, n);
        json_t *sent = ask(&bob, "send", fields);
        cr_expect_gt(member(sent, "ok", "s"), 0);
        json_decref(sent);
    }
    snprintf(fields, sizeof(fields), "\"c\":\"%s\"", group);
    json_t *got = ask(&alice, "chat.get", fields), *own = json_loads(OWN, 0, NULL);
    cr_expect(json_equal(json_object_get(json_object_get(got, "ok"), "settings"), own));
    json_decref(got);
    json_decref(own);
    expect_refused(&carol, "chat.join", "", 404, "NOCHAT");
}

/* One front-end adds a user while the other bans them. A banned user must never be a member. */
Test(groups, a_ban_wins_over_a_concurrent_add)
{
    enum { ROUNDS = 60 };
    struct talker other;
    connect_as(&other, &cluster, "alice", "laptop", 2);
    make_group("");
    for (int round = 0; round < ROUNDS; round++) {
        bool member, banned;
        say(&other, "{\"i\":5,\"chat.add\":{\"c\":\"%s\",\"users\":[\"bob\"]}}", group);
        say(&alice, "{\"i\":5,\"chat.ban\":{\"c\":\"%s\",\"users\":[\"bob\"]}}", group);
        json_decref(answer(&other, 5));
        expect_ok(&alice, 5);
        (void)count_of(&alice, "chat.members", "members", "bob", &member);
        (void)count_of(&alice, "chat.bans", "users", "bob", &banned);
        cr_assert(banned && !member, "round %d", round);
        (void)change(&alice, "chat.unban", "\"users\":[\"bob\"]");
    }
    ws_close(&other.ws);
}

/* ---- erased or deactivated owners ---- */

/* Simulate erasing the owner's account, which removes the membership without appending an event. */
static void erase_owner(void)
{
    put_attribute(&cluster, group,
                  (struct txn_set){.key = slice_str("m/alice"), .flags = TXN_SET_DROP});
}

static void deactivate_owner(void)
{
    static const uint8_t NOW[8] = {1};
    put_attribute(&cluster, "u/alice",
                  (struct txn_set){.key = slice_str(USER_OFF), .value = {NOW, sizeof(NOW)}});
}

/* Bob and Carol claim ownership at once, on different front-ends. Exactly one must succeed. */
static void take_over_at_once(void)
{
    say(&bob, "{\"i\":5,\"chat.owner\":{\"c\":\"%s\",\"user\":\"bob\"}}", group);
    say(&carol, "{\"i\":5,\"chat.owner\":{\"c\":\"%s\",\"user\":\"carol\"}}", group);
    json_t *one = answer(&bob, 5), *two = answer(&carol, 5);
    cr_expect_neq(json_object_get(one, "ok") == NULL, json_object_get(two, "ok") == NULL);
    json_decref(one);
    json_decref(two);
}

Test(groups, an_admin_takes_over_when_the_owner_is_gone)
{
    static void (*const REMOVALS[])(void) = {erase_owner, deactivate_owner};
    for (size_t i = 0; i < ARRAY_COUNT(REMOVALS); i++) {
        make_group("\"users\":[\"bob\",\"carol\"]");
        (void)change(&alice, "chat.role", "\"users\":[\"bob\",\"carol\"],\"role\":\"admin\"");
        expect_refused(&bob, "chat.owner", "\"user\":\"bob\"", 403, "DENIED");
        REMOVALS[i]();
        take_over_at_once();
    }
}

/* An administrator can appoint an owner only if the previous owner was erased or deactivated. The
 * new owner must be a member. */
Test(groups, an_administrator_replaces_a_deactivated_owner)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "user role carol admin"), 0, "%s", out);
    free(out);
    make_group("\"users\":[\"bob\"]");
    expect_refused(&carol, "chat.owner", "\"user\":\"bob\"", 404, "NOCHAT");
    deactivate_owner();
    expect_refused(&bob, "chat.owner", "\"user\":\"bob\"", 403, "DENIED");
    expect_refused(&carol, "chat.owner", "\"user\":\"carol\"", 422, "FIELD");
    json_int_t seq = change(&carol, "chat.owner", "\"user\":\"bob\"");
    expect_refused(&carol, "chat.owner", "\"user\":\"bob\"", 404, "NOCHAT");
    cr_expect_eq(change(&bob, "chat.owner", "\"user\":\"bob\""), seq, "twice is once");
    (void)change(&bob, "chat.kick", "\"users\":[\"alice\"]");
    cr_assert_eq(cluster_parley(&cluster, &out, "audit --json --action chat.owner"), 0, "%s", out);
    /* The output is a single JSON object, because the refused requests were not audited. */
    json_t *act = json_loads(out, 0, NULL);
    cr_expect_str_eq(json_string_value(json_object_get(act, "by")), "carol");
    cr_expect_str_eq(json_string_value(json_object_get(act, "on")), group);
    cr_expect_str_eq(json_string_value(json_object_get(act, "how")), "to bob");
    json_decref(act);
    free(out);
    refuse(&carol, "chat.owner", "\"c\":\"d/alice/bob\",\"user\":\"bob\"", 404, "NOCHAT");
}

/* ---- permission to write ---- */

/* Pause Bob's front-end, and revoke his right to write. When the front-end resumes, it sees Bob's
 * message before it learns of the revocation. */
static void send_while_losing_access(const char *op, const char *fields, int n)
{
    char begun[160], rest[32];
    pid_t front = cluster_pid(&cluster, "chatd", 2);
    cr_assert_eq(kill(front, SIGSTOP), 0);
    snprintf(begun, sizeof(begun), "{\"i\":5,\"send\":{\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",", group,
             n);
    ws_send_frame(&bob.ws, WS_TEXT, false, slice_str(begun));
    (void)change(&alice, op, fields);
    snprintf(rest, sizeof(rest), "\"b\":{}}}");
    ws_send_frame(&bob.ws, 0, true, slice_str(rest));
    cr_assert_eq(kill(front, SIGCONT), 0);
    json_t *tree = answer(&bob, 5), *err = json_object_get(tree, "err");
    cr_expect_eq(json_integer_value(json_object_get(err, "code")), 403, "%s", fields);
    cr_expect(json_is_true(json_object_get(err, "used")));
    json_decref(tree);
}

Test(groups, losing_write_access_takes_effect_immediately)
{
    enum { TURNS = 5 };
    make_group("\"users\":[\"bob\"]");
    for (int n = 1; n <= 4 * TURNS; n += 4) {
        char text[100];
        snprintf(text, sizeof(text), "\"n\":%d,\"k\":\"msg\",\"b\":{}", n);
        (void)change(&bob, "send", text);
        send_while_losing_access("chat.role", "\"users\":[\"bob\"],\"role\":\"reader\"", n + 1);
        (void)change(&alice, "chat.role", "\"users\":[\"bob\"],\"role\":\"member\"");
        send_while_losing_access("chat.set", "\"settings\":{\"send\":\"admins\"}", n + 2);
        (void)change(&alice, "chat.role", "\"users\":[\"bob\"],\"role\":\"admin\"");
        snprintf(text, sizeof(text), "\"n\":%d,\"k\":\"msg\",\"b\":{}", n + 3);
        (void)change(&bob, "send", text);
        (void)change(&alice, "chat.role", "\"users\":[\"bob\"],\"role\":\"member\"");
        (void)change(&alice, "chat.set", "\"settings\":{}");
    }
}

/* ---- open groups ---- */

/* Search the open groups. Returns the number of results, and stores the first result's title. */
static size_t find(struct talker *p, const char *q, char title[64])
{
    char text[300];
    snprintf(text, sizeof(text), "\"q\":\"%s\"", q);
    json_t *tree = ask(p, "chat.find", text);
    json_t *groups = json_object_get(json_object_get(tree, "ok"), "groups");
    const char *first = json_string_value(json_object_get(json_array_get(groups, 0), "title"));
    size_t count = json_array_size(groups);
    snprintf(title, 64, "%s", first == NULL ? "" : first);
    json_decref(tree);
    return count;
}

/* Set the attributes directly, to simulate a front-end that died before updating the directory. */
Test(groups, a_retried_closing_takes_the_group_out_of_the_directory)
{
    char title[64];
    make_group("\"title\":\"Picnic\",\"settings\":{\"join\":\"open\"}");
    put_attribute(&cluster, group,
                  (struct txn_set){.key = slice_str("settings"), .value = slice_str("{}")});
    put_attribute(&cluster, group,
                  (struct txn_set){.key = slice_str("kind"), .value = slice_str("group")});
    (void)change(&alice, "chat.set", "\"settings\":{}");
    cr_expect_eq(find(&bob, "picnic", title), 0);
}

Test(groups, an_open_group_is_found_by_its_title_and_joined)
{
    char title[64];
    make_group("\"title\":\"Secret picnic\"");
    make_group(
        "\"title\":\"Caf\u00e9 Z\u00fcrich, caf\u00e9 "
        "cr\u00e8me\",\"settings\":{\"join\":\"open\"}");
    cr_expect_eq(find(&bob, "picnic", title), 0, "it is not open");
    cr_expect_eq(find(&bob, "ZUR cafe", title), 1);
    cr_expect_str_eq(title, "Caf\u00e9 Z\u00fcrich, caf\u00e9 cr\u00e8me");
    cr_expect_eq(find(&bob, "cafe bern", title), 0);
    cr_expect_eq(find(&bob, "...", title), 0);
    cr_expect_eq(find(&bob, "", title), 1, "all of them");
    expect_refused(&bob, "hist", "", 404, "NOCHAT");
    json_int_t seq = change(&bob, "chat.join", "");
    cr_expect_eq(change(&bob, "chat.join", ""), seq, "twice is once");
    (void)change(&bob, "hist", "");

    (void)change(&alice, "chat.set", "\"title\":\"Tea\"");
    cr_expect_eq(find(&bob, "cafe", title), 0);
    cr_expect_eq(find(&bob, "te", title), 1);
    (void)change(&alice, "chat.set", "\"settings\":{\"join\":\"added\"}");
    cr_expect_eq(find(&bob, "te", title), 0);
    expect_refused(&carol, "chat.join", "", 404, "NOCHAT");
    (void)change(&alice, "chat.set", "\"settings\":{\"join\":\"open\"}");
    (void)change(&carol, "chat.join", "");
}

/* Paging through the results lists each group once, in title order, even though every title
 * contains the search word twice. */
Test(groups, search_results_are_paginated)
{
    enum { GROUPS = 25, PAGE = 4 };
    char text[300], next[300] = "", last[64] = "";
    size_t found = 0, at;
    for (int i = 0; i < GROUPS; i++) {
        snprintf(text, sizeof(text),
                 "\"title\":\"%c team of team %d\",\"settings\":{\"join\":\"open\"}", 'a' + i, i);
        make_group(text);
    }
    for (bool more = true; more;) {
        snprintf(text, sizeof(text), "\"q\":\"team\",\"limit\":%d%s%s%s", PAGE,
                 next[0] == '\0' ? "" : ",\"from\":\"", next, next[0] == '\0' ? "" : "\"");
        json_t *tree = ask(&bob, "chat.find", text), *ok = json_object_get(tree, "ok"), *row;
        json_array_foreach(json_object_get(ok, "groups"), at, row)
        {
            const char *title = json_string_value(json_object_get(row, "title"));
            cr_expect_gt(strcmp(title, last), 0, "%s comes behind %s", title, last);
            snprintf(last, sizeof(last), "%s", title);
            found++;
        }
        cr_assert_leq(json_array_size(json_object_get(ok, "groups")), PAGE);
        more = json_is_true(json_object_get(ok, "more"));
        snprintf(next, sizeof(next), "%s",
                 more ? json_string_value(json_object_get(ok, "next")) : "");
        json_decref(tree);
    }
    cr_expect_eq(found, GROUPS);
}

/* Over a thousand groups match the first word of the query. The only group that also matches the
 * second word must be on the first page. */
Test(groups, a_rare_word_finds_its_group_among_many)
{
    enum { GROUPS = 1050, TOGETHER = 15 };
    char title[64];
    for (int i = 0; i < GROUPS; i += TOGETHER) {
        for (int k = i; k < i + TOGETHER; k++)
            say(&alice,
                "{\"i\":%d,\"chat.new\":{\"key\":\"%d\",\"title\":\"Planning %04d\","
                "\"settings\":{\"join\":\"open\"}}}",
                1000 + k, 1000 + k, k);
        for (int k = i; k < i + TOGETHER; k++)
            json_decref(hear(&alice, "ok"));
    }
    make_group("\"title\":\"Planning zoo\",\"settings\":{\"join\":\"open\"}");
    cr_expect_eq(find(&bob, "planning zoo", title), 1);
    cr_expect_str_eq(title, "Planning zoo");
    cr_expect_eq(find(&bob, "planning", title), 20, "a page");
}

/* ---- per-user chat preferences ---- */

/* Wait for an inbox push in which the group's field `name` has this value. */
static void expect_row(struct talker *p, const char *name, json_t *want)
{
    for (bool found = false; !found;) {
        json_t *tree = hear(p, "inbox"), *row;
        size_t at;
        json_array_foreach(json_object_get(json_object_get(tree, "inbox"), "chats"), at, row)
        {
            bool same = strcmp(json_string_value(json_object_get(row, "c")), group) == 0;
            found |= same && json_equal(json_object_get(row, name), want);
        }
        json_decref(tree);
    }
    json_decref(want);
}

Test(groups, chat_preferences_sync_across_devices)
{
    struct talker laptop;
    char text[100];
    make_group("\"users\":[\"bob\"]");
    connect_as(&laptop, &cluster, "bob", "laptop", 1);
    (void)change(&bob, "chat.mine", "\"mute\":true,\"pin\":true");
    expect_row(&laptop, "mute", json_true());
    json_int_t until = (json_int_t)4102444800000; /* 1 January 2100. */
    snprintf(text, sizeof(text), "\"mute\":%lld", (long long)until);
    (void)change(&laptop, "chat.mine", text);
    expect_row(&bob, "until", json_integer(until));
    (void)change(&bob, "chat.mine", "\"mute\":1000");
    expect_row(&laptop, "mute", json_false());

    (void)change(&bob, "chat.mine", "\"hide\":true");
    expect_row(&laptop, "hide", json_true());
    snprintf(text, sizeof(text), "\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{}", group);
    json_decref(ask(&alice, "send", text));
    expect_row(&laptop, "hide", json_false());

    (void)change(&bob, "mark", "\"read\":1");
    (void)change(&bob, "chat.mine", "\"unseen\":true");
    expect_row(&laptop, "unseen", json_true());
    (void)change(&bob, "mark", "\"read\":2");
    expect_row(&laptop, "unseen", json_false());

    json_t *tree = ask(&alice, "inbox", "");
    json_t *row = json_array_get(json_object_get(json_object_get(tree, "ok"), "chats"), 0);
    cr_expect(json_is_false(json_object_get(row, "pin")), "it is Bob's alone");
    json_decref(tree);
    expect_refused(&carol, "chat.mine", "\"mute\":true", 404, "NOCHAT");
    expect_refused(&bob, "chat.mine", "\"mute\":\"soon\"", 422, "FIELD");
    expect_refused(&bob, "chat.mine", "", 422, "FIELD");
    ws_close(&laptop.ws);
}

/* Pinned chats come first regardless of their last activity and the page size. */
Test(groups, pinned_chats_come_first)
{
    enum { CHATS = 9, PAGE = 2 };
    char text[200], first[64] = "";
    json_int_t before = 0;
    size_t seen = 0;
    for (int i = 0; i < CHATS; i++) {
        make_group("");
        if (i > 2) continue;
        (void)change(&alice, "chat.mine", "\"pin\":true");
        if (i == 0) snprintf(first, sizeof(first), "%s", group);
    }
    for (bool more = true; more;) {
        snprintf(text, sizeof(text), "\"limit\":%d,\"before\":%lld", PAGE, (long long)before);
        json_t *tree = ask(&alice, "inbox", text), *ok = json_object_get(tree, "ok"), *row;
        size_t at, pinned = 0;
        json_array_foreach(json_object_get(ok, "chats"), at, row)
        {
            pinned += json_is_true(json_object_get(row, "pin"));
            seen++;
        }
        cr_expect_eq(pinned, before == 0 ? 3 : 0);
        cr_assert_leq(json_array_size(json_object_get(ok, "chats")), pinned + PAGE);
        before = json_integer_value(json_object_get(ok, "before"));
        more = json_is_true(json_object_get(ok, "more"));
        json_decref(tree);
    }
    cr_expect_eq(seen, CHATS);

    /* Leaving a chat resets its preferences. */
    snprintf(group, sizeof(group), "%s", first);
    (void)change(&alice, "chat.add", "\"users\":[\"bob\"]");
    (void)change(&alice, "chat.owner", "\"user\":\"bob\"");
    (void)change(&alice, "chat.leave", "");
    (void)change(&bob, "chat.add", "\"users\":[\"alice\"]");
    expect_row(&alice, "pin", json_false());
}

/* Send one request more than the limit. The node is paused, so that no request can complete before
 * the last one reaches the front-end. */
Test(groups, a_connection_has_at_most_32_open_changes)
{
    enum { OPEN_MAX = 32, FIRST = 100 };
    make_group("");
    pid_t node = cluster_pid(&cluster, "logd", 1);
    cr_assert_eq(kill(node, SIGSTOP), 0);
    for (int i = 0; i <= OPEN_MAX; i++)
        say(&alice, "{\"i\":%d,\"chat.join\":{\"c\":\"%s\"}}", FIRST + i, group);
    json_t *refusal = hear(&alice, "i");
    cr_assert_eq(kill(node, SIGCONT), 0);
    cr_expect_eq(json_integer_value(json_object_get(refusal, "i")), FIRST + OPEN_MAX);
    cr_expect_eq(member(refusal, "err", "code"), 429);
    cr_expect_gt(member(refusal, "err", "after_ms"), 0);
    json_decref(refusal);

    for (int i = 0; i < OPEN_MAX; i++)
        json_decref(hear(&alice, "ok"));
    (void)change(&alice, "chat.join", ""); /* The connection is below the limit again. */
}

/* Simulate a front-end that crashed right after the first step of chat.delete. */
Test(groups, the_repair_job_completes_a_deletion)
{
    struct buf payload = {0};
    make_group("\"users\":[\"bob\"]");
    change(&bob, "open", "");
    notice_encode(&payload, slice_str("alice"), slice_str("{}"));
    const struct txn_set sets[] = {{.key = slice_str(CHAT_KIND), .value = slice_str(KIND_ARCHIVED)},
                                   {.key = slice_str(CHAT_DELETED), .flags = TXN_SET_STAMP}};
    const struct txn_record event = {.kind = EVENT_GROUP_DELETED, .payload = buf_bytes(&payload)};
    put_txn(&cluster, (struct txn){.stream = slice_str(group),
                                   .sets = sets,
                                   .sets_count = ARRAY_COUNT(sets),
                                   .records = &event,
                                   .records_count = 1});
    buf_free(&payload);
    json_decref(hear(&bob, "closed"));
    expect_refused(&alice, "hist", "", 404, "NOCHAT");
}

/* Version 0.2 accepted any key in the settings, so an old "preview" key must not grant access. */
Test(groups, settings_from_before_the_upgrade_allow_no_preview)
{
    make_group("\"title\":\"Old\"");
    put_attribute(
        &cluster, group,
        (struct txn_set){
            .key = slice_str(CHAT_SETTINGS),
            .value = slice_str("{\"join\":\"open\",\"history\":\"all\",\"preview\":\"open\"}")});
    change(&alice, "chat.set", "\"title\":\"Older\"");
    expect_refused(&bob, "hist", "\"fold\":true,\"preview\":true", 404, "NOCHAT");
}
