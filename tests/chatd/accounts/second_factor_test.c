/* tests/chatd/accounts/second_factor_test.c -- no login bypasses a second factor, and the
 * organization can require one.
 *
 * Method: one node and two front-ends, with oathtool as the authenticator app. A test enables TOTP
 * with the current code and logs in with the next code, which is valid for at least a minute. */
#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/accounts/totp.h"
#include "chatd/db/schema.h"
#include "tests/chatd/lib/authenticator.h"
#include "tests/chatd/lib/browser.h"
#include "tests/chatd/lib/oathtool.h"

#define PASSWORD "correct horse"
#define OLD "'old':'" PASSWORD "'"
#define LOGIN "'login':'zoe','password':'" PASSWORD "'"
#define JOIN "'code':'%s','key':'0123456789abcdef','name':'Zoe'," LOGIN

/* Send a request with a cookie, which may be empty, and expect "ok" or the name of an error. */
#define EXPECT(result, ...) cr_expect_str_eq(request(__VA_ARGS__), result, "%s", said(&b, "msg"))

enum { COOKIE_BYTES = 256, BODY_BYTES = 3072 };

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};
static struct authenticator phone;
static char zoe[COOKIE_BYTES], *invitation;
/* The TOTP code that was used to enable the authenticator app, and the next code. */
static struct app_code app[2];
static char recovery[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1];

/* Send a request, alternating between the front-ends, and return "ok" or the error's name. `fields`
 * holds the members of a JSON object, written with single quotes. */
PRINTF_LIKE(3, 4)
static const char *request(const char *cookie, const char *path, const char *fields, ...)
{
    static unsigned count;
    char members[BODY_BYTES], body[BODY_BYTES + 2];
    va_list args;
    va_start(args, fields);
    vsnprintf(members, sizeof(members), fields, args);
    va_end(args);
    snprintf(body, sizeof(body), "{%s}", members);
    for (char *quote; (quote = strchr(body, '\'')) != NULL;)
        *quote = '"';
    unsigned front = strstr(path, "passkey") != NULL ? 1 : 1 + count++ % 2;
    return post_as(&b, cookie, front, path, body) == 200 ? "ok" : said(&b, "t");
}

static bool flag(const char *name)
{
    return json_is_true(json_object_get(b.body, name));
}

static void keep_cookie(char cookie[COOKIE_BYTES])
{
    cr_assert_str_not_empty(b.cookie, "%s", said(&b, "msg"));
    snprintf(cookie, COOKIE_BYTES, "%s", b.cookie);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    invitation = invite(&b, "");
    EXPECT("ok", "", "join", JOIN, invitation);
    keep_cookie(zoe);
    authenticator_open(&phone, "phone");
}
static void tear_down(void)
{
    free(invitation);
    authenticator_close(&phone);
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(second_factor, .init = set_up, .fini = tear_down, .timeout = 120);

static void keep_recovery_codes(void)
{
    json_t *codes = json_object_get(b.body, "codes");
    cr_assert_eq(json_array_size(codes), RECOVERY_CODES, "%s", said(&b, "msg"));
    for (size_t i = 0; i < RECOVERY_CODES; i++)
        snprintf(recovery[i], sizeof(recovery[i]), "%s",
                 json_string_value(json_array_get(codes, i)));
}

/* Enable an authenticator app for Zoe. `more` holds extra JSON fields, with a leading comma. */
static const char *set_up_app(const char *more)
{
    char secret[TOTP_SECRET_LETTERS + 1];
    EXPECT("ok", zoe, "factor", " ");
    snprintf(secret, sizeof(secret), "%s", said(&b, "secret"));
    oathtool_codes(secret, time(NULL) * 1000LL, app, ARRAY_COUNT(app));
    const char *result =
        request(zoe, "factor/enable", "'secret':'%s','otp':'%s'%s", secret, app[0].text, more);
    if (strcmp(result, "ok") == 0) keep_recovery_codes();
    return result;
}

/* Run a `parley` command with Zoe as the target user, and return its output. */
static const char *parley(const char *command, const char *more)
{
    static char copy[4096];
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s u/%.16s %s", command, zoe, more), 0, "%s", out);
    snprintf(copy, sizeof(copy), "%s", out);
    free(out);
    return copy;
}

/* Create a reset link and return its code, in a buffer that the next parley() call overwrites. */
static const char *reset_code(const char *options)
{
    char *code = strstr(parley("user reset", options), "#reset=");
    cr_assert_not_null(code);
    code[strcspn(code, "\n")] = '\0';
    return code + strlen("#reset=");
}

static void require_factor_for(const char *who)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "org second-factor %s", who), 0, "%s", out);
    free(out);
}

static struct authenticator_response use_phone(const char *type)
{
    char origin[64];
    struct authenticator_response spoken;
    snprintf(origin, sizeof(origin), "http://127.0.0.1:%u", cluster_front(&cluster, 1));
    EXPECT("ok", "", "challenge", " ");
    const struct ceremony ceremony = {
        type, origin, "127.0.0.1", said(&b, "challenge"), PERSON_VERIFIED, 0};
    authenticator_respond(&phone, &ceremony, &spoken);
    return spoken;
}

