/* chatd/streams/tenant_jobs.c -- see tenant_jobs.h. */
#include "chatd/streams/tenant_jobs.h"

#include <utlist.h>

enum {
    TENANT_JOBS_MAX = 512, /* Of each kind, so that watches cannot crowd out monitors. */
    LINGER_MS = LEASE_MS + 2 * LEASE_RENEW_MS,
};

struct tenant_job {
    struct tenant_job *prev, *next;
    struct tenant *tenant;
    struct task *task;
    struct lease_monitor
        monitor; /* For a watch, its stream is empty, and its prefix is the path. */
    struct prefix_watch *watch;
    unsigned users_count;
    uint64_t used_ms;
    bool ending; /* The task waits for its last user. */
};

static void run_job(struct task *task, void *arg)
{
    struct tenant_job *job = arg;
    const struct task_block *mark = task_mark(task);
    do {
        if (job->watch == NULL) lease_monitor_check(task, &job->monitor);
        task_free_since(task, mark);
    } while (task_sleep(task, job->watch == NULL ? LEASE_CHECK_MS : LINGER_MS) == 0 &&
             (job->users_count > 0 || env_now_ms(task->env) - job->used_ms < LINGER_MS));
    DL_DELETE(job->tenant->jobs, job);
    if (job->watch != NULL) prefix_watch_stop(job->watch);
    job->ending = true;
    if (job->users_count > 0) (void)task_wait(task);
}

static void job_release(void *arg)
{
    struct tenant_job *job = arg;
    job->used_ms = env_now_ms(job->task->env);
    if (--job->users_count == 0 && job->ending) task_wake(job->task, 0);
}

static struct tenant_job *job_create(struct tenant *tenant, struct slice stream,
                                     struct slice prefix)
{
    struct task *task = task_create(&tenant->worker->scheduler);
    task->nested = true; /* The requests that wait for it may hold all other stacks. */
    task_defer(task, tenant_release, tenant_retain(tenant));
    struct tenant_job *job = task_alloc(task, sizeof(*job));
    *job = (struct tenant_job){.tenant = tenant,
                               .task = task,
                               .monitor = {.stream = task_copy(task, stream),
                                           .prefix = task_copy(task, prefix),
                                           .seen = task_buf(task)},
                               .watch = stream.len == 0 ? prefix_watch_open(task, prefix) : NULL};
    DL_APPEND(tenant->jobs, job);
    task_start(task, run_job, job);
    return job;
}

/* Find or start a job, and hold it for `user`. Returns NULL if that is not possible now. */
static struct tenant_job *job_use(struct task *user, struct tenant *tenant, struct slice stream,
                                  struct slice prefix)
{
    struct tenant_job *job = tenant->jobs;
    unsigned count = 0;
    for (; job != NULL; job = job->next) {
        if (slice_equal(job->monitor.stream, stream) && slice_equal(job->monitor.prefix, prefix))
            break;
        count += (job->watch != NULL) == (stream.len == 0);
    }
    if ((job == NULL && count >= TENANT_JOBS_MAX) || user->scheduler->stopped) return NULL;
    if (job == NULL) job = job_create(tenant, stream, prefix);
    job->users_count++;
    task_defer(user, job_release, job);
    return job;
}

int tenant_watch_prefix(struct task *task, struct tenant *tenant, struct app_stream prefix,
                        struct prefix_watch **out)
{
    char path[STREAM_NAME_BYTES_MAX];
    struct tenant_job *job = job_use(task, tenant, slice_str(""), app_stream_path(prefix, path));
    if (job == NULL) return ERR_BUSY;
    *out = job->watch;
    return 0;
}

int tenant_monitor_leases(struct task *task, struct tenant *tenant,
                          const struct lease_request *request)
{
    struct lease_monitor monitor = follower_monitor(task, request);
    return job_use(task, tenant, monitor.stream, monitor.prefix) != NULL ? 0 : ERR_BUSY;
}
