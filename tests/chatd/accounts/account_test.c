/* tests/chatd/accounts/account_test.c -- account self-service, and administrators' invitations.
 *
 * Method: one node, two front-ends; each user is a browser with a cookie. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/db.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/browser.h"

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};
static char zoe[256]; /* The cookie of Zoë, an administrator. */

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    char *code = invite(&b, "--admin");
    cr_assert_eq(join(&b, code, "Zoë", ""), 200);
    snprintf(zoe, sizeof(zoe), "%s", b.cookie);
    free(code);
}
static void tear_down(void)
{
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(account, .init = set_up, .fini = tear_down, .timeout = 120);

static int ask(const char *cookie, const char *operation, const char *fields)
{
    return post_as(&b, cookie, 1, operation, fields);
}

/* Wait until the front-end learns from the user's stream that the session has ended. */
static void expect_logged_out(const char *cookie)
{
    while (ask(cookie, "me.get", "{}") == 200)
        ;
    cr_expect_eq(ask(cookie, "me.get", "{}"), 401);
}

static int ask_with(const char *authorization, unsigned origin_port)
{
    char fields[512];
    snprintf(fields, sizeof(fields),
             "Cookie: parley=%s\r\nOrigin: http://127.0.0.1:%u\r\nAuthorization: %s\r\n", zoe,
             origin_port, authorization);
    return post_with(&b, 1, "me.get", fields, "{}");
}

Test(account, the_cookie_works_behind_a_proxy_that_has_its_own_login)
{
    unsigned own = cluster_front(&cluster, 1);
    cr_expect_eq(ask_with("Basic dTpw", own), 200);
    cr_expect_eq(ask_with("Negotiate YII=", own), 200);
    cr_expect_neq(ask_with("Basic dTpw", 1), 200, "the origin is still checked");
    cr_expect_eq(ask_with("Bearer wrong", own), 401,
                 "a bad token does not fall back to the cookie");
    cr_expect_eq(ask_with("Bearer", own), 401);
}

Test(account, changing_a_password_requires_the_old_one)
{
    char *token = cluster_token(&cluster, "alice"), fields[1024], phone[256];
    cr_expect_eq(ask(zoe, "me.password", "{\"new\":\"correct horse\"}"), 422, "no log-in name");
    cr_expect_eq(ask(zoe, "me.password", "{\"login\":\"zoe\",\"new\":\"correct horse\"}"), 200);
    cr_expect_eq(login(&b, 2, "Zoe", "correct horse"), 200);
    snprintf(phone, sizeof(phone), "%s", b.cookie);
    cr_expect_eq(ask(zoe, "me.password", "{\"new\":\"battery staple\"}"), 422);
    cr_expect_eq(ask(zoe, "me.password", "{\"old\":\"x\",\"new\":\"battery staple\"}"), 403);
    cr_expect_eq(ask(zoe, "me.password",
                     "{\"old\":\"correct horse\",\"new\":\"battery staple\",\"login\":\"zz\"}"),
                 200);
    cr_expect_eq(login(&b, 2, "zoe", "battery staple"), 401, "the old name is given up");
    cr_expect_eq(login(&b, 2, "zz", "correct horse"), 401);
    cr_expect_eq(login(&b, 2, "zz", "battery staple"), 200);
    cr_expect_eq(ask(phone, "me.get", "{}"), 401, "other browsers are signed out");
    cr_expect_eq(ask(zoe, "me.password", "{\"old\":\"battery staple\",\"new\":\"battery staple\"}"),
                 200);
    struct slice cookie = slice_str(zoe), user = slice_split(&cookie, '.');
    struct buf names =
        read_rows(&cluster, query_attributes(KEY(USER_STREAM, user), slice_str(LOGIN_NAMES), 9));
    struct slice rows = buf_bytes(&names);
    for (struct item_view name; next_item(&rows, &name);)
        cr_expect(slice_is(name.value, "zz"), "without login, the account keeps its one name");
    cr_expect_gt(names.len, 0);
    buf_free(&names);
    cr_expect_eq(ask(zoe, "me.get", "{}"), 200);
    snprintf(fields, sizeof(fields), "Authorization: Bearer %s\r\n", token);
    cr_expect_eq(
        post_with(&b, 1, "me.password", fields, "{\"login\":\"alice\",\"new\":\"correct horse\"}"),
        403, "her tokens are another application's");
    free(token);
}

/* Method: send all requests before reading any response. */
Test(account, only_one_concurrent_login_change_succeeds)
{
    enum { TABS = 4 };
    struct ws ws[TABS];
    char fields[512], body[128], name[16];
    unsigned set = 0, good = 0;
    for (unsigned i = 0; i < TABS; i++) {
        struct buf request = {0};
        snprintf(fields, sizeof(fields), "Cookie: parley=%s\r\nOrigin: http://127.0.0.1:%u\r\n",
                 zoe, cluster_front(&cluster, 1 + i % 2));
        snprintf(body, sizeof(body), "{\"login\":\"zoe%u\",\"new\":\"correct horse\"}", i);
        put_post(&request, "me.password", fields, body);
        ws_connect(&ws[i], cluster_front(&cluster, 1 + i % 2));
        ws_write(&ws[i], buf_bytes(&request));
        buf_free(&request);
    }
    for (unsigned i = 0; i < TABS; i++)
        set += http_answer(&ws[i], NULL) == 200;
    for (unsigned i = 0; i < TABS; i++) {
        snprintf(name, sizeof(name), "zoe%u", i);
        good += login(&b, 1, name, "correct horse") == 200;
    }
    cr_expect_eq(set, 1);
    cr_expect_eq(good, 1);
}

/* The password changes while logins with the old password are in progress. None of those logins may
 * leave a valid session.
 *
 * Method: the logins queue for password hashing on one front-end while the other front-end changes
 * the password. */
Test(account, a_login_racing_a_password_change_gets_no_session)
{
    enum { LOGINS = 8 };
    static const char OLD[] = "{\"login\":\"zoe\",\"password\":\"correct horse\"}";
    struct ws ws[LOGINS];
    cr_assert_eq(ask(zoe, "me.password", "{\"login\":\"zoe\",\"new\":\"correct horse\"}"), 200);
    for (unsigned i = 0; i < LOGINS; i++) {
        struct buf request = {0};
        put_post(&request, "login", "", OLD);
        ws_connect(&ws[i], cluster_front(&cluster, 1));
        ws_write(&ws[i], buf_bytes(&request));
        buf_free(&request);
    }
    cr_expect_eq(post_as(&b, zoe, 2, "me.password",
                         "{\"old\":\"correct horse\",\"new\":\"battery staple\"}"),
                 200);
    for (unsigned i = 0; i < LOGINS; i++) {
        struct buf answer = {0};
        (void)http_answer(&ws[i], &answer);
        browser_read(&b, &answer);
        ws_close(&ws[i]);
    }
    cr_expect_eq(ask(zoe, "me.sessions", "{}"), 200);
    cr_expect_eq(json_array_size(json_object_get(b.body, "sessions")), 1, "hers");
}

/* Return the current session's id if `own` is set, or else another session's. The caller frees
 * it. */
static char *session_id(const char *cookie, bool own)
{
    size_t i;
    json_t *session;
    cr_assert_eq(ask(cookie, "me.sessions", "{}"), 200);
    json_array_foreach(json_object_get(b.body, "sessions"), i, session)
    {
        if (json_is_true(json_object_get(session, "this")) == own)
            return mem_string(slice_str(json_string_value(json_object_get(session, "id"))));
    }
    cr_assert(false, "no such session");
    return NULL;
}

Test(account, a_session_is_ended_from_another_one)
{
    struct talker tab;
    char fields[256], phone[256];
    cr_assert_eq(ask(zoe, "me.password", "{\"login\":\"zoe\",\"new\":\"correct horse\"}"), 200);
    cr_assert_eq(login(&b, 1, "zoe", "correct horse"), 200);
    snprintf(phone, sizeof(phone), "%s", b.cookie);
    cr_assert_eq(browser_connect(&b, &tab, phone, 2), 0);
    char *id = session_id(zoe, false), *own = session_id(phone, true);
    cr_expect_str_eq(id, own);
    snprintf(fields, sizeof(fields), "{\"id\":\"%s\"}", id);
    cr_expect_eq(ask(zoe, "me.session.end", fields), 200);
    cr_expect_eq(ws_close_code(&tab.ws), 4501);
    expect_logged_out(phone);
    cr_expect_not_null(strstr(said(&b, "msg"), "browser"));
    cr_expect_eq(ask(zoe, "me.session.end", "{\"all\":true}"), 200);
    cr_expect_eq(ask(zoe, "me.get", "{}"), 200, "all others");
    free(own);
    free(id);
}

/* Method: repeat a sign-up with the same idempotency key. Each repeat creates another session for
 * the same account. */
Test(account, the_least_recently_used_of_fifty_sessions_is_evicted)
{
    static const char KEY[] = ",\"key\":\"0123456789abcdef\"";
    enum { BROWSERS = 50 };
    char first[256] = "", *code = invite(&b, "");
    for (int i = 0; i < BROWSERS; i++) {
        cr_assert_eq(join(&b, code, "Max", KEY), 200);
        if (i == 0) snprintf(first, sizeof(first), "%s", b.cookie);
    }
    cr_expect_eq(ask(first, "me.sessions", "{}"), 200);
    cr_expect_eq(json_array_size(json_object_get(b.body, "sessions")), BROWSERS);
    cr_expect_eq(join(&b, code, "Max", KEY), 200);
    cr_expect_eq(ask(first, "me.get", "{}"), 401);
    free(code);
}

/* Return the id of the first invitation that is for a channel. The caller frees the id. */
static char *group_invite(void)
{
    size_t i;
    json_t *invite;
    cr_assert_eq(ask(zoe, "invites", "{}"), 200);
    json_array_foreach(json_object_get(b.body, "invites"), i, invite)
    {
        if (json_object_get(invite, "c") != NULL)
            return mem_string(slice_str(json_string_value(json_object_get(invite, "id"))));
    }
    cr_assert(false, "none does");
    return NULL;
}

Test(account, invitations_work_only_while_their_creator_is_an_administrator)
{
    char fields[256], code[2][64], ann[256], *out = NULL;
    cr_assert_eq(ask(zoe, "chat.new", "{\"key\":\"k\",\"title\":\"Team\"}"), 200);
    char *group = mem_string(slice_str(said(&b, "c")));
    snprintf(fields, sizeof(fields), "{\"c\":\"%s\",\"uses\":2}", group);
    for (int i = 0; i < 2; i++) {
        cr_assert_eq(ask(zoe, "invite.new", i == 0 ? fields : "{}"), 200);
        snprintf(code[i], sizeof(code[i]), "%s", said(&b, "code"));
    }
    snprintf(fields, sizeof(fields), "{\"code\":\"%s\"}", code[0]);
    cr_expect_eq(post(&b, 2, "invitation", fields), 200);
    cr_expect_str_eq(said(&b, "by"), "Zoë");
    cr_expect_str_eq(said(&b, "title"), "Team");
    for (int i = 0; i < 2; i++) { /* Retry, as if the first response was lost. */
        cr_expect_eq(join(&b, code[0], "Ann", ",\"key\":\"0123456789abcdef\""), 200);
        cr_expect_str_eq(said(&b, "c"), group);
    }
    snprintf(ann, sizeof(ann), "%s", b.cookie);
    snprintf(fields, sizeof(fields), "{\"c\":\"%s\"}", group);
    cr_expect_eq(ask(ann, "chat.get", fields), 200);
    cr_expect_eq(ask(ann, "invite.new", "{}"), 403);

    char *id = group_invite();
    snprintf(fields, sizeof(fields), "{\"id\":\"%s\"}", id);
    cr_expect_eq(ask(zoe, "invite.end", fields), 200);
    cr_expect_eq(join(&b, code[0], "Eve", ""), 410);
    int length = (int)strcspn(zoe, ".");
    cr_assert_eq(cluster_parley(&cluster, &out, "user role %.*s member", length, zoe), 0, "%s",
                 out);
    cr_expect_eq(join(&b, code[1], "Eve", ""), 410, "it was an administrator's");
    free(out);
    free(id);
    free(group);
}

/* ---- password reset links ---- */

/* Extract the user id from a cookie or a reset code. The result is in static memory. */
static const char *user_of(const char *cookie)
{
    static char user[64];
    snprintf(user, sizeof(user), "%.*s", (int)strcspn(cookie, "."), cookie);
    return user;
}

/* Run `parley user role` as an operator. */
static void set_role(const char *user, const char *role)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "user role %s %s", user, role), 0, "%s", out);
    free(out);
}

