/* chatd/timers/fire.h -- fires one user's due timers, and clears their status if it has expired.
 *
 * A timer is first marked TIMER_FIRING, so that the user can no longer change it. Its message is
 * then posted with an idempotency key, and the timer is removed. This is safe even if several
 * front-ends fire the same timer, or one crashes at any step.
 * Thread: the worker's. Errors: those of chatd/db/db.h. Tests: timers_test. */
#ifndef CHATD_TIMERS_FIRE_H_
#define CHATD_TIMERS_FIRE_H_

#include "chatd/worker.h"

#define TIMER_NEVER INT64_MAX

struct timers_round {
    int64_t now_ms;
    int64_t retry_ms; /* The delay before a timer that fails temporarily is tried again. */
    int64_t next_ms;  /* Set to the time at which to call timers_fire again, or to TIMER_NEVER. */
    bool stalled;     /* Set if a timer failed temporarily. */
};

/* Fire the user's timers that are due at round->now_ms. */
MUST_CHECK int timers_fire(struct task *task, struct worker *worker, struct slice user,
                           struct timers_round *round);

#endif /* CHATD_TIMERS_FIRE_H_ */
