/* chatd/accounts/cose.h -- the public key of a passkey: reading it from COSE, and verifying with
 * it.
 *
 * libfido2 1.12 cannot do this job, because it has room only for RSA keys of exactly 2048 bits.
 * Thread: any; no state.
 * Format: RFC 9052, section 7, and RFC 8230. An ES256 key is stored as its two coordinates, and an
 *         RS256 key as its modulus followed by a three-byte exponent. */
#ifndef CHATD_ACCOUNTS_COSE_H_
#define CHATD_ACCOUNTS_COSE_H_

#include "log/base/codec.h"

enum {
    COSE_KEY_BYTES_MAX = 1024 + 3,      /* RSA of 8192 bits. */
    COSE_SHORT_KEY_BYTES_MAX = 256 + 3, /* A longer key requires LEVEL_LONG_PASSKEYS. */
};

/* Read the key that cbor starts with, and append its stored form to key. False: it is malformed, or
 * neither ES256 nor RS256 of 2048 to 8192 bits. */
MUST_CHECK bool cose_key_read(struct slice cbor, uint32_t *algorithm, struct buf *key);

/* Whether the stored key signed text. */
MUST_CHECK bool cose_verify(uint32_t algorithm, struct slice key, struct slice text,
                            struct slice signature);

#endif /* CHATD_ACCOUNTS_COSE_H_ */
