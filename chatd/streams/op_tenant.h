/* chatd/streams/op_tenant.h -- the tenant of a stream operation that runs as a task. */
#ifndef CHATD_STREAMS_OP_TENANT_H_
#define CHATD_STREAMS_OP_TENANT_H_

#include "chatd/rpc/rpc.h"
#include "chatd/streams/consumer_owner.h"
#include "chatd/streams/tenant.h"

/* Keep the session's `struct tenant` alive until the handler returns. Call this before the handler
 * first waits, while the session still exists. */
struct tenant *hold_tenant(struct rpc *rpc);
/* Return a copy of the session's token, in the task's memory. Call this before any wait too. */
struct consumer_caller consumer_caller_of(struct rpc *rpc);
/* Returns ERR_NO_STREAM if writing to the stream would create it, and the caller is read-only. */
MUST_CHECK int check_may_create(struct task *task, struct consumer_caller caller,
                                struct app_stream stream);
/* Wait until the stream is in the catalog. A namespace over its quota cannot add streams, but may
 * still change existing ones, because that is how it frees space. */
MUST_CHECK int open_for_writing(struct rpc *rpc, struct tenant *tenant, struct slice name);

#endif /* CHATD_STREAMS_OP_TENANT_H_ */
