/* log/env/lockstep.h -- several real envs on one thread, a turn each in a fixed order.
 *
 * Sockets and files stay real. Clocks, chance and workers do not: time passes by rounds, and jumps
 * to the next timer when no loop has anything to do; work runs between two turns. So the same
 * programs do the same in the same batches, however slow the machine is, and what they do can be
 * counted (admin/bench/count.c).
 *
 * Owns:   the timers' heaps. Once it has envs, both live until the process ends.
 * Thread: one. Tests: count_test. */
#ifndef LOG_ENV_LOCKSTEP_H_
#define LOG_ENV_LOCKSTEP_H_

#include "log/env/env_uv.h"

/* The wall clock when lockstep_now_us is 0. It is fixed because timestamps are stored. */
#define LOCKSTEP_WALL_MS INT64_C(1800000000000)

struct lockstep; /* Opaque. */

struct lockstep *lockstep_create(void);
void lockstep_destroy(struct lockstep *lockstep); /* It must have no envs. */
uint64_t lockstep_now_us(const struct lockstep *lockstep);
/* Give code that is not an env a turn in each round, as tests/lib/virtual does for whole programs.
 * turn returns whether it had work. If not, it lowers *due_us to the time when it will. */
void lockstep_set_guest(struct lockstep *lockstep, bool (*turn)(uint64_t *due_us));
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
