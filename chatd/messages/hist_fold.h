/* chatd/messages/hist_fold.h -- `hist` with `fold` or `th`: messages as they are now, and threads.
 *
 * Thread: the worker's. Tests: fold_test, thread_test. */
#ifndef CHATD_MESSAGES_HIST_FOLD_H_
#define CHATD_MESSAGES_HIST_FOLD_H_

#include "chatd/rpc/rpc.h"

/* The fields of `hist`. A number that is not given is 0. */
struct hist_request {
    struct slice chat;
    seq_t from, to, around, thread;
    int64_t at_ms;
    unsigned limit;
    bool back, fold, hot, replies;
};

/* Write the answer. The request has entered the chat, and is OP_LARGE. */
MUST_CHECK int hist_fold(struct rpc *rpc, struct hist_request request);

/* Where a forward read may begin. Before the read the room may not know of the user's join yet;
 * then nothing is skipped, and the answer is filtered once the room has caught up. */
static inline seq_t hist_first_to_read(struct room *room, struct slice user)
{
    return room_role(room, user) == ROLE_NONE ? 1 : room_first_visible(room, user);
}

#endif /* CHATD_MESSAGES_HIST_FOLD_H_ */
