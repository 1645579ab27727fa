/* tests/chatd/accounts/passkey_test.c -- a passkey login needs a valid signature, and each
 * challenge works only once.
 *
 * Method: one node and two front-ends. `phone` is a simulated WebAuthn authenticator
 * (tests/chatd/lib/authenticator.h). */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/passkey.h"
#include "chatd/proto/base64.h"
#include "tests/chatd/lib/authenticator.h"
#include "tests/chatd/lib/browser.h"

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};
static struct authenticator phone;
static char zoe[256], origins[3][64]; /* Zoe's cookie, and the front-ends' origins. */

static bool logins_paused, login_waits;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(browser_log_in) __real_browser_log_in, __wrap_browser_log_in;

int __wrap_browser_log_in(struct rpc *rpc, struct db_txn *txn, struct browser_login how)
{
    while (logins_paused && task_sleep(txn->task, 1) == 0)
        login_waits = true;
    return __real_browser_log_in(rpc, txn, how);
}
// NOLINTEND(bugprone-reserved-identifier)

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    for (unsigned j = 1; j <= 2; j++)
        snprintf(origins[j], sizeof(origins[j]), "http://127.0.0.1:%u", cluster_front(&cluster, j));
    char *code = invite(&b, "");
    cr_assert_eq(join(&b, code, "Zoë", ""), 200);
    snprintf(zoe, sizeof(zoe), "%s", b.cookie);
    authenticator_open(&phone, "phone");
    free(code);
}
static void tear_down(void)
{
    authenticator_close(&phone);
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(passkey, .init = set_up, .fini = tear_down, .timeout = 120);

/* Build a valid WebAuthn ceremony for the given front-end's origin. */
static struct ceremony ceremony_of(const char *type, unsigned front)
{
    static char challenge[128];
    cr_assert_eq(post(&b, 3 - front, "challenge", ""), 200, "of the other front-end");
    snprintf(challenge, sizeof(challenge), "%s", said(&b, "challenge"));
    return (struct ceremony){.type = type,
                             .origin = origins[front],
                             .host = "127.0.0.1",
                             .challenge = challenge,
                             .flags = PERSON_VERIFIED};
}

/* Register a passkey, and return the HTTP status. `more` holds extra JSON fields. */
static int add_with(const struct ceremony *ceremony, const char *more)
{
    struct authenticator_response spoken;
    char fields[3072];
    authenticator_respond(&phone, ceremony, &spoken);
    snprintf(fields, sizeof(fields), "{\"name\":\"Phone\",\"client\":\"%s\",\"data\":\"%s\"%s}",
             spoken.client, spoken.data, more);
    return post_as(&b, zoe, 1, "me.passkey.new", fields);
}

static int add(const struct ceremony *ceremony)
{
    return add_with(ceremony, "");
}

static void add_phone(void)
{
    struct ceremony new = ceremony_of("webauthn.create", 1);
    cr_assert_eq(add(&new), 200);
}

/* Build a passkey login request, as a page served by front-end `front` would send it. */
static void put_login_request(struct buf *out, const char *user, const struct ceremony *ceremony,
                              unsigned front)
{
    struct authenticator_response spoken;
    char fields[128], body[3072];
    authenticator_respond(&phone, ceremony, &spoken);
    snprintf(fields, sizeof(fields), "Origin: %s\r\n", origins[front]);
    snprintf(body, sizeof(body),
             "{\"user\":\"%.*s\",\"id\":\"%s\",\"client\":\"%s\",\"data\":\"%s\","
             "\"signature\":\"%s\"}",
             (int)strcspn(user, "."), user, phone.id, spoken.client, spoken.data, spoken.signature);
    put_post(out, "passkey", fields, body);
}

static int sign_in(const char *user, const struct ceremony *ceremony, unsigned front)
{
    struct buf request = {0}, answer = {0};
    put_login_request(&request, user, ceremony, front);
    int status = http_exchange(cluster_front(&cluster, front), buf_bytes(&request), &answer);
    browser_read(&b, &answer);
    buf_free(&request);
    return status;
}

Test(passkey, works_on_every_front_end_until_removed)
{
    char fields[64], *out = NULL;
    add_phone();
    for (unsigned front = 1; front <= 2; front++) {
        struct ceremony get = ceremony_of("webauthn.get", front);
        cr_expect_eq(sign_in(zoe, &get, front), 200);
        cr_expect_eq(strncmp(said(&b, "user"), zoe, 16), 0);
        cr_expect_eq(post_as(&b, b.cookie, 3 - front, "me.get", "{}"), 200);
        cr_expect_str_eq(said(&b, "name"), "Zoë");
    }
    cr_expect_eq(post_as(&b, zoe, 2, "me.passkeys", "{}"), 200);
    cr_expect_eq(json_array_size(json_object_get(b.body, "passkeys")), 1);
    snprintf(fields, sizeof(fields), "{\"id\":\"%s\"}", phone.id);
    cr_expect_eq(post_as(&b, zoe, 2, "me.passkey.drop", fields), 200);
    struct ceremony late = ceremony_of("webauthn.get", 1);
    cr_expect_eq(sign_in(zoe, &late, 1), 401);
    static const char *const COMPUTERS[] = {"RSA-2048", "RSA-3072", "RSA-4096"};
    for (unsigned i = 0; i < ARRAY_COUNT(COMPUTERS); i++) {
        authenticator_close(&phone);
        authenticator_open_rsa(&phone, COMPUTERS[i], 2048 + 1024 * i);
        add_phone();
        late = ceremony_of("webauthn.get", 1);
        cr_expect_eq(sign_in(zoe, &late, 1), 200, "%s", COMPUTERS[i]);
    }
    cr_assert_eq(cluster_parley(&cluster, &out, "user deactivate %.16s", zoe), 0, "%s", out);
    late = ceremony_of("webauthn.get", 1);
    cr_expect_eq(sign_in(zoe, &late, 1), 401, "nobody comes in who is deactivated");
    free(out);
}

Test(passkey, an_operator_removes_it_along_with_the_password)
{
    add_phone();
    for (int removed = 0; removed <= 1; removed++) {
        char *out = NULL;
        const char *option = removed ? "--remove-password" : "";
        cr_assert_eq(cluster_parley(&cluster, &out, "user logout %.16s %s", zoe, option), 0, "%s",
                     out);
        struct ceremony get = ceremony_of("webauthn.get", 1);
        cr_expect_eq(sign_in(zoe, &get, 1), removed ? 401 : 200);
        free(out);
    }
}

/* Create a reset link for Zoe, and write the request that redeems it. */
static void prepare_reset(char fields[512])
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "user reset %.16s", zoe), 0, "%s", out);
    char *code = strstr(out, "#reset=");
    cr_assert_not_null(code, "%s", out);
    code += strlen("#reset=");
    snprintf(fields, 512, "{\"code\":\"%.*s\",\"login\":\"zoe\",\"password\":\"correct horse\"}",
             (int)strcspn(code, " \n"), code);
    free(out);
}

