/* chatd/login/ldap_login.h -- logging in with an LDAP or Active Directory password.
 *
 * Thread: the worker's. Tests: ldap_test. */
#ifndef CHATD_LOGIN_LDAP_LOGIN_H_
#define CHATD_LOGIN_LDAP_LOGIN_H_

#include "log/base/base.h"

struct rpc;

/* Check the fields of /v1/login against the LDAP directory, create or update the account, log the
 * browser in, and write the response. Returns ERR_NOT_FOUND if the login or the password is wrong,
 * or if the account is deactivated. */
MUST_CHECK int ldap_log_in(struct rpc *rpc);

#endif /* CHATD_LOGIN_LDAP_LOGIN_H_ */
