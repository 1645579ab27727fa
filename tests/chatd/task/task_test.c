/* tests/chatd/task/task_test.c -- tasks wait and continue, share a bounded pool of stacks, and free
 * what they allocated. */
#include "chatd/task/task.h"

#include <criterion/criterion.h>

#include "log/env/env_uv.h"

static struct env_uv *uv;
static struct scheduler scheduler;
static char trace[64]; /* Records the order of events, with one letter per event. */

static void set_up(void)
{
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    scheduler = (struct scheduler){.env = env_uv_env(uv), .stacks_max = 2};
}

static void tear_down(void)
{
    scheduler_close(&scheduler);
    env_uv_destroy(uv);
}
TestSuite(task, .init = set_up, .fini = tear_down, .timeout = 30);

static void note(void *letter)
{
    trace[strlen(trace)] = *(const char *)letter;
}

static struct task *start(void (*run)(struct task *, void *), char *arg, bool nested)
{
    struct task *task = task_create(&scheduler);
    task->nested = nested;
    task_start(task, run, arg);
    return task;
}

/* Append the first of `letters` to `trace`, wait to be woken, then append the second. */
static void two_steps(struct task *task, void *letters)
{
    note(letters);
    (void)task_wait(task);
    note((char *)letters + 1);
}

Test(task, tasks_beyond_the_limit_start_in_order_as_others_end)
{
    struct task *a = start(two_steps, "aA", false), *b = start(two_steps, "bB", false);
    struct task *c = start(two_steps, "cC", false), *d = start(two_steps, "dD", false);
    cr_expect_str_eq(trace, "ab");
    struct task *order[] = {b, c, a, d};
    for (size_t i = 0; i < ARRAY_COUNT(order); i++)
        task_wake(order[i], 0);
    cr_expect_str_eq(trace, "abBcCdAD");
}

static void wake_parent(struct task *task, void *parent)
{
    (void)task;
    task_wake(parent, ERR_GAP);
}

static void wait_for_child(struct task *task, void *arg)
{
    struct task *child = task_create(&scheduler);
    child->nested = true;
    task_start(child, wake_parent, task);
    if (task_wait(task) == ERR_GAP) note(arg);
}

Test(task, a_nested_task_runs_although_all_stacks_are_taken)
{
    scheduler.stacks_max = 1;
    start(wait_for_child, "p", false);
    cr_expect_str_eq(trace, "p");
}

static void wait_for_three(struct task *task, void *arg)
{
    task_wake(task, 0); /* An operation may finish before it is waited for. */
    if (task_wait_all(task, 3) == ERR_GAP) note(arg);
}

Test(task, waiting_for_several_returns_the_first_error_after_the_last)
{
    struct task *task = start(wait_for_three, "w", false);
    task_wake(task, ERR_GAP);
    cr_expect_str_eq(trace, "");
    task_wake(task, ERR_BUSY);
    cr_expect_str_eq(trace, "w");
}

static void allocate(struct task *task, void *arg)
{
    task_defer(task, note, "a");
    const struct task_block *mark = task_mark(task);
    task_defer(task, note, "b");
    buf_u8(task_buf(task), 1);
    task_free_since(task, mark);
    task_defer(task, note, "c");
    note(arg);
}

Test(task, memory_is_freed_newest_first)
{
    start(allocate, ".", false);
    cr_expect_str_eq(trace, "b.ca");
}

static void sleep_long(struct task *task, void *arg)
{
    if (task_sleep(task, 3600000) == ERR_CANCELED && task_sleep(task, 1) == ERR_CANCELED) note(arg);
}

Test(task, stopping_ends_tasks_that_sleep_or_are_queued)
{
    for (int i = 0; i < 3; i++)
        start(sleep_long, "s", false);
    scheduler_stop(&scheduler);
    cr_expect_str_eq(trace, "sss");
}

static void sleep_then_offload(struct task *task, void *arg)
{
    if (task_sleep(task, 1) == 0) task_offload(task, NULL, ENV_CLASS_READ, note, arg);
    env_uv_stop(uv);
}

Test(task, a_task_continues_after_a_timer_and_after_another_thread)
{
    start(sleep_then_offload, "o", false);
    env_uv_run(uv);
    cr_expect_str_eq(trace, "o");
}

static struct client_meter meter = {.retain = note, .release = note};

static void note_payer(struct task *task, void *arg)
{
    (void)arg;
    (void)task_wait(task);
    note(meter.payer);
}

Test(task, a_task_keeps_its_payer_whoever_wakes_it)
{
    scheduler.meter = &meter;
    meter.payer = "a";
    struct task *task = start(note_payer, NULL, false);
    meter.payer = "b";
    task_wake(task, 0);
    cr_expect_str_eq(trace, "aaa", "retained, charged and released");
    cr_expect_str_eq(meter.payer, "b");
}
