/* chatd/notify/recipient.h -- people with subscriptions, as this worker knows them: where they are
 * to be told, of what, and whether they look at a device now.
 *
 * One tail on u/<user> brings all of it, from when there are first news for them until others need
 * the room. News wait until it is known.
 * Owns:   its tails. Borrows: waiters; posts, whose worker's client and env it uses. Thread: the
 * worker's. Bounds: HEARERS_MAX, HEARER_WAITING_MAX news for each. */
#ifndef CHATD_NOTIFY_RECIPIENT_H_
#define CHATD_NOTIFY_RECIPIENT_H_

#include <uthash.h>

#include "chatd/notify/delivery.h"
#include "chatd/notify/digest_queue.h"

enum {
    HEARERS_MAX = 10000, /* Some KB each, and a tail. */
    HEARER_WAITING_MAX = 64,
};

struct hearers {
    struct posts *posts;
    struct waiters *waiters;
    struct hearer *by_user; /* Who was told longest ago is the first. */
    bool stopped;
};

/* Tell user of news, if they want that now. */
void hearer_tell(struct hearers *hearers, struct slice user, struct news *news);
/* They have read chat up to seq: their apps withdraw its notices. */
void hearer_read(struct hearers *hearers, struct slice user, struct slice chat, seq_t seq);
/* When they looked at a device last, since this worker knows them; 0: not at all. False: whether
 * they do now is not known yet. */
bool hearer_looked(struct hearers *hearers, struct slice user, int64_t *looked_ms);
void hearers_stop(struct hearers *hearers); /* Before client_destroy. Frees all. */

#endif /* CHATD_NOTIFY_RECIPIENT_H_ */
