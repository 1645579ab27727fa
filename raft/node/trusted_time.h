/* raft/node/trusted_time.h -- a time that follows the wall clock, but never jumps ahead with it.
 *
 * All age-based deletion uses this time. At startup, a clock that is set too far ahead looks just
 * like a long downtime, so the trusted time catches up slowly in both cases. For the first
 * TRUSTED_SLOW_PHASE_MS, it runs at twice the speed of real time. This gives an operator time to
 * notice the warning about the gap. After that, it advances one day per hour.
 *
 * Thread: any; the caller owns the state. Tests: trusted_time_test, grid_keep_test. */
#ifndef RAFT_NODE_TRUSTED_TIME_H_
#define RAFT_NODE_TRUSTED_TIME_H_

#include <stdint.h>

enum {
    /* How long the slow phase of catching up lasts. Three days cover a long weekend. */
    TRUSTED_SLOW_PHASE_MS = 3 * 24 * 3600 * 1000,
    TRUSTED_PAUSE_MS = 24 * 3600 * 1000,
};

/* In a zeroed struct, `ms` stays 0 for TRUSTED_PAUSE_MS, so nothing expires. After that pause, `ms`
 * jumps to the wall time. */
struct trusted_time {
    int64_t ms;         /* Unix time; never decreases. */
    uint64_t behind_ms; /* How long `ms` has been behind the wall clock, excluding downtime. */
};

/* Advance the trusted time toward clocks_ms, the wall time. passed_ms is the independently measured
 * time since the last call. */
static inline void trusted_time_advance(struct trusted_time *time, int64_t clocks_ms,
                                        uint64_t passed_ms)
{
    int64_t pace = time->behind_ms < TRUSTED_SLOW_PHASE_MS ? 2 : 24;
    int64_t limit_ms = time->ms + pace * (int64_t)passed_ms;
    time->behind_ms += passed_ms;
    if (time->ms == 0 && time->behind_ms < TRUSTED_PAUSE_MS) return;
    if (time->ms != 0 && clocks_ms > limit_ms)
        time->ms = limit_ms;
    else
        *time = (struct trusted_time){.ms = clocks_ms > time->ms ? clocks_ms : time->ms};
}

#endif /* RAFT_NODE_TRUSTED_TIME_H_ */
