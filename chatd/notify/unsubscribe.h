/* chatd/notify/unsubscribe.h -- /v1/unsubscribe?code=<user>.<secret>: the link in a summary by
 * which somebody gets no more of them, without signing in.
 *
 * A GET only shows a button: programs that check mail follow links. A POST does it, be it by that
 * button or by a mail program (RFC 8058). The secret is the value of USER_DIGEST.
 * Thread: the worker's. */
#ifndef CHATD_NOTIFY_UNSUBSCRIBE_H_
#define CHATD_NOTIFY_UNSUBSCRIBE_H_

#include "chatd/net/transport.h"

#define UNSUBSCRIBE_PATH "/v1/unsubscribe"

struct worker;

/* Append the link. page: https://HOST. user: an account's id, which needs no escapes. */
void unsubscribe_link(const char *page, struct slice user, struct slice secret, struct buf *out);
/* False: it is another request. Otherwise it is answered, now or later. */
bool unsubscribe_request(struct worker *worker, struct request *request, const struct asked *asked);

#endif /* CHATD_NOTIFY_UNSUBSCRIBE_H_ */