/* POST /v1/reset to the second front-end, with `code` and the extra JSON fields in `more`. */
static int reset(const char *code, const char *more)
{
    char fields[512];
    snprintf(fields, sizeof(fields), "{\"code\":\"%s\"%s}", code, more);
    return post(&b, 2, "reset", fields);
}

Test(account, a_reset_link_works_once_and_ends_all_sessions)
{
    struct talker tab;
    char *out = NULL;
    cr_assert_eq(browser_connect(&b, &tab, zoe, 2), 0);
    cr_assert_eq(cluster_parley(&cluster, &out, "user reset %s", user_of(zoe)), 0, "%s", out);
    char *code = strstr(out, "#reset=");
    cr_assert_not_null(code, "%s", out);
    code += strlen("#reset=");
    code[strcspn(code, "\n")] = '\0';
    cr_expect_eq(reset(code, ""), 200);
    cr_expect_str_eq(said(&b, "user"), user_of(zoe));
    cr_expect_str_eq(b.cookie, "", "it was looked at alone");
    cr_expect_eq(reset(code, ",\"password\":\"correct horse\""), 422, "there is no log-in name");
    cr_expect_eq(reset(code, ",\"login\":\"zoe\",\"password\":\"12345678\""), 422);
    cr_expect_eq(ask(zoe, "me.get", "{}"), 200);
    cr_expect_eq(reset(code, ",\"login\":\"zoe\",\"password\":\"correct horse\""), 200);
    cr_expect_eq(ask(b.cookie, "me.get", "{}"), 200);
    expect_logged_out(zoe);
    cr_expect_eq(ws_close_code(&tab.ws), 4501);
    cr_expect_eq(reset(code, ""), 410);
    cr_expect_str_eq(said(&b, "t"), "RESET");
    cr_expect_eq(login(&b, 1, "zoe", "correct horse"), 200);
    free(out);
}

