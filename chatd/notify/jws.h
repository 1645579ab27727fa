/* chatd/notify/jws.h -- the signed tokens by which push providers know who asks them.
 *
 * Thread: any; no state. Format: RFC 7515, compact; ES256 and RS256 of RFC 7518. */
#ifndef CHATD_NOTIFY_JWS_H_
#define CHATD_NOTIFY_JWS_H_

#include <openssl/types.h>

#include "log/base/codec.h"

/* Append a token of claims, JSON text. key: a private one, of P-256 or RSA. key_id: NULL for none.
 */
void jws_sign(EVP_PKEY *key, const char *key_id, struct slice claims, struct buf *out);
#endif /* CHATD_NOTIFY_JWS_H_ */
