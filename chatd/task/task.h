/* chatd/task/task.h -- tasks, which let asynchronous work be written as straight-line code.
 *
 * A task runs on a coroutine. While it waits for the log store, a timer or another server, the
 * event loop keeps running. All of the task's memory is freed when its function returns.
 *
 * A function may wait only if it takes a `struct task *` or a `struct rpc *`. After such a call,
 * sessions, subscriptions and cached chat state may have been freed, so look them up again. Memory
 * allocated from the task stays valid.
 *
 * Thread: the loop's. Tests: task_test.
 * Bounds: `stacks_max` tasks run at a time, and the others are queued. Callers must limit the
 * number of tasks that they start; see chatd/rpc/rpc.h. */
#ifndef CHATD_TASK_TASK_H_
#define CHATD_TASK_TASK_H_

#include "log/base/codec.h"
#include "log/env/env.h"
#include "raft/client/meter.h"

/* Runs the tasks of one event loop. The owner sets the public fields, and zeroes the rest. */
struct scheduler {
    struct env *env;
    struct client *client;
    /* Optional. A task's work is charged to the budget (meter->payer) that was current when the
     * task was created. */
    struct client_meter *meter;
    unsigned stacks_max;
    /* An optional callback that runs one event loop iteration. It lets CLI commands and tests make
     * blocking calls on the main thread. They create a task, but never start it. Whenever that task
     * has to wait, it calls `run_loop` repeatedly. */
    void (*run_loop)(void *arg);
    void *run_loop_arg;
    bool stopped; /* Read-only: see scheduler_stop. */

    struct task *queued, *sleeping; /* The fields from here on are private. */
    struct task_stack *spare;
    unsigned running_count, spare_count;
    struct env_timer retry;
};

/* Make task_sleep and the functions of chatd/db/db.h return ERR_CANCELED from now on, so that all
 * tasks finish. Call this just before client_destroy. */
void scheduler_stop(struct scheduler *scheduler);
/* Whether half of the stacks are in use, so that no task should wait if it does not have to. */
bool scheduler_is_crowded(const struct scheduler *scheduler);
/* Free the spare stacks. All tasks must have ended. */
void scheduler_close(struct scheduler *scheduler);

/* The client's request that a task works for. chatd/db/db.h applies it to the task's writes. */
struct task_request {
    int64_t expires_ms; /* The deadline in cluster time, or 0 for none. */
    struct slice id;    /* A hash of the caller and the request's id, or empty. */
    bool in_doubt;      /* A write has ended with an unknown outcome. */
};

struct task {
    struct scheduler *scheduler;
    struct env *env;       /* Copied from the scheduler. */
    struct client *client; /* Copied from the scheduler. */
    /* Set this before task_start if another task will wait for this one. A nested task is exempt
     * from `stacks_max`, because it would deadlock if the waiting tasks held all the stacks. */
    bool nested;
    uint32_t deadline_ms; /* The timeout of each log store request, or 0 for the default. */
    struct task_request request;
    struct audit_actor *actor; /* Optional: who the audit log names (chatd/db/audit.h). */

    void (*run)(struct task *task, void *arg); /* The fields from here on are private. */
    void *arg;
    struct task_stack *stack;
    struct task_block *blocks;
    struct task *prev, *next;
    void *payer;
    unsigned wakeups, awaited;
    int err;
};

/* Create a task. The caller copies any inputs into the task's memory, and then calls task_start or
 * task_destroy. */
struct task *task_create(struct scheduler *scheduler);
/* Call run(task, arg) on a coroutine. It usually starts before this function returns. The task is
 * destroyed when `run` returns. */
void task_start(struct task *task, void (*run)(struct task *task, void *arg), void *arg);
void task_destroy(struct task *task); /* Free a task that was never started. */

/* ---- waiting ---- */

/* Tell a task that an operation has finished. This can be passed as a completion callback:
 *
 *     directory_update(task->client, stream, task_wake, task);
 *     int err = task_wait(task);
 *
 * Calling task_wake before task_wait is allowed. If the task is already waiting, it resumes inside
 * this call, and may have been freed by the time the call returns. */
void task_wake(void *task, int err);
/* Wait for `count` calls of task_wake, and return the first error that they reported, or 0. */
int task_wait_all(struct task *task, unsigned count);
static inline int task_wait(struct task *task)
{
    return task_wait_all(task, 1);
}

/* Wait for `delay_ms`. Returns ERR_CANCELED if the scheduler stops or has already stopped. */
MUST_CHECK int task_sleep(struct task *task, uint64_t delay_ms);
/* Call work(arg) on another thread, and wait for it. `lane` selects a dedicated thread. If it is
 * NULL, any pool thread for `class` does the work. */
void task_offload(struct task *task, struct env_lane *lane, enum env_class class,
                  void (*work)(void *arg), void *arg);

/* ---- task memory: freed with the task, newest first. These functions never wait. ---- */

/* Allocate zeroed memory. The optional `cleanup` is called just before the memory is freed. */
void *task_alloc_with(struct task *task, size_t bytes, void (*cleanup)(void *data));
static inline void *task_alloc(struct task *task, size_t bytes)
{
    return task_alloc_with(task, bytes, NULL);
}
/* Copy or format text into the task's memory. The result's data is NUL-terminated. */
struct slice task_copy(struct task *task, struct slice bytes);
struct slice task_format(struct task *task, const char *format, ...) PRINTF_LIKE(2, 3);
struct buf *task_buf(struct task *task);
/* Like task_buf, but the contents are zeroed before they are freed. */
struct buf *task_secret_buf(struct task *task);
/* Call run(arg) when the task's memory is freed. `run` must not wait. */
void task_defer(struct task *task, void (*run)(void *arg), void *arg);

/* To keep a long loop from accumulating memory, call task_mark before the loop and task_free_since
 * in each iteration. */
static inline const struct task_block *task_mark(const struct task *task)
{
    return task->blocks;
}
void task_free_since(struct task *task, const struct task_block *mark);

#endif /* CHATD_TASK_TASK_H_ */
