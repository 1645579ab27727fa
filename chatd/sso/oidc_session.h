/* chatd/sso/oidc_session.h -- who logged in through which session at the identity provider. Some
 * providers report that a session has ended without saying whose it was.
 *
 * Each login is a record of one stream, tagged with the hash of the session. Retention removes it
 * once that login has expired.
 * Thread: the task's. */
#ifndef CHATD_SSO_OIDC_SESSION_H_
#define CHATD_SSO_OIDC_SESSION_H_

#include "chatd/task/task.h"

/* Record a login that lasts at most this many days. This is best effort, and does not wait. */
void oidc_session_record(struct task *task, struct slice hash, struct slice user, uint64_t days);

#endif /* CHATD_SSO_OIDC_SESSION_H_ */
