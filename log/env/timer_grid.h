/* log/env/timer_grid.h -- timers that share their wake-ups.
 *
 * Waking a thread costs more than most periodic work does. Timers whose exact moment does not
 * matter therefore fire together, at multiples of a round number of milliseconds. */
#ifndef LOG_ENV_TIMER_GRID_H_
#define LOG_ENV_TIMER_GRID_H_

#include "log/env/env.h"

/* Start a timer for now + `delay_ms`, rounded down to a multiple of `grid_ms`. `delay_ms` must be
 * at least `grid_ms`. */
static inline void env_timer_start_aligned(struct env *env, struct env_timer *timer,
                                           uint64_t delay_ms, uint64_t grid_ms)
{
    uint64_t delay_us = delay_ms * 1000;
    env_timer_start_us(env, timer, delay_us - (env_now_us(env) + delay_us) % (grid_ms * 1000));
}

#endif /* LOG_ENV_TIMER_GRID_H_ */
