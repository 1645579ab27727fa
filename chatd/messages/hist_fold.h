/* chatd/messages/hist_fold.h -- private to hist: what a page is asked for by.
 *
 * op_hist.c answers with events as they were, op_fold.c with messages as they are now, and with
 * threads. Thread: the worker's. */
#ifndef CHATD_MESSAGES_HIST_FOLD_H_
#define CHATD_MESSAGES_HIST_FOLD_H_

#include "chatd/rpc/ops.h"

struct hist_asked {
    struct slice chat;
    seq_t from, to, around; /* 0: not given. */
    int64_t at_ms;          /* Likewise. */
    unsigned limit;
    bool back, fold;
    seq_t thread; /* 0: the chat's own events. */
};

/* Answer a hist with `fold` or `th`. All borrowed until return. */
void hist_fold(struct session *session, struct op *op, struct args *args,
               const struct hist_asked *asked);

/* Where a forward read may begin. Before the read the room may not know of the user's join yet;
 * then nothing is skipped, and the answer is filtered once the room has caught up. */
seq_t hist_first_to_read(struct room *room, struct slice user);

#endif /* CHATD_MESSAGES_HIST_FOLD_H_ */
