/* chatd/sso/oidc_account.h -- finds or creates the account of a person whom the identity provider
 * has identified.
 *
 * Thread: the worker's. */
#ifndef CHATD_SSO_OIDC_ACCOUNT_H_
#define CHATD_SSO_OIDC_ACCOUNT_H_

#include "chatd/sso/oidc_call.h"

/* Log in call->person. If `linker` is not empty, link them to that user's account instead. */
enum oidc_result oidc_admit(struct oidc_call *call, const char *linker);

#endif /* CHATD_SSO_OIDC_ACCOUNT_H_ */
