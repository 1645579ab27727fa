/* tests/chatd/timing/group_mentions_test.c -- mentions of a user group of the maximum size, and of
 * @online in a large channel. */
#include <criterion/criterion.h>

#include "chatd/db/user_groups.h"
#include "log/base/bytes.h"
#include "tests/chatd/timing/scene.h"

enum {
    TEXT_BYTES = 1024,
    SETTLE_MS = 2000,
    ADD_USERS_MAX = 500,
    FIELD_USERS_MAX = 900,
    SAMPLE_STEP = 37, /* This includes u0 and u999. */
    ONLINE_STEP = 14, /* Gives more users than a record has tags. */
    ONLINE_COUNT = USER_GROUP_MEMBERS_MAX / ONLINE_STEP + 1,
};

TestSuite(group_mentions, .init = scene_set_up, .fini = scene_tear_down);

/* Send a request as Ann, with `fields` plus a `users` array from u<from> to before u<to>.
 * Those that do not fit go into `add`. */
static int with_users(const char *op, const char *fields, int from, int to)
{
    struct buf all = {0};
    buf_printf(&all, "%s,'users':['u%d'", fields, from);
    for (int i = from + 1; i < to; i++)
        buf_printf(&all, "%s'u%d'", i - from == FIELD_USERS_MAX ? "],'add':[" : ",", i);
    buf_put(&all, "]", 2);
    int status = attempt("ann#", op, (const char *)all.data);
    buf_free(&all);
    return status;
}

/* Add u0 up to the size of a full user group to the chat, and the first `count` to @team. */
static void add_team(int count)
{
    scene_make_admin("ann#");
    for (int at = 0; at < USER_GROUP_MEMBERS_MAX; at += ADD_USERS_MAX) {
        cr_assert_eq(with_users("chat.add", "'c':'$C'", at, at + ADD_USERS_MAX), 200);
        cluster_advance(SETTLE_MS);
    }
    cr_assert_eq(with_users("usergroup.set", "'handle':'team'", 0, count), 200);
}

static const char *user_at(int index)
{
    static char user[ID_BYTES_MAX];
    snprintf(user, sizeof(user), "u%d", index);
    return user;
}

/* Expect the user to have this many unread mentions, 0 or 1, wherever mentions are reported. */
static void expect_mentions(const char *user, int count)
{
    must(user, "activity", "");
    cr_assert_eq(occurrences("'kind':'mention'"), count, "%s", user);
    must(user, "inbox", "");
    cr_assert_eq(occurrences("'pending':[{"), count, "%s", user);
    if (count > 0)
        cr_assert_eq(occurrences("'mentions':1") + occurrences("'ment':1"), 2, "%s", user);
}

static void expect_in_history(const char *user, const char *flag)
{
    must(user, "hist", "'c':'$C','limit':1,'back':true");
    cr_expect_eq(occurrences(flag), 1, "%s", user);
    must(user, "hist", "'c':'$C','limit':1,'back':true,'fold':true");
    cr_expect_eq(occurrences(flag), 1, "%s", user);
}

static void connect_with_inbox(struct talker *talker, const char *user)
{
    scene_connect(talker, user);
    submit(talker, "inbox", "");
    cr_assert_eq(status_of(talker), 200);
}

static void in_thread(const char *user, const char *op, const char *fields, json_int_t root)
{
    char all[TEXT_BYTES];
    snprintf(all, sizeof(all), "%s,'th':%lld", fields, root);
    must(user, op, all);
}

/* Among the user group's members, u998 is connected and u999 has unfollowed the thread. Bob follows
 * the thread, but is not in the user group. */
Test(group_mentions, a_reply_mentions_every_member_of_a_full_group)
{
    struct talker online;
    add_team(USER_GROUP_MEMBERS_MAX);
    must("bob#", "send", MESSAGE ",'key':'root'");
    json_int_t root = json_integer_value(json_object_get(response.body, "s"));
    in_thread("u999", "chat.thread", "'c':'$C','follow':false", root);
    connect_with_inbox(&online, "u998");
    in_thread("ann#", "send", MESSAGE ",'key':'reply','ment':['@group:team']", root);
    cr_assert_eq(listen_for(&online, SETTLE_MS), 0);
    cr_expect_gt(occurrences("'mentions':1"), 0);
    cr_expect_gt(occurrences("'mentioned':true"), 0);
    ws_close(&online.ws);
    for (int i = 0; i < USER_GROUP_MEMBERS_MAX; i += SAMPLE_STEP) {
        expect_mentions(user_at(i), 1);
        must(user_at(i), "threads", "");
        cr_assert_eq(occurrences("'c':'$C'"), 1, "u%d", i);
    }
    must("bob#", "activity", "");
    cr_expect_eq(occurrences("'kind':'reply'"), 1);
    must("eve#", "activity", "");
    cr_expect_eq(occurrences("'kind'"), 0);
}

