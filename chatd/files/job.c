/* chatd/files/job.c -- see files_job.h. Calls due of chatd/files, move and trash of
 * the s3_*.c files. */
#include "chatd/files/job.h"

#include <stdlib.h>

#include "chatd/files/due.h"
#include "chatd/files/s3_move.h"
#include "chatd/files/s3_trash.h"

struct files_job {
    struct due *due;
    struct trash *trash;
};

static void kept(void *arg, struct slice id, look_cb done, void *done_arg)
{
    struct worker *worker = arg;
    if (worker->front->config->files.in_s3)
        s3_move(&worker->jobs.s3, id, done, done_arg);
    else
        done(done_arg, 0, 0);
}

static void *job_begin(struct worker *worker)
{
    struct files_job *job = mem_zero(sizeof(*job));
    job->due = due_create(worker->env, worker->client, kept, worker);
    job->trash = trash_create(&worker->jobs.s3);
    return job;
}

static void job_stop(void *state)
{
    struct files_job *job = state;
    due_stop(job->due);
    trash_stop(job->trash);
}

static void job_end(void *state)
{
    struct files_job *job = state;
    due_destroy(job->due);
    trash_destroy(job->trash);
    free(job);
}

const struct job FILES_JOB = {job_begin, job_stop, job_end};
