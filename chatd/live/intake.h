/* chatd/live/intake.h -- the requests of a connection that have not been started yet.
 *
 * Requests wait, in order, until hello is answered and while the user's budget is overdrawn. The
 * connections of one user take turns.
 * Thread: the worker's.
 * Bounds: INTAKE_HELLO_BYTES_MAX before hello is answered, then the connection is closed;
 *         INTAKE_PAUSE_BYTES after that, then its socket is not read. */
#ifndef CHATD_LIVE_INTAKE_H_
#define CHATD_LIVE_INTAKE_H_

#include "chatd/limits/budget.h"

struct session;

enum {
    INTAKE_HELLO_BYTES_MAX = 1024 * 1024, /* 32 messages of the largest size. */
    INTAKE_PAUSE_BYTES = 16 * 1024,
};

/* A session's. Only intake.c writes it. */
struct intake {
    struct intake_line *lines;
    size_t bytes;
    bool paused;
    struct budget_waiter turn;
};

/* Run the request in line (copied if it has to wait), now or later. */
void intake_add(struct session *session, struct slice line);
void intake_resume(struct session *session); /* hello was answered. */
void intake_close(struct session *session);  /* Drops the requests that wait. */

#endif /* CHATD_LIVE_INTAKE_H_ */
