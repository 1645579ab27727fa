/* tests/chatd/live/visibility_test.c -- with `shared` visibility, users see only those who share a
 * group with them, on every front-end and through every operation.
 *
 * Method: one node, two front-ends. Alice, Bob and Erin share a group. Carol and Dave have no
 * group. Root is an administrator. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/browser.h"

enum { ALICE, BOB, CAROL, DAVE, ERIN, ROOT, PEOPLE };
static const char *const NAMES[PEOPLE] = {"alice", "bob", "carol", "dave", "erin", "root"};

static struct cluster cluster;
static struct talker people[PEOPLE];
static char group[64];

/* Send a request, and return the response's `ok` or `err` member. The caller decrefs it. */
static json_t *ask(int who, const char *operation, const char *fields)
{
    say(&people[who], "{\"i\":5,\"%s\":{%s}}", operation, fields);
    json_t *tree = answer(&people[who], 5), *ok = json_object_get(tree, "ok");
    if (ok == NULL) ok = json_object_get(tree, "err");
    json_incref(ok);
    json_decref(tree);
    return ok;
}

static int code_of(int who, const char *operation, const char *fields)
{
    json_t *ok = ask(who, operation, fields);
    int code = (int)json_integer_value(json_object_get(ok, "code"));
    json_decref(ok);
    return code;
}

static void parley(const char *args)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s", args), 0, "%s: %s", args, out);
    free(out);
}

static void set_up(void)
{
    char fields[64];
    cluster_set_up(&cluster, 1, 2);
    parley("user role root admin");
    for (int i = 0; i < PEOPLE; i++) {
        connect_as(&people[i], &cluster, NAMES[i], "phone", 1 + (unsigned)i % 2);
        snprintf(fields, sizeof(fields), "\"name\":\"%s\"", NAMES[i]);
        cr_assert_eq(code_of(i, "me.set", fields), 0);
    }
    json_t *made = ask(ALICE, "chat.new", "\"key\":\"k\",\"users\":[\"bob\",\"erin\"]");
    snprintf(group, sizeof(group), "%s", json_string_value(json_object_get(made, "c")));
    json_decref(made);
}
static void tear_down(void)
{
    for (int i = 0; i < PEOPLE; i++)
        ws_close(&people[i].ws);
    cluster_tear_down(&cluster);
}
TestSuite(visibility, .init = set_up, .fini = tear_down, .timeout = 120);

/* The initials of the users that user.find returns. */
static const char *found_by(int who)
{
    static char found[PEOPLE + 1];
    size_t i;
    json_t *user, *ok = ask(who, "user.find", "");
    memset(found, 0, sizeof(found));
    json_array_foreach(json_object_get(ok, "users"), i, user) found[i] =
        json_string_value(json_object_get(user, "u"))[0];
    json_decref(ok);
    return found;
}

/* Set `shared` visibility, and wait until users without a group find only themselves. */
static void set_shared(void)
{
    cr_expect_str_eq(found_by(DAVE), "abcder");
    parley("org visibility shared");
    while (strcmp(found_by(DAVE), "d") != 0 || strcmp(found_by(CAROL), "c") != 0)
        ;
}

static bool has_profile(int who, const char *user)
{
    char fields[64];
    snprintf(fields, sizeof(fields), "\"user\":\"%s\"", user);
    json_t *ok = ask(who, "user.get", fields);
    bool has = json_integer_value(json_object_get(ok, "ver")) > 0;
    cr_expect_eq(has, json_object_get(ok, "name") != NULL);
    json_decref(ok);
    return has;
}

Test(visibility, a_batch_of_profiles_hides_the_same_users)
{
    set_shared();
    json_t *ok = ask(DAVE, "user.batch", "\"users\":[\"carol\",\"dave\"]");
    json_t *users = json_object_get(ok, "users");
    cr_expect_null(json_object_get(json_array_get(users, 0), "name"));
    cr_expect_not_null(json_object_get(json_array_get(users, 1), "name"));
    json_decref(ok);
}

Test(visibility, users_see_and_message_only_those_who_share_a_chat)
{
    static const char SEND[] = "\"c\":\"d/%s\",\"n\":%d,\"k\":\"msg\",\"b\":{}";
    char fields[128];
    snprintf(fields, sizeof(fields), SEND, "carol/dave", 1);
    cr_expect_eq(code_of(CAROL, "send", fields), 0, "they know each other from before");
    parley("org visibility shared");
    while (strcmp(found_by(DAVE), "cd") != 0)
        ;
    cr_expect_str_eq(found_by(ALICE), "abe");
    cr_expect_str_eq(found_by(ROOT), "abcder");
    cr_expect(has_profile(ALICE, "bob"));
    cr_expect_not(has_profile(ALICE, "carol"));
    cr_expect(has_profile(DAVE, "carol"));
    snprintf(fields, sizeof(fields), SEND, "alice/bob", 1);
    cr_expect_eq(code_of(ALICE, "send", fields), 0);
    snprintf(fields, sizeof(fields), SEND, "alice/carol", 1);
    cr_expect_eq(code_of(ALICE, "send", fields), 403);
    snprintf(fields, sizeof(fields), SEND, "alice/nobody", 1);
    cr_expect_eq(code_of(ALICE, "send", fields), 403, "as if nobody was there");
    snprintf(fields, sizeof(fields), SEND, "carol/root", 1);
    cr_expect_eq(code_of(CAROL, "send", fields), 403);
    cr_expect_eq(code_of(ROOT, "send", fields), 0);
    cr_expect_eq(code_of(CAROL, "send", fields), 0, "the administrator wrote first");
}

Test(visibility, users_cannot_add_users_they_cannot_see)
{
    char fields[128];
    set_shared();
    json_t *made = ask(ALICE, "chat.new", "\"key\":\"new\",\"users\":[\"bob\",\"carol\"]");
    snprintf(fields, sizeof(fields), "\"c\":\"%s\"", json_string_value(json_object_get(made, "c")));
    json_decref(made);
    json_t *chat = ask(ALICE, "chat.get", fields);
    cr_expect_eq(json_integer_value(json_object_get(chat, "count")), 2);
    json_decref(chat);

    struct browser b = {.cluster = &cluster};
    snprintf(fields, sizeof(fields), "--channel %s", group);
    char *code = invite(&b, fields);
    cr_expect_eq(join(&b, code, "Zoe", ""), 200);
    cr_expect_str_eq(said(&b, "c"), group, "an invitation lets in whom nobody saw");
    browser_close(&b);
    free(code);
}

/* Members can still read a former member's messages, so they must be able to see the author's
 * name. */
Test(visibility, a_former_member_has_a_profile_but_is_not_found)
{
    char fields[128];
    set_shared();
    cr_expect_str_eq(found_by(ALICE), "abe");
    snprintf(fields, sizeof(fields), "\"c\":\"%s\"", group);
    cr_expect_eq(code_of(ERIN, "chat.leave", fields), 0);
    while (strcmp(found_by(ERIN), "e") != 0)
        ;
    cr_expect_str_eq(found_by(ALICE), "ab");
    cr_expect(has_profile(ALICE, "erin"));
    cr_expect_not(has_profile(ERIN, "alice"));
    parley("org visibility all");
    while (strcmp(found_by(ERIN), "abcder") != 0)
        ;
}
