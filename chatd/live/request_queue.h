/* chatd/live/request_queue.h -- a connection's queue of requests that have not started yet.
 *
 * Requests wait, in order, until `hello` has been answered, and whenever the user's budget is
 * overdrawn. The connections of one user take turns.
 * Thread: the worker's. Bounds: before `hello` is answered, exceeding REQUEST_QUEUE_HELLO_BYTES_MAX
 * closes the connection. Afterward, reading pauses at REQUEST_QUEUE_PAUSE_BYTES. */
#ifndef CHATD_LIVE_REQUEST_QUEUE_H_
#define CHATD_LIVE_REQUEST_QUEUE_H_

#include "chatd/limits/budget.h"

struct session;

enum {
    REQUEST_QUEUE_HELLO_BYTES_MAX = 1024 * 1024, /* 32 messages of the largest size. */
    REQUEST_QUEUE_PAUSE_BYTES = 16 * 1024,
};

/* Per-session state. Only request_queue.c writes it. */
struct request_queue {
    struct request_queue_line *lines;
    size_t bytes;
    bool paused;
    struct budget_waiter turn;
};

/* Run the request in `line` now, or queue a copy of it. */
void request_queue_add(struct session *session, struct slice line);
void request_queue_resume(struct session *session); /* Call once `hello` has been answered. */
void request_queue_close(struct session *session);  /* Drops the queued requests. */

#endif /* CHATD_LIVE_REQUEST_QUEUE_H_ */
