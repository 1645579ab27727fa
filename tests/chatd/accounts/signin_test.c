/* tests/chatd/accounts/signin_test.c -- access requires an invitation, a password or a cookie.
 *
 * Method: one node, two front-ends; raw requests imitate a browser or a cross-site page. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/accounts/login_throttle.h"
#include "chatd/db/user_codec.h"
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
TestSuite(signin, .init = set_up, .fini = tear_down, .timeout = 120);

#define UNKNOWN_SECRET "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"

Test(signin, invalid_credentials_are_rejected)
{
    static const char *const COOKIES[] = {"",
                                          "x",
                                          "alice." UNKNOWN_SECRET,
                                          "." UNKNOWN_SECRET,
                                          "a b." UNKNOWN_SECRET,
                                          "alice/" UNKNOWN_SECRET};
    struct talker p = {.user = "nobody"};
    for (size_t i = 0; i < ARRAY_COUNT(COOKIES); i++)
        cr_expect_eq(browser_connect(&b, &p, COOKIES[i], 1), 4501, "%s", COOKIES[i]);
    cr_expect_eq(post_as(&b, "alice." UNKNOWN_SECRET, 1, "me.get", "{}"), 401);
    cr_expect_eq(post(&b, 1, "invitation", "{\"code\":\"x\"}"), 410);
    cr_expect_eq(join(&b, UNKNOWN_SECRET, "Eve", ""), 410);
    cr_expect_eq(login(&b, 1, "eve", "correct horse"), 401);
    cr_expect_eq(post(&b, 1, "logout", ""), 200);
    cr_expect_eq(post(&b, 1, "join", "{\"name\":\"Eve\"}"), 422);
}

/* Wait until front-end 1 reports `count` refused logins with these labels. It updates its metrics
 * only once a second. */
static bool logins_refused_is(const char *labels, int count)
{
    char line[128];
    bool found = false;
    snprintf(line, sizeof(line), "\nchatd_logins_refused_total{%s} %d\n", labels, count);
    for (int waited_ms = 0; !found && waited_ms < WS_WAIT_MS; waited_ms += 100) {
        struct buf page = {0};
        if (waited_ms > 0) nanosleep(&(struct timespec){.tv_nsec = 100000000}, NULL);
        cr_assert_eq(http_get((uint16_t)(cluster.port + 1101), "/metrics", &page), 200);
        buf_u8(&page, 0);
        found = strstr((const char *)page.data, line) != NULL;
        buf_free(&page);
    }
    return found;
}

/* Neither invalid JSON nor a request to another route counts as a login attempt. */
Test(signin, refused_logins_are_counted_by_reason)
{
    cr_expect_eq(post(&b, 1, "login", "{\"login\":}"), 400);
    cr_expect_eq(post(&b, 1, "reset", "{}"), 422);
    cr_expect_eq(post(&b, 1, "login", "{\"login\":\"eve\"}"), 422);
    cr_expect_eq(post(&b, 1, "passkey", "{}"), 422);
    cr_expect_eq(login(&b, 1, "eve", "correct horse"), 401);
    cr_expect(logins_refused_is("code=\"401\",t=\"AUTH\"", 1));
    cr_expect(logins_refused_is("code=\"422\",t=\"FIELD\"", 2));
    cr_expect(logins_refused_is("code=\"400\",t=\"FRAME\"", 0));
}

Test(signin, login_methods_are_listed)
{
    cr_assert_eq(post(&b, 1, "ways", ""), 200);
    json_t *first = json_array_get(json_object_get(b.body, "ways"), 0);
    cr_expect_str_eq(json_string_value(json_object_get(first, "way")), "password");
}

