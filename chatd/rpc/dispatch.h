/* chatd/rpc/dispatch.h -- from a line of a client's frame to its operation. */
#ifndef CHATD_RPC_DISPATCH_H_
#define CHATD_RPC_DISPATCH_H_

#include "chatd/rpc/ops.h"

/* Returns the operation with this name, or NULL. */
typedef const struct op_row *(*op_finder)(const char *name);

/* Start the request in line (borrowed until return), or refuse it. */
void dispatch_line(struct session *session, struct slice line, op_finder find);

#endif /* CHATD_RPC_DISPATCH_H_ */