/* Create a reset link as an administrator. Returns its code in static memory. */
static const char *link_for(const char *user, int status)
{
    static char code[256];
    char fields[128];
    snprintf(fields, sizeof(fields), "{\"user\":\"%s\"}", user);
    cr_expect_eq(ask(zoe, "user.reset", fields), status);
    snprintf(code, sizeof(code), "%s", said(&b, "code"));
    return code;
}

Test(account, a_reset_link_requires_an_administrator_and_a_member)
{
    static const char LOGIN[] = ",\"login\":\"max\",\"password\":\"correct horse\"";
    static const char NEW[] = ",\"password\":\"battery staple\"";
    char *invitation = invite(&b, ""), codes[3][256], max[64];
    cr_assert_eq(join(&b, invitation, "Max", LOGIN), 200);
    snprintf(max, sizeof(max), "%s", said(&b, "user"));
    (void)link_for(user_of(zoe), 403);
    (void)link_for("alice", 403);
    for (int i = 0; i < 3; i++)
        snprintf(codes[i], sizeof(codes[i]), "%s", link_for(max, 200));
    codes[0][strlen(codes[0]) - 1] ^= 1;
    cr_expect_eq(reset(codes[0], ""), 410);
    cr_expect_eq(reset(codes[1], ""), 200);
    cr_expect_str_eq(said(&b, "login"), "max");
    cr_expect_eq(reset(codes[1], NEW), 200);
    cr_expect_eq(reset(codes[2], NEW), 410, "one ends the others");
    cr_expect_eq(login(&b, 1, "max", "correct horse"), 401);
    cr_expect_eq(login(&b, 1, "max", "battery staple"), 200);

    snprintf(codes[0], sizeof(codes[0]), "%s", link_for(max, 200));
    set_role(max, "admin");
    cr_expect_eq(reset(codes[0], NEW), 410, "an administrator is no member");
    set_role(max, "member");
    set_role(user_of(zoe), "member");
    cr_expect_eq(reset(codes[0], NEW), 410, "who made it is none any more");
    free(invitation);
}

