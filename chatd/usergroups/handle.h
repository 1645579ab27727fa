/* chatd/usergroups/handle.h -- validates the handle of a new user group, such as @oncall.
 *
 * Thread: the task's. Tests: usergroups_test, with the cases in tests/lib/words.json. */
#ifndef CHATD_USERGROUPS_HANDLE_H_
#define CHATD_USERGROUPS_HANDLE_H_

#include "chatd/db/db.h"

/* Return NULL if the handle is valid, or else an error message. `handle` must be valid UTF-8. */
const char *handle_validate(struct task *task, struct slice handle);
/* Returns ERR_EXISTS if the handle is a reserved mention such as @channel, or matches a user's id,
 * login, name or first name. */
MUST_CHECK int handle_check_unused(struct task *task, struct slice handle);

#endif /* CHATD_USERGROUPS_HANDLE_H_ */