static const char *add_passkey(const char *cookie)
{
    struct authenticator_response made = use_phone("webauthn.create");
    return request(cookie, "factor/passkey", "'name':'Phone','client':'%s','data':'%s'",
                   made.client, made.data);
}

static void log_in_with_passkey(void)
{
    struct authenticator_response got = use_phone("webauthn.get");
    EXPECT("ok", "", "passkey",
           "'user':'%.16s','id':'%s','client':'%s','data':'%s','signature':'%s'", zoe, phone.id,
           got.client, got.data, got.signature);
    keep_cookie(zoe);
}

/* Send the same login `count` times, across both front-ends, before reading any response. Returns
 * the number of responses with the given status. */
static unsigned log_in_at_once(const char *otp, unsigned count, int status)
{
    struct buf bytes = {0};
    struct ws ws[8];
    char body[256];
    unsigned matching = 0;
    snprintf(body, sizeof(body), "{\"login\":\"zoe\",\"password\":\"" PASSWORD "\",\"otp\":\"%s\"}",
             otp);
    put_post(&bytes, "login", "", body);
    cr_assert_leq(count, ARRAY_COUNT(ws));
    for (unsigned i = 0; i < count; i++) {
        ws_connect(&ws[i], cluster_front(&cluster, 1 + i % 2));
        ws_write(&ws[i], buf_bytes(&bytes));
    }
    for (unsigned i = 0; i < count; i++)
        matching += http_answer(&ws[i], NULL) == status;
    buf_free(&bytes);
    return matching;
}

/* Connect as Zoe, then change the policy or her role. Her connections must be closed, and new ones
 * refused. */
static void expect_shut_out(const char *policy, const char *role)
{
    struct talker tabs[2];
    for (unsigned i = 0; i < ARRAY_COUNT(tabs); i++)
        cr_assert_eq(browser_connect(&b, &tabs[i], zoe, 1 + i), 0);
    if (policy != NULL) require_factor_for(policy);
    if (role != NULL) (void)parley("user role", role);
    for (unsigned i = 0; i < ARRAY_COUNT(tabs); i++) {
        cr_expect_eq(ws_close_code(&tabs[i].ws), CLOSE_FACTOR);
        ws_close(&tabs[i].ws);
        cr_expect_eq(browser_connect(&b, &tabs[i], zoe, 1 + i), CLOSE_FACTOR);
        ws_close(&tabs[i].ws);
    }
}

static void a_code_works_once_and_guesses_are_counted_across_front_ends(void)
{
    char other[COOKIE_BYTES];
    EXPECT("ok", "", "join", JOIN, invitation);
    keep_cookie(other);
    cr_expect_str_eq(set_up_app(""), "FIELD", "the password is required");
    cr_expect_str_eq(set_up_app("," OLD), "ok");
    EXPECT("AUTH", other, "factor", " ");
    EXPECT("OTP", "", "join", JOIN, invitation);
    EXPECT("OTP", "", "login", LOGIN);
    cr_expect_str_empty(b.cookie);
    EXPECT("AUTH", "", "login", "'login':'zoe','password':'wrong','otp':'%s'", app[1].text);
    EXPECT("OTP", "", "login", LOGIN ",'otp':'%s'", app[0].text);

    cr_expect_eq(log_in_at_once(app[1].text, 4, 200), 1);
    cr_expect_eq(log_in_at_once(recovery[0], 2, 200), 1);
    cr_expect_eq(log_in_at_once(app[1].text, TOTP_FAILURES_FREE + 2, 429), 2);
    EXPECT("ok", "", "login", LOGIN ",'otp':'%s'", recovery[1]);
    EXPECT("ok", zoe, "factor", " ");
    cr_expect_eq(json_integer_value(json_object_get(b.body, "codes_left")), RECOVERY_CODES - 2);

    EXPECT("ok", zoe, "factor/codes", OLD);
    EXPECT("OTP", "", "login", LOGIN ",'otp':'%s'", recovery[2]);
    EXPECT("DENIED", zoe, "factor/disable", "'old':'wrong'");
    EXPECT("ok", zoe, "factor/disable", OLD);
    EXPECT("ok", "", "login", LOGIN);
}

