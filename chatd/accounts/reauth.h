/* chatd/accounts/reauth.h -- whoever changes what one logs in with gives the password there is: a
 * browser that somebody left open is not enough.
 *
 * Whom the company's identity provider lets in begins no other way in: who leaves the company could
 * still come back by it.
 * Thread: the worker's. The request is the caller's until done, which runs once. */
#ifndef CHATD_ACCOUNTS_REAUTH_H_
#define CHATD_ACCOUNTS_REAUTH_H_

#include "chatd/accounts/login_throttle.h"
#include "chatd/proto/error.h"

struct session;

struct proof {
    /* NULL: it is right, or there is no password yet. Else why it is refused. */
    void (*done)(struct proof *proof, const struct fault *fault);
    /* After NULL: holds in the user's stream until there is another password, and belongs into the
     * transaction that needed the proof. Its memory is that of proof. */
    struct txn_check still;
    struct worker *worker; /* Private, as the rest. */
    struct client_query query;
    struct txn_check check;
    struct tries tries;
    struct password_job job;
    struct buf given;
    char stream[USER_STREAM_BYTES];
    struct slice user; /* In stream: all of it. */
};
/* Whether the session may change how its user logs in. One that came by another application's token
 * may not, even if that names an account. False: *fault says so. */
MUST_CHECK bool proof_possible(const struct session *session, struct fault *fault);
/* browser: the mark of the one that asks. given: the password; empty: none was. All copied; done is
 * set. */
void proof_ask(struct proof *proof, struct worker *worker, struct slice user, struct slice browser,
               struct slice given);

#endif /* CHATD_ACCOUNTS_REAUTH_H_ */
