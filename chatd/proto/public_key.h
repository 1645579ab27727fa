/* chatd/proto/public_key.h -- builds public keys from their raw parameters and verifies signatures,
 * using OpenSSL.
 *
 * JSON Web Keys (jwt.h) and passkeys (accounts/cose.h) share this code, because they only encode
 * the parameters differently.
 * Borrows: every argument until return. Thread: any; no state. */
#ifndef CHATD_PROTO_PUBLIC_KEY_H_
#define CHATD_PROTO_PUBLIC_KEY_H_

#include <openssl/types.h>

#include "log/base/base.h"

enum { RSA_BITS_MIN = 2048 };

/* Build an RSA key from big-endian numbers. The caller frees it with EVP_PKEY_free. Returns NULL if
 * the key is invalid, or the modulus is shorter than RSA_BITS_MIN. */
EVP_PKEY *public_key_rsa(struct slice modulus, struct slice exponent);
/* Build an elliptic-curve key. `curve` is a NIST name such as "P-256". `xy` holds both coordinates,
 * each padded to the curve's size. */
EVP_PKEY *public_key_ec(const char *curve, struct slice xy);

/* Whether `signature` is valid for `text`. An ECDSA signature must be in DER. `hash` is NULL for
 * EdDSA. */
MUST_CHECK bool public_key_verify(EVP_PKEY *pkey, const EVP_MD *hash, bool pss, struct slice text,
                                  struct slice signature);

#endif /* CHATD_PROTO_PUBLIC_KEY_H_ */
