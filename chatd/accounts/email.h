/* chatd/accounts/email.h -- a mail to somebody who has an account.
 *
 * Thread: the worker's. Bounds: LETTERS_MAX of a worker on their way. */
#ifndef CHATD_ACCOUNTS_EMAIL_H_
#define CHATD_ACCOUNTS_EMAIL_H_

#include "log/base/base.h"

struct worker;

enum {
    LETTERS_MAX = 32,
    LETTERS_USER_MAX = 8, /* The share of one signed-in user. */
    LETTER_NAMES_MAX = 8, /* Attributes about log-in names: an account has three at most. */
};

/* Of a user's attributes, with those below LOGIN_STREAMS: the mail address that they log in by and
 * have confirmed. Borrowed from rows; empty: there is none. */
struct slice letter_address(struct slice rows);

/* All copied, but for subject. */
struct letter {
    struct slice user, to;          /* to: an address that is good, theirs. */
    const char *subject;            /* ASCII, static text. */
    struct slice text, unsubscribe; /* As struct mail has them; unsubscribe may be empty. */
    uint64_t id;
    void (*done)(void *arg,
                 bool sent); /* Once, on a later turn, before the worker ends. Or NULL. */
    void *arg;
};
/* Send it, one after the other: the log tells whether the mail server took it. */
void letter_post(struct worker *worker, const struct letter *letter);

/* Likewise, a short one. format: its text, at most 1,000 bytes. */
void letter_send(struct worker *worker, struct slice user, struct slice to, const char *subject,
                 const char *format, ...) PRINTF_LIKE(5, 6);
/* Whether as many are on their way as may be: in all, or for user unless that is empty. */
bool letters_full(struct worker *worker, struct slice user);

#endif /* CHATD_ACCOUNTS_EMAIL_H_ */
