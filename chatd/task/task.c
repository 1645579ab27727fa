/* chatd/task/task.c -- running tasks on a bounded pool of stacks; see task.h.
 *
 *     created --task_start--> queued --a stack is free--> running <--> waiting
 *                                                            `--run returns--> destroyed
 *
 * A stack outlives its task: its coroutine is a loop that runs one task after another. */
#include "chatd/task/task.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/task/coroutine.h"

enum {
    /* Idle stacks kept for reuse, enough for normal load. Any more are unmapped. */
    SPARE_STACKS_MAX = 32,
    RETRY_MS = 100, /* The retry delay after a stack could not be allocated. */
};

struct task_stack {
    struct coroutine *coroutine;
    struct task *task; /* NULL once the task has ended. */
    struct task_stack *next;
};

/* ---- stacks ---- */

static void stack_main(void *arg)
{
    struct task_stack *stack = arg;
    for (;;) {
        struct task *task = stack->task;
        task->run(task, task->arg);
        CHECK(task->wakeups == 0); /* A task must wait for every operation that it starts. */
        task_free_since(task, NULL);
        stack->task = NULL;
        coroutine_leave(stack->coroutine);
    }
}

static struct task_stack *stack_take(struct scheduler *scheduler)
{
    struct task_stack *stack = scheduler->spare;
    if (stack != NULL) {
        scheduler->spare = stack->next;
        scheduler->spare_count--;
        return stack;
    }
    stack = mem_zero(sizeof(*stack));
    stack->coroutine = coroutine_create(stack_main, stack, COROUTINE_STACK_BYTES);
    if (stack->coroutine != NULL) return stack;
    free(stack);
    return NULL;
}

static void trim_spare_stacks(struct scheduler *scheduler, unsigned keep_count)
{
    for (; scheduler->spare_count > keep_count; scheduler->spare_count--) {
        struct task_stack *stack = scheduler->spare;
        scheduler->spare = stack->next;
        coroutine_destroy(stack->coroutine);
        free(stack);
    }
}

/* ---- running ---- */

static void *switch_payer(struct scheduler *scheduler, void *payer)
{
    if (scheduler->meter == NULL) return NULL;
    void *before = scheduler->meter->payer;
    scheduler->meter->payer = payer;
    return before;
}

/* Run the task until it waits or ends. Returns whether it has ended. */
static bool resume(struct task *task)
{
    struct scheduler *scheduler = task->scheduler;
    struct task_stack *stack = task->stack;
    void *payer = switch_payer(scheduler, task->payer);
    coroutine_enter(stack->coroutine);
    task->payer = switch_payer(scheduler, payer);
    if (stack->task != NULL) return false;
    free(task);
    scheduler->running_count--;
    scheduler->spare_count++;
    LL_PREPEND(scheduler->spare, stack);
    trim_spare_stacks(scheduler, SPARE_STACKS_MAX);
    return true;
}

static void start_queued(struct scheduler *scheduler);

static void retry(struct env_timer *timer)
{
    start_queued(CONTAINER_OF(timer, struct scheduler, retry));
}

static void start_queued(struct scheduler *scheduler)
{
    struct task *task;
    while ((task = scheduler->queued) != NULL &&
           (task->nested || scheduler->running_count < scheduler->stacks_max)) {
        task->stack = stack_take(scheduler);
        if (task->stack == NULL) {
            if (env_timer_started(&scheduler->retry)) return;
            env_timer_init(&scheduler->retry, retry);
            env_timer_start(scheduler->env, &scheduler->retry, RETRY_MS);
            return;
        }
        DL_DELETE(scheduler->queued, task);
        task->stack->task = task;
        scheduler->running_count++;
        (void)resume(task);
    }
}

