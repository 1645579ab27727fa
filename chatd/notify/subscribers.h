/* chatd/notify/subscribers.h -- this worker's copy of PUSH_STREAM: which users have asked for
 * notifications.
 *
 * Thread: the worker's. Bounds: 48 bytes for each user with a subscription. */
#ifndef CHATD_NOTIFY_SUBSCRIBERS_H_
#define CHATD_NOTIFY_SUBSCRIBERS_H_

#include "chatd/db/outbox/intent.h"
#include "chatd/db/watch.h"
#include "chatd/notify/webpush.h"
#include "raft/program/table.h"

extern const struct intent_kind SUBSCRIBER_INTENT;

struct subscribers {
    struct db_watch watch;
    bool loaded;          /* The initial load has finished. */
    struct table users;   /* Hashes of the subscribers' ids. */
    uint64_t additions;   /* Counts insertions into `users`. */
    struct table counted; /* Subscribers whose unread chats are counted. */
    struct vapid *vapid;  /* The cluster's key pair; NULL until a client first requests it. */
};

void subscribers_open(struct subscribers *all, struct env *env, struct client *client);
void subscribers_stop(struct subscribers *all); /* Call before client_destroy. */
void subscribers_close(struct subscribers *all);
/* Whether the user is in `users` (subscribers_have) or in `counted` (subscribers_count_unread). A
 * hash collision gives a false positive, which only causes the user to be loaded needlessly. */
bool subscribers_have(const struct subscribers *all, struct slice user);
bool subscribers_count_unread(const struct subscribers *all, struct slice user);

/* Return the intent that lists a stream's user as a subscriber. With `count_unread`, it also
 * enables counting of their unread chats. */
struct intent subscriber_intent(bool count_unread);

#endif /* CHATD_NOTIFY_SUBSCRIBERS_H_ */
