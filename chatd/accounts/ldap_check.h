/* chatd/accounts/ldap_check.h -- asks the LDAP server to check the logins of LDAP-managed accounts
 * (chatd/provision/managed.h).
 *
 * Errors: if no server responds, a function refuses the request with 503 and returns ERR_PERM.
 * Thread: the worker's.
 * Bounds: each worker runs a few LDAP requests at a time, and the rest wait. */
#ifndef CHATD_ACCOUNTS_LDAP_CHECK_H_
#define CHATD_ACCOUNTS_LDAP_CHECK_H_

#include "chatd/db/db.h"
#include "chatd/ldap/request.h"

struct rpc;

/* Look up a person in the LDAP directory. *person is in the task's memory. Returns ERR_NOT_FOUND
 * unless exactly one person matches. */
MUST_CHECK int ldap_check_person(struct rpc *rpc, enum ldap_question question, struct slice value,
                                 const struct ldap_person **person);
/* Count the attempt against the login throttle, and verify the person's password. `browser` is as
 * in struct login_guess. Returns ERR_NOT_FOUND if the password is wrong, or there have been too
 * many attempts. */
MUST_CHECK int ldap_check_password(struct rpc *rpc, const struct ldap_person *person,
                                   struct slice browser, struct slice password);
/* Combines ldap_check_person and ldap_check_password for a managed account. */
MUST_CHECK int ldap_check_user(struct rpc *rpc, struct slice user, struct slice browser,
                               struct slice password);
/* Check a login that did not use the LDAP password. `txn` is the login's transaction. Returns
 * ERR_NOT_FOUND if the account is managed and its LDAP entry is deleted or disabled. */
MUST_CHECK int ldap_check_login(struct rpc *rpc, struct db_txn *txn);
/* Set *dangling if a member of ldap-guests names no entry. `login` must match an entry. */
MUST_CHECK int ldap_check_dangling_guests(struct rpc *rpc, struct slice login, bool *dangling);

#endif /* CHATD_ACCOUNTS_LDAP_CHECK_H_ */
