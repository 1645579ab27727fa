/* chatd/notify/unread.h -- tracks the chats in which a user has an unread notification. Native apps
 * show the number of these chats as a badge, and an email digest lists them.
 *
 * Each such chat has a USER_UNREAD attribute in the user's stream. The chat's first notification
 * creates the attribute. Later notifications are tracked only in this worker's memory, so other
 * workers know only the stored notification. If the user reads the stored message but not a later
 * one, the attribute is rewritten. It is dropped once the user has read the last notification's
 * message, or has left the chat.
 *
 * An unread mention in a thread keeps the chat unread. An unread reply in a followed thread also
 * keeps it unread, unless the reply is older than the first notification.
 * Owns:   its pending requests. `struct unread` is reference-counted. Thread: the worker's.
 * Bounds: UNREAD_CHATS_MAX; further chats are not counted.
 * Format: the first message's seq and time, as varints. Readers ignore any bytes after them. */
#ifndef CHATD_NOTIFY_UNREAD_H_
#define CHATD_NOTIFY_UNREAD_H_

#include "chatd/chat/replies.h"
#include "chatd/notify/news.h"
#include "raft/client/client.h"

enum {
    UNREAD_CHATS_MAX = 99,
    /* Mentions and replies in threads stop keeping a chat unread after this long. Otherwise a
     * client that does not support thread.mark could never clear its badge. */
    UNREAD_THREAD_MS = 7 * 24 * 3600 * 1000,
};
/* Pass this to unread_read if a thread was read and the chat's read position is unknown. */
#define UNREAD_THREAD_READ UINT64_MAX

struct unread_value {
    seq_t seq;
    int64_t time_ms;
};
/* Decode a USER_UNREAD attribute, or return ERR_CORRUPT. */
MUST_CHECK int unread_decode(struct slice value, struct unread_value *out);

struct unread_calls {
    /* Called after a chat's USER_UNREAD attribute is written. `batch` is the batch of the message
     * that caused the write, or NULL. */
    void (*added)(void *arg, struct batch *batch);
    /* Called, on only one worker of the cluster, when the user has read `chat` up to `seq`. */
    void (*withdrawn)(void *arg, struct slice chat, seq_t seq);
};

struct unread;
/* Create the unread list of `user` (copied), with one reference. unread_close releases that
 * reference and stops the callbacks. */
struct unread *unread_open(struct client *client, struct slice user,
                           const struct unread_calls *calls, void *arg);
void unread_close(struct unread *unread);
void unread_retain(struct unread *unread);
void unread_release(struct unread *unread);
unsigned unread_count(const struct unread *unread);
/* Whether a request is in progress. unread_close would suppress that request's callback. */
bool unread_is_busy(const struct unread *unread);

/* Call unread_item for each attribute from the tail on the user's stream, and unread_reset when the
 * tail restarts. */
void unread_item(struct unread *unread, const struct item_view *item);
void unread_reset(struct unread *unread);
/* Check whether the newly loaded chats are already read. Call this once the tail has caught up. */
void unread_check(struct unread *unread);

/* Mark the chat of `news` as unread, and return whether that started a write. The write holds a
 * reference to news->batch until it ends. */
bool unread_add(struct unread *unread, struct news *news);
/* Report that the user has read `chat` up to `seq`. */
void unread_read(struct unread *unread, struct slice chat, seq_t seq);

/* Return the seq of the oldest thread mention that keeps the chat unread, or 0. */
seq_t unread_thread_mention(const struct replies_query *loaded);
/* Return the seq of the latest unread reply in a followed thread, excluding mentions, or 0. */
seq_t unread_latest_reply(const struct replies_query *loaded);

#endif /* CHATD_NOTIFY_UNREAD_H_ */
