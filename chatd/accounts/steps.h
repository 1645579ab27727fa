/* chatd/accounts/steps.h -- the callback modules of this folder, for handlers that are tasks. */
#ifndef CHATD_ACCOUNTS_STEPS_H_
#define CHATD_ACCOUNTS_STEPS_H_

#include "chatd/accounts/account.h"
#include "chatd/accounts/invite.h"
#include "chatd/accounts/reauth.h"
#include "chatd/rpc/rpc.h"

/* Each waits for the function of the same purpose in its module, and returns its error. */
int step_reauthenticate(struct rpc *rpc, struct slice browser, struct slice old,
                        struct db_txn *txn);
int step_hash(struct rpc *rpc, struct slice payer, struct slice password, struct slice *hash);
int step_claim(struct task *task, struct slice login, struct slice stream, struct slice user);
int step_log_out_others(struct db_txn *txn, struct slice user, struct slice browser);
int step_find_invite(struct task *task, struct slice code, struct invite_use **use);
int step_use_invite(struct invite_use *use, struct slice user);
int step_create(struct task *task, const struct account *account);
int step_log_in(struct rpc *rpc, struct slice user, const char *how, struct slice *cookie);

#endif /* CHATD_ACCOUNTS_STEPS_H_ */
