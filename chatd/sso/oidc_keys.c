/* chatd/sso/oidc_keys.c -- see oidc_keys.h. */
#include "chatd/sso/oidc_keys.h"

#include <stdlib.h>

#include "chatd/proto/json.h"
#include "chatd/proto/jwt.h"

struct oidc_keys {
    struct jwt_key all[OIDC_KEYS_MAX];
    size_t count;
};

struct oidc_keys *oidc_keys_read(const json_t *document)
{
    struct oidc_keys *keys = mem_zero(sizeof(*keys));
    const json_t *list = json_object_get(document, "keys");
    for (size_t i = 0; i < json_array_size(list) && keys->count < OIDC_KEYS_MAX; i++) {
        const json_t *jwk = json_array_get(list, i);
        const json_t *use = json_object_get(jwk, "use"), *id = json_object_get(jwk, "kid");
        EVP_PKEY *pkey = use == NULL || json_is_text(use, "sig") ? jwt_read_public_jwk(jwk) : NULL;
        if (pkey == NULL) continue;
        keys->all[keys->count++] = (struct jwt_key){
            .id = json_is_string(id) ? mem_string(json_slice(id)) : NULL, .pkey = pkey};
    }
    return keys;
}

size_t oidc_keys_count(const struct oidc_keys *keys)
{
    return keys->count;
}

void oidc_keys_free(struct oidc_keys *keys)
{
    if (keys == NULL) return;
    for (size_t i = 0; i < keys->count; i++)
        jwt_key_close(&keys->all[i]);
    free(keys);
}

/* Returns why the signature is not accepted, or NULL. */
static const char *check_signature(const struct oidc_keys *keys, const struct jwt_parts *jwt,
                                   const json_t *header, bool *unknown)
{
    const char *algorithm = json_member_text(header, "alg");
    if (jwt_is_critical(header)) return "its crit header is not supported";
    if (!starts_with(algorithm, "RS") && !starts_with(algorithm, "PS") &&
        !starts_with(algorithm, "ES") && !starts_with(algorithm, "Ed"))
        return "its signature algorithm is not supported";
    bool tried = false;
    for (size_t i = 0; i < keys->count; i++) {
        if (!jwt_may_use(header, &keys->all[i])) continue;
        if (jwt_verify(jwt, algorithm, &keys->all[i])) return NULL;
        tried = true;
    }
    /* If we have the key that the token names, fetching the keys again would not help. */
    *unknown = !tried || !json_is_string(json_object_get(header, "kid"));
    return "it was not signed by any of the provider's keys";
}

json_t *oidc_keys_verify(const struct oidc_keys *keys, struct slice token, bool *unknown,
                         const char **why)
{
    struct jwt_parts jwt;
    *unknown = false;
    *why = "it is not a signed JWT";
    if (token.len > OIDC_TOKEN_BYTES_MAX || !jwt_split(token, true, &jwt)) return NULL;
    json_t *header = jwt_header(&jwt);
    if (header != NULL) *why = check_signature(keys, &jwt, header, unknown);
    json_decref(header);
    if (*why != NULL) return NULL;
    json_t *claims = jwt_claims(&jwt);
    if (claims == NULL) *why = "its payload is not a JSON object";
    return claims;
}
