/* chatd/notify/recipient.h -- a cache of the users who subscribe to notifications: their devices,
 * their preferences, and whether they are active now.
 *
 * The cache keeps each user current by subscribing to their stream. The subscription lasts from the
 * user's first notification until their eviction. Messages wait until the state is loaded. A user
 * with unfinished work is never evicted.
 * Borrows: `deliveries`, its worker, and the digest queue. Thread: the worker's.
 * Bounds: RECIPIENTS_MAX users. When none can be evicted, callers have to try again. */
#ifndef CHATD_NOTIFY_RECIPIENT_H_
#define CHATD_NOTIFY_RECIPIENT_H_

#include <uthash.h>

#include "chatd/live/note.h"
#include "chatd/notify/delivery.h"
#include "chatd/notify/email/digest_queue.h"
#include "chatd/notify/rules.h"

enum {
    /* The most users to cache. Each takes a few KB, and one stream subscription. */
    RECIPIENTS_MAX = 10000,
    /* The most users to load concurrently. The limit does not apply to the recipients of a new
     * message. */
    RECIPIENTS_LOADING_MAX = 2000,
};

struct recipients {
    struct deliveries *deliveries;
    struct digest_queue *digests;
    struct recipient *by_user; /* The least recently used is first. */
    struct rules_cache rules;  /* The notification settings of evicted users. */
    /* The number of users being loaded, and the number of recipient_notify calls that wait for
     * them. */
    unsigned loading_count, waiting_count;
    bool stopped;
};

/* Consecutive messages of one chat that users are being notified of. The struct must stay valid
 * until the last reference to `batch` is released. */
struct mailing {
    struct batch *batch;
    struct news *news;
    unsigned news_count;
    bool large; /* The chat is large, so each user gets only their latest notification. */
    /* rules_refresh succeeded after the messages were sent, so the rules cache is current. */
    bool rules_current;
    struct list waiting; /* The users who are still being loaded, oldest first. */
    unsigned waiting_count;
};
/* These functions apply to the first user in mailing->waiting, which must not be empty. */
struct slice mailing_first_waiting(const struct mailing *mailing);
uint64_t mailing_waiting_since_ms(const struct mailing *mailing);
void mailing_drop_first(struct mailing *mailing);

/* Notify `user` of the messages that match their settings, ignoring any before seq `joined`.
 * Returns false if the cache is full. */
bool recipient_notify(struct recipients *recipients, struct slice user, seq_t joined,
                      struct mailing *mailing);
/* Begin to load the user, if that has not happened yet. */
void recipient_load(struct recipients *recipients, struct slice user);
/* Send `news` to the device that `retry` names, if it still has a subscription. Returns false if
 * the user is not loaded yet. */
bool recipient_resend(struct recipients *recipients, const struct retry *retry, struct news *news);
/* Report that the user has read `chat` up to `seq`, so that their apps withdraw the notifications.
 * Returns false if there is no capacity for this now. */
bool recipient_read(struct recipients *recipients, struct slice user, struct slice chat, seq_t seq);
/* Set *active_ms to when this worker last saw the user active, or to 0. Returns false if the user's
 * current activity is not known yet. */
bool recipient_last_active(struct recipients *recipients, struct slice user, int64_t *active_ms);
void recipients_stop(struct recipients *recipients); /* Call before client_destroy. */

/* ---- for calls (rings.h) ---- */

/* Keeps a user in the cache, and reports their notes. The caller embeds it, and sets the callbacks.
 * These never run before recipient_watch_start has returned. Each may stop its own watch only. */
struct recipient_watch {
    void (*loaded)(struct recipient_watch *watch); /* Called once. */
    /* A note was sent to the user. A long body is left out. Borrowed until return. */
    void (*note)(struct recipient_watch *watch, const struct note *note);
    struct slice user; /* Valid until the watch stops. */

    /* Private. */
    struct recipient_watch *prev, *next;
    struct recipient *recipient;
    bool is_loaded;
};
/* Returns false if the cache is full. */
MUST_CHECK bool recipient_watch_start(struct recipients *recipients, struct slice user,
                                      struct recipient_watch *watch);
void recipient_watch_stop(struct recipient_watch *watch);
/* The following functions may be called once `loaded` has been. */
/* Whether the user has a subscription, and their settings allow the notification now. */
bool recipient_wants(const struct recipient_watch *watch, struct news *news);
/* Send `news` to each device that is not in active use, and append a hash of it to `devices`. */
void recipient_send_idle(const struct recipient_watch *watch, struct news *news,
                         struct buf *devices);
/* Send `news` to those devices, except the one whose id is `except`. */
void recipient_send_again(const struct recipient_watch *watch, struct news *news,
                          struct slice devices, struct slice except);

#endif /* CHATD_NOTIFY_RECIPIENT_H_ */
