/* chatd/sso/oidc_account.h -- finds or creates the account of a person whom the identity provider
 * has identified.
 *
 * At a first login, an account that has the person's address is either claimed
 * (chatd/accounts/address.h) or stops the login. Otherwise, a rule (oidc_rule.h) or an invitation
 * must admit the person.
 *
 * Thread: the worker's. */
#ifndef CHATD_SSO_OIDC_ACCOUNT_H_
#define CHATD_SSO_OIDC_ACCOUNT_H_

#include "chatd/sso/oidc_call.h"

/* Log in call->person. `linker` comes from the cookie (oidc_link.h), and may be empty. It names the
 * account to link them to first, or an invitation. */
enum oidc_result oidc_admit(struct oidc_call *call, const char *linker);

#endif /* CHATD_SSO_OIDC_ACCOUNT_H_ */
