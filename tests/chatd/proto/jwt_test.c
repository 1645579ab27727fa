/* tests/chatd/proto/jwt_test.c -- signatures agree with two independent libraries.
 *
 * Method: cjose signs with every algorithm, and libjwt verifies what we sign. */
#include "chatd/proto/jwt.h"

#include <cjose/cjose.h>
#include <criterion/criterion.h>
#include <jwt.h>
#include <openssl/pem.h>

#include "chatd/sso/oidc_keys.h"
#include "log/base/bytes.h"

TestSuite(jwt, .timeout = 60);

static const char *const ALGORITHMS[] = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512",
                                         "ES256", "ES384", "ES512", "HS256", "none",  ""};
static cjose_err err;

static json_t *public_jwk(const cjose_jwk_t *key)
{
    char *text = cjose_jwk_to_json(key, false, &err);
    json_t *jwk = json_loads(text, 0, NULL);
    free(text);
    return jwk;
}

static void token_sign(const cjose_jwk_t *key, const char *algorithm, struct buf *out)
{
    const char *token;
    json_t *header = json_pack("{s:s}", "alg", algorithm);
    cjose_jws_t *jws = cjose_jws_sign(key, header, (const uint8_t *)"{}", 2, &err);
    cr_assert(jws != NULL && cjose_jws_export(jws, &token, &err));
    buf_str(out, token);
    cjose_jws_release(jws);
    json_decref(header);
}

static void expect_only_this_algorithm(const cjose_jwk_t *signer, const char *algorithm)
{
    json_t *jwk = public_jwk(signer);
    struct jwt_key key = {.pkey = jwt_read_public_jwk(jwk)};
    struct buf token = {0};
    struct jwt_parts jwt;
    token_sign(signer, algorithm, &token);
    cr_assert(key.pkey != NULL && jwt_split(buf_bytes(&token), false, &jwt));
    for (size_t i = 0; i < ARRAY_COUNT(ALGORITHMS); i++)
        cr_expect_eq(jwt_verify(&jwt, ALGORITHMS[i], &key), strcmp(ALGORITHMS[i], algorithm) == 0,
                     "%s as %s", algorithm, ALGORITHMS[i]);
    token.data[0] ^= 1;
    cr_expect_not(jwt_verify(&jwt, algorithm, &key), "%s of a changed token", algorithm);
    buf_free(&token);
    jwt_key_close(&key);
    json_decref(jwk);
}

Test(jwt, a_signature_verifies_with_its_own_algorithm_only)
{
    static const cjose_jwk_ec_curve CURVES[] = {CJOSE_JWK_EC_P_256, CJOSE_JWK_EC_P_384,
                                                CJOSE_JWK_EC_P_521};
    cjose_jwk_t *rsa = cjose_jwk_create_RSA_random(2048, (const uint8_t *)"\1\0\1", 3, &err);
    for (size_t i = 0; i < 6; i++)
        expect_only_this_algorithm(rsa, ALGORITHMS[i]);
    cjose_jwk_release(rsa);
    for (size_t i = 0; i < ARRAY_COUNT(CURVES); i++) {
        cjose_jwk_t *ec = cjose_jwk_create_EC_random(CURVES[i], &err);
        expect_only_this_algorithm(ec, ALGORITHMS[6 + i]);
        cjose_jwk_release(ec);
    }
}

Test(jwt, padding_is_accepted_only_when_lenient)
{
    cjose_jwk_t *ec = cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, &err);
    json_t *jwk = public_jwk(ec);
    json_object_set_new(jwk, "x",
                        json_pack("s+", json_string_value(json_object_get(jwk, "x")), "="));
    struct jwt_key key = {.pkey = jwt_read_public_jwk(jwk)};
    struct buf token = {0};
    struct jwt_parts jwt;
    cr_assert_not_null(key.pkey);
    token_sign(ec, "ES256", &token);
    buf_str(&token, "==");
    cr_expect(jwt_split(buf_bytes(&token), true, &jwt) && jwt_verify(&jwt, "ES256", &key));
    cr_expect(jwt_split(buf_bytes(&token), false, &jwt) && !jwt_verify(&jwt, "ES256", &key));
    json_object_set(jwk, "y", json_object_get(jwk, "x"));
    cr_expect_null(jwt_read_public_jwk(jwk), "the point is not on the curve");
    buf_free(&token);
    jwt_key_close(&key);
    json_decref(jwk);
    cjose_jwk_release(ec);
}

/* Anyone can post an OIDC logout token without logging in, so malformed base64 must be rejected
 * safely. */
Test(jwt, padding_after_one_digit_is_refused)
{
    struct oidc_keys *keys = oidc_keys_read(NULL);
    const char *why;
    bool unknown;
    cr_expect_null(oidc_keys_verify(keys, slice_str("A=.e30.AAAA"), &unknown, &why));
    oidc_keys_free(keys);
}

Test(jwt, another_library_verifies_what_we_sign)
{
    struct jwt_key key = {.id = mem_string(slice_str("k")), .pkey = EVP_EC_gen("P-256")};
    struct buf token = {0};
    BIO *bio = BIO_new(BIO_s_mem());
    char *pem;
    jwt_t *read = NULL;
    cr_assert_eq(PEM_write_bio_PUBKEY(bio, key.pkey), 1);
    int pem_len = (int)BIO_get_mem_data(bio, &pem);
    buf_str(&token, "Bearer ");
    jwt_sign(&key, slice_str("{\"sub\":\"bob\"}"), &token);
    buf_u8(&token, 0);
    cr_assert_eq(jwt_decode(&read, (char *)token.data + 7, (uint8_t *)pem, pem_len), 0);
    cr_expect_eq(jwt_get_alg(read), JWT_ALG_ES256);
    cr_expect_str_eq(jwt_get_header(read, "kid"), "k");
    cr_expect_str_eq(jwt_get_grant(read, "sub"), "bob");
    jwt_free(read);
    BIO_free(bio);
    buf_free(&token);
    jwt_key_close(&key);
}
