/* chatd/streams/op_history.h -- the `epoch` field of the stream operations; see history.h. */
#ifndef CHATD_STREAMS_OP_HISTORY_H_
#define CHATD_STREAMS_OP_HISTORY_H_

#include "chatd/rpc/rpc.h"
#include "chatd/streams/history.h"

#define EPOCH_FIELD(field)                                                       \
    OPTIONAL("epoch", INT,                                                       \
             "the `epoch` that `" field                                          \
             "` is from; fails with `GONE` if a restore has lost that position", \
             .min = 1)
#define EPOCH_ANSWER \
    ALWAYS("epoch", "int", "changes when the cluster is restored; store it with a position")

/* Refuse the request unless `seq` is still valid, given the request's `epoch`. */
MUST_CHECK int rpc_check_history(struct rpc *rpc, struct app_stream stream, seq_t seq);

/* The same for a handler without a task. `stream` is copied. `done` runs once, and before this
 * returns if the epoch is 0 or the current one. If `valid` is true, the session is still open.
 * Otherwise the call has been answered and has ended. */
void call_check_history(struct call *call, struct app_stream stream, uint64_t epoch, seq_t seq,
                        void (*done)(struct call *call, bool valid));

/* Append the members that every GONE error after a restore has. */
void put_restored(struct buf *refusal, const struct client *client);

#endif /* CHATD_STREAMS_OP_HISTORY_H_ */
