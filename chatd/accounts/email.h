/* chatd/accounts/email.h -- the queue of emails to users who have an account.
 *
 * A worker sends up to EMAIL_THREADS emails at a time, each on a separate thread, and at most one
 * per user. So a server that is slow to accept one email does not hold up the others. Each result
 * is logged.
 *
 * Thread: the worker's.
 * Bounds: callers must check email_queue_full first, or enforce a limit of their own. */
#ifndef CHATD_ACCOUNTS_EMAIL_H_
#define CHATD_ACCOUNTS_EMAIL_H_

#include "chatd/mail/smtp.h"

struct worker;

enum {
    EMAIL_THREADS = 3, /* Exchange Online allows only three concurrent connections per mailbox. */
    EMAILS_MAX = 32,
    EMAILS_USER_MAX = 8, /* The most queued emails for one logged-in user. */
};

/* Return the user's email address, or an empty slice. A confirmed login address takes precedence
 * over a verified address from single sign-on or LDAP. `rows` must include the user's attributes
 * under LOGIN_STREAMS. The result points into `rows`. */
struct slice email_address(struct slice rows);

struct email {
    struct slice user, to; /* `to` is the user's address, already validated. */
    /* ASCII text. It must be static, because unlike the slices it is not copied. */
    const char *subject;
    struct slice text, unsubscribe; /* As in struct mail. `unsubscribe` may be empty. */
    uint64_t id;
    /* An optional callback for the result. It runs once, in a later loop iteration, before the
     * worker ends. With a callback, retries are up to the caller. Without one, the queue retries an
     * email that the server refuses temporarily (4xx). */
    void (*done)(void *arg, enum smtp_outcome outcome);
    void *arg;
    struct smtp_result *result; /* Optional: it is filled in just before `done` runs. */
};
void email_post(struct worker *worker, const struct email *email);
/* Like email_post, with a printf-style text of at most 1,000 bytes. */
void email_printf(struct worker *worker, struct slice user, struct slice to, const char *subject,
                  const char *format, ...) PRINTF_LIKE(5, 6);
/* Whether a security notification can be emailed to `address`. Returns false if `address` is empty
 * or email is not configured. If the queue is full, this returns false and counts the email as
 * dropped. */
bool email_may_notify(struct worker *worker, struct slice user, struct slice address);
/* Whether the worker's queue is full, or `user` has used up their share. `user` may be empty. */
bool email_queue_full(struct worker *worker, struct slice user);
/* Free the queue, which must be empty, and its threads. */
void email_close(struct worker *worker);

#endif /* CHATD_ACCOUNTS_EMAIL_H_ */
