/* chatd/rpc/epoch.h -- keeps a seq from before a restore from naming a record from after it.
 *
 * A request says in `if_epoch` or `epoch` when it learned its seqs. After a restore, one that does
 * not is refused until an operator has confirmed its application (ORG_UNCONFIRMED).
 * Thread: the worker's. Tests: stream_follow_test. */
#ifndef CHATD_RPC_EPOCH_H_
#define CHATD_RPC_EPOCH_H_

#include "chatd/rpc/ops.h"

/* Returns false if the request must not run. It then sets *fault, and *reason if the error has one.
 */
MUST_CHECK bool epoch_check(const struct session *session, const struct op_row *row,
                            const struct op *op, struct fault *fault, const char **reason);
/* The same for an authenticated session that has sent seqs without any epoch. */
MUST_CHECK bool epoch_check_bare(const struct session *session, struct fault *fault,
                                 const char **reason);

#endif /* CHATD_RPC_EPOCH_H_ */
