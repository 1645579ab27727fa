/* chatd/provision/job.c -- see job.h. */
#include "chatd/provision/job.h"

#include "chatd/health/facts.h"
#include "chatd/provision/ldap_sync.h"
#include "raft/client/assignment.h"

enum {
    POLL_MS = 1000,
    /* The poll interval while LDAP is disabled. Polling continues because a configuration reload
     * may enable it. */
    IDLE_POLL_MS = 10000,
    /* The time limit for applying a sync, so that mass renames do not delay later deactivations. */
    APPLY_BUDGET_MS = 60000,
};

static void sync_once(struct task *task, struct worker *worker, bool primary)
{
    struct sync_run run = {.settings = &worker->front->config->ldap,
                           .stop = &worker->stop.late,
                           .budget_ms = APPLY_BUDGET_MS};
    uint64_t start_ms = env_now_ms(task->env);
    size_t changed = 0;
    if (worker->stop.under_way || run.settings->urls_count == 0) return;
    worker->signins.ldap.syncing = true;
    if (sync_plan(task, &run)) sync_apply(task, &run);
    worker->signins.ldap.syncing = false;
    if (worker->stop.under_way) return;

    for (size_t i = 0; i < run.steps_count; i++)
        changed += run.steps[i].done;
    if (changed > 0)
        diag_info(&worker->diag, "ldap", "synced people=%zu accounts=%zu changed=%zu ms=%u",
                  run.people_count, run.accounts_count, changed,
                  (unsigned)(env_now_ms(task->env) - start_ms));
    if (run.why != NULL) diag_warn(&worker->diag, "ldap", "the sync failed reason=\"%s\"", run.why);
    /* Ignore a failure to store the health report, because the next sync writes it again. */
    if (primary) (void)!sync_report(task, &run);
    worker->stats.health.ldap.syncs++;
    worker->stats.health.ldap.failures += run.why != NULL;
    worker->stats.health.ldap.changes += changed;
}

static bool is_failing(struct task *task)
{
    json_t *report;
    return health_report_read(task, REPORT_LDAP_SYNC, &report) == 0 && report != NULL;
}

static void run(struct task *task, void *arg)
{
    struct worker *worker = arg;
    const struct task_block *mark = task_mark(task);
    enum assignment_role role = ASSIGNED_NONE;
    uint64_t last_ms = 0;
    while (task_sleep(task, worker->front->config->ldap.urls_count > 0 ? POLL_MS : IDLE_POLL_MS) ==
               0 &&
           !worker->stop.under_way) {
        const struct ldap_settings *settings = &worker->front->config->ldap;
        enum assignment_role before = role;
        if (settings->urls_count == 0 || !client_is_serving(task->client)) continue;
        /* If this front-end has just taken over the job, sync without waiting for the interval. */
        role = assignment_role(worker->jobs.assignment, slice_str(LOCK_LDAP), SKILL_LDAP);
        if (role == before && env_now_ms(task->env) - last_ms < settings->interval_s * 1000)
            continue;
        last_ms = env_now_ms(task->env);
        if (role == ASSIGNED_PRIMARY || (role == ASSIGNED_STANDBY && is_failing(task)))
            sync_once(task, worker, role == ASSIGNED_PRIMARY);
        task_free_since(task, mark);
    }
}

static void *job_begin(struct worker *worker)
{
    task_start(task_create(&worker->scheduler), run, worker);
    return NULL;
}

/* There is nothing to stop or free, because the task ends with the worker's scheduler. */
static void job_noop(void *state)
{
    (void)state;
}

const struct job LDAP_SYNC_JOB = {job_begin, job_noop, job_noop};