static void a_requirement_shuts_out_sessions_until_the_user_has_an_app(void)
{
    struct talker bob;
    connect_as(&bob, &cluster, "bob", "phone", 1);
    require_factor_for(FACTOR_ADMINS);
    expect_shut_out(NULL, "admin");
    EXPECT("FACTOR", zoe, "me.get", " ");
    (void)parley("user role", "member");
    expect_shut_out(FACTOR_EVERYONE, NULL);
    say(&bob, "{\"i\":2,\"me.get\":{}}");
    /* Bob is exempt, because the application that issued his token is responsible for his login. */
    expect_ok(&bob, 2);
    ws_close(&bob.ws);

    EXPECT("ok", zoe, "factor", " ");
    cr_expect(flag("required") && flag("missing") && !flag("reauth") && !flag("totp"));
    EXPECT("OTP", zoe, "factor/enable", "'secret':'%s','otp':'12345'", said(&b, "secret"));
    cr_expect_str_eq(set_up_app(""), "ok", "she has just logged in");
    EXPECT("ok", zoe, "me.get", " ");
    EXPECT("FACTOR", zoe, "factor/disable", OLD);
    cr_expect_not_null(strstr(parley("user show", ""), "authenticator app"));

    const char *code = reset_code("");
    EXPECT("OTP", "", "reset", "'code':'%s','password':'battery staple'", code);
    EXPECT("ok", zoe, "me.get", " "); /* The failed reset did not end Zoe's session. */
    EXPECT("ok", "", "reset", "'code':'%s','password':'" PASSWORD "','otp':'%s'", code,
           app[1].text);
    EXPECT("OTP", "", "login", LOGIN);
    EXPECT("ok", "", "reset", "'code':'%s','password':'" PASSWORD "'",
           reset_code("--second-factor"));
    keep_cookie(zoe);
    EXPECT("FACTOR", zoe, "me.get", " ");
}

static void a_passkey_meets_the_requirement_and_the_password_then_is_not_enough(void)
{
    char by_password[COOKIE_BYTES], ann[COOKIE_BYTES], code[COOKIE_BYTES];
    cr_expect_str_eq(add_passkey(zoe), "ok");
    cr_expect_str_eq(set_up_app("," OLD), "FACTOR");
    snprintf(by_password, sizeof(by_password), "%s", zoe);
    log_in_with_passkey();
    EXPECT("ok", zoe, "me.get", " ");
    EXPECT("FACTOR", by_password, "me.get", " ");
    cr_expect_str_eq(add_passkey(by_password), "FACTOR");
    EXPECT("FACTOR", "", "login", LOGIN);
    EXPECT("FACTOR", "", "reset", "'code':'%s','password':'" PASSWORD "'", reset_code(""));
    EXPECT("FACTOR", zoe, "me.passkey.drop", "'id':'%s'", phone.id);

    cr_expect_str_eq(set_up_app("," OLD), "ok");
    EXPECT("AUTH", by_password, "me.get", " ");
    log_in_with_passkey();
    EXPECT("ok", zoe, "me.passkey.drop", "'id':'%s'", phone.id);

    char *admin = invite(&b, "--admin");
    require_factor_for(FACTOR_ADMINS);
    EXPECT("ok", "", "join", "'code':'%s','name':'Ann'", admin);
    free(admin);
    keep_cookie(ann);
    EXPECT("FACTOR", ann, "user.reset", "'user':'%.16s','factor':true", zoe);
    char *token = cluster_token(&cluster, "root"), header[1024], fields[64];
    put_attribute(&cluster, USER_STREAM "root",
                  (struct txn_set){.key = slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)});
    snprintf(header, sizeof(header), "Authorization: Bearer %s\r\n", token);
    free(token);
    snprintf(fields, sizeof(fields), "{\"user\":\"%.16s\",\"factor\":true}", zoe);
    cr_assert_eq(post_with(&b, 1, "user.reset", header, fields), 200);
    snprintf(code, sizeof(code), "%s", said(&b, "code"));
    EXPECT("ok", "", "reset", "'code':'%s','password':'" PASSWORD "'", code);
    EXPECT("ok", "", "login", LOGIN);
}

static void every_change_was_audited(void)
{
    static const struct {
        const char *action;
        unsigned count;
    } CHANGES[] = {{"factor.enable", 3},
                   {"factor.disable", 3},
                   {"factor.codes", 1},
                   {"passkey.add", 1},
                   {"passkey.remove", 1}};
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "audit --json"), 0, "%s", out);
    for (size_t i = 0; i < ARRAY_COUNT(CHANGES); i++) {
        unsigned count = 0;
        for (const char *at = out; (at = strstr(at, CHANGES[i].action)) != NULL; at++)
            count++;
        cr_expect_eq(count, CHANGES[i].count, "%s: %u", CHANGES[i].action, count);
    }
    free(out);
}

/* Changes to the second factor have a quota, because each one is audited. This user has no
 * password, so no password check slows the requests down. */
static void one_user_cannot_fill_the_audit_log(void)
{
    unsigned count = 0;
    char *code = invite(&b, "");
    EXPECT("ok", "", "join", "'code':'%s','name':'Max'", code);
    free(code);
    keep_cookie(zoe);
    cr_expect_str_eq(set_up_app(""), "ok");
    while (count < 100 && strcmp(request(zoe, "factor/codes", " "), "ok") == 0)
        count++;
    cr_expect_str_eq(said(&b, "t"), "QUOTA");
}

/* The subtests share one cluster, because starting it is slow. Each subtest leaves Zoe without a
 * second factor. The second subtest ends with two-factor authentication required for everyone. */
Test(second_factor, no_login_gets_around_it)
{
    a_code_works_once_and_guesses_are_counted_across_front_ends();
    a_requirement_shuts_out_sessions_until_the_user_has_an_app();
    a_passkey_meets_the_requirement_and_the_password_then_is_not_enough();
    every_change_was_audited();
    one_user_cannot_fill_the_audit_log();
}