/* Here the followers and the mentioned members together need more tags than are stored by name. */
Test(group_mentions, the_members_of_a_small_group_follow_a_thread_that_mentions_it)
{
    add_team(USER_GROUP_INLINE_MAX);
    must("bob#", "send", MESSAGE ",'key':'root'");
    json_int_t root = json_integer_value(json_object_get(response.body, "s"));
    in_thread("u49", "chat.thread", "'c':'$C','follow':false", root);
    in_thread("ann#", "send", MESSAGE ",'key':'reply','ment':['@group:team']", root);
    for (int i = 0; i < USER_GROUP_INLINE_MAX; i++)
        expect_mentions(user_at(i), 1);
    must("bob#", "activity", "");
    cr_expect_eq(occurrences("'kind':'reply'"), 1);
    in_thread("ann#", "send", MESSAGE ",'key':'more'", root);
    must("u48", "activity", "");
    cr_expect_eq(occurrences("'kind':'reply'"), 1);
}

enum { OUTBOX_MS = 60 * 1000 };

Test(group_mentions, a_full_group_is_mentioned_once_until_the_message_is_deleted)
{
    const char *message = MESSAGE ",'key':'k','ment':['u0','@group:team']";
    char deletion[TEXT_BYTES];
    add_team(USER_GROUP_MEMBERS_MAX);
    must("ann#", "send", message);
    must("ann#", "send", message);
    cr_expect_eq(occurrences("'dup':true"), 1);
    snprintf(deletion, sizeof(deletion), "'c':'$C','key':'d','k':'del','re':%lld",
             json_integer_value(json_object_get(response.body, "s")));
    for (int i = 0; i < USER_GROUP_MEMBERS_MAX; i += SAMPLE_STEP)
        expect_mentions(user_at(i), 1);
    expect_mentions("bob#", 0);
    expect_in_history("u999", "'mentioned':true");
    expect_in_history("bob#", "'mentioned':false");
    must("ann#", "send", deletion);
    cluster_advance(OUTBOX_MS); /* It looks for the message's files among these tags. */
    expect_mentions("u999", 0);
}

Test(group_mentions, a_group_grows_shrinks_and_is_deleted_whole)
{
    static const int SIZES[] = {USER_GROUP_MEMBERS_MAX, 251, USER_GROUP_INLINE_MAX, 51};
    scene_make_admin("ann#");
    for (size_t i = 0; i < ARRAY_COUNT(SIZES); i++) {
        cr_assert_eq(with_users("usergroup.set", "'handle':'team'", 0, SIZES[i]), 200);
        must("ann#", "usergroup.set", "'handle':'team','about':'Everyone'");
        must("ann#", "usergroup.get", "'handle':'team'");
        json_t *users = json_object_get(response.body, "users");
        cr_assert_eq(json_array_size(users), (size_t)SIZES[i]);
        for (int at = 0; at < SIZES[i]; at++)
            cr_assert_str_eq(json_string_value(json_array_get(users, (size_t)at)), user_at(at));
    }
    cr_expect_eq(with_users("usergroup.set", "'handle':'team'", 0, USER_GROUP_MEMBERS_MAX + 1),
                 422);
    must("ann#", "usergroup.delete", "'handle':'team'");
    cr_expect_eq(attempt("ann#", "usergroup.get", "'handle':'team'"), 409);
}

Test(group_mentions, online_means_those_who_are_connected_in_a_large_channel)
{
    static struct talker online[ONLINE_COUNT];
    add_team(1);
    for (int i = 0; i < ONLINE_COUNT; i++)
        scene_connect(&online[i], user_at(i * ONLINE_STEP));
    cluster_advance(SETTLE_MS);
    must("ann#", "send", MESSAGE ",'key':'k','ment':['@online','eve#']");
    cr_assert_eq(listen_for(&online[ONLINE_COUNT - 1], SETTLE_MS), 0);
    cr_expect_eq(occurrences("'mentioned':true"), 1);
    for (int i = 0; i < ONLINE_COUNT; i++) {
        ws_close(&online[i].ws);
        expect_mentions(user_at(i * ONLINE_STEP), 1);
    }
    for (int i = 1; i < USER_GROUP_MEMBERS_MAX; i += SAMPLE_STEP * ONLINE_STEP / 7)
        expect_mentions(user_at(i), 0);
    expect_mentions("eve#", 1);
    expect_in_history("bob#", "'mentioned':false");
}
