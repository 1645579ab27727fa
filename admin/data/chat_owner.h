/* admin/data/chat_owner.h -- transfers the ownership of a group as the operator.
 *
 * Thread: the thread that runs `task`. */
#ifndef ADMIN_DATA_CHAT_OWNER_H_
#define ADMIN_DATA_CHAT_OWNER_H_

#include "chatd/db/db.h"

/* Make `user` the group's owner. The former owner, if any, becomes an admin. Returns ERR_NOT_FOUND
 * if the user is not a member. */
MUST_CHECK int chat_owner_set(struct task *task, struct slice chat, struct slice user);

#endif /* ADMIN_DATA_CHAT_OWNER_H_ */
