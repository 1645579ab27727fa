/* chatd/db/followed.h -- the threads that a user follows, with their latest activity.
 *
 * A thread's followers are stored with the chat (chatd/messages/followers.h), and determine who is
 * notified. Each user also has a list of followed threads, so that one read covers all chats. The
 * list is derived from the followers, and updated with each reply. It has its own stream,
 * ut/<user>, which is not read at login. The keys are <chat>/<message>.
 * Thread: the worker's. Bounds: each user's FOLLOWED_MAX most recently active threads, and older
 * unread ones up to FOLLOWED_UNREAD_MAX in all (chatd/chat/thread_prune.h). A pruned thread is
 * listed again when it gets a new reply.
 * Format: varint time, varint seq, slice user. Later versions may append fields. */
#ifndef CHATD_DB_FOLLOWED_H_
#define CHATD_DB_FOLLOWED_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

enum {
    FOLLOWED_MAX = 200,
    FOLLOWED_UNREAD_MAX = 1000,
    FOLLOWED_ROWS_MAX = 1200, /* Pruning keeps the list below this. */
    FOLLOWED_STREAM_BYTES = 3 + ID_BYTES_MAX,
    FOLLOWED_KEY_BYTES = CHAT_BYTES_MAX + 22,
};

/* A thread and its latest reply. */
struct followed {
    struct slice chat;
    seq_t thread; /* The root message. */
    seq_t seq;
    int64_t time_ms;
    struct slice by;
};

/* Decode a row of the list. *out points into `item`. Returns ERR_CORRUPT if the row is
 * malformed. */
MUST_CHECK int followed_decode(const struct item_view *item, struct followed *out);
/* Parse a key <chat>/<seq> into out->chat, which points into `key`, and out->thread. Returns false
 * if the key is malformed. */
MUST_CHECK bool followed_key_read(struct slice key, struct followed *out);
/* Whether `row` has a later reply than `stored`. A stored reply that a recovery has lost may have a
 * higher seq, so the time counts too. */
static inline bool followed_is_newer(const struct followed *row, const struct followed *stored)
{
    return row->seq > stored->seq || (row->seq != row->thread && row->time_ms > stored->time_ms);
}
/* Sorts the most recently active thread first. */
int followed_order(const struct followed *a, const struct followed *b);

/* followed_query builds a query for the user's list, limited to `chat` unless `chat` is empty. The
 * query points into `names`. */
struct followed_names {
    char stream[FOLLOWED_STREAM_BYTES], prefix[FOLLOWED_KEY_BYTES];
};
struct store_query followed_query(struct followed_names *names, struct slice user,
                                  struct slice chat);
/* Build a query for one thread's row. Its prefix is the row's key. */
struct store_query followed_row_query(struct followed_names *names, struct slice user,
                                      const struct followed *thread);
/* Send the query that followed_query builds. The `done` callback must free query.rows. */
void followed_read(struct client *client, struct client_query *query, struct slice user,
                   struct slice chat, void (*done)(struct client_query *query, int err));

/* Change the thread's row in the user's list, unless it already has a later reply than thread->seq.
 * Writes may therefore be late, repeated or reordered. The arguments are copied. This function does
 * not wait, but wakes the task once, with ERR_REJECTED after a conflict. Before that, it sets
 * *prune_due if the caller should prune the list. */
enum followed_change { FOLLOWED_PUT, FOLLOWED_DROP };
void followed_write(struct task *task, struct slice user, const struct followed *thread,
                    enum followed_change change, bool *prune_due);

#endif /* CHATD_DB_FOLLOWED_H_ */
