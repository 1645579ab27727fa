/* chatd/notify/fcm.h -- notifications for Android apps through Firebase Cloud Messaging. They are
 * data messages, which the app displays.
 *
 * Thread: any; no state. Format: projects.messages.send of the FCM HTTP v1 API. */
#ifndef CHATD_NOTIFY_FCM_H_
#define CHATD_NOTIFY_FCM_H_

#include "chatd/config/config_notices.h"
#include "chatd/notify/notice.h"

/* Google asks for this delay after a 429 without Retry-After. */
enum { FCM_RATE_PAUSE_MS = 60000 };

/* Build the request in `out`, which must be empty. The access token (fcm_access.h) goes at the end
 * of the first header. */
void fcm_write(const struct front_fcm *config, struct slice access, const struct notice *notice,
               struct notice_request *out);
/* Classify a response from FCM. NOTICE_EXPIRED means that the access token is no longer valid. */
enum notification_result fcm_classify(int status, struct slice answer);

#endif /* CHATD_NOTIFY_FCM_H_ */
