/* chatd/db/user_groups/edit.h -- the changes to a user group that operations, commands and syncs
 * share. Except for user_groups_store, they change only memory, and the caller stores the group.
 *
 * A function that takes `why` returns ERR_PERM if it refuses, and sets *why to a static message.
 * Thread: the task's. Errors: those of chatd/db/db.h. Tests: group_channels_test. */
#ifndef CHATD_DB_USER_GROUPS_EDIT_H_
#define CHATD_DB_USER_GROUPS_EDIT_H_

#include "chatd/db/user_groups.h"

/* Add a channel to the group, unless it has it. Returns ERR_NO_STREAM if there is no such channel.
 * `chat` is borrowed. */
MUST_CHECK int user_group_link(struct task *task, struct user_group *group, struct slice chat,
                               const char **why);
/* Remove a channel from the group, if it has it. */
void user_group_unlink(struct task *task, struct user_group *group, struct slice chat);

/* Take the members from the identity provider's group `name`, which is borrowed. Those who have a
 * login at the provider stay until it next reports their groups, and the others are removed. With
 * an empty name, the members stay, and are managed in Parley. */
MUST_CHECK int user_group_set_oidc(struct task *task, struct user_group *group, struct slice name,
                                   const char **why);

/* Store and audit the groups that a sync has changed, and update their channels. `source` is the
 * directory's name in the audit log. Groups that were changed concurrently are skipped, and removed
 * from the array. */
MUST_CHECK int user_groups_store(struct task *task, struct user_group groups[], size_t *count,
                                 const char *source);

#endif /* CHATD_DB_USER_GROUPS_EDIT_H_ */
