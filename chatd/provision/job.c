/* chatd/provision/job.c -- see job.h. */
#include "chatd/provision/job.h"

#include "chatd/health/facts.h"
#include "chatd/provision/ldap_sync.h"
#include "chatd/provision/oidc_sync.h"
#include "raft/client/assignment.h"
#include "raft/program/drill.h"

enum {
    POLL_MS = 1000,
    /* The poll interval while a sync is disabled. Polling continues because a configuration reload
     * may enable it. */
    IDLE_POLL_MS = 10000,
    /* The time limit for applying a sync, so that mass renames do not delay later deactivations. */
    APPLY_BUDGET_MS = 60000,
    UNFINISHED_PAUSE_MS = 5000,
    INTERVAL_MS_MAX = LEASE_LIFE_MS / 4,
};

static bool sync_ldap(struct task *task, struct worker *worker, bool primary)
{
    struct sync_run run = {.settings = &worker->front->config->ldap,
                           .stop = &worker->stop.late,
                           .budget_ms = APPLY_BUDGET_MS};
    uint64_t start_ms = env_now_ms(task->env);
    size_t changed = 0;
    if (worker->stop.under_way || run.settings->urls_count == 0) return true;
    worker->signins.ldap.syncing = true;
    if (sync_plan(task, &run)) sync_apply(task, &run);
    worker->signins.ldap.syncing = false;
    if (worker->stop.under_way) return true;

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
    return !run.unfinished;
}

static uint64_t ldap_interval_s(const struct worker *worker)
{
    const struct ldap_settings *settings = &worker->front->config->ldap;
    return settings->urls_count > 0 ? settings->interval_s : 0;
}

/* Once a provider has renewed leases, its sync also runs without the settings, to report that. */
static uint64_t oidc_interval_s(const struct worker *worker)
{
    bool used = worker->front->oidc != NULL ||
                (worker->org.renewals.of[LEASE_OIDC].until_ms != 0 && !drill_is_active());
    return used ? worker->front->config->oidc.interval_s : 0;
}

static const struct sync_kind {
    const char *lock, *report;
    uint32_t skill;
    uint64_t (*interval_s)(const struct worker *worker); /* Returns 0 if the sync is disabled. */
    /* Returns false if the sync did not finish. Only the primary reports a failure. */
    bool (*run)(struct task *task, struct worker *worker, bool primary);
} SYNCS[] = {{LOCK_LDAP, REPORT_LDAP_SYNC, SKILL_LDAP, ldap_interval_s, sync_ldap},
             {LOCK_OIDC, REPORT_OIDC_SYNC, SKILL_OIDC, oidc_interval_s, oidc_sync}};

struct sync_loop {
    const struct sync_kind *kind;
    struct worker *worker;
};

static bool is_failing(struct task *task, const struct sync_kind *kind)
{
    json_t *report;
    return health_report_read(task, kind->report, &report) == 0 && report != NULL;
}

static void run(struct task *task, void *arg)
{
    const struct sync_kind *kind = ((struct sync_loop *)arg)->kind;
    struct worker *worker = ((struct sync_loop *)arg)->worker;
    const struct task_block *mark = task_mark(task);
    enum assignment_role role = ASSIGNED_NONE;
    uint64_t last_ms = 0;
    bool finished = true;
    while (task_sleep(task, kind->interval_s(worker) > 0 ? POLL_MS : IDLE_POLL_MS) == 0 &&
           !worker->stop.under_way) {
        uint64_t wait_ms = kind->interval_s(worker) * 1000;
        uint64_t wait_ms_max = finished ? INTERVAL_MS_MAX : UNFINISHED_PAUSE_MS;
        enum assignment_role before = role;
        if (wait_ms == 0 || !client_is_serving(task->client)) continue;
        /* If this front-end has just taken over the job, sync without waiting for the interval. */
        role = assignment_role(worker->jobs.assignment, slice_str(kind->lock), kind->skill);
        if (role == before &&
            env_now_ms(task->env) - last_ms < (wait_ms < wait_ms_max ? wait_ms : wait_ms_max))
            continue;
        last_ms = env_now_ms(task->env);
        finished = true;
        if (role == ASSIGNED_PRIMARY || (role == ASSIGNED_STANDBY && is_failing(task, kind)))
            finished = kind->run(task, worker, role == ASSIGNED_PRIMARY);
        task_free_since(task, mark);
    }
}

static void *job_begin(struct worker *worker)
{
    for (const struct sync_kind *kind = SYNCS; kind < SYNCS + ARRAY_COUNT(SYNCS); kind++) {
        struct task *task = task_create(&worker->scheduler);
        struct sync_loop *loop = task_alloc(task, sizeof(*loop));
        *loop = (struct sync_loop){kind, worker};
        task_start(task, run, loop);
    }
    return NULL;
}

/* There is nothing to stop or free, because the tasks end with the worker's scheduler. */
static void job_noop(void *state)
{
    (void)state;
}

const struct job PROVISION_JOB = {job_begin, job_noop, job_noop};
