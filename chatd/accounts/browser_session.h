/* chatd/accounts/browser_session.h -- the browser of an account's owner, who asks by a form rather
 * than by an operation: the answer gives it a cookie, or the mail server of this front-end is
 * needed.
 *
 * Thread: any; no state. */
#ifndef CHATD_ACCOUNTS_BROWSER_SESSION_H_
#define CHATD_ACCOUNTS_BROWSER_SESSION_H_

#include "chatd/live/access.h"

enum { OWNER_CHECKS = 3 };

struct owner {
    struct auth_claims claims;
    struct slice stream; /* Their own. */
    /* They hold there as long as the browser is signed in to an account. */
    struct txn_check checks[OWNER_CHECKS];
    char name[USER_STREAM_BYTES], key[ACCESS_KEY_BYTES]; /* Private. */
};
/* Whose cookie it says it is: the checks tell whether it is. owner: not moved after. False: it is
 * none. */
MUST_CHECK bool owner_open(struct owner *owner, struct slice cookie);

#endif /* CHATD_ACCOUNTS_BROWSER_SESSION_H_ */
