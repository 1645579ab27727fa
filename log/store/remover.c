/* log/store/remover.c -- see remover.h. */
#include "log/store/remover.h"

#include <stdlib.h>

/* Cut off in one step: some 20 ms of the file system. */
#define STEP_BYTES ((uint64_t)64 << 20)

enum { RETRY_MS = 10 * 1000 };

struct remove_job {
    struct job job;
    struct remover *remover;
    struct env *env;
    char *path;
    bool shorter; /* And still there. */
    int err;
};

/* ---- worker ---- */

/* Cut a piece off. False: what is left can go at once. */
static bool file_shorten(struct env *env, const char *path)
{
    struct env_file *file;
    uint64_t bytes = 0;
    if (env_file_open(env, path, ENV_WRITE, &file) != 0) return false;
    bool large = env_file_size(env, file, &bytes) == 0 && bytes > STEP_BYTES;
    bool shorter = large && env_file_truncate(env, file, bytes - STEP_BYTES) == 0;
    env_file_close(env, file);
    return shorter;
}

/* Without the sync, a power cut could bring back a file whose key has been deleted meanwhile. */
static int file_unlink(struct env *env, const char *path)
{
    int err = env_unlink(env, path);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    char *dir = mem_string((struct slice){path, (size_t)(strrchr(path, '/') - path)});
    err = env_dir_sync(env, dir);
    free(dir);
    return err;
}

static void remove_run(struct job *base)
{
    struct remove_job *job = CONTAINER_OF(base, struct remove_job, job);
    job->shorter = file_shorten(job->env, job->path);
    if (!job->shorter) job->err = file_unlink(job->env, job->path);
}

/* ---- loop ---- */

static void remove_done(struct job *base)
{
    struct remove_job *job = CONTAINER_OF(base, struct remove_job, job);
    struct remover *remover = job->remover;
    if (job->shorter) {
        job_again(&job->job);
    } else if (job->err != 0 && job->err != ERR_NOT_FOUND) {
        buf_put(&remover->failed, job->path, strlen(job->path) + 1);
        remover->retry_ms = env_now_ms(remover->env) + RETRY_MS;
    } else if (remover->removed != NULL) {
        remover->removed(remover, job->path);
    }
}

static void remove_release(struct job *base)
{
    struct remove_job *job = CONTAINER_OF(base, struct remove_job, job);
    free(job->path);
}

static const struct job_kind remove_kind = {remove_run, remove_done, remove_release,
                                            ENV_CLASS_LONG};

void remover_open(struct remover *remover, struct env *env)
{
    *remover = (struct remover){.env = env};
}

void remove_file(struct remover *remover, const char *path)
{
    if (remover->env == NULL) return;
    struct remove_job *job = mem_zero(sizeof(*job));
    job->remover = remover;
    job->env = remover->env;
    job->path = mem_string(slice_str(path));
    job_start(remover->env, &remover->jobs, &remove_kind, &job->job);
}

void remover_retry(struct remover *remover)
{
    if (remover->failed.len == 0 || env_now_ms(remover->env) < remover->retry_ms) return;
    const char *paths = (const char *)remover->failed.data;
    for (size_t at = 0; at < remover->failed.len; at += strlen(paths + at) + 1)
        remove_file(remover, paths + at);
    buf_free(&remover->failed);
}

bool remover_is_busy(const struct remover *remover)
{
    return remover->jobs.first != NULL || remover->failed.len > 0;
}

void remover_close(struct remover *remover)
{
    if (remover->env != NULL) jobs_close(remover->env, &remover->jobs);
    remover->env = NULL;
    buf_free(&remover->failed);
}

void remover_abandon(struct remover *remover)
{
    remover->env = NULL;
    jobs_abandon(&remover->jobs);
    buf_free(&remover->failed);
}
