/* chatd/notify/unsubscribe.h -- /v1/unsubscribe?code=<user>.<secret>: the link in a digest that
 * turns digests off, without a login.
 *
 * A GET only shows a button, because email scanners follow links. A POST unsubscribes, whether it
 * comes from that button or from an email client (RFC 8058). The secret is the value of
 * USER_DIGEST. */
#ifndef CHATD_NOTIFY_UNSUBSCRIBE_H_
#define CHATD_NOTIFY_UNSUBSCRIBE_H_

#include "chatd/task/task.h"

#define UNSUBSCRIBE_PATH "/v1/unsubscribe"

/* Build the unsubscribe link. `site` has the form https://HOST. `user` must be an account id, which
 * needs no URL escaping. */
static inline struct slice unsubscribe_link(struct task *task, const char *site, const char *user,
                                            struct slice secret)
{
    return task_format(task, "%s" UNSUBSCRIBE_PATH "?code=%s.%.*s", site, user, (int)secret.len,
                       (const char *)secret.data);
}

#endif /* CHATD_NOTIFY_UNSUBSCRIBE_H_ */
