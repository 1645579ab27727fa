/* chatd/notify/recipient.h -- what this worker knows of a user with subscriptions: their devices,
 * their preferences, and whether they are active now.
 *
 * One tail on the user's stream provides all of it, from their first notification until the cache
 * evicts them. Messages wait until it is loaded.
 * Borrows: deliveries, with its worker, and the digest queue. Thread: the worker's.
 * Bounds: RECIPIENTS_MAX users, and RECIPIENT_WAITING_MAX waiting messages for each. */
#ifndef CHATD_NOTIFY_RECIPIENT_H_
#define CHATD_NOTIFY_RECIPIENT_H_

#include <uthash.h>

#include "chatd/notify/delivery.h"
#include "chatd/notify/digest_queue.h"

enum {
    RECIPIENTS_MAX = 10000, /* A few KB and a tail each. */
    RECIPIENT_WAITING_MAX = 64,
};

struct recipients {
    struct deliveries *deliveries;
    struct digest_queue *digests;
    struct recipient *by_user; /* The least recently used is first. */
    bool stopped;
};

/* Notify user of news, if they want that now. */
void recipient_notify(struct recipients *recipients, struct slice user, struct news *news);
/* Begin to load the user, if that has not happened yet. */
void recipient_load(struct recipients *recipients, struct slice user);
/* Send news to the one device of a saved notification, if that still has a subscription. False: the
 * user is not loaded yet. */
bool recipient_resend(struct recipients *recipients, const struct retry *retry, struct news *news);
/* The user has read chat up to seq, so their apps withdraw its notifications. */
void recipient_read(struct recipients *recipients, struct slice user, struct slice chat, seq_t seq);
/* When the user was last active since this worker began to watch them, or 0. False: it is not known
 * yet whether they are active now. */
bool recipient_last_active(struct recipients *recipients, struct slice user, int64_t *active_ms);
void recipients_stop(struct recipients *recipients); /* Before client_destroy. Frees everything. */

#endif /* CHATD_NOTIFY_RECIPIENT_H_ */
