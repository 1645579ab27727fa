/* chatd/sso/oidc_keys.h -- the public keys of an identity provider, and what they signed.
 *
 * A token counts when the key that it names verifies it, by RSA or an elliptic curve: "none", and
 * secrets, never do.
 * Thread: any; keys never change once read. Format: RFC 7517, RFC 7515 (compact).
 * Tests:  oidc_token_test, oidc_fuzz. */
#ifndef CHATD_SSO_OIDC_KEYS_H_
#define CHATD_SSO_OIDC_KEYS_H_

#include <jansson.h>

#include "log/base/base.h"

enum {
    OIDC_KEYS_MAX = 32,               /* More are not looked at: a token may name none. */
    OIDC_TOKEN_BYTES_MAX = 64 * 1024, /* Some list hundreds of groups. */
};

struct oidc_keys;

/* Of a document with "keys". Those that can verify nothing are left out; there may be none. */
struct oidc_keys *oidc_keys_read(const json_t *document);
size_t oidc_keys_count(const struct oidc_keys *keys);
void oidc_keys_free(struct oidc_keys *keys); /* NULL is fine. */

/* The claims of a token that one of keys signed; the caller's to json_decref. NULL: *why says what
 * is wrong; *unknown: only that there is no such key, and there may be newer ones. */
json_t *oidc_keys_verify(const struct oidc_keys *keys, struct slice token, bool *unknown,
                         const char **why);

#endif /* CHATD_SSO_OIDC_KEYS_H_ */