Test(signin, an_invited_user_is_logged_in_on_every_front_end)
{
    struct talker zoe = {.user = "zoe"}, again = {.user = "zoe"};
    char *code = invite(&b, "--admin"), body[256];
    snprintf(body, sizeof(body), "{\"code\":\"%s\"}", code);
    cr_expect_eq(post(&b, 2, "invitation", body), 200);
    cr_expect_eq(join(&b, code, "  ", ""), 422, "a blank is no name");
    cr_expect_eq(join(&b, code, " Zoë ", ""), 200);
    cr_expect_eq(strlen(said(&b, "user")), 16);
    char *cookie = mem_string(slice_str(b.cookie));
    cr_expect_eq(post(&b, 1, "invitation", body), 410, "it was good for one");
    cr_expect_eq(join(&b, code, "Eve", ""), 410);

    cr_expect_eq(browser_connect(&b, &zoe, cookie, 1), 0);
    cr_expect_eq(browser_connect(&b, &again, cookie, 2), 0);
    cr_expect_eq(post_as(&b, cookie, 2, "me.get", "{}"), 200);
    cr_expect_str_eq(said(&b, "name"), "Zoë");
    cr_expect_eq(post_as(&b, cookie, 2, "user.find", "{\"q\":\"zoe\"}"), 200);
    cr_expect_eq(json_array_size(json_object_get(b.body, "users")), 1);
    snprintf(body, sizeof(body), "alice%s", strchr(cookie, '.'));
    cr_expect_eq(post_as(&b, body, 1, "me.get", "{}"), 401, "it is good for one user");
    ws_close(&zoe.ws);
    ws_close(&again.ws);
    free(cookie);
    free(code);
}

/* Browsers send the cookie with any site's request, so the origin must be checked. */
Test(signin, cross_site_requests_cannot_use_the_cookie)
{
    char *code = invite(&b, ""), fields[512], request[1024];
    cr_assert_eq(join(&b, code, "Zoë", ""), 200);
    char *cookie = mem_string(slice_str(b.cookie));
    snprintf(fields, sizeof(fields), "Cookie: parley=%s\r\n", cookie);
    cr_expect_eq(post_with(&b, 1, "me.get", fields, "{}"), 401, "a POST has an Origin");
    snprintf(fields, sizeof(fields), "Cookie: parley=%s\r\nOrigin: http://evil.example\r\n",
             cookie);
    struct buf line = {0};
    put_post(&line, "me.get", fields, "{}");
    cr_expect_eq(http_exchange(cluster_front(&cluster, 1), buf_bytes(&line), NULL), 403);
    for (int foreign = 0; foreign < 2; foreign++) {
        snprintf(request, sizeof(request),
                 "GET /v1/me HTTP/1.1\r\nHost: x\r\nConnection: close\r\nCookie: parley=%s\r\n"
                 "Sec-Fetch-Site: %s\r\n\r\n",
                 cookie, foreign ? "cross-site" : "same-origin");
        cr_expect_eq(http_exchange(cluster_front(&cluster, 1), slice_str(request), NULL),
                     foreign ? 401 : 200);
    }
    buf_free(&line);
    free(cookie);
    free(code);
}

/* Method: send all requests before reading any response. */
Test(signin, an_invitation_enforces_its_use_limit)
{
    enum { USES = 3, PEOPLE = 8 };
    struct ws ws[PEOPLE];
    char *code = invite(&b, "--uses 3"), body[256];
    unsigned in = 0, out = 0;
    for (unsigned i = 0; i < PEOPLE; i++) {
        struct buf request = {0};
        snprintf(body, sizeof(body), "{\"code\":\"%s\",\"name\":\"Guest %u\"}", code, i);
        put_post(&request, "join", "", body);
        ws_connect(&ws[i], cluster_front(&cluster, 1 + i % 2));
        ws_write(&ws[i], buf_bytes(&request));
        buf_free(&request);
    }
    for (unsigned i = 0; i < PEOPLE; i++) {
        int status = http_answer(&ws[i], NULL);
        in += status == 200;
        out += status == 410;
    }
    cr_expect_eq(in, USES);
    cr_expect_eq(out, PEOPLE - USES);
    free(code);
}

