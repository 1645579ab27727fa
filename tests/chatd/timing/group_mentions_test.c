/* tests/chatd/timing/group_mentions_test.c -- mentioning a user group of the maximum size in a
 * thread, and using user groups during an upgrade. */
#include <criterion/criterion.h>

#include "chatd/db/user_groups.h"
#include "log/base/bytes.h"
#include "tests/chatd/timing/scene.h"

enum { TEXT_BYTES = 1024, SETTLE_MS = 2000 };

/* If true, the front-ends see a cluster level that does not support user groups yet. */
static bool upgrading;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(client_level) __real_client_level, __wrap_client_level;

unsigned __wrap_client_level(const struct client *client)
{
    return upgrading ? LEVEL_USER_GROUPS - 1 : __real_client_level(client);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(group_mentions, .init = scene_set_up, .fini = scene_tear_down);

/* Send a request as Ann, with `fields` plus a `users` array of u0 to u49. */
static void with_team(const char *op, const char *fields)
{
    struct buf all = {0};
    buf_printf(&all, "%s,'users':['u0'", fields);
    for (int i = 1; i < USER_GROUP_MEMBERS_MAX; i++)
        buf_printf(&all, ",'u%d'", i);
    buf_put(&all, "]", 2);
    must("ann#", op, (const char *)all.data);
    buf_free(&all);
}

static void in_thread(const char *user, const char *op, const char *fields, json_int_t root)
{
    char all[TEXT_BYTES];
    snprintf(all, sizeof(all), "%s,'th':%lld", fields, root);
    must(user, op, all);
}

/* Among the user group's members, u48 is connected and u49 has unfollowed the thread. Bob follows
 * the thread, but is not in the user group. */
Test(group_mentions, a_reply_mentions_every_member_of_a_full_group)
{
    struct talker online;
    char user[ID_BYTES_MAX];
    scene_make_admin("ann#");
    with_team("chat.add", "'c':'$C'");
    with_team("usergroup.set", "'handle':'team'");
    must("bob#", "send", MESSAGE ",'key':'root'");
    json_int_t root = json_integer_value(json_object_get(response.body, "s"));
    in_thread("u49", "chat.thread", "'c':'$C','follow':false", root);
    scene_connect(&online, "u48");
    submit(&online, "inbox", "");
    cr_assert_eq(status_of(&online), 200);
    in_thread("ann#", "send", MESSAGE ",'key':'reply','ment':['@group:team']", root);
    cr_assert_eq(listen_for(&online, SETTLE_MS), 0);
    cr_expect_gt(occurrences("'mentions':1"), 0);
    ws_close(&online.ws);
    for (int i = 0; i < USER_GROUP_MEMBERS_MAX; i++) {
        snprintf(user, sizeof(user), "u%d", i);
        must(user, "activity", "");
        cr_assert_eq(occurrences("'kind':'mention'"), 1, "%s", user);
        must(user, "inbox", "");
        cr_assert_eq(occurrences("'mentions':1") + occurrences("'ment':1"), 2, "%s", user);
    }
    must("bob#", "activity", "");
    cr_expect_eq(occurrences("'kind':'reply'"), 1);
    must("eve#", "activity", "");
    cr_expect_eq(occurrences("'kind'"), 0);
}

static int announced_features(void)
{
    struct talker bob = {0};
    char *token = cluster_token(&cluster, "bob");
    ws_open(&bob.ws, cluster_front(&cluster, 1));
    chat_hello(&bob.ws, 2, token, "phone", "");
    free(token);
    cr_assert_eq(status_of(&bob), 200);
    ws_close(&bob.ws);
    return occurrences("'usergroup");
}

Test(group_mentions, groups_wait_until_the_upgrade_is_finalized)
{
    const char *group = "'handle':'team','users':['bob#']";
    const char *message = MESSAGE ",'key':'k','ment':['@group:team']";
    scene_make_admin("ann#");
    upgrading = true;
    cr_expect_eq(announced_features(), 0);
    cr_expect_neq(attempt("ann#", "usergroup.set", group), 200);
    cr_expect_eq(occurrences("until the upgrade is finalized"), 1);
    cr_expect_eq(attempt("ann#", "send", message), 422);
    cr_expect_eq(occurrences("until the upgrade is finalized"), 1);

    upgrading = false;
    cr_expect_gt(announced_features(), 0);
    must("ann#", "usergroups", "");
    cr_expect_eq(occurrences("team"), 0);
    must("ann#", "usergroup.set", group);
    must("ann#", "send", message);
    must("bob#", "activity", "'c':'$C'");
    cr_expect_eq(occurrences("'kind':'mention'"), 1);
}

Test(group_mentions, a_webhook_that_names_a_group_is_posted_during_an_upgrade)
{
    const char *body = "{\"text\":\"Disk full, @team\"}";
    struct buf text = {0};
    struct ws ws;
    upgrading = true;
    must("ann#", "hook.new", "'c':'$C','name':'Pager','mentions':true");
    buf_printf(&text,
               "POST %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
               "Content-Length: %zu\r\n\r\n%s",
               said(&response, "path"), strlen(body), body);
    ws_connect(&ws, cluster_front(&cluster, 1));
    ws_write(&ws, buf_bytes(&text));
    buf_free(&text);
    cr_expect_eq(http_answer(&ws, &text), 200);
    buf_free(&text);
    must("bob#", "hist", "'c':'$C'");
    cr_expect_eq(occurrences("Disk full"), 1);
    cr_expect_eq(occurrences("@group:"), 0);
}
