/* chatd/accounts/route_join.h -- what every sign-up by an invitation shares.
 *
 * Thread: the worker's. */
#ifndef CHATD_ACCOUNTS_ROUTE_JOIN_H_
#define CHATD_ACCOUNTS_ROUTE_JOIN_H_

#include "chatd/accounts/account.h"
#include "chatd/accounts/invite.h"

struct rpc;

/* Look up an invitation, and copy its terms into *account. Returns ERR_NOT_FOUND if it does not
 * work now, for example because its creator has lost access. */
MUST_CHECK int join_read_invitation(struct rpc *rpc, struct slice code, struct found_invite *found,
                                    struct account *account);

#endif /* CHATD_ACCOUNTS_ROUTE_JOIN_H_ */