/* If a front-end dies during a sign-up, at most one use of the invitation is lost, and no partial
 * account remains. */
Test(signin, a_front_end_that_dies_while_somebody_joins_costs_one_use)
{
    char *code = invite(&b, "--uses 2"), body[256];
    struct buf request = {0};
    struct ws ws;
    snprintf(body, sizeof(body), "{\"code\":\"%s\",\"name\":\"Zoë\"}", code);
    put_post(&request, "join", "", body);
    ws_connect(&ws, cluster_front(&cluster, 1));
    ws_write(&ws, buf_bytes(&request));
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    ws_close(&ws);
    cr_expect_eq(post(&b, 2, "join", body), 200);
    cr_expect_eq(post_as(&b, b.cookie, 2, "me.get", "{}"), 200);
    buf_free(&request);
    free(code);
}

/* A join request may be repeated after a lost response or a double click. */
Test(signin, a_join_retried_with_the_same_key_returns_the_same_account)
{
    char *code = invite(&b, ""), user[64] = "", cookies[3][256];
    for (int i = 0; i < 3; i++) {
        cr_expect_eq(join(&b, code, "Zoë", ",\"key\":\"0123456789abcdef\""), 200);
        snprintf(cookies[i], sizeof(cookies[i]), "%s", b.cookie);
        if (i == 0) snprintf(user, sizeof(user), "%s", said(&b, "user"));
        cr_expect_str_eq(said(&b, "user"), user);
    }
    for (int i = 0; i < 3; i++)
        cr_expect_eq(post_as(&b, cookies[i], 2, "me.get", "{}"), 200);
    cr_expect_eq(join(&b, code, "Eve", ",\"key\":\"0123456789abcdeg\""), 410);
    free(code);
}

Test(signin, a_repeated_join_does_not_undo_a_removal)
{
    static const char KEY[] = ",\"key\":\"0123456789abcdef\"";
    char owner[256], chat[64], body[256], *code = invite(&b, "--admin");
    cr_assert_eq(join(&b, code, "Ann", ""), 200);
    free(code);
    snprintf(owner, sizeof(owner), "%s", b.cookie);
    cr_assert_eq(post_as(&b, owner, 1, "chat.new", "{\"key\":\"k\",\"title\":\"Plans\"}"), 200);
    snprintf(chat, sizeof(chat), "%s", said(&b, "c"));
    code = invite(&b, "--guest --channel Plans");
    cr_assert_eq(join(&b, code, "Gus", KEY), 200);
    cr_assert_eq(join(&b, code, "Gus", KEY), 200);
    cr_expect_str_eq(said(&b, "c"), chat);
    snprintf(body, sizeof(body), "{\"c\":\"%s\",\"users\":[\"%s\"]}", chat, said(&b, "user"));
    cr_assert_eq(post_as(&b, owner, 1, "chat.kick", body), 200);
    cr_assert_eq(join(&b, code, "Gus", KEY), 200);
    snprintf(body, sizeof(body), "{\"c\":\"%s\"}", chat);
    cr_expect_eq(post_as(&b, b.cookie, 1, "hist", body), 404);
    free(code);
}

/* Method: send pairs of requests that share a key, all before reading any response. The invitation
 * has one use per pair, so a request may find that its duplicate took the last use. */
