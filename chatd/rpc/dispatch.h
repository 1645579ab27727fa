/* chatd/rpc/dispatch.h -- dispatches each line of a client's frame to the operation that it
 * names. */
#ifndef CHATD_RPC_DISPATCH_H_
#define CHATD_RPC_DISPATCH_H_

#include "chatd/rpc/ops.h"

/* Returns the operation with this name, or NULL. */
typedef const struct op_row *(*op_finder)(const char *name);

/* Start the request in `line` (borrowed until return), or respond with an error. */
void dispatch_line(struct session *session, struct slice line, op_finder find);

#endif /* CHATD_RPC_DISPATCH_H_ */
