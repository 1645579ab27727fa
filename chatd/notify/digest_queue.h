/* chatd/notify/digest_queue.h -- the users for whom a summary by mail may become due: a list in the
 * cluster, which every front-end follows with an alarm for each of them.
 *
 * The list only says whom to look at; digest_due.h says what follows. So it does no harm that
 * several front-ends look, or that one looks too early. Owns:   its tail. Borrows: the worker.
 * Thread: the worker's. Bounds: 250 bytes for each user who wants mail and has something unread.
 * Format: attributes <user> of WAITERS_STREAM: when they were listed, decimal milliseconds. */
#ifndef CHATD_NOTIFY_DIGEST_QUEUE_H_
#define CHATD_NOTIFY_DIGEST_QUEUE_H_

#include <uthash.h>

#include "chatd/notify/news.h"
#include "log/env/env.h"

struct worker;

struct waiters_calls {
    /* Somebody is new in the list; listed_ms: since when. Their alarm is not set. */
    void (*listed)(void *arg, struct slice user, int64_t listed_ms);
    void (*rang)(void *arg); /* waiters_next has somebody. */
};

/* Private. */
struct waiters {
    struct env *env;
    struct client *client;
    const struct waiters_calls *calls;
    void *arg;
    struct client_tail *tail;
    struct env_timer retry;
    struct waiter *by_user;
    struct waiter *rung; /* A queue. */
};

void waiters_open(struct waiters *waiters, struct worker *worker, const struct waiters_calls *calls,
                  void *arg);
void waiters_stop(struct waiters *waiters); /* Before client_destroy. Frees all. */

/* Whether user is in the list, as far as that is known here. */
bool waiters_have(const struct waiters *waiters, struct slice user);
/* List user, or list them anew. batch waits until that is written. */
void waiters_add(struct waiters *waiters, struct slice user, struct batch *batch);
/* Take user out, unless they were listed anew since version. */
void waiters_drop(struct waiters *waiters, struct slice user, uint64_t version);

/* Their alarm rings at that time since 1970, if they are in the list then. */
void waiters_alarm(struct waiters *waiters, struct slice user, int64_t at_ms);
/* The next one whose alarm rang, with an end mark, and the version of their entry. False: none. */
bool waiters_next(struct waiters *waiters, char user[ID_BYTES_MAX + 1], uint64_t *version);

#endif /* CHATD_NOTIFY_DIGEST_QUEUE_H_ */
