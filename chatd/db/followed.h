/* chatd/db/followed.h -- the threads that a user follows, and when something was said there
 * last.
 *
 * Who follows a thread stands with the chat (chatd/messages/followers.h) and decides who is told.
 * This list follows that, written by whoever says something there, so that a user's threads of all
 * chats are read at once. It lies in a stream of its own, ut/<user>, which a log-in does not read:
 * attributes <chat>/<message>.
 * Thread: the worker's. Bounds: FOLLOWED_MAX threads of a user, those where something was said
 * last; what is said in another one brings it back.
 * Format: varint time, varint seq, slice user. Later builds may append to it. */
#ifndef CHATD_DB_FOLLOWED_H_
#define CHATD_DB_FOLLOWED_H_

#include "chatd/db/chat_codec.h"
#include "raft/client/client.h"

enum {
    FOLLOWED_MAX = 200,
    FOLLOWED_ROWS_MAX = 4 * FOLLOWED_MAX, /* Older ones are dropped long before. */
    FOLLOWED_STREAM_BYTES = 3 + ID_BYTES_MAX,
    FOLLOWED_KEY_BYTES = CHAT_BYTES_MAX + 22,
};

/* A thread, and what was said there last. */
struct followed {
    struct slice chat;
    seq_t thread; /* The message that it hangs on. */
    seq_t seq;
    int64_t time_ms;
    struct slice by;
};

/* ERR_CORRUPT: no row of the list. Borrows from item. */
MUST_CHECK int followed_decode(const struct item_view *item, struct followed *out);
/* Only chat and thread, from <chat>/<message>; borrows from key. False: it is none. */
MUST_CHECK bool followed_key_read(struct slice key, struct followed *out);
/* Those where something was said last come first. */
int followed_order(const struct followed *a, const struct followed *b);

/* A query for the user's list, or for one chat's part of it if chat is not empty. It borrows names.
 */
struct followed_names {
    char stream[FOLLOWED_STREAM_BYTES], prefix[FOLLOWED_KEY_BYTES];
};
struct store_query followed_query(struct followed_names *names, struct slice user,
                                  struct slice chat);
/* Send that query. done frees query.rows. */
void followed_read(struct client *client, struct client_query *query, struct slice user,
                   struct slice chat, void (*done)(struct client_query *query, int err));

enum followed_change {
    FOLLOWED_PUT,
    FOLLOWED_ADD, /* Only if the list does not have the thread: its row may name an unread reply. */
    FOLLOWED_DROP,
};
/* Change the thread's row in the user's list. All copied. done runs once, on a later turn; NULL:
 * nobody waits. */
void followed_write(struct client *client, struct slice user, const struct followed *thread,
                    enum followed_change change, void (*done)(void *arg, int err), void *arg);

#endif /* CHATD_DB_FOLLOWED_H_ */