/* ---- operator commands ---- */

/* Run `parley user ...`, and expect this exit code and text. */
static void operate(int code, const char *args, const char *text)
{
    char *out = NULL;
    cr_expect_eq(cluster_parley(&cluster, &out, "user %s", args), code, "%s: %s", args, out);
    cr_expect_not_null(strstr(out, text), "%s: %s", args, out);
    free(out);
}

Test(account, a_user_added_by_an_operator_logs_in_with_the_link)
{
    char *out = NULL, code[256];
    cr_assert_eq(cluster_parley(&cluster, &out, "user add 'Max M\033[31muster'"), 0, "%s", out);
    snprintf(code, sizeof(code), "%s", strstr(out, "#reset=") + strlen("#reset="));
    code[strcspn(code, "\n")] = '\0';
    operate(0, "list", "Max M\\u001b[31muster");
    cr_expect_eq(reset(code, ",\"login\":\"Max\",\"password\":\"correct horse\""), 200);
    cr_expect_eq(ask(b.cookie, "me.get", "{}"), 200);
    operate(0, "show max", user_of(b.cookie));
    operate(0, "show zoe", "administrator");
    operate(1, "show zo", "Zoë (");
    operate(1, "show carol", "no user matches");
    operate(0, "role carol admin", "never logged in");
    operate(1, "role zoe admin", "Zoë (");
    free(out);
}

