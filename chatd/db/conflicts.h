/* chatd/db/conflicts.h -- retries a conditional write that has lost against a concurrent one.
 *
 * This is only for conflicts, where nothing was written. After ERR_UNKNOWN, the caller must decide
 * whether its write is safe to repeat.
 *
 * Thread: the loop's. Tests: db_test, reference_test. */
#ifndef CHATD_DB_CONFLICTS_H_
#define CHATD_DB_CONFLICTS_H_

#include "chatd/task/task.h"

/* Each conflict means that another write has succeeded, so this many simultaneous requests all
 * succeed, however slow the disks are. */
enum { CONFLICT_ATTEMPTS_MAX = 40 };

/* The fields are private. */
struct conflicts {
    struct task *task;
    const struct task_block *mark;
    unsigned count;
};

static inline struct conflicts conflicts_begin(struct task *task)
{
    return (struct conflicts){task, task_mark(task), 0};
}
/* Keep the task memory that has been allocated so far, because the next attempt needs it. */
static inline void conflicts_keep_memory(struct conflicts *conflicts)
{
    conflicts->mark = task_mark(conflicts->task);
}
/* Call this after each conflict. It frees the task's memory from since conflicts_begin, and pauses
 * for a random time. Returns 0 to try again, ERR_BUSY after too many attempts, or ERR_CANCELED. */
MUST_CHECK int conflicts_pause(struct conflicts *conflicts);

/* Evaluate the expression `attempt` until its value is not ERR_REJECTED, and yield that value or an
 * error of conflicts_pause. An attempt must not use the task memory of an earlier one. */
#define RETRY_CONFLICTS(task, attempt)                             \
    ({                                                             \
        struct conflicts conflicts_ = conflicts_begin(task);       \
        int err_;                                                  \
        while ((err_ = (attempt)) == ERR_REJECTED)                 \
            if ((err_ = conflicts_pause(&conflicts_)) != 0) break; \
        err_;                                                      \
    })

#endif /* CHATD_DB_CONFLICTS_H_ */
