/* log/store/clear.c -- resets a store to its empty initial state.
 *
 * A worker thread writes a manifest that lists no runs, and then the loop drops the in-memory
 * state. Each run's file is deleted when its last reader is done. A failure before the manifest is
 * renamed into place leaves the store unchanged. If the process crashes after the rename, the next
 * start deletes the leftover runs. */
#include <stdlib.h>

#include "log/store/store_impl.h"

struct clear_job {
    struct job job;
    struct store *store;
    struct manifest manifest;
    int err;
    void (*done)(void *arg, int err);
    void *arg;
};

static void clear_run(struct job *base) /* Runs on a worker thread. */
{
    struct clear_job *job = CONTAINER_OF(base, struct clear_job, job);
    job->err = manifest_write(job->store->env, job->store->folder.path, &job->manifest);
}

static void clear_done(struct job *base)
{
    struct clear_job *job = CONTAINER_OF(base, struct clear_job, job);
    struct store *store = job->store;
    store->installing = false;
    if (job->err == 0) {
        for (unsigned i = 0; i < store->view->runs_count; i++)
            run_doom(store->view->runs[i], &store->folder.remover);
        store_replace(store, view_create(NULL, 0, NULL, 0), &job->manifest);
        erased_returns(store, &job->manifest.facts);
    }
    job->done(job->arg, job->err);
}

static void clear_release(struct job *base)
{
    manifest_free(&CONTAINER_OF(base, struct clear_job, job)->manifest);
}

static const struct job_kind clear_kind = {clear_run, clear_done, clear_release,
                                           ENV_CLASS_CHECKPOINT};

int store_clear(struct store *store, batch_t wal_from, void (*done)(void *arg, int err), void *arg)
{
    CHECK(!store->installing);
    CHECK(!fetch_waits(store));
    if (store->folder.writing || !compaction_cancel(store)) return ERR_BUSY;
    struct clear_job *job = mem_zero(sizeof(*job));
    *job = (struct clear_job){.store = store, .done = done, .arg = arg};
    manifest_copy(&job->manifest, &store->folder.manifest);
    manifest_set_facts(&job->manifest, &(struct store_facts){.wal_from = wal_from});
    job->manifest.runs_count = 0;
    job->manifest.run_next = store->folder.run_next;
    job->manifest.erased = (struct erased_mark){0};
    store->installing = true;
    job_start(store->env, &store->jobs, &clear_kind, &job->job);
    return 0;
}
