/* chatd/accounts/welcome.h -- setup after an account is created: the first administrator sets up
 * the organization, and every new member joins its default channels and their invitation's groups.
 * An existing user who accepts an invitation joins its groups in the same way.
 *
 * These steps run as ordinary requests of the new user or the inviter, so all permissions and
 * limits apply. An operator's invitation needs no user's permission. A channel that is full or no
 * longer open is skipped.
 *
 * Thread: the task's. Tests: welcome_test. */
#ifndef CHATD_ACCOUNTS_WELCOME_H_
#define CHATD_ACCOUNTS_WELCOME_H_

#include "chatd/db/accounts/origin.h"
#include "chatd/db/org_profile.h"
#include "chatd/db/outbox/intent.h"

/* Its value is the cluster id, and the `org` of welcome_user. */
extern const struct intent_kind WELCOME_INTENT;

struct rpc;

/* Set *is_new if the organization has no name yet, and no user has a display name. */
MUST_CHECK int welcome_is_new(struct task *task, const struct org_profile *org, bool *is_new);

/* The slices are in the task's memory, and may be empty. */
struct welcome {
    bool setup_failed;    /* The organization could not be set up. */
    struct slice channel; /* The first default channel that the user joined. Guests join none. */
    struct slice group;   /* The first of the invitation's groups that the user joined. */
};
/* Welcome a user who has signed up. If `org` is not empty, the organization has no name and the
 * user is an administrator, name it and make "general" its default channel. A repetition never
 * adds the user to a chat that they have left. The outbox finishes any step that fails. */
struct welcome welcome_user(struct rpc *rpc, struct slice user, struct slice org);

/* Returns 0 if the user is a member, ERR_PERM if they have left since group.last, and otherwise
 * ERR_NOT_FOUND. */
MUST_CHECK int welcome_check_member(struct task *task, struct slice user,
                                    struct invite_group group);
/* Add the user to each of the groups that admits them. If *first is empty, set it to the first. */
MUST_CHECK int welcome_enter_groups(struct task *task, struct worker *worker, struct slice user,
                                    const struct invite_groups *groups, struct slice *first);

#endif /* CHATD_ACCOUNTS_WELCOME_H_ */
