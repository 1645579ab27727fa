/* tests/chatd/sso/oidc_token_test.c -- validating an identity provider's tokens and their claims.
 *
 * Method: the test creates keys and tokens as a provider would. */
#include <cjose/cjose.h>
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/sso/oidc_claims.h"
#include "chatd/sso/oidc_keys.h"

#define NOW_S 1790000000
#define NO_SUBJECT "\"iss\":\"https://idp.example.org\",\"aud\":\"parley\",\"exp\":1790003600"
#define GOOD NO_SUBJECT ",\"sub\":\"zoe\""
#define NONCE ",\"nonce\":\"n\",\"iat\":1790000000"
#define LOGOUT_EVENT ",\"events\":{\"http://schemas.openid.net/event/backchannel-logout\":{}}"

static cjose_err err;
static cjose_jwk_t *rsa, *ec, *weak, *secret;
static struct oidc_keys *keys;
static struct oidc_person person;
static char why[OIDC_WHY_BYTES];

/* The key as a JWK, with its private part only if `private` is set. */
static json_t *to_jwk(const cjose_jwk_t *key, bool private)
{
    char *text = cjose_jwk_to_json(key, private, &err);
    json_t *value = json_loads(text, 0, NULL);
    free(text);
    return value;
}

static void set_up(void)
{
    rsa = cjose_jwk_create_RSA_random(2048, (const uint8_t *)"\x01\x00\x01", 3, &err);
    weak = cjose_jwk_create_RSA_random(1024, (const uint8_t *)"\x01\x00\x01", 3, &err);
    ec = cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, &err);
    secret = cjose_jwk_create_oct_random(256, &err);
    cr_assert(cjose_jwk_set_kid(rsa, "one", 3, &err));
    cr_assert(cjose_jwk_set_kid(ec, "two", 3, &err));
    json_t *document =
        json_pack("{s:[o,o,o,o,s]}", "keys", to_jwk(weak, false), to_jwk(secret, true),
                  to_jwk(rsa, false), to_jwk(ec, false), "no key");
    keys = oidc_keys_read(document);
    json_decref(document);
}
static void tear_down(void)
{
    cjose_jwk_release(rsa);
    cjose_jwk_release(weak);
    cjose_jwk_release(ec);
    cjose_jwk_release(secret);
    oidc_keys_free(keys);
}
TestSuite(oidc_token, .init = set_up, .fini = tear_down, .timeout = 60);

/* Sign a token, and return whether it is accepted. `header` and `claims` are JSON text. */
static bool is_accepted(const cjose_jwk_t *key, const char *header, const char *claims,
                        bool *unknown)
{
    const char *token, *reason;
    json_t *tree = json_loads(header, 0, NULL);
    cjose_jws_t *jws =
        cjose_jws_sign(key, (cjose_header_t *)tree, (const uint8_t *)claims, strlen(claims), &err);
    cr_assert_not_null(jws, "%s: %s", header, err.message);
    cr_assert(cjose_jws_export(jws, &token, &err));
    json_t *read = oidc_keys_verify(keys, slice_str(token), unknown, &reason);
    bool good = read != NULL;
    json_decref(read);
    json_decref(tree);
    cjose_jws_release(jws);
    return good;
}

Test(oidc_token, a_token_must_be_signed_by_a_provider_key)
{
    bool unknown;
    cr_expect(is_accepted(rsa, "{\"alg\":\"RS256\",\"kid\":\"one\"}", "{}", &unknown));
    cr_expect(is_accepted(rsa, "{\"alg\":\"PS256\"}", "{}", &unknown), "it may name no key");
    cr_expect(is_accepted(ec, "{\"alg\":\"ES256\",\"kid\":\"two\"}", "{}", &unknown));
    cr_expect_not(unknown);
    cr_expect_not(is_accepted(rsa, "{\"alg\":\"RS256\",\"kid\":\"two\"}", "{}", &unknown));
    cr_expect_not(unknown, "asking for the keys again would not help");
    cr_expect_not(is_accepted(rsa, "{\"alg\":\"RS256\",\"kid\":\"three\"}", "{}", &unknown));
    cr_expect(unknown, "there may be a new one");
    cr_expect_not(is_accepted(weak, "{\"alg\":\"RS256\"}", "{}", &unknown));
    cr_expect_not(is_accepted(secret, "{\"alg\":\"HS256\"}", "{}", &unknown));
    cr_expect_not(is_accepted(rsa, "{\"alg\":\"RS256\",\"crit\":[\"b64\"]}", "{}", &unknown));
    cr_expect_not(is_accepted(rsa, "{\"alg\":\"RS256\"}", "[]", &unknown));
    cr_expect_not(is_accepted(rsa, "{\"alg\":\"RS256\"}", "{\"sub\":1,\"sub\":2}", &unknown));
}

