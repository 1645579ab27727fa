/* log/env/lockstep.h -- several real envs on one thread, a turn each in a fixed order.
 *
 * Sockets and files stay real. Clocks, chance and workers do not: time passes by rounds, and jumps
 * to the next timer when no loop has anything to do; work runs between two turns. So the same
 * programs do the same in the same batches, however slow the machine is, and what they do can be
 * counted (admin/bench/count.c).
 *
 * Owns:   the timers' heaps. It lives until the process ends, and so do its envs.
 * Thread: one. Tests: count_test. */
#ifndef LOG_ENV_LOCKSTEP_H_
#define LOG_ENV_LOCKSTEP_H_

#include "log/env/env_uv.h"

struct lockstep; /* Opaque. */

struct lockstep *lockstep_create(void);
/* uv was made just now, and is never run in another way. At most 8. */
void lockstep_add(struct lockstep *lockstep, struct env_uv *uv);
/* Rounds until *done (NULL: never), or for ms. False: the time is over. */
bool lockstep_run(struct lockstep *lockstep, const bool *done, uint64_t ms);

struct lockstep_counts {
    uint64_t written_bytes; /* To files. */
    uint64_t works;         /* For another thread: all that are not brief. */
    uint64_t turns;         /* Of loops that had something to do. */
};
/* What all envs did from begin to end. A profiler may start and stop at these names. */
void lockstep_count_begin(struct lockstep *lockstep);
struct lockstep_counts lockstep_count_end(const struct lockstep *lockstep);

#endif /* LOG_ENV_LOCKSTEP_H_ */