/* A password reset removes all passkeys, because someone who signed up with another person's email
 * address may have added one. */
Test(passkey, a_password_reset_removes_passkeys)
{
    char *out = NULL, fields[512];
    add_phone();
    prepare_reset(fields);
    cr_assert_eq(post(&b, 2, "reset", fields), 200);
    struct ceremony get = ceremony_of("webauthn.get", 1);
    cr_expect_eq(sign_in(zoe, &get, 1), 401);
    cr_assert_eq(cluster_parley(&cluster, &out, "audit"), 0, "%s", out);
    cr_expect_not_null(strstr(out, "removed their passkeys with a reset link"), "%s", out);
    free(out);
}

Test(passkey, one_that_is_added_during_a_password_reset_does_not_survive_it)
{
    char fields[512];
    struct buf request = {0};
    struct ws ws;
    /* Pausing a login requires the front-end to run inside the test's process. */
    if (!cluster_is_virtual()) return;
    prepare_reset(fields);
    put_post(&request, "reset", "", fields);
    logins_paused = true;
    ws_connect(&ws, cluster_front(&cluster, 2));
    ws_write(&ws, buf_bytes(&request));
    buf_free(&request);
    while (!login_waits)
        cr_assert_not(ws_waits(&ws, 1));
    add_phone();
    logins_paused = false;
    cr_expect_eq(http_answer(&ws, NULL), 429);
    cr_expect_eq(post(&b, 2, "reset", fields), 200);
    struct ceremony get = ceremony_of("webauthn.get", 1);
    cr_expect_eq(sign_in(zoe, &get, 1), 401);
}

/* Log in until the server refuses. It limits logins because it must remember each used challenge
 * until that challenge expires. */
static void expect_login_limit(void)
{
    int status = 200;
    unsigned in = 1;
    while (status == 200 && in < 100) {
        struct ceremony get = ceremony_of("webauthn.get", 1);
        status = sign_in(zoe, &get, 1);
        in += status == 200;
    }
    cr_expect_eq(in, 32);
    cr_expect_eq(status, 429);
}

