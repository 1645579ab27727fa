/* chatd/sync/reaction_list.h -- lists the user's messages that other users have reacted to.
 *
 * Thread: the worker's. Tests: reaction_list_test. */
#ifndef CHATD_SYNC_REACTION_LIST_H_
#define CHATD_SYNC_REACTION_LIST_H_

#include "chatd/db/message_ref.h"
#include "chatd/sync/recent_chats.h"

/* Which page of the list to return. */
struct reaction_page {
    struct message_ref cursor;
    int64_t since_ms; /* Only later reactions count. */
    unsigned limit;
};

/* Write the response of `activity` for reactions in `chats`, which are sorted by recent_chats_read
 * and borrowed until return. Errors: those of the log store. */
MUST_CHECK int reaction_list_write(struct rpc *rpc, const struct reaction_page *page,
                                   const struct recent_chat chats[], size_t count);

#endif /* CHATD_SYNC_REACTION_LIST_H_ */
