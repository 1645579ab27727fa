/* tests/chatd/moderation/audit_log_test.c -- `parley audit` shows what administrators and operators
 * did.
 *
 * Method: one node, two front-ends, and an administrator with a browser. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/browser.h"

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
}
static void tear_down(void)
{
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(audit_log, .init = set_up, .fini = tear_down, .timeout = 120);

static void parley(const char *args)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s", args), 0, "%s: %s", args, out);
    free(out);
}

/* Check the output of `parley audit OPTIONS`. `expected` has one line per event, with the fields
 * `by`, `what`, `on`, `how` and `end`. A missing field is written as "-". */
static void expect_audit(const char *options, const char *expected)
{
    char *out = NULL, *save, actual[2048] = "";
    cr_assert_eq(cluster_parley(&cluster, &out, "audit --json %s", options), 0, "%s", out);
    for (char *line = strtok_r(out, "\n", &save); line; line = strtok_r(NULL, "\n", &save)) {
        static const char *const KEYS[] = {"by", "what", "on", "how", "end"};
        json_t *act = json_loads(line, 0, NULL);
        for (size_t i = 0; i < ARRAY_COUNT(KEYS); i++) {
            const char *text = json_string_value(json_object_get(act, KEYS[i]));
            size_t len = strlen(actual);
            snprintf(actual + len, sizeof(actual) - len, "%s%c", text == NULL ? "-" : text,
                     i + 1 < ARRAY_COUNT(KEYS) ? ' ' : '\n');
        }
        json_decref(act);
    }
    cr_expect_str_eq(actual, expected);
    free(out);
}

Test(audit_log, operator_actions_can_be_filtered)
{
    char *out = NULL;
    parley("user role mallory admin");
    parley("user deactivate mallory");
    expect_audit("--action user",
                 "- user.role mallory admin done\n- user.deactivate mallory - done\n");
    expect_audit("--user Mallory --action user.deactivate", "- user.deactivate mallory - done\n");
    expect_audit("--user zoe", "");
    expect_audit("--action user.role", "- user.role mallory admin done\n");
    expect_audit("--action use", "");
    expect_audit("--since 2099-01-01", "");
    cr_expect_eq(cluster_parley(&cluster, &out, "audit --since yesterday"), 2);
    free(out);
}

static int ask(const char *user, const char *operation, const char *fields)
{
    char *token = cluster_token(&cluster, user), head[1024];
    snprintf(head, sizeof(head), "Authorization: Bearer %s\r\nX-Forwarded-For: 192.0.2.9\r\n",
             token);
    free(token);
    return post_with(&b, 1, operation, head, fields);
}

/* Reading other users' messages is audited too. */
Test(audit_log, data_access_is_recorded)
{
    char *out = NULL;
    cr_assert_eq(ask("alice", "send", "{\"c\":\"d/alice/bob\",\"n\":1,\"k\":\"msg\",\"b\":{}}"),
                 200);
    parley("retention d/alice/bob --days 3 --bytes 1000000");
    parley("retention d/alice/bob --forever");
    parley("retention d/alice/bob"); /* This only reads the policy, so it is not audited. */
    cr_expect_eq(cluster_parley(&cluster, &out, "chat post c/2 hello"), 1);
    free(out);
    parley("chat tail d/alice/bob");
    expect_audit("--user d/alice/bob",
                 "- keep d/alice/bob 3 days 1000000 bytes done\n- keep d/alice/bob forever done\n"
                 "- chat.tail d/alice/bob - done\n");
    expect_audit("--action chat.post", "- chat.post c/2 - refused\n");
}

/* Refused requests of non-administrators are not audited, so they cannot flood the log. */
Test(audit_log, administrator_actions_include_the_address)
{
    parley("user role alice admin");
    restart_front(&cluster, 1, "--proxy 127.0.0.1");
    cr_expect_eq(ask("alice", "invite.new", "{\"uses\":3,\"c\":\"c/1\"}"), 404);
    cr_expect_eq(ask("alice", "invite.end", "{\"id\":\"5feceb66ffc86f38d952786c6d696c79\"}"), 200);
    cr_expect_eq(ask("alice", "user.silence", "{\"user\":\"bob\",\"until\":4000000000000}"), 200);
    cr_expect_eq(ask("alice", "user.silence", "{\"user\":\"alice\",\"until\":0}"), 403);
    /* Bob has only a token, so there is no account to reset. */
    cr_expect_eq(ask("alice", "user.reset", "{\"user\":\"bob\"}"), 403);
    cr_expect_eq(ask("alice", "report.close", "{\"id\":7}"), 409);
    cr_expect_eq(ask("bob", "user.silence", "{\"user\":\"alice\",\"until\":0}"), 403);
    expect_audit(
        "--user alice --action user",
        "- user.role alice admin done\nalice user.silence bob until 2096-10-02 07:06 UTC done\n"
        "alice user.silence alice no longer refused\nalice user.reset bob - not found\n");
    /* There was no such report or invitation. */
    expect_audit("--action report", "");
    expect_audit("--action invite.end", "");
    cr_expect_eq(ask("alice", "audit", "{\"limit\":2}"), 200);
    json_t *audit_log = json_object_get(b.body, "acts"), *last = json_array_get(audit_log, 0);
    cr_expect_eq(json_array_size(audit_log), 2);
    cr_expect(json_is_true(json_object_get(b.body, "more")));
    cr_expect_str_eq(json_string_value(json_object_get(last, "what")), "user.reset");
    cr_expect_str_eq(json_string_value(json_object_get(last, "from")), "192.0.2.9");
}

