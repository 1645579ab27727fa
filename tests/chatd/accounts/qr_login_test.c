/* tests/chatd/accounts/qr_login_test.c -- a QR code logs in one approved phone, and gives it no
 * more than the desktop's own login allows.
 *
 * Method: one node and two front-ends on virtual time. Requests alternate between the front-ends.
 * Sessions from a passkey or single sign-on are made by rewriting the desktop's session row. */
#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/accounts/qr_request.h"
#include "chatd/accounts/reauth.h"
#include "chatd/accounts/totp.h"
#include "chatd/db/access_rows.h"
#include "tests/chatd/lib/browser.h"
#include "tests/chatd/lib/oathtool.h"

#define PASSWORD "correct horse"
#define OLD "'old':'" PASSWORD "'"
#define LOGIN "'login':'zoe','password':'" PASSWORD "'"
#define CODE "'code':'%s'"
#define PHONE CODE ",'key':'the-key-of-the-phone'"
#define THIEF CODE ",'key':'the-key-of-a-thief'"

/* Send a request with a cookie, which may be empty, and expect "ok" or the name of an error. */
#define EXPECT(result, ...) cr_assert_str_eq(request(__VA_ARGS__), result, "%s", said(&b, "msg"))

enum { COOKIE_BYTES = 256, BODY_BYTES = 1024, DAY_MS = 24 * 3600 * 1000 };

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};
static char desktop[COOKIE_BYTES], phone[COOKIE_BYTES], code[COOKIE_BYTES];
static char check[QR_CHECK_BYTES + 1], stream[USER_STREAM_BYTES];

/* `fields` holds the members of a JSON object, written with single quotes. */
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
    return post_as(&b, cookie, 1 + count++ % 2, path, body) == 200 ? "ok" : said(&b, "t");
}

static void keep_cookie(char cookie[COOKIE_BYTES])
{
    cr_assert_str_not_empty(b.cookie, "%s", said(&b, "msg"));
    snprintf(cookie, COOKIE_BYTES, "%s", b.cookie);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    char *invitation = invite(&b, "");
    EXPECT("ok", "", "join", "'code':'%s','name':'Zoe'," LOGIN, invitation);
    free(invitation);
    keep_cookie(desktop);
    snprintf(stream, sizeof(stream), USER_STREAM "%.16s", desktop);
}
static void tear_down(void)
{
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(qr_login, .init = set_up, .fini = tear_down, .timeout = 120);

static void parley(const char *command, const char *user, const char *more)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s %s %s", command, user, more), 0, "%s", out);
    free(out);
}

static void show(const char *fields)
{
    EXPECT("ok", desktop, "qr/new", "%s", fields);
    snprintf(code, sizeof(code), "%s", said(&b, "code"));
}

static void scan(void)
{
    EXPECT("ok", "", "qr/login", PHONE, code);
    snprintf(check, sizeof(check), "%s", said(&b, "check"));
    cr_assert_eq(strspn(check, "0123456789"), QR_CHECK_BYTES);
    cr_assert_str_empty(b.cookie);
}

static void show_and_approve(const char *fields)
{
    show(fields);
    scan();
    EXPECT("ok", desktop, "qr/answer", CODE ",'check':'%s'", code, check);
}

static void log_in_phone(const char *fields)
{
    show_and_approve(fields);
    EXPECT("ok", "", "qr/login", PHONE, code);
    keep_cookie(phone);
    EXPECT("ok", phone, "me.get", " ");
}

/* Make the desktop's session one from single sign-on or a passkey, which keeps its age. */
static void rewrite_desktop(struct device_value session)
{
    char hash[SECRET_HASH_BYTES + 1];
    struct buf value = {0};
    EXPECT("ok", desktop, "me.sessions", " ");
    json_t *only = json_array_get(json_object_get(b.body, "sessions"), 0);
    session.first_ms = session.last_ms = json_integer_value(json_object_get(only, "first"));
    secret_hash(slice_str(strchr(desktop, '.') + 1), hash);
    device_encode(&session, &value);
    put_attribute(
        &cluster, stream,
        (struct txn_set){.key = KEY(USER_BROWSER, slice_str(hash)), .value = buf_bytes(&value)});
    buf_free(&value);
}

