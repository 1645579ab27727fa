/* chatd/notify/browser.h -- notifications for browsers, through their Web Push services.
 *
 * Thread: the one that uses the struct vapid. Format: RFC 8030; see webpush.h for encryption and
 * VAPID. */
#ifndef CHATD_NOTIFY_BROWSER_H_
#define CHATD_NOTIFY_BROWSER_H_

#include "chatd/config/config.h"
#include "chatd/notify/notice.h"

/* Choose the contact (`sub`) for a VAPID token. Use the first configured https origin. If there is
 * none, use `site`, the origin that the page reported. If `site` is empty, use any configured
 * origin. The result borrows from the arguments, and may be empty. */
struct slice browser_contact(const struct front_config *config, struct slice site);
/* Build the request in `out`, which must be empty. */
void browser_write(struct vapid *vapid, const struct front_config *config,
                   const struct notice *notice, struct notice_request *out);
/* Classify a push service's response. */
enum notification_result browser_classify(int status);

#endif /* CHATD_NOTIFY_BROWSER_H_ */
