/* chatd/proto/public_key.h -- public keys from their raw numbers, and signature checks, on OpenSSL.
 *
 * JSON Web Keys (jwt.h) and passkeys (accounts/cose.h) carry the same numbers in two encodings.
 * Borrows: every argument until return. Thread: any; no state. */
#ifndef CHATD_PROTO_PUBLIC_KEY_H_
#define CHATD_PROTO_PUBLIC_KEY_H_

#include <openssl/types.h>

#include "log/base/base.h"

enum { RSA_BITS_MIN = 2048 };

/* Numbers are big-endian. The caller frees the key with EVP_PKEY_free. NULL: the numbers are not a
 * key, or the modulus is shorter than RSA_BITS_MIN. */
EVP_PKEY *public_key_rsa(struct slice modulus, struct slice exponent);
/* curve: a NIST name such as "P-256". xy: both coordinates, each padded to the curve's size. */
EVP_PKEY *public_key_ec(const char *curve, struct slice xy);

/* Whether the signature of text is valid. An ECDSA signature is in DER. hash is NULL for EdDSA. */
MUST_CHECK bool public_key_verify(EVP_PKEY *pkey, const EVP_MD *hash, bool pss, struct slice text,
                                  struct slice signature);

#endif /* CHATD_PROTO_PUBLIC_KEY_H_ */
