/* chatd/live/direct.h -- direct chats come into being with their first send.
 *
 * A send may not fail because nobody made the chat, and must not use its number up for that. So the
 * first send of this worker to d/<a>/<b> makes sure that the chat is there and stands in both
 * users' lists; later ones know. Sends that come meanwhile wait in their order.
 * Thread: the worker's. Bounds: DIRECTS_MAX are remembered, the oldest are forgotten first. */
#ifndef CHATD_LIVE_DIRECT_H_
#define CHATD_LIVE_DIRECT_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/table.h"

struct session;
struct task;
struct worker;

enum { DIRECTS_MAX = 10000 };

/* ERR_PERM: one of the two has blocked the other, or who begins does not see them
 * (chatd/live/visibility.h). ERR_NOT_FOUND: the other user does not exist. */
struct direct_waiter {
    void (*ready)(struct direct_waiter *waiter, int err);
    struct direct_waiter *next; /* Private. */
};

struct direct {
    UT_hash_handle hh; /* The worker's, by chat, in the order of making. */
    struct worker *worker;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    bool there; /* Made, or found. */
    struct direct_waiter *waiters, **waiters_end;
};

/* chat is a CHAT_DIRECT of the session's user. True: it is there, ready is not called. */
MUST_CHECK bool direct_ensure(const struct session *session, struct slice chat,
                              struct direct_waiter *waiter);
/* Whether the session may write to an unknown id. An application that signs its own tokens has
 * users that the server learns of only when they connect. */
bool direct_allows_unknown(const struct session *session);
/* Returns ERR_NOT_FOUND unless the user has an account, or has ever connected or joined a group. */
MUST_CHECK int direct_find_user(struct task *task, struct slice user);
void directs_destroy(struct worker *worker); /* Nothing may wait any more. */

#endif /* CHATD_LIVE_DIRECT_H_ */
