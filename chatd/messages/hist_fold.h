/* chatd/messages/hist_fold.h -- handles `hist` requests that set `fold` or `th`. `fold` returns
 * messages with their edits, reactions and pins applied. `th` returns one thread.
 *
 * Thread: the worker's. Tests: fold_test, thread_test. */
#ifndef CHATD_MESSAGES_HIST_FOLD_H_
#define CHATD_MESSAGES_HIST_FOLD_H_

#include "chatd/rpc/rpc.h"

/* The fields of a `hist` request. Omitted numeric fields are 0. */
struct hist_request {
    struct slice chat;
    seq_t from, to, around, thread;
    int64_t at_ms;
    unsigned limit;
    bool back, fold, hot, replies, preview;
};

/* Read one page and write the response. The caller must have called rpc_enter_chat, and the
 * operation must have the flag OP_LARGE. */
MUST_CHECK int hist_fold(struct rpc *rpc, struct hist_request request);

/* Return the seq at which a forward read for `user` can start. The cached chat state may not show
 * yet that the user has joined. In that case this returns 1, and the caller filters the results
 * once the cache has caught up. */
static inline seq_t hist_first_to_read(struct room *room, struct slice user)
{
    return room_role(room, user) == ROLE_NONE ? 1 : room_first_visible(room, user);
}

#endif /* CHATD_MESSAGES_HIST_FOLD_H_ */