Test(qr_login, only_the_approved_phone_logs_in_and_only_once)
{
    show("");
    EXPECT("ok", "", "qr/login", CODE, code);
    cr_expect_str_eq(said(&b, "name"), "Zoe");
    EXPECT("ok", desktop, "qr/status", CODE, code);
    cr_expect_eq(json_object_size(b.body), 0, "looking at the code does not use it");
    EXPECT("FIELD", desktop, "qr/answer", CODE ",'check':''", code);
    EXPECT("FIELD", "", "qr/login", CODE ",'key':'short'", code);
    EXPECT("RESET", "", "qr/login", "'code':'%.17s%043d'", code, 0);

    scan();
    EXPECT("RESET", "", "qr/login", THIEF, code);
    EXPECT("ok", desktop, "qr/status", CODE, code);
    cr_expect_str_eq(said(&b, "ua"), "test/1");
    cr_expect_str_eq(said(&b, "check"), check);
    EXPECT("FIELD", desktop, "qr/answer", CODE ",'check':'wrong'", code);
    scan();

    EXPECT("ok", desktop, "qr/answer", CODE ",'check':'%s'", code, check);
    EXPECT("RESET", "", "qr/login", THIEF, code);
    EXPECT("ok", "", "qr/login", PHONE, code);
    keep_cookie(phone);
    EXPECT("RESET", "", "qr/login", PHONE, code);
    EXPECT("ok", phone, "me.sessions", " ");
    cr_expect_eq(json_array_size(json_object_get(b.body, "sessions")), 2);
}

Test(qr_login, only_the_browser_that_shows_the_code_can_answer)
{
    char other[COOKIE_BYTES];
    EXPECT("ok", "", "login", LOGIN);
    keep_cookie(other);
    show("");
    scan();
    EXPECT("AUTH", "", "qr/answer", CODE ",'check':'%s'", code, check);
    EXPECT("RESET", other, "qr/answer", CODE ",'check':'%s'", code, check);
    EXPECT("RESET", other, "qr/status", CODE, code);
    EXPECT("ok", desktop, "qr/answer", CODE, code);
    EXPECT("RESET", "", "qr/login", PHONE, code);
}

Test(qr_login, an_approval_ends_with_time_or_a_change_to_the_account)
{
    char replaced[COOKIE_BYTES];
    show_and_approve("");
    cluster_skip_time(QR_STEP_MS / 2);
    EXPECT("ok", desktop, "qr/answer", CODE ",'check':'%s'", code, check);
    cluster_skip_time(QR_STEP_MS / 2);
    EXPECT("RESET", "", "qr/login", PHONE, code);

    show_and_approve("");
    snprintf(replaced, sizeof(replaced), "%s", code);
    show_and_approve("");
    EXPECT("RESET", "", "qr/login", PHONE, replaced);
    EXPECT("ok", desktop, "me.password", OLD ",'new':'" PASSWORD "'");
    EXPECT("RESET", "", "qr/login", PHONE, code);

    show_and_approve("");
    EXPECT("ok", desktop, "logout", " ");
    EXPECT("RESET", "", "qr/login", PHONE, code);

    EXPECT("ok", "", "login", LOGIN);
    keep_cookie(desktop);
    show_and_approve("");
    parley("user deactivate", stream, "");
    EXPECT("RESET", "", "qr/login", PHONE, code);
    parley("user activate", stream, "");
    EXPECT("RESET", "", "qr/login", PHONE, code);
}

Test(qr_login, only_a_password_makes_the_login_recent)
{
    cluster_skip_time(REAUTH_RECENT_MS - QR_STEP_MS);
    log_in_phone("");
    cluster_skip_time(2ULL * QR_STEP_MS);
    EXPECT("FIELD", phone, "qr/new", " ");
    EXPECT("FIELD", desktop, "qr/new", " ");
    EXPECT("DENIED", desktop, "qr/new", "'old':'wrong'");
    log_in_phone(OLD);
    EXPECT("ok", phone, "qr/new", " ");
}

