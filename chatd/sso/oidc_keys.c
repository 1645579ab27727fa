/* chatd/sso/oidc_keys.c -- see oidc_keys.h. Calls cjose. */
#include "chatd/sso/oidc_keys.h"

#include <cjose/cjose.h>
#include <stdlib.h>

#include "chatd/proto/json.h"

enum { RSA_BITS_MIN = 2048 };

struct oidc_keys {
    cjose_jwk_t *all[OIDC_KEYS_MAX];
    size_t count;
};

/* NULL: it can verify nothing. */
static cjose_jwk_t *read_key(json_t *value)
{
    const json_t *use = json_object_get(value, "use"), *type = json_object_get(value, "kty");
    cjose_err err;
    if (use != NULL && !json_is_text(use, "sig")) return NULL;
    if (!json_is_text(type, "RSA") && !json_is_text(type, "EC")) return NULL;
    cjose_jwk_t *key = cjose_jwk_import_json((cjose_header_t *)value, &err);
    if (key == NULL || json_is_text(type, "EC") || cjose_jwk_get_keysize(key, &err) >= RSA_BITS_MIN)
        return key;
    cjose_jwk_release(key);
    return NULL;
}

struct oidc_keys *oidc_keys_read(const json_t *document)
{
    struct oidc_keys *keys = mem_zero(sizeof(*keys));
    json_t *value;
    size_t i;
    json_array_foreach(json_object_get(document, "keys"), i, value)
    {
        cjose_jwk_t *key = keys->count < OIDC_KEYS_MAX ? read_key(value) : NULL;
        if (key != NULL) keys->all[keys->count++] = key;
    }
    return keys;
}

void oidc_keys_free(struct oidc_keys *keys)
{
    if (keys == NULL) return;
    for (size_t i = 0; i < keys->count; i++)
        cjose_jwk_release(keys->all[i]);
    free(keys);
}

/* Why the header is not accepted; NULL: it is. */
static const char *judge_header(cjose_header_t *header)
{
    static const char *const KINDS[] = {"RS", "PS", "ES"};
    cjose_err err;
    const char *alg = cjose_header_get(header, CJOSE_HDR_ALG, &err);
    /* It lists what must be understood, and no extension is (RFC 7515, section 4.1.11). */
    if (json_object_get((json_t *)header, "crit") != NULL) return "its crit is not understood";
    for (size_t i = 0; i < ARRAY_COUNT(KINDS) && alg != NULL; i++)
        if (strncmp(alg, KINDS[i], 2) == 0) return NULL;
    return "it is signed by an algorithm that we do not take";
}

static bool verified(const struct oidc_keys *keys, cjose_jws_t *token, bool *unknown)
{
    cjose_err err;
    const char *named = cjose_header_get(cjose_jws_get_protected(token), CJOSE_HDR_KID, &err);
    bool right = false;
    *unknown = true;
    for (size_t i = 0; i < keys->count && !right; i++) {
        const char *name = cjose_jwk_get_kid(keys->all[i], &err);
        if (named != NULL && name != NULL && strcmp(name, named) != 0) continue;
        right = cjose_jws_verify(token, keys->all[i], &err);
        *unknown = named == NULL && !right; /* A key of that name is the right one, or none. */
    }
    return right;
}

static json_t *claims_of(cjose_jws_t *token)
{
    uint8_t *text = NULL;
    size_t bytes = 0;
    cjose_err err;
    if (!cjose_jws_get_plaintext(token, &text, &bytes, &err)) return NULL;
    json_t *claims = json_loadb((const char *)text, bytes, JSON_REJECT_DUPLICATES, NULL);
    if (json_is_object(claims)) return claims;
    json_decref(claims);
    return NULL;
}

json_t *oidc_keys_verify(const struct oidc_keys *keys, struct slice token, bool *unknown,
                         const char **why)
{
    json_t *claims = NULL;
    cjose_err err;
    *unknown = false;
    *why = "it is no signed token";
    if (token.len == 0 || token.len > OIDC_TOKEN_BYTES_MAX) return NULL;
    cjose_jws_t *read = cjose_jws_import(token.data, token.len, &err);
    if (read == NULL) return NULL;
    *why = judge_header(cjose_jws_get_protected(read));
    if (*why == NULL && !verified(keys, read, unknown))
        *why = "none of the provider's keys signed it";
    if (*why == NULL) {
        claims = claims_of(read);
        if (claims == NULL) *why = "what it says is no JSON object";
    }
    cjose_jws_release(read);
    return claims;
}