/* Method: send the same signature on several connections before reading any response. */
Test(passkey, a_signature_cannot_be_replayed)
{
    struct buf request = {0};
    struct ws ws[4];
    unsigned in = 0;
    add_phone();
    struct ceremony get = ceremony_of("webauthn.get", 1);
    put_login_request(&request, zoe, &get, 1);
    for (unsigned i = 0; i < ARRAY_COUNT(ws); i++) {
        ws_connect(&ws[i], cluster_front(&cluster, 1));
        ws_write(&ws[i], buf_bytes(&request));
    }
    for (unsigned i = 0; i < ARRAY_COUNT(ws); i++) {
        in += http_answer(&ws[i], NULL) == 200;
        ws_close(&ws[i]);
    }
    cr_expect_eq(in, 1);
    cr_expect_eq(http_exchange(cluster_front(&cluster, 1), buf_bytes(&request), NULL), 401);
    buf_free(&request);
    expect_login_limit();
}

/* Each response has exactly one defect. */
Test(passkey, invalid_responses_are_rejected)
{
    char *code = invite(&b, ""), ann[256];
    cr_assert_eq(join(&b, code, "Ann", ""), 200);
    snprintf(ann, sizeof(ann), "%s", b.cookie);
    add_phone();
    struct ceremony right = ceremony_of("webauthn.get", 1), wrong = right;
    wrong.origin = "https://evil.example";
    cr_expect_eq(sign_in(zoe, &wrong, 1), 422, "another page's");
    wrong = right;
    wrong.type = "webauthn.create";
    cr_expect_eq(sign_in(zoe, &wrong, 1), 422);
    wrong = right;
    wrong.host = "evil.example";
    cr_expect_eq(sign_in(zoe, &wrong, 1), 401, "another host's");
    wrong = right;
    wrong.flags = PERSON_PRESENT;
    cr_expect_eq(sign_in(zoe, &wrong, 1), 401, "whoever held the phone");
    wrong = right;
    wrong.cut = 3;
    cr_expect_eq(sign_in(zoe, &wrong, 1), 401);
    wrong = right;
    wrong.challenge = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    cr_expect_eq(sign_in(zoe, &wrong, 1), 401, "a challenge that nobody made");
    cr_expect_eq(sign_in(ann, &right, 1), 401, "another person's");
    struct authenticator own = phone;
    authenticator_open(&phone, "phone");
    cr_expect_eq(sign_in(zoe, &right, 1), 401, "another key's");
    authenticator_close(&phone);
    phone = own;
    cr_expect_eq(sign_in(zoe, &right, 1), 200);
    free(code);
}

/* Browsers let a subdomain use our passkeys, and the subdomain's owner could forge the Origin
 * header. The server must therefore reject signatures that were made on a subdomain. */
Test(passkey_page, a_subdomain_cannot_use_the_passkey)
{
    struct ceremony attempt = {.type = "webauthn.create",
                               .origin = "https://example.org",
                               .host = "example.org",
                               .challenge = "",
                               .flags = PERSON_VERIFIED};
    static const char *const PAGES[] = {"https://blog.example.org", "https://example.org"};
    struct passkey passkey = {0};
    struct buf memory = {0};
    struct authenticator_response said;
    authenticator_open(&phone, "phone");
    authenticator_respond(&phone, &attempt, &said);
    cr_assert_null(
        passkey_parse_new(slice_str(said.data), slice_str(attempt.origin), &passkey, &memory));
    attempt.type = "webauthn.get";
    for (size_t i = 0; i < ARRAY_COUNT(PAGES); i++) {
        attempt.origin = PAGES[i];
        authenticator_respond(&phone, &attempt, &said);
        cr_expect_eq(passkey_signed(&passkey, slice_str(said.client), slice_str(said.data),
                                    slice_str(said.signature)),
                     i == 1, "%s", PAGES[i]);
    }
    authenticator_close(&phone);
    buf_free(&memory);
}

/* Method: use passkey records that Parley 0.2 stored with libfido2. They cover ES256 and RS256, the
 * only algorithms that 0.2 accepted. */
