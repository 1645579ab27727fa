/* log/env/lockstep.h -- runs several real event loops on one thread, taking turns in a fixed order.
 *
 * Sockets and files are real, but clocks, randomness and worker threads are simulated. Time
 * advances by a fixed step per round, and jumps to the next timer when all loops are idle.
 * Submitted work runs between loop iterations. Execution and batching are therefore the same on any
 * machine, which lets admin/bench/count.c count operations exactly.
 *
 * Owns:   the timer heaps. Once an env is added, neither it nor the lockstep can be destroyed.
 * Thread: one. Tests: count_test. */
#ifndef LOG_ENV_LOCKSTEP_H_
#define LOG_ENV_LOCKSTEP_H_

#include "log/env/env_uv.h"

/* The wall clock time when lockstep_now_us is 0. It is a constant, so that stored timestamps are
 * the same in every run. */
#define LOCKSTEP_WALL_MS INT64_C(1800000000000)

struct lockstep; /* Opaque. */

struct lockstep *lockstep_create(void);
void lockstep_destroy(struct lockstep *lockstep); /* Allowed only if no env was added. */
uint64_t lockstep_now_us(const struct lockstep *lockstep);
/* Call `turn` once per round, to run code that has no env of its own. tests/lib/virtual runs whole
 * programs this way. `turn` returns whether it did any work. If it did none, it must lower *due_us
 * to its next wake-up time. */
void lockstep_set_guest(struct lockstep *lockstep, bool (*turn)(uint64_t *due_us));
/* Add a newly created env, which must never be run in any other way. At most 8 envs can be
 * added. */
void lockstep_add(struct lockstep *lockstep, struct env_uv *uv);
/* Run until *done is set, or return false after `ms` milliseconds. `done` may be NULL. */
bool lockstep_run(struct lockstep *lockstep, const bool *done, uint64_t ms);

struct lockstep_counts {
    uint64_t written_bytes; /* Bytes written to files. */
    uint64_t works;         /* Work items that would normally run on another thread. */
    uint64_t turns;         /* Loop iterations that were not idle. */
};
/* Count the activity of all envs between these two calls. A profiler can use the two function names
 * as its start and stop triggers. */
void lockstep_count_begin(struct lockstep *lockstep);
struct lockstep_counts lockstep_count_end(const struct lockstep *lockstep);

#endif /* LOG_ENV_LOCKSTEP_H_ */
