/* chatd/accounts/sign_up.h -- redeems an invitation and creates its account, as one change.
 *
 * The transaction that spends the invitation stores the new account's details in an intent. An
 * existing user accepts an invitation in the same way.
 * Thread: the task's. Tests: interruption_test. */
#ifndef CHATD_ACCOUNTS_SIGN_UP_H_
#define CHATD_ACCOUNTS_SIGN_UP_H_

#include "chatd/accounts/account.h"
#include "chatd/accounts/invite.h"

extern const struct intent_kind SIGN_UP_INTENT;
/* Its value is the cluster id, the user, and the invitation's groups. */
extern const struct intent_kind ACCEPTANCE_INTENT;

struct rpc;

/* Spend one use of the invitation on `account`. Returns like invite_redeem. */
MUST_CHECK int sign_up_begin(struct task *task, struct found_invite *found,
                             const struct account *account);
/* Then create the account. Returns ERR_NOT_FOUND if it already exists. */
MUST_CHECK int sign_up_finish(struct task *task, const struct account *account);
/* Finish the user's sign-up if another request has begun it. */
MUST_CHECK int sign_up_resume(struct task *task, struct slice user);

/* Add the caller to the invitation's groups. This spends one use of it, unless there is nothing to
 * join. *group is the first group that the caller has joined, or else one that they were in
 * already, or empty. Returns like invite_redeem. */
MUST_CHECK int sign_up_accept(struct rpc *rpc, struct found_invite *found,
                              const struct invite_groups *groups, struct slice *group);

#endif /* CHATD_ACCOUNTS_SIGN_UP_H_ */