Test(audit_log, administrator_logins_are_recorded)
{
    static const char *const NAMES[] = {"zoe", "max"};
    char *codes[] = {invite(&b, "--admin"), invite(&b, "")}, login_name[128], expected[256];
    restart_front(&cluster, 1, "--proxy 127.0.0.1");
    for (int i = 1; i >= 0; i--) {
        snprintf(login_name, sizeof(login_name), ",\"login\":\"%s\",\"password\":\"correct horse\"",
                 NAMES[i]);
        cr_assert_eq(join(&b, codes[i], NAMES[i], login_name), 200);
        cr_expect_eq(login(&b, 1, NAMES[i], "wrong horse"), 401);
        snprintf(login_name, sizeof(login_name),
                 "{\"login\":\"%s\",\"password\":\"correct horse\"}", NAMES[i]);
        cr_expect_eq(post_with(&b, 1, "login", "X-Forwarded-For: 192.0.2.9\r\n", login_name), 200);
        free(codes[i]);
    }
    const char *zoe = said(&b, "user");
    snprintf(expected, sizeof(expected),
             "%s login - by an invitation done\n%s login - by a password done\n", zoe, zoe);
    expect_audit("--action login", expected);
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "audit --json --action login"), 0);
    cr_expect_not_null(strstr(out, "192.0.2.9"), "%s", out);
    free(out);
}

/* Each line shows the date, the actor and the action. */
Test(audit_log, events_are_printed_as_sentences)
{
    char *out = NULL, *save, *code = invite(&b, "--uses 2");
    static const char *const WORDS[] = {"created an invitation: 2 uses until ",
                                        "signed up by an invitation", "made Ben (u",
                                        "muted Ben (u"};
    size_t i = 0;
    cr_assert_eq(join(&b, code, "Ben", ""), 200);
    cr_assert_eq(cluster_parley(&cluster, &out, "user role %s admin", said(&b, "user")), 0);
    free(out);
    cr_assert_eq(cluster_parley(&cluster, &out, "user mute ben --hours 2"), 0);
    free(out);
    cr_assert_eq(cluster_parley(&cluster, &out, "audit"), 0);
    for (char *line = strtok_r(out, "\n", &save); line; line = strtok_r(NULL, "\n", &save)) {
        /* Skip the invitation that `parley dev` created. */
        if (strstr(line, "created an invitation: 1 use") != NULL) continue;
        cr_assert_lt(i, ARRAY_COUNT(WORDS));
        cr_assert_not_null(strstr(line, WORDS[i]), "%s: %s", WORDS[i], line);
        bool by_ben = i == 1; /* Ben's sign-up is recorded without a client address. */
        cr_expect_not_null(strstr(line, by_ben ? "  Ben (u" : "  operator"), "%s", line);
        cr_expect(by_ben || strstr(line, ", from ") != NULL, "%s", line);
        i++;
    }
    cr_expect_eq(i, ARRAY_COUNT(WORDS));
    free(out);
    free(code);
}

/* Users choose their names, so names must not be able to control the terminal. */
Test(audit_log, control_characters_are_escaped)
{
    char *out = NULL, *code = invite(&b, "");
    cr_assert_eq(join(&b, code, "Zo\\u00eb \\u001b[2J\\u202eeve", ""), 200);
    cr_assert_eq(cluster_parley(&cluster, &out, "user role %s admin", said(&b, "user")), 0);
    free(out);
    cr_assert_eq(cluster_parley(&cluster, &out, "audit"), 0);
    cr_expect_not_null(strstr(out, "Zoë \\u001b[2J\\u202eeve (u"), "%s", out);
    cr_expect_null(strchr(out, '\x1b'));
    free(out);
    cr_assert_eq(cluster_parley(&cluster, &out, "audit --json --action user.role"), 0);
    cr_expect_not_null(strstr(out, "\"on_name\":\"Zo\u00eb"), "%s", out);
    free(out);
    free(code);
}