struct task *task_create(struct scheduler *scheduler)
{
    struct client_meter *meter = scheduler->meter;
    struct task *task = mem_alloc(sizeof(*task));
    *task = (struct task){.scheduler = scheduler,
                          .env = scheduler->env,
                          .client = scheduler->client,
                          .payer = meter != NULL ? meter->payer : NULL};
    if (task->payer != NULL) {
        meter->retain(task->payer);
        task_defer(task, meter->release, task->payer);
    }
    return task;
}

void task_start(struct task *task, void (*run)(struct task *task, void *arg), void *arg)
{
    struct scheduler *scheduler = task->scheduler;
    CHECK(scheduler->stacks_max > 0);
    task->run = run;
    task->arg = arg;
    if (task->nested)
        DL_PREPEND(scheduler->queued, task);
    else
        DL_APPEND(scheduler->queued, task);
    start_queued(scheduler);
}

void task_destroy(struct task *task)
{
    CHECK(task->run == NULL);
    task_free_since(task, NULL);
    free(task);
}

/* ---- waiting ---- */

void task_wake(void *arg, int err)
{
    struct task *task = arg;
    struct scheduler *scheduler = task->scheduler;
    if (task->err == 0) task->err = err;
    if (++task->wakeups != task->awaited) return;
    task->awaited = 0;
    if (resume(task)) start_queued(scheduler);
}

int task_wait_all(struct task *task, unsigned count)
{
    if (task->stack == NULL) {
        CHECK(task->scheduler->run_loop != NULL);
        while (task->wakeups < count)
            task->scheduler->run_loop(task->scheduler->run_loop_arg);
    } else if (task->wakeups < count) {
        task->awaited = count;
        coroutine_leave(task->stack->coroutine);
    }
    int err = task->err;
    task->wakeups -= count;
    task->err = 0;
    return err;
}

struct alarm {
    struct env_timer timer;
    struct task *task;
};

static void alarm_fired(struct env_timer *timer)
{
    struct task *task = CONTAINER_OF(timer, struct alarm, timer)->task;
    DL_DELETE(task->scheduler->sleeping, task);
    task_wake(task, 0);
}

int task_sleep(struct task *task, uint64_t delay_ms)
{
    struct alarm alarm = {.task = task};
    if (task->scheduler->stopped) return ERR_CANCELED;
    env_timer_init(&alarm.timer, alarm_fired);
    env_timer_start(task->env, &alarm.timer, delay_ms);
    DL_APPEND(task->scheduler->sleeping, task);
    int err = task_wait(task);
    env_timer_stop(task->env, &alarm.timer);
    return err;
}

struct offload {
    struct env_work request;
    struct task *task;
    void (*work)(void *arg);
    void *arg;
};

static void offload_work(struct env_work *request)
{
    struct offload *offload = CONTAINER_OF(request, struct offload, request);
    offload->work(offload->arg);
}

static void offload_done(struct env_work *request)
{
    task_wake(CONTAINER_OF(request, struct offload, request)->task, 0);
}

void task_offload(struct task *task, struct env_lane *lane, enum env_class class,
                  void (*work)(void *arg), void *arg)
{
    struct offload offload = {
        {.work = offload_work, .done = offload_done, .class = class}, task, work, arg};
    env_work_submit(task->env, lane, &offload.request);
    (void)task_wait(task);
}

/* ---- stopping ---- */

void scheduler_stop(struct scheduler *scheduler)
{
    struct task *task;
    scheduler->stopped = true;
    while ((task = scheduler->sleeping) != NULL) {
        DL_DELETE(scheduler->sleeping, task);
        task_wake(task, ERR_CANCELED);
    }
}

bool scheduler_is_crowded(const struct scheduler *scheduler)
{
    return scheduler->running_count > scheduler->stacks_max / 2;
}

void scheduler_close(struct scheduler *scheduler)
{
    CHECK(scheduler->running_count == 0);
    CHECK(scheduler->queued == NULL);
    if (env_timer_started(&scheduler->retry)) env_timer_stop(scheduler->env, &scheduler->retry);
    trim_spare_stacks(scheduler, 0);
}
