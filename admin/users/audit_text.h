/* admin/users/audit_text.h -- what an administrator or an operator did, in words. */
#ifndef ADMIN_USERS_AUDIT_TEXT_H_
#define ADMIN_USERS_AUDIT_TEXT_H_

#include "log/base/codec.h"

/* Append them. what and how: as recorded (chatd/db/audit.h); on: as people call it. An act
 * that this `parley` does not know is told as it is recorded. */
void act_words(const char *what, const char *on, const char *how, struct buf *out);

#endif /* ADMIN_USERS_AUDIT_TEXT_H_ */
