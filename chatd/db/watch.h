/* chatd/db/watch.h -- a subscription to all changes of a stream. After an error, the subscription
 * restarts from the beginning.
 *
 * Owns: the subscription. Thread: the loop's. */
#ifndef CHATD_DB_WATCH_H_
#define CHATD_DB_WATCH_H_

#include "raft/client/client.h"

/* The owner embeds this struct and sets the public fields. All pointers must stay valid until
 * db_watch_stop. */
struct db_watch {
    struct env *env;
    struct client *client;
    struct slice stream;
    /* Each handler receives the watch as its argument. `ended` must be db_watch_retry, or call
     * it. */
    const struct tail_handlers *handlers;
    bool sessions; /* Also report the stream's sessions. */

    struct client_tail *tail; /* Fields from here on are private. */
    struct env_timer retry;
};

void db_watch_start(struct db_watch *watch);
/* Restart the subscription from the beginning, after a one-second delay. */
void db_watch_retry(void *watch, int err);
void db_watch_stop(struct db_watch *watch); /* Call it before client_destroy. */

#endif /* CHATD_DB_WATCH_H_ */
