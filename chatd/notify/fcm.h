/* chatd/notify/fcm.h -- a notice for an app on Android, by Firebase Cloud Messaging: a data
 * message, which the app shows.
 *
 * Thread: any; no state. Format: projects.messages.send of the FCM HTTP v1 API. */
#ifndef CHATD_NOTIFY_FCM_H_
#define CHATD_NOTIFY_FCM_H_

#include "chatd/config/config_notices.h"
#include "chatd/notify/notice.h"

/* Google asks for this pause after a 429 that names none. */
enum { FCM_RATE_PAUSE_MS = 60000 };

/* Fill out, which is empty. access: a token of fcm_access.h; it ends the first header. */
void fcm_write(const struct front_fcm *config, struct slice access, const struct notice *notice,
               struct notice_request *out);
/* What an answer means. NOTICE_EXPIRED: the access token is not good any more. */
enum notice_end fcm_end(int status, struct slice answer);

#endif /* CHATD_NOTIFY_FCM_H_ */
