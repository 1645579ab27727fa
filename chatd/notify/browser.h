/* chatd/notify/browser.h -- a notice for a browser, by the push service that it named.
 *
 * Thread: any; no state. Format: RFC 8030; the body and who sends it: webpush.h. */
#ifndef CHATD_NOTIFY_BROWSER_H_
#define CHATD_NOTIFY_BROWSER_H_

#include "chatd/notify/notice.h"

/* Fill out, which is empty. */
void browser_write(const struct vapid *vapid, const struct notice *notice,
                   struct notice_request *out);
/* What the service's answer means. */
enum notice_end browser_end(int status);

#endif /* CHATD_NOTIFY_BROWSER_H_ */
