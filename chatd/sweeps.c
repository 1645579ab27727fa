/* chatd/sweeps.c -- see sweeps.h. */
#include "chatd/sweeps.h"

#include <stdlib.h>

#include "chatd/db/life_cycle/purge.h"
#include "chatd/db/life_cycle/undelete.h"
#include "chatd/files/job.h"
#include "chatd/streams/job.h"

enum { FIRST_MS = 1000, PURGE_PAUSE_MS = 10 * 60 * 1000 };

static uint64_t purge_old_values(struct task *task, struct worker *worker)
{
    unsigned count;
    int err = purge_due_streams(task, &count);
    if (count > 0) diag_info(&worker->diag, "purge", "purged removed values partitions=%u", count);
    if (err != 0 && err != ERR_CANCELED)
        diag_info(&worker->diag, "purge", "will try again to purge removed values: %s",
                  err_text(err));
    return PURGE_PAUSE_MS;
}

static uint64_t purge_hidden_groups(struct task *task, struct worker *worker)
{
    unsigned count;
    int err = hidden_purge_due(task, &count);
    if (count > 0) diag_info(&worker->diag, "purge", "purged deleted channels count=%u", count);
    if (err != 0 && err != ERR_CANCELED)
        diag_info(&worker->diag, "purge", "will try again to purge deleted channels: %s",
                  err_text(err));
    return PURGE_PAUSE_MS;
}

/* The sweeps run independently. Each run has its own task, which ends before the pause. */
static uint64_t (*const SWEEPS[])(struct task *, struct worker *) = {
    files_collect_due,        files_empty_trash, streams_expire_keys,
    streams_finish_deletions, purge_old_values,  purge_hidden_groups};

struct sweep {
    uint64_t (*run)(struct task *task, struct worker *worker);
    struct worker *worker;
    struct env_timer timer;
    bool stopped;
};

static void sweep_main(struct task *task, void *arg)
{
    struct sweep *sweep = arg;
    uint64_t pause_ms = sweep->run(task, sweep->worker);
    if (!sweep->stopped) env_timer_start(task->env, &sweep->timer, pause_ms);
}

static void sweep_start(struct env_timer *timer)
{
    struct sweep *sweep = CONTAINER_OF(timer, struct sweep, timer);
    task_start(task_create(&sweep->worker->scheduler), sweep_main, sweep);
}

static void *job_begin(struct worker *worker)
{
    struct sweep *sweeps = mem_zero(ARRAY_COUNT(SWEEPS) * sizeof(*sweeps));
    for (size_t i = 0; i < ARRAY_COUNT(SWEEPS); i++) {
        sweeps[i] = (struct sweep){.run = SWEEPS[i], .worker = worker};
        env_timer_init(&sweeps[i].timer, sweep_start);
        env_timer_start(worker->env, &sweeps[i].timer, FIRST_MS);
    }
    return sweeps;
}

static void job_stop(void *state)
{
    struct sweep *sweeps = state;
    for (size_t i = 0; i < ARRAY_COUNT(SWEEPS); i++) {
        sweeps[i].stopped = true;
        env_timer_stop(sweeps[i].worker->env, &sweeps[i].timer);
    }
}

const struct job SWEEPS_JOB = {job_begin, job_stop, free};
