/* chatd/accounts/reauth.h -- reauthentication: changing how one logs in needs the current password,
 * because a browser may have been left open.
 *
 * A user who logs in only through the identity provider may not add another method, which would
 * still work after they leave the company.
 * Thread: the worker's. Both functions refuse the request themselves. */
#ifndef CHATD_ACCOUNTS_REAUTH_H_
#define CHATD_ACCOUNTS_REAUTH_H_

#include "chatd/rpc/rpc.h"

/* Before an operation's first wait: get the hash of the session's cookie. A session with another
 * application's token is refused, even if the token names an account. */
MUST_CHECK int reauth_browser(struct rpc *rpc, struct slice *browser);

/* Verify the request's field "old", unless the account has no password. txn is on the user's
 * stream, and gets one check: that the password has not changed since. */
MUST_CHECK int reauthenticate(struct rpc *rpc, struct db_txn *txn, struct slice browser);

#endif /* CHATD_ACCOUNTS_REAUTH_H_ */
