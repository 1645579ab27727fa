/* chatd/notify/webpush.h -- Web Push payload encryption and sender identification (VAPID).
 *
 * Thread: any, but one at a time for a struct vapid, which caches its tokens.
 * Format: RFC 8291 (aes128gcm, one record), RFC 8292 (VAPID). webpush.c uses OpenSSL. */
#ifndef CHATD_NOTIFY_WEBPUSH_H_
#define CHATD_NOTIFY_WEBPUSH_H_

#include "log/base/codec.h"

enum {
    WEBPUSH_POINT_BYTES = 65, /* An uncompressed P-256 public key. */
    WEBPUSH_AUTH_BYTES = 16,
    /* The largest payload that all push services accept (RFC 8291, section 4). */
    WEBPUSH_TEXT_BYTES_MAX = 3992,
    WEBPUSH_TOKEN_MS = 12 * 3600000, /* Token lifetime. RFC 8292 allows at most a day. */
    /* How long a token is reused. Apple asks senders not to renew tokens more often. */
    WEBPUSH_REUSE_MS = 3600000,
    /* The token cache's size. It needs a bound because users choose their push services. */
    WEBPUSH_TOKENS_MAX = 256,
};

/* The key pair that identifies this cluster to push services. */
struct vapid;
/* Generate a key pair, and append it to `out` in its stored form. */
void vapid_make(struct buf *out);
/* Load a stored key pair. Returns NULL if it is invalid. */
struct vapid *vapid_open(struct slice bytes);
void vapid_close(struct vapid *vapid); /* Accepts NULL. */
/* Append the public key, which browsers need in order to subscribe, in base64url. */
void vapid_public(const struct vapid *vapid, struct buf *out);
/* Like vapid_public, but from the stored form, which saves the millisecond that vapid_open takes.
 * Returns false if the key is invalid. */
MUST_CHECK bool vapid_public_of(struct slice bytes, struct buf *out);
/* Return the Authorization header for the push service at `origin` (https://HOST), valid until the
 * next call. `contact` is the operator's https: or mailto: URL, and may be empty. */
struct slice vapid_authorize(struct vapid *vapid, struct slice origin, struct slice contact,
                             int64_t now_ms);

/* The browser's keys, from the Push API. */
struct webpush_keys {
    uint8_t point[WEBPUSH_POINT_BYTES], auth[WEBPUSH_AUTH_BYTES];
};
/* Decode `point` and `auth` from base64url. Returns false if they are invalid. */
MUST_CHECK bool webpush_keys_read(struct slice point, struct slice auth, struct webpush_keys *out);
/* Encrypt `text` (at most WEBPUSH_TEXT_BYTES_MAX) for the browser, and append it to `out`. */
void webpush_encrypt(const struct webpush_keys *keys, struct slice text, struct buf *out);

#endif /* CHATD_NOTIFY_WEBPUSH_H_ */
