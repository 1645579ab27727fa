/* chatd/accounts/reauth.h -- reauthentication: changing how one logs in needs the current password,
 * because a browser may have been left open.
 *
 * A user who logs in only through the identity provider may not add another method, which would
 * still work after they leave the company.
 * Thread: the worker's. The functions refuse the request themselves. */
#ifndef CHATD_ACCOUNTS_REAUTH_H_
#define CHATD_ACCOUNTS_REAUTH_H_

#include "chatd/accounts/password.h"
#include "chatd/rpc/rpc.h"

#define OLD_PASSWORD_FIELD \
    OPTIONAL("old", STRING, "the current password, if there is one", .max = PASSWORD_BYTES_MAX)

/* Before an operation's first wait: get the hash of the session's cookie. A session with another
 * application's token is refused, even if the token names an account. */
MUST_CHECK int reauth_browser(struct rpc *rpc, struct slice *browser);

/* Verify the request's field "old", unless the account has no password. txn is on the user's
 * stream, and gets one check: that the password has not changed since. */
MUST_CHECK int reauthenticate(struct rpc *rpc, struct db_txn *txn, struct slice browser);

/* For an action that any kind of account may take. It passes within REAUTH_RECENT_MS of the
 * browser's login, or with the password in the field "old". Bots pass, and so do tokens of users
 * without a password, since their issuer vouches for them. browser: empty for a token. */
enum { REAUTH_RECENT_MS = 10 * 60 * 1000 };
MUST_CHECK int reauth_recent(struct rpc *rpc, struct slice browser);

#endif /* CHATD_ACCOUNTS_REAUTH_H_ */