/* Search for "max", and return the number of users found. */
static size_t found(void)
{
    cr_expect_eq(ask(zoe, "user.find", "{\"q\":\"max\"}"), 200);
    return json_array_size(json_object_get(b.body, "users"));
}

Test(account, deactivation_is_immediate_and_reversible)
{
    struct talker tab;
    char *invitation = invite(&b, "--uses 2"), *unknown, max[256], fields[128];
    cr_assert_eq(join(&b, invitation, "Max", ",\"login\":\"max\",\"password\":\"correct horse\""),
                 200);
    snprintf(max, sizeof(max), "%s", b.cookie);
    cr_assert_eq(join(&b, invitation, "MAX", ""), 200);
    operate(1, "deactivate max", "several");
    snprintf(fields, sizeof(fields), "deactivate %s", user_of(max));
    cr_assert_eq(browser_connect(&b, &tab, max, 2), 0);
    operate(0, fields, "is deactivated");
    cr_expect_eq(ws_close_code(&tab.ws), 4501);
    expect_logged_out(max);
    cr_expect_eq(found(), 1, "nobody begins a chat with them");
    operate(0, "list", "deactivated");
    cr_expect_eq(login(&b, 1, "nobody", "correct horse"), 401);
    unknown = json_dumps(b.body, JSON_SORT_KEYS);
    cr_expect_eq(login(&b, 1, "max", "correct horse"), 401);
    char *off = json_dumps(b.body, JSON_SORT_KEYS);
    cr_expect_str_eq(unknown, off);
    snprintf(fields, sizeof(fields), "reset %s", user_of(max));
    operate(1, fields, "deactivated");
    snprintf(fields, sizeof(fields), "activate %s --json", user_of(max));
    operate(0, fields, "\"active\":true");
    cr_expect_eq(found(), 2);
    expect_logged_out(max);
    cr_expect_eq(login(&b, 1, "max", "correct horse"), 200);
    free(off);
    free(unknown);
    free(invitation);
}

/* The administrator's id (alice) is a prefix of the only member's id (alice2), to catch a
 * membership check that matches by prefix. */
Test(account, a_non_member_cannot_invite_to_a_group)
{
    static const char *const USERS[] = {"alice", "alice2"};
    char fields[2][1024], body[256], *out = NULL;
    for (int i = 0; i < 2; i++) {
        char *token = cluster_token(&cluster, USERS[i]);
        snprintf(fields[i], sizeof(fields[i]), "Authorization: Bearer %s\r\n", token);
        free(token);
    }
    cr_assert_eq(cluster_parley(&cluster, &out, "user role alice admin"), 0, "%s", out);
    cr_assert_eq(post_with(&b, 1, "chat.new", fields[1], "{\"key\":\"k\",\"title\":\"Team\"}"),
                 200);
    snprintf(body, sizeof(body), "{\"c\":\"%s\"}", said(&b, "c"));
    cr_expect_eq(post_with(&b, 1, "invite.new", fields[0], "{}"), 200);
    cr_expect_eq(post_with(&b, 1, "invite.new", fields[0], body), 404);
    free(out);
}
