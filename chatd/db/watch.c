/* chatd/db/watch.c -- see watch.h. */
#include "chatd/db/watch.h"

enum { RETRY_MS = 1000 };

static void open_tail(struct env_timer *timer)
{
    struct db_watch *watch = CONTAINER_OF(timer, struct db_watch, retry);
    watch->tail =
        client_tail_open(watch->client, watch->stream, TAIL_ALL, (struct tail_position){0},
                         watch->sessions, watch->handlers, watch);
}

void db_watch_start(struct db_watch *watch)
{
    env_timer_init(&watch->retry, open_tail);
    open_tail(&watch->retry);
}

void db_watch_retry(void *arg, int err)
{
    struct db_watch *watch = arg;
    (void)err;
    db_watch_stop(watch);
    env_timer_start(watch->env, &watch->retry, RETRY_MS);
}

void db_watch_stop(struct db_watch *watch)
{
    env_timer_stop(watch->env, &watch->retry);
    if (watch->tail != NULL) client_tail_close(watch->tail);
    watch->tail = NULL;
}
