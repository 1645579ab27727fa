/* chatd/sync/recent_chats.h -- lists a user's chats, sorted by the time of their last event.
 *
 * Thread: the worker's. Bounds: at most PERSON_CHATS_MAX chats. */
#ifndef CHATD_SYNC_RECENT_CHATS_H_
#define CHATD_SYNC_RECENT_CHATS_H_

#include "chatd/rpc/rpc.h"

struct recent_chat {
    struct slice chat;
    int64_t time_ms;
    part_t part;
};

/* Return the chats in the user's list, the most recently active first, in the task's memory. The
 * list may lag, so the caller must still check that the user is a member. */
MUST_CHECK int recent_chats_read(struct rpc *rpc, struct recent_chat **chats, size_t *count);

#endif /* CHATD_SYNC_RECENT_CHATS_H_ */
