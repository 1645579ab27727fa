/* chatd/sso/oidc_rule.h -- decides whether a person at the identity provider belongs to the
 * organization. Being able to log in there is not enough, because many providers serve the public.
 *
 * Thread: the task's. Tests: tests/web/auth/admission.test.mjs. */
#ifndef CHATD_SSO_OIDC_RULE_H_
#define CHATD_SSO_OIDC_RULE_H_

#include "chatd/config/config.h"
#include "chatd/sso/oidc_claims.h"

/* Set person->admitted if the person is in oidc-users, oidc-admins or oidc-guests. Without
 * oidc-users, a verified address in the organization's domains is enough. */
MUST_CHECK int oidc_rule_apply(struct task *task, const struct front_oidc *settings,
                               struct oidc_person *person);
/* Say why no rule admits the person, and what to set. The result is in the task's memory. */
const char *oidc_rule_advice(struct task *task, const struct front_oidc *settings,
                             const struct oidc_person *person);

#endif /* CHATD_SSO_OIDC_RULE_H_ */