Test(passkey_row, rows_from_version_0_2_still_verify_signatures)
{
    static const char CLIENT[] = "eyJvcmlnaW4iOiJodHRwOi8vMTI3LjAuMC4xOjIyMDExIn0";
    static const char DATA[] = "EsoXtJryKJQ28wPgFmAwoh5SXSZuIJJnQzgBqP1AcaAFAAAAAA";
    static const struct {
        const char *row, *signature;
    } KEYS[] = {
        {"lKTptaIBAACUpOm1ogEAAPn___8JMTI3LjAuMC4xQI646m0r4vWK6ytid2Zs32hD9kbsKsBt3VlZc39Enq05k0"
         "ryKxLB7F1fLOT1SC5Qs44hoCKc94n4C8zAQWTOADoDWlhNAmVzAA",
         "MEUCIQDvvSP5auLD1X8IOkcLGzxYZNHomfx3o8Gb1JQ9g63UIAIgJveJb6JmFvqPDHURdVc6NMlIZUZyBtLnBz"
         "Va09dAin8"},
        {"tKTptaIBAAC0pOm1ogEAAP_-__8JMTI3LjAuMC4xgwKlnQEy0KZ9JT5JUZuUK2PdIRhx4OEVs08o1dx6BBhEVw"
         "IHMYfpc20e_LvfdUwV5c9lsH-IEMS1m5agnhjZ17rqRKQKvjXDmZ4SPsNp2ugwMcrCVsueCxZwSoawfIGBPDai"
         "TGbbf6yFM8PpMDKTbRgt8o5Ge5UbbSN2wAqYaPsIUzQRQxcJg7T20jzkjnL0T3ex5mUxST0O710EeMPZRVXgzX"
         "Y0ZHqRDI7seIFLlZ-bCDjsrGLJp02vb7lXqZlSzpEtubq-ArVw97e3LdToXYKXF7RncPNuXhd6DwMY_byFs0V_"
         "TKT_Kmq58nTl-Df3zgKNKxX-IhSjKMIhuZhPuzjZAQABA2NuTQJycwA",
         "fSLYLvEOeej5XzTKGp3ThC55L-rrWyN5Yu3eSEj3HEMlSjJIuNdQWqZl2JGF8m_MxZKTbaHIaKDXPmabDy1PXL"
         "JAVceR54YZwvh6FbvBkcKCjp7cu-yXN19Z9psjSr9yFA7MWjlTad3KjQi8RML36mhkTxgxRiMNmH-Cs2DLGj5R"
         "y9Zj2aJ55V4bbzDQzeYg2BTyLT0UzOy0MGmym5mEWzkFW7zS0mNHE2s1hPIz9gm1GS6MBo5kPqJmSP35JI6LaT"
         "TcyBBX7Sbcau2QC88awEzlsCSo2H7Ro6rflMtfWlQeUPLAGaa0lNdE1HTvfUMvrztD-QPcBAuaEgyYC6DTiQ"}};
    for (size_t i = 0; i < ARRAY_COUNT(KEYS); i++) {
        struct passkey passkey;
        struct buf row = {0};
        cr_assert(base64_decode(BASE64_URL, slice_str(KEYS[i].row), &row));
        cr_assert_eq(passkey_decode(buf_bytes(&row), &passkey), 0);
        cr_expect(passkey_signed(&passkey, slice_str(CLIENT), slice_str(DATA),
                                 slice_str(KEYS[i].signature)),
                  "key %zu", i);
        buf_free(&row);
    }
}

/* Add passkeys up to the limit. The user already has one. */
static void expect_full(void)
{
    char id[16];
    for (unsigned i = 1; i <= 20; i++) {
        authenticator_close(&phone);
        snprintf(id, sizeof(id), "phone %u", i);
        authenticator_open(&phone, id);
        struct ceremony new = ceremony_of("webauthn.create", 1);
        cr_expect_eq(add(&new), i < 20 ? 200 : 429);
    }
    cr_expect_eq(post_as(&b, zoe, 1, "me.passkeys", "{}"), 200);
    cr_expect_eq(json_array_size(json_object_get(b.body, "passkeys")), 20);
}

/* Adding a passkey requires the password. Otherwise anyone who finds the user's browser open could
 * gain permanent access. */
Test(passkey, adding_a_passkey_requires_the_password)
{
    struct ceremony new = ceremony_of("webauthn.create", 1);
    cr_assert_eq(
        post_as(&b, zoe, 1, "me.password", "{\"login\":\"zoe\",\"new\":\"correct horse\"}"), 200);
    cr_expect_eq(add(&new), 422);
    cr_expect_eq(add_with(&new, ",\"old\":\"wrong horse\""), 403);
    cr_expect_eq(add_with(&new, ",\"old\":\"correct horse\""), 200);
}

Test(passkey, invalid_registrations_are_rejected)
{
    struct ceremony right = ceremony_of("webauthn.create", 1), wrong = right;
    wrong.origin = "https://evil.example";
    cr_expect_eq(add(&wrong), 422);
    wrong = right;
    wrong.host = "evil.example";
    cr_expect_eq(add(&wrong), 422);
    wrong = right;
    wrong.flags = PERSON_PRESENT;
    cr_expect_eq(add(&wrong), 422);
    wrong = right;
    wrong.challenge = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    cr_expect_eq(add(&wrong), 422);
    for (wrong = right, wrong.cut = 1; wrong.cut <= 120; wrong.cut++)
        cr_expect_eq(add(&wrong), 422, "%zu bytes are missing", wrong.cut);
    cr_expect_eq(add(&right), 200);
    cr_expect_eq(add(&right), 409, "it is there");
    expect_full();
}
