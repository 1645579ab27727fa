/* chatd/db/conflicts.c -- see conflicts.h. */
#include "chatd/db/conflicts.h"

/* The longest pause doubles from 4 ms to 256 ms, so all pauses together average under 5 s. */
enum { FIRST_PAUSE_MS = 4, DOUBLINGS_MAX = 6 };

int conflicts_pause(struct conflicts *conflicts)
{
    struct task *task = conflicts->task;
    unsigned doublings = conflicts->count < DOUBLINGS_MAX ? conflicts->count : DOUBLINGS_MAX;
    task_free_since(task, conflicts->mark);
    if (++conflicts->count >= CONFLICT_ATTEMPTS_MAX) return ERR_BUSY;
    return task_sleep(task, env_random_below(task->env, (uint64_t)FIRST_PAUSE_MS << doublings));
}
