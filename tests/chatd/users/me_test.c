/* tests/chatd/users/me_test.c -- profiles, as seen by a user's own devices and by others.
 *
 * Method: one node, two front-ends; requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "tests/chatd/lib/people.h"

static struct cluster cluster;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
}
static void tear_down(void)
{
    cluster_tear_down(&cluster);
}
TestSuite(me, .init = set_up, .fini = tear_down, .timeout = 120);

/* Return the `ok` object of the reply to request `i`, as JSON text. The caller frees it. */
static char *ok_text(struct talker *p, int i)
{
    json_t *tree = answer(p, i);
    char *text = json_dumps(json_object_get(tree, "ok"), JSON_COMPACT | JSON_SORT_KEYS);
    json_decref(tree);
    return text;
}

static void expect_profile(struct talker *p, const char *expected)
{
    char *text = ok_text(p, 9);
    cr_assert_not_null(text, "%s", expected);
    cr_expect(strncmp(text, expected, strlen(expected)) == 0, "%s is not %s", text, expected);
    free(text);
}

Test(me, a_profile_changes_on_all_devices_and_for_strangers)
{
    struct talker phone, desk, bob;
    connect_as(&phone, &cluster, "alice", "phone", 1);
    connect_as(&desk, &cluster, "alice", "desk", 2);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    say(&desk, "{\"i\":2,\"inbox\":{}}"); /* Load the inbox, so later changes are pushed. */
    expect_ok(&desk, 2);
    say(&phone, "{\"i\":2,\"me.set\":{\"name\":\"Alice\",\"status\":\"<b>away</b>\"}}");
    json_t *tree = answer(&phone, 2);
    json_int_t version = member(tree, "ok", "ver");
    json_decref(tree);
    tree = hear(&desk, "me");
    cr_expect_eq(member(tree, "me", "ver"), version);
    json_decref(tree);

    say(&bob, "{\"i\":9,\"user.get\":{\"user\":\"alice\"}}");
    expect_profile(&bob, "{\"name\":\"Alice\",\"status\":\"<b>away</b>\",\"u\":\"alice\",\"ver\":");
    say(&phone, "{\"i\":2,\"me.set\":{\"status\":\"\",\"tz\":\"Europe/London\"}}");
    expect_ok(&phone, 2);
    say(&desk, "{\"i\":9,\"me.get\":{}}");
    expect_profile(&desk, "{\"name\":\"Alice\",\"tz\":\"Europe/London\",\"u\":\"alice\",\"ver\":");
    say(&bob, "{\"i\":9,\"user.get\":{\"user\":\"nobody\"}}");
    expect_profile(&bob, "{\"u\":\"nobody\",\"ver\":0}");
    ws_close(&phone.ws);
    ws_close(&desk.ws);
    ws_close(&bob.ws);
}

Test(me, a_wrong_field_is_named)
{
    static const char *const WRONG[][2] = {{"\"avatar\":\"javascript:alert(1)\"", "avatar"},
                                           {"\"name\":7", "name"},
                                           {"\"nickname\":\"Al\"", "nickname"}};
    struct talker alice;
    connect_as(&alice, &cluster, "alice", "phone", 1);
    for (size_t i = 0; i < ARRAY_COUNT(WRONG); i++) {
        say(&alice, "{\"i\":2,\"me.set\":{%s}}", WRONG[i][0]);
        json_t *tree = answer(&alice, 2), *err = json_object_get(tree, "err");
        cr_expect_eq(json_integer_value(json_object_get(err, "code")), 422);
        const char *msg = json_string_value(json_object_get(err, "msg"));
        cr_expect(msg != NULL && strncmp(msg, WRONG[i][1], strlen(WRONG[i][1])) == 0, "%s", msg);
        json_decref(tree);
    }
    ws_close(&alice.ws);
}

/* Check the `rank` that hello and me.get return; "" means none. */
static void expect_rank(const char *user, const char *rank)
{
    struct talker p = {.user = user};
    char *token = cluster_token(&cluster, user);
    ws_open(&p.ws, cluster_front(&cluster, 1));
    say(&p,
        "{\"i\":1,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"d1\"}}\n{\"i\":2,\"me.get\":{}}",
        token);
    for (int i = 1; i <= 2; i++) {
        json_t *tree = answer(&p, i);
        const char *actual =
            json_string_value(json_object_get(json_object_get(tree, "ok"), "rank"));
        cr_expect_str_eq(actual == NULL ? "" : actual, rank, "%s, %d", user, i);
        json_decref(tree);
    }
    free(token);
    ws_close(&p.ws);
}

static void expect_parley(int code, const char *args, const char *says)
{
    char *out = NULL;
    cr_expect_eq(cluster_parley(&cluster, &out, "%s", args), code, "%s: %s", args, out);
    cr_expect_not_null(strstr(out, says), "%s: %s", args, out);
    free(out);
}

