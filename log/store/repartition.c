/* log/store/repartition.c -- see repartition.h.
 *
 * A worker thread merges the source store's runs in short steps, and writes each row to a new run
 * in the row's target store. It then writes the targets' manifests, and the loop switches the
 * targets to their new runs.
 *
 * If the source is itself a target, its manifest is written last. That write discards the source's
 * old runs, so the other targets must already have their rows. */
#include "log/store/repartition.h"

#include <stdlib.h>

#include "log/base/pack.h"
#include "log/store/split.h"
#include "log/store/store_impl.h"
#include "log/store/trim.h"

enum {
    STEP_BYTES = 2 * 1024 * 1024, /* Row bytes per step: about 10 ms of CPU. */
    SKIP_BYTES = 1024, /* Skipping a stream counts as this many bytes toward STEP_BYTES. */
};

struct target {
    struct store *store;
    struct split split;
    struct manifest manifest; /* The target's new manifest. */
};

struct repartition_job {
    struct job job;
    struct repartition plan;
    struct store *source;
    struct view *view;
    struct merge merge;
    struct trim_walk trim;
    struct target targets[REPARTITION_TARGETS_MAX];
    /* The target for each partition, or NULL if this job skips the partition's streams. */
    struct target *by_part[PARTITIONS_MAX];
    bool begun, unfinished;
    int err;
};

/* ---- on the worker thread ---- */

static void stream_skip(struct merge *merge, size_t name_bytes)
{
    struct row_key end = {.len = 1 + name_bytes + 1};
    memcpy(end.bytes, merge->row.key.data, 1 + name_bytes);
    end.bytes[1 + name_bytes] = UINT8_MAX; /* This key sorts after all rows of the stream. */
    merge_skip(merge, row_key_bytes(&end));
}

static int rows_write(struct repartition_job *job)
{
    struct merge *merge = &job->merge;
    for (size_t bytes = 0; merge->valid && bytes < STEP_BYTES;) {
        struct slice stream, rest;
        enum row_class class;
        if (!row_key_split(merge->row.key, &stream, &class, &rest)) return ERR_CORRUPT;
        struct target *target = job->by_part[partition_of(stream, job->plan.parts_count)];
        if (target == NULL) {
            bytes += SKIP_BYTES;
            stream_skip(merge, stream.len);
            continue;
        }
        bytes += merge->row.key.len + merge->row.value.len;
        int err = trim_drops(&job->trim, &merge->row) ? 0 : split_add(&target->split, &merge->row);
        if (err != 0) return err;
        merge_next(merge);
    }
    return merge->err;
}

static int target_commit(struct target *target)
{
    const struct folder *folder = &target->store->folder;
    struct env *env = target->store->env;
    struct manifest *manifest = &target->manifest;
    struct run *runs[SPLIT_RUNS];
    char path[STORE_PATH_BYTES_MAX];
    int err = split_end(&target->split, manifest->facts.time_ms);
    if (err != 0) return err;
    manifest->runs_count = split_runs(&target->split, manifest->runs, runs);
    err = manifest_write(env, folder->path, manifest);
    if (err != 0) return err;
    split_keep(&target->split);
    /* Delete the old runs now. A restore closes the store immediately, so background deletion would
     * leave them until the next start. */
    for (unsigned i = 0; i < folder->manifest.runs_count; i++) {
        run_path(path, folder->path, folder->manifest.runs[i].number);
        (void)!env_unlink(env, path);
    }
    return 0;
}

static int targets_commit(struct repartition_job *job)
{
    struct target *source = NULL;
    int err = 0;
    for (unsigned i = 0; i < job->plan.targets_count && err == 0; i++) {
        if (job->targets[i].store == job->source)
            source = &job->targets[i];
        else
            err = target_commit(&job->targets[i]);
    }
    return err == 0 && source != NULL ? target_commit(source) : err;
}

static void step_run(struct job *base)
{
    struct repartition_job *job = CONTAINER_OF(base, struct repartition_job, job);
    if (!job->begun) merge_seek(&job->merge, (struct slice){NULL, 0});
    job->begun = true;
    job->err = rows_write(job);
    job->unfinished = job->err == 0 && job->merge.valid;
    if (job->err == 0 && !job->unfinished) job->err = targets_commit(job);
}

/* ---- on the event loop ---- */

static void target_switch(struct target *target)
{
    struct store *store = target->store;
    struct manifest_run named[SPLIT_RUNS];
    struct run *runs[SPLIT_RUNS];
    unsigned count = split_runs(&target->split, named, runs);
    for (unsigned i = 0; i < store->view->runs_count; i++)
        run_doom(store->view->runs[i], &store->folder.remover);
    store_replace(store, view_create(NULL, 0, runs, count), &target->manifest);
    erased_returns(store, &target->manifest.facts);
}

static void step_done(struct job *base)
{
    struct repartition_job *job = CONTAINER_OF(base, struct repartition_job, job);
    if (job->unfinished) {
        job_again(&job->job);
        return;
    }
    for (unsigned i = 0; i < job->plan.targets_count && job->err == 0; i++)
        target_switch(&job->targets[i]);
    job->plan.done(job->plan.arg, job->err);
}

static void step_release(struct job *base)
{
    struct repartition_job *job = CONTAINER_OF(base, struct repartition_job, job);
    merge_close(&job->merge);
    view_unref(job->view);
    for (unsigned i = 0; i < job->plan.targets_count; i++) {
        split_close(&job->targets[i].split);
        manifest_free(&job->targets[i].manifest);
    }
}

static void target_open(struct target *target, struct store *store, const struct store_facts *facts)
{
    const struct folder *folder = &store->folder;
    CHECK(!folder->writing);
    CHECK(!store->installing);
    target->store = store;
    split_open(&target->split, store, 0, facts->index);
    target->manifest =
        (struct manifest){.owner = folder->manifest.owner,
                          .part = folder->manifest.part,
                          .run_next = folder->run_next,
                          .runs = mem_zero(SPLIT_RUNS * sizeof(struct manifest_run))};
    manifest_set_facts(&target->manifest, facts);
}

void store_repartition(struct store *source, const struct repartition *plan)
{
    static const struct job_kind kind = {step_run, step_done, step_release, ENV_CLASS_LONG};
    CHECK(plan->targets_count <= REPARTITION_TARGETS_MAX);
    struct repartition_job *job = mem_zero(sizeof(*job));
    job->plan = *plan;
    job->source = source;
    job->view = view_create(NULL, 0, source->view->runs, source->view->runs_count);
    merge_init(&job->merge, job->view->runs_count);
    for (unsigned i = 0; i < job->view->runs_count; i++)
        merge_add_run(&job->merge, job->view->runs[i], false);
    for (unsigned i = 0; i < plan->targets_count; i++) {
        part_t part = plan->targets[i]->folder.manifest.part;
        CHECK(part < plan->parts_count);
        CHECK(job->by_part[part] == NULL);
        job->by_part[part] = &job->targets[i];
        target_open(&job->targets[i], plan->targets[i], &source->folder.manifest.facts);
    }
    job_start(source->env, &source->jobs, &kind, &job->job);
}
