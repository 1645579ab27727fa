/* chatd/sso/oidc_session.h -- maps the identity provider's sessions to users, because some
 * providers report that a session has ended without naming its user.
 *
 * Each login is a record in OIDC_SESSIONS_STREAM, tagged with the hash of the session id. Retention
 * removes the record after the login has expired.
 * Thread: the task's. */
#ifndef CHATD_SSO_OIDC_SESSION_H_
#define CHATD_SSO_OIDC_SESSION_H_

#include "chatd/task/task.h"

/* Record a login that lasts at most `days` days. The write is asynchronous and best effort. */
void oidc_session_record(struct task *task, struct slice hash, struct slice user, uint64_t days);

#endif /* CHATD_SSO_OIDC_SESSION_H_ */
