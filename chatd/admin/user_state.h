/* chatd/admin/user_state.h -- change a user's role in the organization, or deactivate or mute them.
 *
 * The caller starts a transaction on the user's stream, adds its own conditions and one of these
 * changes, and commits it with user_state_commit. Thread: the task's. */
#ifndef CHATD_ADMIN_USER_STATE_H_
#define CHATD_ADMIN_USER_STATE_H_

#include "chatd/db/outbox/intent.h"

extern const struct intent_kind ACTIVATION_INTENT;

#define RANK_MEMBER "member" /* Never stored: a member has no role attribute. */

struct user_state {
    struct txn_set sets[2]; /* The attribute changes. sets[1] is optional. */
    /* The change hides or shows the user's encryption devices, so the rosters of their encrypted
     * chats must be updated. */
    bool fences;
    bool deactivates; /* The user's sessions and tokens end for good, as with identity_log_out. */
    /* Replace the time at which a guest's access ends. If `guest_until_ms` is 0, it never does. */
    bool sets_guest_until;
    int64_t guest_until_ms;
    const char *action, *details; /* For the audit log. */
};

/* Build the change that sets a role, or that activates or deactivates the user. `role` is
 * RANK_ADMIN, RANK_MEMBER or RANK_GUEST. */
struct user_state user_state_role(struct task *task, const char *role);
struct user_state user_state_active(struct task *task, bool active);
/* Give the role RANK_GUEST an end date, or remove it with 0. */
void user_state_guest_until(struct task *task, struct user_state *state, int64_t until_ms);
struct user_state user_state_muted(struct task *task, int64_t until_ms); /* 0 unmutes the user. */

/* Add `state` to `txn`, audit it and commit it, unless the user already has that state. Returns
 * like intent_commit. */
MUST_CHECK int user_state_commit(struct db_txn *txn, const struct user_state *state);

#endif /* CHATD_ADMIN_USER_STATE_H_ */
