/* chatd/proto/base64.h -- base64 and base64url (RFC 4648), using libsodium.
 *
 * Borrows: every argument until return. Thread: any; no state. */
#ifndef CHATD_PROTO_BASE64_H_
#define CHATD_PROTO_BASE64_H_

#include "log/base/codec.h"

enum base64_variant {
    BASE64,     /* The standard alphabet, with padding. */
    BASE64_URL, /* The URL-safe alphabet, without padding. */
};

/* Encode `bytes` and append the result to `out`. */
void base64_encode(enum base64_variant variant, struct slice bytes, struct buf *out);
/* Decode `text` and append the result to `out`. Returns false, and appends nothing, if `text` is
 * not canonical base64. */
MUST_CHECK bool base64_decode(enum base64_variant variant, struct slice text, struct buf *out);

/* Like base64_encode and base64_decode with BASE64, but using OpenSSL. They are several times
 * faster but not constant-time, so do not use them for keys or tokens. */
void base64_encode_bulk(struct slice bytes, struct buf *out);
MUST_CHECK bool base64_decode_bulk(struct slice text, struct buf *out);

#endif /* CHATD_PROTO_BASE64_H_ */