Test(oidc_token, malformed_tokens_are_rejected)
{
    static const char *const TEXTS[] = {"",
                                        ".",
                                        "..",
                                        "a.b.c",
                                        "eyJhbGciOiJub25lIn0.e30.",
                                        "eyJhbGciOiJSUzI1NiJ9.e30.AAAA",
                                        "eyJhbGciOjd9.e30.AAAA"};
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++) {
        const char *reason = NULL;
        bool unknown;
        cr_expect_null(oidc_keys_verify(keys, slice_str(TEXTS[i]), &unknown, &reason));
        cr_expect_not_null(reason, "%s", TEXTS[i]);
    }
}

/* Validate the claims in `claims` followed by those in `more`. A claim in `more` overrides an
 * earlier one with the same name. */
static enum oidc_result validate(const char *claims, const char *more, const char *nonce)
{
    const struct oidc_expected expected = {.issuer = "https://idp.example.org",
                                           .client = "parley",
                                           .nonce = nonce,
                                           .now_ms = NOW_S * 1000LL};
    char text[1024];
    snprintf(text, sizeof(text), "{%s%s}", claims, more);
    json_t *tree = json_loads(text, 0, NULL);
    cr_assert_not_null(tree, "%s", text);
    why[0] = '\0';
    enum oidc_result end = oidc_claims_validate(tree, &expected, &person, why);
    json_decref(tree);
    cr_expect_eq(end == OIDC_OK, why[0] == '\0', "%s: %s", text, why);
    return end;
}

Test(oidc_token, it_must_be_for_us_and_for_this_browser)
{
    static const char *const OTHERS[] = {",\"iss\":\"https://idp.example.org.evil.example\"",
                                         ",\"iss\":null",
                                         ",\"aud\":\"other\"",
                                         ",\"aud\":[\"other\"]",
                                         ",\"azp\":\"other\"",
                                         ",\"nonce\":\"m\"",
                                         ",\"nonce\":null",
                                         ",\"sub\":\"\"",
                                         ",\"sub\":7"};
    cr_expect_eq(validate(GOOD, NONCE, "n"), OIDC_OK);
    cr_expect_str_eq(person.subject, "zoe");
    cr_expect_eq(validate(GOOD, NONCE ",\"aud\":[\"other\",\"parley\"],\"azp\":\"parley\"", "n"),
                 OIDC_OK);
    for (size_t i = 0; i < ARRAY_COUNT(OTHERS); i++) {
        char more[256];
        snprintf(more, sizeof(more), "%s%s", NONCE, OTHERS[i]);
        cr_expect_eq(validate(GOOD, more, "n"), OIDC_INVALID, "%s", OTHERS[i]);
    }
}

Test(oidc_token, clock_skew_is_reported)
{
    cr_expect_eq(validate(GOOD, NONCE ",\"iat\":1789996400", "n"), OIDC_CLOCK);
    cr_expect_not_null(strstr(why, "60 minutes ahead"), "%s", why);
    cr_expect_eq(validate(GOOD, NONCE ",\"iat\":1790003600", "n"), OIDC_CLOCK);
    cr_expect_not_null(strstr(why, "60 minutes behind"), "%s", why);
    cr_expect_eq(validate(GOOD, NONCE ",\"iat\":1789999700", "n"), OIDC_OK,
                 "five minutes are fine");
    cr_expect_eq(validate(GOOD, NONCE ",\"iat\":\"now\"", "n"), OIDC_INVALID,
                 "no clock is to blame");
}

Test(oidc_token, only_a_logout_token_may_lack_exp_and_then_iat_bounds_its_age)
{
    const char *claims = "\"iss\":\"https://idp.example.org\",\"aud\":\"parley\",\"sub\":\"zoe\"";
    cr_expect_eq(validate(claims, LOGOUT_EVENT ",\"iat\":1790000000", NULL), OIDC_OK);
    cr_expect_eq(validate(claims, LOGOUT_EVENT ",\"iat\":1789996400", NULL), OIDC_CLOCK);
    cr_expect_eq(validate(claims, LOGOUT_EVENT, NULL), OIDC_INVALID);
    cr_expect_eq(validate(claims, NONCE, "n"), OIDC_INVALID);
    cr_expect_eq(validate(claims, NONCE ",\"exp\":1789990000", "n"), OIDC_INVALID);
}