Test(qr_login, the_phone_needs_the_authenticator_app_and_an_administrator_is_audited)
{
    char secret[TOTP_SECRET_LETTERS + 1], recovery[RECOVERY_TEXT_BYTES + 1], *out = NULL;
    struct app_code app;
    parley("user role", stream, "admin");
    EXPECT("ok", desktop, "factor", " ");
    snprintf(secret, sizeof(secret), "%s", said(&b, "secret"));
    oathtool_codes(secret, time(NULL) * 1000LL, &app, 1);
    EXPECT("ok", desktop, "factor/enable", OLD ",'secret':'%s','otp':'%s'", secret, app.text);
    snprintf(recovery, sizeof(recovery), "%s",
             json_string_value(json_array_get(json_object_get(b.body, "codes"), 0)));
    show_and_approve("");
    EXPECT("OTP", "", "qr/login", PHONE, code);
    EXPECT("OTP", "", "qr/login", PHONE ",'otp':'%s'", code, app.text);
    EXPECT("ok", "", "qr/login", PHONE ",'otp':'%s'", code, recovery);
    cr_assert_eq(cluster_parley(&cluster, &out, "audit --json"), 0, "%s", out);
    cr_expect_not_null(strstr(out, "by a QR code and a recovery code"), "%s", out);
    free(out);
}

Test(qr_login, a_required_factor_passes_on_only_while_the_passkey_exists)
{
    struct txn_set passkey = {.key = slice_str(USER_PASSKEY "x"), .value = slice_str("x")};
    show_and_approve("");
    parley("org second-factor", "", "everyone");
    cluster_advance(1000);
    EXPECT("RESET", "", "qr/login", PHONE, code);
    EXPECT("FACTOR", desktop, "qr/new", " ");
    parley("org second-factor", "", "optional");
    cluster_advance(1000);

    rewrite_desktop((struct device_value){.by_passkey = true});
    put_attribute(&cluster, stream, passkey);
    parley("org second-factor", "", "everyone");
    cluster_advance(1000);
    log_in_phone("");
    put_attribute(&cluster, stream, (struct txn_set){.key = passkey.key, .flags = TXN_SET_DROP});
    show_and_approve("");
    EXPECT("ok", "", "qr/login", PHONE, code);
    keep_cookie(phone);
    EXPECT("FACTOR", phone, "me.get", " ");
}

Test(qr_login, a_single_sign_on_session_ends_on_both_devices_at_once)
{
    rewrite_desktop((struct device_value){.token = slice_str("the provider's session")});
    cluster_skip_time(6ULL * DAY_MS);
    log_in_phone(OLD);
    put_attribute(&cluster, stream,
                  (struct txn_set){.key = slice_str(USER_PASSWORD), .flags = TXN_SET_DROP});
    EXPECT("DENIED", desktop, "qr/new", " ");
    cluster_skip_time(DAY_MS + 1000);
    EXPECT("AUTH", phone, "qr/new", " ");
}

Test(qr_login, a_managed_account_needs_its_directory)
{
    show_and_approve("");
    put_attribute(&cluster, stream,
                  (struct txn_set){.key = slice_str(USER_MANAGED), .value = slice_str("id")});
    EXPECT("LDAP", "", "qr/login", PHONE, code);
}

Test(qr_login, phones_count_toward_the_limit_of_sessions)
{
    for (unsigned i = 0; i < ACCESS_BROWSERS_MAX + 2; i++) {
        log_in_phone("");
        memcpy(desktop, phone, sizeof(desktop));
    }
    EXPECT("ok", phone, "me.sessions", " ");
    cr_expect_eq(json_array_size(json_object_get(b.body, "sessions")), ACCESS_BROWSERS_MAX);
}
