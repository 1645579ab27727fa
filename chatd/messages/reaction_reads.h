/* chatd/messages/reaction_reads.h -- reads the reactions that are missing from a worker's cache.
 *
 * Thread: the worker's. Tests: fold_test, limit_messages_test. */
#ifndef CHATD_MESSAGES_REACTION_READS_H_
#define CHATD_MESSAGES_REACTION_READS_H_

#include "chatd/rpc/rpc.h"

struct message_reactions {
    seq_t message;
    seq_t last;             /* Read the reactions up to this seq. 0 if the message has none. */
    struct reactions *list; /* The result, in the task's memory. NULL if `last` is 0. */
};

struct reaction_reader {
    struct task *task;
    /* Used only before the first read, because it may be freed while the task waits. Outside a
     * worker it is NULL, and the caller provides each message's `list`. */
    struct room *room;
    /* Run a query on the chat. The callback must set query->stream. */
    int (*read)(void *arg, struct store_query *query);
    void *arg;
};

/* Fill in each message's reaction list, in array order. The work is bounded, so later lists may
 * stay incomplete. The first `required_count` lists are normally completed. Reactions with long
 * bodies can prevent that, but each call still makes progress. Errors: those of reader->read. */
MUST_CHECK int reactions_read(const struct reaction_reader *reader,
                              struct message_reactions *const messages[], unsigned count,
                              unsigned required_count);

static inline bool reactions_complete(const struct message_reactions *reactions)
{
    return reactions->last == 0 || reactions_last(reactions->list) >= reactions->last;
}

#endif /* CHATD_MESSAGES_REACTION_READS_H_ */
