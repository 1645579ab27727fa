/* chatd/accounts/second_factor.h -- checks the second factor of logins that use neither a passkey
 * nor single sign-on.
 *
 * A user who has a second factor must present it to get a session. browser_log_in enforces that
 * with the functions here. A user without a second factor gets a session even if the organization
 * requires a factor. In that case, chatd/live/permit.h refuses the session's requests until the
 * user sets up a factor (route_factor.c).
 *
 * Thread: the task's. Tests: second_factor_test. */
#ifndef CHATD_ACCOUNTS_SECOND_FACTOR_H_
#define CHATD_ACCOUNTS_SECOND_FACTOR_H_

#include "chatd/accounts/totp.h"
#include "chatd/db/db.h"

struct rpc;

#define OTP_FIELD                                                                      \
    OPTIONAL("otp", STRING, "the code from the authenticator app, or a recovery code", \
             .max = TOTP_INPUT_BYTES_MAX)

/* Whether the organization requires a second factor of this user. */
MUST_CHECK int second_factor_required(struct task *task, struct slice user, bool *required);

/* Read a user's TOTP state. *version is the version of USER_TOTP, or 0 if the user has no
 * authenticator app. *totp is wiped when the task ends. */
MUST_CHECK int second_factor_read(struct task *task, struct slice user, struct totp **totp,
                                  uint64_t *version);
/* Make `txn`, a transaction on the user's stream, store `totp` as USER_TOTP. */
void second_factor_put(struct db_txn *txn, const struct totp *totp);
/* Make `txn` remove the user's authenticator app and recovery codes. */
void second_factor_drop(struct db_txn *txn);

/* Check whether a password is enough for a user who has no authenticator app. The request is
 * refused if a second factor is required and the user has a stronger login method. A passkey counts
 * as stronger. Single sign-on also counts if `sso` is set. Such a user is never prompted to set up
 * an authenticator app. Without this check, an attacker with a stolen password could log in and set
 * one up. */
MUST_CHECK int second_factor_refuse_password(struct rpc *rpc, struct slice user, bool sso);

/* Prevent the user from removing their last second factor while one is required. `removed` is the
 * key of the attribute being deleted. If the user has another factor, `txn` commits only if that
 * factor still exists. Otherwise the request is refused, and `advice` tells the user what to do
 * first. */
MUST_CHECK int second_factor_check_removal(struct rpc *rpc, struct db_txn *txn,
                                           struct slice removed, const char *advice);

/* If the user has an authenticator app, verify and consume `otp`. A missing or wrong code refuses
 * the request. `txn` is the login's transaction, and gets one more check: the authenticator app
 * must not be set up, replaced or removed before the commit. *how receives static text for the
 * audit log, or "" if no code was needed. */
MUST_CHECK int second_factor_verify(struct rpc *rpc, struct db_txn *txn, struct slice otp,
                                    const char **how);

#endif /* CHATD_ACCOUNTS_SECOND_FACTOR_H_ */
