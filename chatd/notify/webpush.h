/* chatd/notify/webpush.h -- what a push service wants to have: a message that only the browser can
 * read, and who sends it.
 *
 * Thread: any, but one at a time for a struct vapid, which caches its tokens.
 * Format: RFC 8291 (aes128gcm, one record), RFC 8292 (VAPID). OpenSSL is known in webpush.c. */
#ifndef CHATD_NOTIFY_WEBPUSH_H_
#define CHATD_NOTIFY_WEBPUSH_H_

#include "log/base/codec.h"

enum {
    WEBPUSH_POINT_BYTES = 65, /* A public key of P-256, not compressed. */
    WEBPUSH_AUTH_BYTES = 16,
    WEBPUSH_TEXT_BYTES_MAX = 3992,   /* RFC 8291, section 4: all push services take that. */
    WEBPUSH_TOKEN_MS = 12 * 3600000, /* So long a token is good. RFC 8292: a day at most. */
    WEBPUSH_REUSE_MS = 3600000,      /* Apple asks senders not to renew a token more often. */
    WEBPUSH_TOKENS_MAX = 256, /* Users choose their push services, so the cache needs a bound. */
};

/* The key pair by which push services know this cluster. */
struct vapid;
/* Append a new one, as it is kept. */
void vapid_make(struct buf *out);
/* NULL: bytes are none. */
struct vapid *vapid_open(struct slice bytes);
void vapid_close(struct vapid *vapid); /* NULL is fine. */
/* Append the public key in base64url: browsers subscribe with it. */
void vapid_public(const struct vapid *vapid, struct buf *out);
/* The same from the bytes that vapid_make wrote, without the millisecond that vapid_open takes.
 * False: they are no such key. */
MUST_CHECK bool vapid_public_of(struct slice bytes, struct buf *out);
/* The value of the Authorization header for the push service at origin, https://HOST. It is
 * borrowed until the next call. contact: whom the service may ask about us, https://... or
 * mailto:...; empty: nobody. */
struct slice vapid_authorize(struct vapid *vapid, struct slice origin, struct slice contact,
                             int64_t now_ms);

/* The browser's half, as the Push API gives it. */
struct webpush_keys {
    uint8_t point[WEBPUSH_POINT_BYTES], auth[WEBPUSH_AUTH_BYTES];
};
/* point, auth: base64url. False: they are no such keys. */
MUST_CHECK bool webpush_keys_read(struct slice point, struct slice auth, struct webpush_keys *out);
/* Append text, at most WEBPUSH_TEXT_BYTES_MAX, encrypted for them. */
void webpush_encrypt(const struct webpush_keys *keys, struct slice text, struct buf *out);

#endif /* CHATD_NOTIFY_WEBPUSH_H_ */