Test(signin, concurrent_duplicate_joins_succeed_and_keep_the_login)
{
    enum { PAIRS = 3, REQUESTS = 2 * PAIRS };
    struct ws ws[REQUESTS];
    char *code = invite(&b, "--uses 3"), body[512], name[16];
    for (unsigned i = 0; i < REQUESTS; i++) {
        struct buf request = {0};
        snprintf(body, sizeof(body),
                 "{\"code\":\"%s\",\"name\":\"Zoë\",\"login\":\"zoe%u\","
                 "\"password\":\"correct horse\",\"key\":\"0123456789abcde%u\"}",
                 code, i % PAIRS, i % PAIRS);
        put_post(&request, "join", "", body);
        ws_connect(&ws[i], cluster_front(&cluster, 1 + i % 2));
        ws_write(&ws[i], buf_bytes(&request));
        buf_free(&request);
    }
    for (unsigned i = 0; i < REQUESTS; i++) {
        cr_expect_eq(http_answer(&ws[i], NULL), 200);
        ws_close(&ws[i]);
    }
    for (unsigned i = 0; i < PAIRS; i++) {
        snprintf(name, sizeof(name), "zoe%u", i);
        cr_expect_eq(login(&b, 1, name, "correct horse"), 200, "%s", name);
    }
    free(code);
}

#define ZOE ",\"login\":\" Zoë@Example.ORG \",\"password\":\"correct horse\""

Test(signin, logins_are_normalized)
{
    char *code = invite(&b, "--uses 9");
    cr_expect_eq(join(&b, code, "Zoë", ",\"login\":\"zoe\",\"password\":\"12345678\""), 422);
    cr_expect_eq(join(&b, code, "Zoë", ",\"login\":\"zoe\",\"password\":\"Password1!\""), 422);
    cr_expect_eq(join(&b, code, "Zoë", ",\"password\":\"correct horse\""), 422);
    cr_expect_eq(join(&b, code, "Zoë", ZOE), 200);
    cr_expect_eq(join(&b, code, "Eve", ZOE), 409);
    cr_expect_str_eq(said(&b, "t"), "TAKEN");
    cr_expect_eq(join(&b, code, "Eve", ",\"login\":\"ZOE\",\"password\":\"correct horse\""), 409,
                 "somebody else is called so");
    cr_expect_eq(join(&b, code, "Eve", ",\"login\":\"z\u043ee\",\"password\":\"correct horse\""),
                 422, "a Cyrillic o looks the same");
    cr_expect_eq(join(&b, code, "Ева", ",\"login\":\"ева\",\"password\":\"correct horse\""), 200);
    cr_expect_eq(login(&b, 2, "zoë@example.org", "correct horse"), 200);
    cr_expect_eq(login(&b, 1, "ZOE\\u0308@example.org", "correct horse"), 200,
                 "an accent of its own");
    cr_expect_eq(post_as(&b, b.cookie, 2, "me.get", "{}"), 200);
    cr_expect_str_eq(said(&b, "name"), "Zoë");
    cr_expect_eq(login(&b, 1, "zoë@example.org", "Correct horse"), 401);
    char *wrong = json_dumps(b.body, JSON_SORT_KEYS);
    cr_expect_eq(login(&b, 1, "nobody@example.org", "Correct horse"), 401);
    char *unknown = json_dumps(b.body, JSON_SORT_KEYS);
    cr_expect_str_eq(wrong, unknown, "nobody learns who has an account");
    free(wrong);
    free(unknown);
    free(code);
}

#define AS(login) ",\"login\":\"" login "\",\"password\":\"correct horse\""
#define THAI "กขคงจฉชซญฐณดตถทนบปผพ" /* 20 letters of 3 bytes each in UTF-8. */

Test(signin, an_international_domain_is_one_login_in_both_spellings)
{
    char *code = invite(&b, "--uses 9");
    cr_expect_eq(join(&b, code, THAI THAI THAI, AS("info@пример.рф")), 200);
    cr_expect_eq(login(&b, 2, "Info@XN--e1afmkfd.xn--p1ai", "correct horse"), 200);
    cr_expect_eq(join(&b, code, "Eve", AS("info@xn--e1afmkfd.рф")), 409);
    /* The Punycode domain below is straße.example, which must not be treated as strasse.example. */
    cr_expect_eq(join(&b, code, "Sam", AS("info@strasse.example")), 200);
    cr_expect_eq(login(&b, 2, "info@xn--strae-oqa.example", "correct horse"), 401);
    cr_expect_eq(join(&b, code, "Eve", AS("info@ex\u0430mple.org")), 422, "a Cyrillic a");
    cr_expect_eq(join(&b, code, "Eve", AS("inf\u043e@example.org")), 422, "a Cyrillic o");
    free(code);
}

