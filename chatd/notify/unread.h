/* chatd/notify/unread.h -- the chats with a message that a user was to be told of, and has not
 * read. Their number is the badge of the user's apps, and a summary by mail tells of them.
 *
 * Each is an attribute n/<chat> of the user's stream, written with the first such message and
 * dropped when the user has read the last, or left. Only the first is stored: a worker that did not
 * tell the others itself goes by that one. An unread mention in a thread keeps the attribute.
 * It is written again when its message is read and a later one is not.
 * Owns:   its requests. It is freed with its last use. Thread: the worker's.
 * Bounds: UNREAD_CHATS_MAX; more are not counted.
 * Format: varint seq, varint time of the first message. Later builds may append to it. */
#ifndef CHATD_NOTIFY_UNREAD_H_
#define CHATD_NOTIFY_UNREAD_H_

#include "chatd/chat/replies.h"
#include "chatd/notify/news.h"
#include "raft/client/client.h"

enum {
    UNREAD_CHATS_MAX = 99,
    /* An older mention in a thread no longer keeps a chat that was read: a client that does not
     * know thread.mark has no other way to clear its badge. */
    UNREAD_THREAD_MS = 7 * 24 * 3600 * 1000,
};
/* For unread_read: a thread was read, and the chat's read mark is not known. */
#define UNREAD_THREAD_READ UINT64_MAX

struct unread_value {
    seq_t seq;
    int64_t time_ms;
};
/* ERR_CORRUPT. */
MUST_CHECK int unread_decode(struct slice value, struct unread_value *out);

struct unread_calls {
    /* One more chat is written. batch: of its message, not over yet; or NULL. */
    void (*added)(void *arg, struct batch *batch);
    /* The user has read chat up to seq. Of all workers one hears that. */
    void (*withdrawn)(void *arg, struct slice chat, seq_t seq);
};

struct unread;
/* With one use, which unread_close ends: then no call is made any more. user: copied. */
struct unread *unread_open(struct client *client, struct slice user,
                           const struct unread_calls *calls, void *arg);
void unread_close(struct unread *unread);
void unread_use(struct unread *unread);
void unread_release(struct unread *unread);
unsigned unread_count(const struct unread *unread);

/* From the tail of the user's stream: any attribute; and that all will come anew. */
void unread_item(struct unread *unread, const struct item_view *item);
void unread_reset(struct unread *unread);
/* All attributes have come: look whether the chats that are new here were read already. */
void unread_check(struct unread *unread);

/* The user is to be told of news. Their batch waits until that is written. False: there is nothing
 * to write. */
bool unread_add(struct unread *unread, struct news *news);
/* The user has read chat up to seq. */
void unread_read(struct unread *unread, struct slice chat, seq_t seq);

/* The oldest mention in a thread that keeps the loaded chat unread; 0: there is none. */
seq_t unread_thread_mention(const struct replies_query *loaded);

#endif /* CHATD_NOTIFY_UNREAD_H_ */
