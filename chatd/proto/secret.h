/* chatd/proto/secret.h -- secrets that the server issues, such as login cookies and invitations.
 * Only their hashes are stored.
 *
 * Format: 32 random bytes in base64url. A browser's cookie is <user>.<secret>.
 * Thread: any; no state. */
#ifndef CHATD_PROTO_SECRET_H_
#define CHATD_PROTO_SECRET_H_

#include "chatd/proto/limits.h"
#include "log/base/codec.h"

enum {
    SECRET_BYTES = 43,
    SECRET_HASH_BYTES = 32,
    COOKIE_BYTES_MAX = ID_BYTES_MAX + 1 + SECRET_BYTES,
};

/* Generate a secret, as a C string. */
void secret_make(char out[SECRET_BYTES + 1]);
/* Hash a secret for storage: the first half of its SHA-256 in hex, as a C string. */
void secret_hash(struct slice secret, char out[SECRET_HASH_BYTES + 1]);

/* The PKCE S256 challenge (RFC 7636): the secret's SHA-256 in base64url, as a C string. */
void secret_challenge(struct slice secret, char out[SECRET_BYTES + 1]);

/* Generate a key, or sign text, in the Standard Webhooks format. A key is "whsec_" plus 32 bytes in
 * base64, and a signature is "v1," plus an HMAC-SHA256 in base64. Both are C strings. */
enum { SECRET_KEY_BYTES = 6 + 44, SECRET_SIGNATURE_BYTES = 3 + 44 };
void secret_key_make(char out[SECRET_KEY_BYTES + 1]);
void secret_sign(struct slice key, struct slice text, char out[SECRET_SIGNATURE_BYTES + 1]);
/* Write the HMAC-SHA256 of `text` in hex, as a C string. Unlike secret_sign, this does not decode
 * `key`. */
enum { SECRET_HMAC_BYTES = 64 };
void secret_hmac(struct slice key, struct slice text, char out[SECRET_HMAC_BYTES + 1]);

/* Encrypt or decrypt with `secret`, and append the result to `out`. `associated` is the associated
 * data. secret_open returns false if the secret or `associated` differs, or the ciphertext was
 * modified. */
void secret_seal(struct slice secret, struct slice associated, struct slice text, struct buf *out);
MUST_CHECK bool secret_open(struct slice secret, struct slice associated, struct slice sealed,
                            struct buf *out);

/* Split a cookie into its unverified user and secret, which point into `cookie`. Returns false if
 * the cookie is malformed. */
MUST_CHECK bool cookie_read(struct slice cookie, struct slice *user, struct slice *secret);

#endif /* CHATD_PROTO_SECRET_H_ */
