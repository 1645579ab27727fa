/* chatd/proto/jwt.h -- JSON Web Tokens: parsing, verifying and signing, on OpenSSL.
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
    char *id;            /* The kid, or NULL. */
    EVP_PKEY *pkey;      /* NULL for a secret. */
    struct slice secret; /* Only if pkey is NULL. */
};

/* Free all three members, which must then be heap memory or NULL. */
void jwt_key_close(struct jwt_key *key);

/* Read a key; the caller frees it with EVP_PKEY_free. NULL: the input is not such a key, or needs
 * a passphrase. A JWK may be RSA of RSA_BITS_MIN or more, P-256, P-384, P-521, Ed25519 or Ed448. */
EVP_PKEY *jwt_read_public_pem(struct slice pem);
EVP_PKEY *jwt_read_private_pem(struct slice pem);
EVP_PKEY *jwt_read_public_jwk(const json_t *jwk);

/* The algorithm that Parley uses with a key: "HS256", "RS256" or "ES256". NULL: the key is too
 * weak, or of another type. The length of a secret is not checked. */
const char *jwt_key_algorithm(const struct jwt_key *key);

/* The parts of a token, still encoded. They point into the token. */
struct jwt_parts {
    struct slice header, claims, signature;
    struct slice signed_text; /* The header and the claims, with the dot between them. */
    /* Also accept base64 padding, a header that repeats a key, and ECDSA numbers of another
     * length than the curve's. Some identity providers are this careless. */
    bool lenient;
};

/* False unless the token has exactly three parts and a signature. */
MUST_CHECK bool jwt_split(struct slice token, bool lenient, struct jwt_parts *out);

/* Decode a part without verifying anything; the caller releases it with json_decref. NULL: the
 * part is not a JSON object. */
json_t *jwt_header(const struct jwt_parts *jwt);
json_t *jwt_claims(const struct jwt_parts *jwt);

/* Whether the header has a crit member. It lists extensions that must be understood, and none is,
 * so the token must be refused (RFC 7515, section 4.1.11). */
bool jwt_is_critical(const json_t *header);
/* False if the header and the key both have a kid, and the two differ. */
bool jwt_may_use(const json_t *header, const struct jwt_key *key);

/* Whether key signed the token with the named algorithm: HS256, EdDSA, or RS, PS or ES with 256,
 * 384 or 512. An algorithm for another type of key never verifies, and neither does "none". */
MUST_CHECK bool jwt_verify(const struct jwt_parts *jwt, const char *algorithm,
                           const struct jwt_key *key);

/* Append a token with these claims (JSON text), signed with jwt_key_algorithm(key). */
void jwt_sign(const struct jwt_key *key, struct slice claims, struct buf *out);

#endif /* CHATD_PROTO_JWT_H_ */
