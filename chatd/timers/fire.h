/* chatd/timers/fire.h -- fires one user's due timers, and clears their status if it has expired.
 *
 * A timer is first marked TIMER_FIRING, so that the user can no longer change it. Its message is
 * then posted with an idempotency key, and the timer is removed. This is safe even if several
 * front-ends fire the same timer, or one crashes at any step. A series is not removed, but moves to
 * its first occurrence after the current time, so it fires only once for all that it has missed.
 * Thread: the worker's. Errors: those of chatd/db/db.h. Tests: timers_test, repeating_test. */
#ifndef CHATD_TIMERS_FIRE_H_
#define CHATD_TIMERS_FIRE_H_

#include "chatd/worker.h"

#define TIMER_NEVER INT64_MAX

/* When the clock goes back by more than this, series are rescheduled. A smaller error cannot have
 * skipped an occurrence, because they are a day apart. */
enum { CLOCK_SETBACK_MS = 24 * 3600 * 1000 };

struct timers_round {
    int64_t now_ms;
    /* Whether now_ms is still following a jump of the clocks. A series waits for that to end,
     * because it would otherwise fire at each step. */
    bool catching_up;
    int64_t retry_ms; /* The delay before a timer that fails temporarily is tried again. */
    int64_t next_ms;  /* Set to the time at which to call timers_fire again, or to TIMER_NEVER. */
    bool stalled;     /* Set if a timer failed temporarily. */
    bool has_series;  /* Set if timers_fire must also be called after the clock is set back. */
};

/* Fire the user's timers that are due at round->now_ms. */
MUST_CHECK int timers_fire(struct task *task, struct worker *worker, struct slice user,
                           struct timers_round *round);

#endif /* CHATD_TIMERS_FIRE_H_ */