/* When an operator changes a user's role, the user's devices get a profile update. */
Test(me, an_operator_appoints_and_dismisses_administrators)
{
    struct talker alice;
    connect_as(&alice, &cluster, "alice", "desk", 2);
    /* A last-seen date (20xx) is shown even though Alice is still online. */
    expect_parley(0, "user show alice", "last seen  20");
    expect_rank("alice", "");
    say(&alice, "{\"i\":2,\"inbox\":{}}"); /* Load the inbox, so later changes are pushed. */
    expect_ok(&alice, 2);
    expect_parley(0, "user role alice admin --json", "{\"user\":\"alice\",\"rank\":\"admin\"}");
    json_decref(hear(&alice, "me"));
    expect_rank("alice", "admin");
    expect_rank("bob", "");
    expect_parley(0, "user role alice member", "member");
    expect_rank("alice", "");
    expect_parley(0, "user role alcie admin", "never logged in");
    expect_parley(2, "user role alice owner", "admin, member or guest");
    expect_parley(1, "user role al/ice admin", "no user matches");
    ws_close(&alice.ws);
}

/* ---- finding people ---- */

/* Search for users with the query `q`. `expected` has the form "id name, id name". */
static void expect_found(struct talker *p, const char *q, const char *expected)
{
    char found[256] = "";
    size_t at, len = 0;
    say(p, "{\"i\":9,\"user.find\":{\"q\":\"%s\"}}", q);
    json_t *tree = answer(p, 9), *row;
    json_array_foreach(json_object_get(json_object_get(tree, "ok"), "users"), at, row)
    {
        len += (size_t)snprintf(found + len, sizeof(found) - len, "%s%s %s", at > 0 ? ", " : "",
                                json_string_value(json_object_get(row, "u")),
                                json_string_value(json_object_get(row, "name")));
        cr_assert_lt(len, sizeof(found));
    }
    cr_expect_str_eq(found, expected, "%s", q);
    json_decref(tree);
}

static void set_name(struct talker *p, const char *name)
{
    say(p, "{\"i\":2,\"me.set\":{\"name\":\"%s\"}}", name);
    expect_ok(p, 2);
}

Test(me, people_are_found_by_the_words_of_their_latest_name)
{
    struct talker zoe, bob;
    connect_as(&zoe, &cluster, "u7", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    expect_found(&bob, "", "");
    set_name(&zoe, "Zo\u00eb van Dam");
    set_name(&bob, "Bob Zoeller");
    expect_found(&bob, "ZOE", "u7 Zo\u00eb van Dam, bob Bob Zoeller");
    expect_found(&bob, "dam zo", "u7 Zo\u00eb van Dam");
    expect_found(&bob, "am", "");
    set_name(&zoe, "Zo\u00eb Berg");
    expect_found(&bob, "dam", "");
    expect_found(&bob, "ber", "u7 Zo\u00eb Berg");
    set_name(&zoe, "");
    expect_found(&bob, "", "bob Bob Zoeller");
    ws_close(&zoe.ws);
    ws_close(&bob.ws);
}

/* Run `parley user list ARGS`, and compare the first word of each row with `expected`. Each word in
 * `expected` ends with a space. */
static void expect_listed(const char *args, const char *expected)
{
    char *out = NULL, *save, actual[256] = "";
    cr_assert_eq(cluster_parley(&cluster, &out, "user list %s", args), 0, "%s", out);
    for (char *line = strtok_r(out, "\n", &save); line; line = strtok_r(NULL, "\n", &save)) {
        size_t len = strlen(actual);
        if (strncmp(line, "name ", 5) == 0) continue;
        snprintf(actual + len, sizeof(actual) - len, "%.*s ", (int)strcspn(line, " "), line);
    }
    cr_expect_str_eq(actual, expected, "user list %s", args);
    free(out);
}

/* Wait until the user is listed, because logins update the directory asynchronously. Users who
 * logged in earlier are then listed too. */
static void await_listed(const char *user)
{
    char *out = NULL;
    for (bool there = false; !there; free(out)) {
        cr_assert_eq(cluster_parley(&cluster, &out, "user list --json %s", user), 0, "%s", out);
        there = strstr(out, user) != NULL;
    }
}

Test(me, operators_list_everybody_in_pages)
{
    struct talker zoe, bob, alice;
    connect_as(&alice, &cluster, "alice", "phone", 1); /* Alice has a token, but no name. */
    await_listed("alice");
    connect_as(&zoe, &cluster, "u7", "phone", 1);
    connect_as(&bob, &cluster, "bob", "phone", 2);
    set_name(&zoe, "Zo\u00eb Berg-Bergmann");
    set_name(&bob, "Bob Berger");
    expect_listed("", "Bob Zo\u00eb - ");
    expect_listed("berg", "Zo\u00eb Bob ");
    expect_listed("'bergm zoe'", "Zo\u00eb ");
    expect_listed("al", "- ");
    expect_listed("--limit 1", "Bob parley: ");
    expect_listed("--limit 1 --after 'w/ bob berger u/bob'", "Zo\u00eb parley: ");
    expect_listed("--limit 1 --after 'w/ zoe berg bergmann u/u7'", "- ");
    expect_listed("--after n/u/alice", "");
    set_name(&zoe, "");
    expect_listed("", "Bob - - ");
    ws_close(&zoe.ws);
    ws_close(&bob.ws);
    ws_close(&alice.ws);
}
