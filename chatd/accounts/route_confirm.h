/* chatd/accounts/route_confirm.h -- asks a new user to confirm their email address.
 *
 * Thread: the worker's. */
#ifndef CHATD_ACCOUNTS_ROUTE_CONFIRM_H_
#define CHATD_ACCOUNTS_ROUTE_CONFIRM_H_

#include "log/base/codec.h"

struct rpc;

/* Email a confirmation link if the user's login is an address that has not been sent one. Failures
 * are ignored, because the user can request another link in their settings. */
void confirm_send_first(struct rpc *rpc, struct slice user);

#endif /* CHATD_ACCOUNTS_ROUTE_CONFIRM_H_ */
