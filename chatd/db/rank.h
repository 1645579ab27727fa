/* chatd/db/rank.h -- whether a user is an administrator of the organization, or is deactivated.
 *
 * Both are attributes of the user's stream (USER_RANK and USER_OFF), and are read on every call
 * without caching. Removing an administrator therefore takes effect on every front-end at once.
 * Thread: the task's. Errors: those of db_query. */
#ifndef CHATD_DB_RANK_H_
#define CHATD_DB_RANK_H_

#include "chatd/db/db.h"

/* Check whether the user is an administrator, or is deactivated. A deactivated user never counts as
 * an administrator. */
MUST_CHECK int rank_is_admin(struct task *task, struct slice user, bool *admin);
MUST_CHECK int rank_is_deactivated(struct task *task, struct slice user, bool *deactivated);

#endif /* CHATD_DB_RANK_H_ */
