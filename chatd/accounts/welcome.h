/* chatd/accounts/welcome.h -- setup after an account is created: the first administrator sets up
 * the organization, and every new member joins its default channels.
 *
 * Both steps run as ordinary requests on the new user's behalf, so all permissions and limits
 * apply.
 *
 * Thread: the task's. Tests: welcome_test. */
#ifndef CHATD_ACCOUNTS_WELCOME_H_
#define CHATD_ACCOUNTS_WELCOME_H_

#include "chatd/db/org_profile.h"

struct rpc;

/* Set *is_new if the organization has no name yet, and no user has a display name. */
MUST_CHECK int welcome_is_new(struct task *task, const struct org_profile *org, bool *is_new);

/* Name the organization, and create the default channel "general" with `user` as its owner. This
 * does nothing if the organization already has a name or the user is not an administrator, so it
 * can be repeated. */
MUST_CHECK int welcome_set_up(struct rpc *rpc, struct slice user, struct slice name);

/* Whether the user has left the chat or was removed from it. A repeated sign-up must not undo that.
 * Also returns true if that cannot be read. */
bool welcome_has_left(struct task *task, struct slice user, struct slice chat);

/* Add the user to the default channels, and return the id of the first channel joined, or an empty
 * slice. This is best effort: channels that are full or no longer open are skipped. Guests are not
 * added to any. */
struct slice welcome_join_channels(struct rpc *rpc, struct slice user);

#endif /* CHATD_ACCOUNTS_WELCOME_H_ */
