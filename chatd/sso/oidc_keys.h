/* chatd/sso/oidc_keys.h -- an identity provider's public keys, and token signature checks.
 *
 * A token names its signing key, and the signature must be valid for that key. The key must be an
 * RSA or elliptic curve key. The algorithm "none" and shared secrets are never accepted.
 * Thread: any; keys never change once read. Format: RFC 7517, RFC 7515 (compact).
 * Tests: oidc_token_test, oidc_fuzz. */
#ifndef CHATD_SSO_OIDC_KEYS_H_
#define CHATD_SSO_OIDC_KEYS_H_

#include <jansson.h>

#include "log/base/base.h"

enum {
    OIDC_KEYS_MAX = 32,               /* Limits the keys tried for a token without a key id. */
    OIDC_TOKEN_BYTES_MAX = 64 * 1024, /* Some tokens list hundreds of groups. */
};

struct oidc_keys;

/* Parse a JWKS document. Keys that cannot verify signatures are skipped, so the set may be
 * empty. */
struct oidc_keys *oidc_keys_read(const json_t *document);
size_t oidc_keys_count(const struct oidc_keys *keys);
void oidc_keys_free(struct oidc_keys *keys); /* Accepts NULL. */

/* Verify a token and return its claims, which the caller releases with json_decref. On failure,
 * return NULL and set *why. *unknown is set if fetching newer keys might help. */
json_t *oidc_keys_verify(const struct oidc_keys *keys, struct slice token, bool *unknown,
                         const char **why);

#endif /* CHATD_SSO_OIDC_KEYS_H_ */
