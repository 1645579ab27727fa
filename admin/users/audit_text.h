/* admin/users/audit_text.h -- describes audit events in readable English. */
#ifndef ADMIN_USERS_AUDIT_TEXT_H_
#define ADMIN_USERS_AUDIT_TEXT_H_

#include "log/base/codec.h"

/* Append a description of an audit event. `what` and `how` are as recorded (chatd/db/audit.h); `on`
 * is the target's display name. Unknown actions are printed as recorded. */
void audit_describe(const char *what, const char *on, const char *how, struct buf *out);

#endif /* ADMIN_USERS_AUDIT_TEXT_H_ */