/* Log in as Zoë with this forwarded address, cookie and password. Returns the status. */
static int try_from(const char *address, const char *cookie, const char *password)
{
    char fields[512], body[256];
    snprintf(fields, sizeof(fields),
             "X-Forwarded-For: %s\r\nCookie: parley=%s\r\nOrigin: http://x\r\n", address, cookie);
    snprintf(body, sizeof(body), "{\"login\":\"zoë@example.org\",\"password\":\"%s\"}", password);
    return post_with(&b, 1, "login", fields, body);
}

/* Method: the attempts reach several workers, which must count them together. */
Test(signin, guessing_is_throttled_without_locking_out_the_owner)
{
    char *code = invite(&b, ""), cookie[256];
    cr_assert_eq(join(&b, code, "Zoë", ZOE), 200);
    snprintf(cookie, sizeof(cookie), "%s", b.cookie);
    cr_assert_eq(post_as(&b, cookie, 1, "logout", "{}"), 200);
    restart_front(&cluster, 1, "--workers 4 --proxy 127.0.0.1");
    for (int i = 0; i < 10; i++)
        cr_expect_eq(try_from("192.0.2.1", "", "wrong horse"), 401);
    cr_expect_eq(try_from("192.0.2.1", "", "correct horse"), 429);
    cr_expect_gt(json_integer_value(json_object_get(b.body, "after_ms")), 1000);
    cr_expect_eq(try_from("192.0.2.1", "alice." UNKNOWN_SECRET, "correct horse"), 429);
    cr_expect_eq(try_from("192.0.2.2", "", "correct horse"), 200, "from elsewhere");
    cr_expect_eq(try_from("192.0.2.1", cookie, "correct horse"), 200, "a browser she had before");
    free(code);
}

/* A throttled account and a nonexistent account must give the same login response.
 *
 * Method: record login attempts from unrecognized browsers until the account is throttled. The
 * attempts are dated an hour ahead, so that they do not expire during the test. */
Test(signin, throttling_does_not_reveal_that_an_account_exists)
{
    char *code = invite(&b, ""), cookie[256], stream[64];
    struct buf counts = {0}, next = {0};
    const int64_t then_ms = ((int64_t)time(NULL) + 3600) * 1000;
    cr_assert_eq(join(&b, code, "Zoë", ZOE), 200);
    snprintf(cookie, sizeof(cookie), "%s", b.cookie);
    snprintf(stream, sizeof(stream), "u/%s", said(&b, "user"));
    cr_assert_eq(post_as(&b, cookie, 1, "logout", "{}"), 200);
    while (throttle_add_attempt(buf_bytes(&counts), 0, then_ms, &next) == 0) {
        buf_free(&counts);
        counts = next;
        next = (struct buf){0};
    }
    put_attribute(&cluster, stream,
                  (struct txn_set){.key = slice_str(USER_TRIES), .value = buf_bytes(&counts)});
    cr_expect_eq(login(&b, 1, "nobody@example.org", "wrong horse"), 401);
    char *unknown = json_dumps(b.body, JSON_SORT_KEYS);
    cr_expect_eq(login(&b, 1, "zoë@example.org", "correct horse"), 401);
    char *known = json_dumps(b.body, JSON_SORT_KEYS);
    cr_expect_str_eq(unknown, known);
    cr_expect_eq(post_as(&b, cookie, 1, "login",
                         "{\"login\":\"zoë@example.org\",\"password\":\"correct horse\"}"),
                 200, "a browser she had before");
    free(unknown);
    free(known);
    buf_free(&counts);
    free(code);
}

