/* chatd/sso/oidc_enter.h -- logs a user in to their account after single sign-on.
 *
 * Thread: the worker's. */
#ifndef CHATD_SSO_OIDC_ENTER_H_
#define CHATD_SSO_OIDC_ENTER_H_

#include "chatd/sso/oidc_call.h"

/* Log the user in, and store the role and verified email address that the provider reports. Returns
 * ERR_NOT_FOUND if the account is missing, deactivated, or has just been unlinked. */
MUST_CHECK int oidc_enter(struct oidc_call *call, const struct account *account, bool created);

#endif /* CHATD_SSO_OIDC_ENTER_H_ */
