/* chatd/live/queue.h -- requests with large answers: one connection has them one after the other.
 *
 * The next one begins when one was answered, or QUEUE_TURN_MS after it began: a chat without a
 * leader does not keep requests for other chats waiting. None begins while the connection is
 * blocked, or while the user's budget is overdrawn. Thread: the worker's. */
#ifndef CHATD_LIVE_QUEUE_H_
#define CHATD_LIVE_QUEUE_H_

#include "chatd/limits/budget.h"
#include "log/env/env.h"

struct session;

enum { QUEUE_TURN_MS = 1000 }; /* Far longer than a read takes where there is a leader. */

/* Embedded in the request. One of the two runs, once for each wait. */
struct queued {
    void (*begin)(struct queued *queued);
    void (*drop)(struct queued *queued); /* The connection closed first: free the request. */
    struct queued *next;                 /* Private. */
};

/* A session's. Only queue.c writes it. */
struct queue {
    struct queued *first, **end; /* Not begun yet. */
    struct env_timer timer;      /* For the next one to begin. */
    struct budget_waiter turn;
    bool busy; /* One began and was not answered, since less than QUEUE_TURN_MS. */
};

void queue_open(struct session *session);
void queue_resume(struct session *session); /* The connection is no longer blocked. */
void queue_close(struct session *session);

/* Wait behind the others. begin may run before this returns. */
void queue_add(struct session *session, struct queued *queued);
/* The connection became blocked before the answer: begin once more, before the others. */
void queue_again(struct session *session, struct queued *queued);
/* One was answered: the next one begins in a later turn of the loop. */
void queue_next(struct session *session);

#endif /* CHATD_LIVE_QUEUE_H_ */
