/* chatd/notify/apns.h -- a notice for an app on Apple's devices, by the Apple Push Notification
 * service. It speaks HTTP/2 alone, which libcurl agrees on in the TLS handshake.
 *
 * Owns:   its token. Thread: one at a time.
 * Format: Apple's "Sending notification requests to APNs", with a token-based connection. */
#ifndef CHATD_NOTIFY_APNS_H_
#define CHATD_NOTIFY_APNS_H_

#include "chatd/config/config_notices.h"
#include "chatd/notify/notice.h"

/* APNs refuses a token that is an hour old, and a new one within 20 minutes. */
enum { APNS_TOKEN_MS = 30 * 60000 };

/* All zeroes at first. Private. */
struct apns {
    const struct front_apns *config; /* What the token was made of, */
    int64_t made_ms;                 /* and when. */
    struct buf token;
};
void apns_close(struct apns *apns);

/* Fill out, which is empty. config: borrowed as long as apns lives. */
void apns_write(struct apns *apns, const struct front_apns *config, const struct notice *notice,
                struct notice_request *out);
/* What an answer means. */
enum notice_end apns_end(int status, struct slice answer);

#endif /* CHATD_NOTIFY_APNS_H_ */
