/* chatd/proto/secret.h -- secrets that we make and give away: of a browser that is signed in, of an
 * invitation. Stored is only a mark of them.
 *
 * Format: 32 random bytes in base64url. The cookie of a browser is <user>.<secret>.
 * Thread: any; no state. */
#ifndef CHATD_PROTO_SECRET_H_
#define CHATD_PROTO_SECRET_H_

#include "chatd/proto/limits.h"
#include "log/base/codec.h"

enum {
    SECRET_BYTES = 43,
    SECRET_MARK_BYTES = 32,
    COOKIE_BYTES_MAX = ID_BYTES_MAX + 1 + SECRET_BYTES,
};

/* A new one, with an end mark. */
void secret_make(char out[SECRET_BYTES + 1]);
/* Half of its SHA-256 in hex digits, with an end mark: nobody finds the secret by it. */
void secret_mark(struct slice secret, char out[SECRET_MARK_BYTES + 1]);

/* All of its SHA-256 in base64url, with an end mark: the S256 of RFC 7636. */
void secret_challenge(struct slice secret, char out[SECRET_BYTES + 1]);

/* A new key to sign with, and the signature of text by it, as Standard Webhooks have them: "whsec_"
 * and 32 bytes in base64, "v1," and an HMAC-SHA256 likewise. With an end mark. */
enum { SECRET_KEY_BYTES = 6 + 44, SECRET_SIGNATURE_BYTES = 3 + 44 };
void secret_key_make(char out[SECRET_KEY_BYTES + 1]);
void secret_sign(struct slice key, struct slice text, char out[SECRET_SIGNATURE_BYTES + 1]);
/* The HMAC-SHA256 of text in hex digits, as a C string. The key is used as it is. */
enum { SECRET_HMAC_BYTES = 64 };
void secret_hmac(struct slice key, struct slice text, char out[SECRET_HMAC_BYTES + 1]);

/* Append text, encrypted by secret and bound to `bound`; and read such a thing. False: it is not by
 * this secret, bound to something else, or changed. */
void secret_seal(struct slice secret, struct slice bound, struct slice text, struct buf *out);
MUST_CHECK bool secret_open(struct slice secret, struct slice bound, struct slice sealed,
                            struct buf *out);

/* Whose cookie it says it is, and the secret; borrowed from cookie. False: it is none. */
MUST_CHECK bool cookie_read(struct slice cookie, struct slice *user, struct slice *secret);

#endif /* CHATD_PROTO_SECRET_H_ */