/* Method: send several logins, so that some refusals are still pending after the last password is
 * verified. A memory leak fails the teardown. */
Test(signin, logins_during_shutdown_get_a_response)
{
    enum { REQUESTS = 6 };
    struct ws ws[REQUESTS];
    for (unsigned i = 0; i < REQUESTS; i++) {
        struct buf request = {0};
        put_post(&request, "login", "", "{\"login\":\"eve\",\"password\":\"correct horse\"}");
        ws_connect(&ws[i], cluster_front(&cluster, 1));
        ws_write(&ws[i], buf_bytes(&request));
        buf_free(&request);
    }
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    for (unsigned i = 0; i < REQUESTS; i++) {
        int status = http_answer(&ws[i], NULL);
        cr_expect(status == 401 || status == 429 || status == 503, "%d", status);
        ws_close(&ws[i]);
    }
}

/* All unknown browsers share one limit, so attackers get about half a million guesses a year,
 * however many addresses they have. */
Test(tries, unknown_browsers_share_a_limit_and_known_ones_have_their_own)
{
    const int64_t begin_ms = 1790000000000;
    struct buf counts = {0}, next = {0};
    uint32_t wait_ms = 0;
    int strangers = 0, own = 0;
    for (uint64_t who = 0; who < 2; who++) {
        while ((wait_ms = throttle_add_attempt(buf_bytes(&counts), who, begin_ms, &next)) == 0) {
            *(who == 0 ? &strangers : &own) += 1;
            buf_free(&counts);
            counts = next;
            next = (struct buf){0};
        }
        cr_expect_eq(wait_ms, GUESS_INTERVAL_MS);
    }
    cr_expect_eq(strangers, BURST_SHARED);
    cr_expect_eq(own, BURST_PER_BROWSER);
    cr_expect_eq(throttle_add_attempt(buf_bytes(&counts), 0, begin_ms + GUESS_INTERVAL_MS, &next),
                 0);
    cr_expect_eq(throttle_add_attempt(buf_bytes(&counts), 2, begin_ms, &next), 0);
    buf_free(&counts);
    buf_free(&next);
}

/* Method: send both requests before reading either response. */
Test(signin, two_tabs_log_in_at_once_and_one_signs_out)
{
    char *code = invite(&b, ""), cookies[2][256];
    struct ws ws[2];
    struct talker tab[2];
    cr_assert_eq(join(&b, code, "Zoë", ZOE), 200);
    for (unsigned i = 0; i < 2; i++) {
        struct buf request = {0};
        put_post(&request, "login", "",
                 "{\"login\":\"zoë@example.org\",\"password\":\"correct horse\"}");
        ws_connect(&ws[i], cluster_front(&cluster, 1 + i));
        ws_write(&ws[i], buf_bytes(&request));
        buf_free(&request);
    }
    for (unsigned i = 0; i < 2; i++) {
        struct buf answer = {0};
        cr_expect_eq(http_answer(&ws[i], &answer), 200);
        browser_read(&b, &answer);
        snprintf(cookies[i], sizeof(cookies[i]), "%s", b.cookie);
        cr_expect_eq(browser_connect(&b, &tab[i], cookies[i], 1 + i), 0);
    }
    cr_expect_eq(post_as(&b, cookies[0], 2, "logout", "{}"), 200);
    cr_expect_eq(ws_close_code(&tab[0].ws), 4501, "at once, on the other front-end");
    for (unsigned front = 1; front <= 2; front++) {
        cr_expect_eq(browser_connect(&b, &tab[0], cookies[0], front), 4501);
        cr_expect_eq(post_as(&b, cookies[0], front, "me.get", "{}"), 401);
    }
    cr_expect_eq(post_as(&b, cookies[1], 1, "me.get", "{}"), 200);
    ws_close(&tab[1].ws);
    free(code);
}
