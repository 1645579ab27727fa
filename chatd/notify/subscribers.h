/* chatd/notify/subscribers.h -- who wants to be told while they are away, as this worker knows it:
 * those of the list in PUSH_STREAM.
 *
 * Owns:   its tail. Borrows: env and client. Thread: the worker's.
 * Bounds: 48 bytes for each person with a subscription. */
#ifndef CHATD_NOTIFY_SUBSCRIBERS_H_
#define CHATD_NOTIFY_SUBSCRIBERS_H_

#include "chatd/notify/webpush.h"
#include "raft/client/client.h"
#include "raft/program/table.h"

struct takers {
    struct env *env;
    struct client *client;
    struct client_tail *tail;
    struct env_timer retry;
    struct table users;   /* Their hashes. */
    uint64_t news;        /* Raised when there is another one. */
    struct table counted; /* Those of them whose unread chats are counted. */
    struct vapid *vapid;  /* NULL: nobody asked for it yet. */
};

void takers_open(struct takers *takers, struct env *env, struct client *client);
void takers_stop(struct takers *takers); /* Before client_destroy. */
void takers_close(struct takers *takers);
/* Of two people with one hash both are said to be: what is asked next tells. */
bool takers_have(const struct takers *takers, struct slice user);
bool takers_count_unread(const struct takers *takers, struct slice user);

#endif /* CHATD_NOTIFY_SUBSCRIBERS_H_ */
