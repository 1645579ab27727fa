/* chatd/proto/jwt.h -- JSON Web Tokens: parsing, verifying and signing, using OpenSSL.
 *
 * This module checks signatures only. The caller decides which algorithms, keys and claims it
 * accepts: client/auth.h for user tokens, sso/oidc_keys.h for those of an identity provider.
 * Borrows: every argument until return, unless noted. Thread: any; no state.
 * Format:  RFC 7515 (compact form), RFC 7517 (keys), RFC 7518 (algorithms).
 * Tests:   jwt_test; auth_test and oidc_token_test, whose tokens libjwt and cjose sign. */
#ifndef CHATD_PROTO_JWT_H_
#define CHATD_PROTO_JWT_H_

#include <jansson.h>
#include <openssl/types.h>

#include "chatd/proto/public_key.h"
#include "log/base/codec.h"

enum { JWT_RSA_BITS_MIN = RSA_BITS_MIN };

/* An RSA or elliptic-curve key, or else a shared secret. */
struct jwt_key {
    char *id;            /* The key id (`kid`), or NULL. */
    EVP_PKEY *pkey;      /* NULL if the key is a shared secret. */
    struct slice secret; /* Used only if `pkey` is NULL. */
};

/* Free the key's three members. Each must be heap-allocated or NULL. */
void jwt_key_close(struct jwt_key *key);

/* Parse a key, which the caller frees with EVP_PKEY_free. Returns NULL if the input is not a key of
 * the expected kind, or needs a passphrase. A JWK may be RSA (at least RSA_BITS_MIN bits), P-256,
 * P-384, P-521, Ed25519 or Ed448. */
EVP_PKEY *jwt_read_public_pem(struct slice pem);
EVP_PKEY *jwt_read_private_pem(struct slice pem);
EVP_PKEY *jwt_read_public_jwk(const json_t *jwk);

/* Return the algorithm that Parley uses with `key`: "HS256", "RS256" or "ES256". Returns NULL if
 * the key is too weak or of an unsupported type. The length of a shared secret is not checked. */
const char *jwt_key_algorithm(const struct jwt_key *key);

/* The parts of a token, still encoded. They point into the token. */
struct jwt_parts {
    struct slice header, claims, signature;
    struct slice signed_text; /* The header and the claims, with the dot between them. */
    /* Also accept base64 padding, duplicate keys in the header, and ECDSA signatures of the wrong
     * length for the curve, because some identity providers issue such tokens. */
    bool lenient;
};

/* Split a token. Returns false unless it has exactly three parts and a non-empty signature. */
MUST_CHECK bool jwt_split(struct slice token, bool lenient, struct jwt_parts *out);

/* Decode the header or the claims, without verifying anything. The caller releases the result with
 * json_decref. Returns NULL if that part of the token is not a JSON object. */
json_t *jwt_header(const struct jwt_parts *jwt);
json_t *jwt_claims(const struct jwt_parts *jwt);

/* Whether the header has a `crit` member, which lists required extensions. Parley supports no
 * extensions, so such a token must be rejected (RFC 7515, section 4.1.11). */
bool jwt_is_critical(const json_t *header);
/* Whether `key` may be tried for this token. False if both have a `kid` and the ids differ. */
bool jwt_may_use(const json_t *header, const struct jwt_key *key);

/* Whether the token was signed with `key` and `algorithm`, which may be HS256, EdDSA,
 * RS256/384/512, PS256/384/512 or ES256/384/512. Returns false for "none", and for an algorithm
 * that does not match the key's type. */
MUST_CHECK bool jwt_verify(const struct jwt_parts *jwt, const char *algorithm,
                           const struct jwt_key *key);

/* Append a token with these claims (JSON text), signed with jwt_key_algorithm(key). */
void jwt_sign(const struct jwt_key *key, struct slice claims, struct buf *out);

#endif /* CHATD_PROTO_JWT_H_ */
