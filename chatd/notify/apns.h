/* chatd/notify/apns.h -- notifications through the Apple Push Notification service. APNs requires
 * HTTP/2, which libcurl negotiates in the TLS handshake.
 *
 * Owns: its token. Thread: one at a time.
 * Format: Apple's "Sending notification requests to APNs", with a token-based connection. */
#ifndef CHATD_NOTIFY_APNS_H_
#define CHATD_NOTIFY_APNS_H_

#include "chatd/config/config_notices.h"
#include "chatd/notify/notice.h"

/* APNs rejects tokens older than an hour, and renewals less than 20 minutes apart. */
enum { APNS_TOKEN_MS = 30 * 60000 };

/* A cached APNs token. Initialize the struct to zero; its fields are private. */
struct apns {
    const struct front_apns *config; /* The settings that the token was signed with. */
    int64_t made_ms;                 /* When the token was signed. */
    struct buf token;
};
void apns_close(struct apns *apns);

/* Build the request in `out`, which must be empty. `config` must outlive `apns`. */
void apns_write(struct apns *apns, const struct front_apns *config, const struct notice *notice,
                struct notice_request *out);
/* Classify a response from APNs. */
enum notification_result apns_classify(int status, struct slice answer);

#endif /* CHATD_NOTIFY_APNS_H_ */