Test(oidc_token, a_token_of_one_kind_does_not_pass_for_the_other)
{
    const char *iat = ",\"iat\":1790000000";
    char logout_claims[256];
    snprintf(logout_claims, sizeof(logout_claims), "%s%s,\"sid\":\"s\"", iat, LOGOUT_EVENT);
    cr_expect_eq(validate(GOOD, logout_claims, NULL), OIDC_OK);
    cr_expect(person.has_session);
    cr_expect_eq(validate(GOOD, logout_claims, "n"), OIDC_INVALID);
    cr_expect_eq(validate(NO_SUBJECT, logout_claims, NULL), OIDC_OK, "the session is enough");
    cr_expect_str_eq(person.subject, "");
    cr_expect_eq(validate(NO_SUBJECT, NONCE ",\"sid\":\"s\"", "n"), OIDC_INVALID);
    logout_claims[strlen(logout_claims) - strlen(",\"sid\":\"s\"")] = '\0';
    cr_expect_eq(validate(NO_SUBJECT, logout_claims, NULL), OIDC_INVALID);
    cr_expect_eq(validate(GOOD, iat, NULL), OIDC_INVALID);
    cr_expect_eq(validate(GOOD, NONCE LOGOUT_EVENT, NULL), OIDC_INVALID);
}

static void profile(const char *claims, const char *admins)
{
    json_t *tree = json_loads(claims, 0, NULL);
    person = (struct oidc_person){.subject = "zoe"};
    oidc_claims_profile(tree, admins, "guests", &person);
    json_decref(tree);
}

Test(oidc_token, userinfo_cannot_pass_off_another_address_as_verified)
{
    profile("{\"email\":\"z@example.org\",\"email_verified\":true}", NULL);
    json_t *userinfo = json_pack("{s:s}", "email", "boss@example.org");
    oidc_claims_profile(userinfo, NULL, NULL, &person);
    json_decref(userinfo);
    cr_expect(person.email_is_verified);
    cr_expect_str_eq(person.login, "z@example.org");
}

Test(oidc_token, the_profile_is_built_from_available_claims)
{
    profile("{\"name\":\" \",\"preferred_username\":\" Zoë \",\"email\":\"z@example.org\"}", NULL);
    cr_expect_str_eq(person.name, "Zoë");
    cr_expect_str_eq(person.login, "z@example.org");
    cr_expect_not(person.email_is_verified);
    profile("{\"email\":\"z@example.org\",\"email_verified\":true}", NULL);
    cr_expect(person.email_is_verified);
    profile("{\"email\":\"z@example.org\",\"email_verified\":\"true\"}", NULL);
    cr_expect(person.email_is_verified);
    profile("{\"email\":\"z@example.org\",\"xms_edov\":true}", NULL);
    cr_expect(person.email_is_verified);
    profile("{\"preferred_username\":\"z@example.org\",\"email_verified\":true}", NULL);
    cr_expect_not(person.email_is_verified);
    profile("{\"groups\":[7,\"admins\"]}", "admins");
    cr_expect(person.admin);
    profile("{\"groups\":[\"admins2\",\"Admins\"],\"roles\":\"admin\"}", "admins");
    cr_expect_not(person.admin);
    profile("{\"roles\":[\"admins\"]}", "admins");
    cr_expect(person.admin);
    cr_expect_not(person.guest);
    profile("{\"groups\":[\"guests\"]}", NULL);
    cr_expect(person.guest);
    profile("{\"_claim_names\":{\"groups\":\"src1\"}}", NULL);
    cr_expect(person.guest, "a list of groups that was left out may have named the guests");
    struct buf text = {0}; /* Truncation must not split an accented letter. */
    buf_put(&text, "{\"name\":\"a", 10);
    for (int i = 0; i < ACCOUNT_NAME_BYTES_MAX; i++)
        buf_put(&text, "é", 2);
    buf_put(&text, "\"}", 3);
    profile((const char *)text.data, NULL);
    cr_expect_eq(strlen(person.name), ACCOUNT_NAME_BYTES_MAX - 1);
    buf_free(&text);
}
