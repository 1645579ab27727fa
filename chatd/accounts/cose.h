/* chatd/accounts/cose.h -- parses a passkey's COSE public key, and verifies signatures with it.
 *
 * libfido2 1.12 cannot do this job, because it supports only 2048-bit RSA keys.
 * Thread: any; no state.
 * Format: RFC 9052, section 7, and RFC 8230. An ES256 key is stored as its two coordinates, and an
 *         RS256 key as its modulus followed by a three-byte exponent. */
#ifndef CHATD_ACCOUNTS_COSE_H_
#define CHATD_ACCOUNTS_COSE_H_

#include "log/base/codec.h"

enum {
    COSE_KEY_BYTES_MAX = 1024 + 3, /* Enough for an 8192-bit RSA key. */
};

/* Parse the COSE key at the start of `cbor`, and append its stored form to `key`. Returns false if
 * it is malformed or unsupported. ES256 keys and RS256 keys of 2048 to 8192 bits are supported. */
MUST_CHECK bool cose_key_read(struct slice cbor, uint32_t *algorithm, struct buf *key);

/* Whether `signature` is a valid signature of `text`. `key` is in the stored form. */
MUST_CHECK bool cose_verify(uint32_t algorithm, struct slice key, struct slice text,
                            struct slice signature);

#endif /* CHATD_ACCOUNTS_COSE_H_ */
