/* chatd/notify/email/digest_queue.h -- the list of users for whom an email digest may become due.
 * It is stored in WAITERS_STREAM. Every front-end watches it, and keeps a timer for each user that
 * it is responsible for.
 *
 * The list only says whom to check; digest_due.h decides whether to send. It is therefore harmless
 * if several front-ends check a user, or if one checks too early.
 * Thread: the worker's. Bounds: 250 bytes for each user who wants digests and has unread chats. */
#ifndef CHATD_NOTIFY_EMAIL_DIGEST_QUEUE_H_
#define CHATD_NOTIFY_EMAIL_DIGEST_QUEUE_H_

#include "chatd/db/watch.h"
#include "chatd/notify/news.h"

struct digest_queue_handlers {
    /* Called when a user is added to the list. The user has no timer yet. */
    void (*added)(void *arg, struct slice user, int64_t queued_ms);
    void (*due)(void *arg); /* Called when digest_queue_next has a user to return. */
};

/* The fields are private. */
struct digest_queue {
    struct db_watch watch;
    const struct digest_queue_handlers *handlers;
    void *arg;
    struct queued_user *by_user;
    struct queued_user *due; /* Users whose timers have fired, in firing order. */
};

void digest_queue_open(struct digest_queue *queue, struct env *env, struct client *client,
                       const struct digest_queue_handlers *handlers, void *arg);
/* Free everything. Call this before client_destroy. */
void digest_queue_stop(struct digest_queue *queue);

/* Whether `user` is in the list, as far as this worker knows. */
bool digest_queue_has(const struct digest_queue *queue, struct slice user);
/* Add `user` to the list, or renew their entry. The write holds a reference to `batch` until it
 * ends. A failed write is retried when the user next receives a message. */
void digest_queue_add(struct digest_queue *queue, struct slice user, struct batch *batch);
/* Remove `user`, unless their entry is newer than `version`. A failed write is retried when the
 * user's timer next fires. */
void digest_queue_drop(struct digest_queue *queue, struct slice user, uint64_t version);

/* Set the user's timer to a wall-clock time, if they are in the list. */
void digest_queue_schedule(struct digest_queue *queue, struct slice user, int64_t at_ms);
/* digest_queue_park sets aside a user for whom other front-ends are responsible.
 * digest_queue_unpark calls the `added` handler again for every such user. */
void digest_queue_park(struct digest_queue *queue, struct slice user);
void digest_queue_unpark(struct digest_queue *queue);
/* Take the next user whose timer has fired, and the version of their entry. Returns false if there
 * is none. */
bool digest_queue_next(struct digest_queue *queue, char user[ID_BYTES_MAX + 1], uint64_t *version);

#endif /* CHATD_NOTIFY_EMAIL_DIGEST_QUEUE_H_ */
