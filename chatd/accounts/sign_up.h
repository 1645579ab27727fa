/* chatd/accounts/sign_up.h -- redeems an invitation and creates its account, as one change.
 *
 * The transaction that spends the invitation stores the new account's details in an intent.
 * Thread: the task's. Tests: interruption_test. */
#ifndef CHATD_ACCOUNTS_SIGN_UP_H_
#define CHATD_ACCOUNTS_SIGN_UP_H_

#include "chatd/accounts/account.h"
#include "chatd/accounts/invite.h"

extern const struct intent_kind SIGN_UP_INTENT;

/* Spend one use of the invitation on `account`. Returns like invite_redeem. */
MUST_CHECK int sign_up_begin(struct task *task, struct found_invite *found,
                             const struct account *account);
/* Then create the account. Returns ERR_NOT_FOUND if it already exists. */
MUST_CHECK int sign_up_finish(struct task *task, const struct account *account);
/* Finish the user's sign-up if another request has begun it. */
MUST_CHECK int sign_up_resume(struct task *task, struct slice user);

#endif /* CHATD_ACCOUNTS_SIGN_UP_H_ */
