/* log/store/delta.c -- what changed after an index, as one sorted run for another node.
 *
 * Happy path: step by step a worker merges the runs that reach beyond the index, keeps each key's
 * newest row if it was written after it, and writes a file that nothing names; it is deleted with
 * the delta, or at the next start. */
#include <stdio.h>
#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/store/store_impl.h"
#include "log/store/trim.h"

enum {
    STEP_BYTES = 2 * 1024 * 1024, /* Row bytes per step: about 10 ms of CPU. */
    /* A changed row may be the only one in its 16 KiB block, so it counts as at least this much. */
    SPARSE_ROW_BYTES = 4096,
};

struct store_delta {
    struct folder *folder; /* The store's. */
    struct data_reader *file;
    char *path;
    uint64_t number, bytes;
    struct manifest manifest; /* Its facts alone. */
};

struct delta_job {
    struct job job;
    struct env *env;
    struct view *view;  /* The runs that reach beyond `from`, and nothing else. */
    struct merge merge; /* Of their rows. */
    struct trim_walk trim;
    struct run_writer *writer;
    index_t from;
    uint64_t id, bytes_max;
    struct file_key key;
    struct store_delta *delta; /* Being made. */
    const bool *unwanted;
    void (*done)(void *arg, int err, struct store_delta *delta);
    void *arg;
    bool unfinished;
    int err;
};

/* Whether it has rows that were written after index `from`. */
static bool run_reaches(const struct run *run, index_t from)
{
    return run_facts(run)->to > from;
}

/* ---- worker ---- */

static int file_begin(struct delta_job *job)
{
    int err = run_writer_open(job->env, job->delta->path, &job->key, job->id, &job->writer);
    if (err == 0) merge_seek(&job->merge, (struct slice){NULL, 0});
    return err;
}

static int rows_write(struct delta_job *job)
{
    struct merge *merge = &job->merge;
    size_t row_overhead = job->from == 0 ? 0 : SPARSE_ROW_BYTES;
    int err = 0;
    for (size_t bytes = 0; merge->valid && err == 0 && bytes < STEP_BYTES; merge_next(merge)) {
        bytes += row_overhead + merge->row.key.len + merge->row.value.len;
        if (trim_drops(&job->trim, &merge->row)) continue;
        err = run_writer_add(job->writer, &merge->row);
        if (err == 0 && run_writer_bytes(job->writer) > job->bytes_max) err = ERR_NO_SPACE;
    }
    return err != 0 ? err : merge->err;
}

static int file_end(struct delta_job *job)
{
    struct store_delta *delta = job->delta;
    int err = run_writer_finish(job->writer, job->from, delta->manifest.facts.index,
                                delta->manifest.facts.time_ms, &delta->bytes);
    return err != 0 ? err : data_reader_open(job->env, delta->path, &job->key, false, &delta->file);
}

static void delta_run(struct job *base)
{
    struct delta_job *job = CONTAINER_OF(base, struct delta_job, job);
    job->err = job->writer == NULL ? file_begin(job) : 0;
    if (job->err == 0) job->err = rows_write(job);
    job->unfinished = job->err == 0 && job->merge.valid;
    if (job->err == 0 && !job->unfinished) job->err = file_end(job);
}

/* ---- loop ---- */

static void delta_done(struct job *base)
{
    struct delta_job *job = CONTAINER_OF(base, struct delta_job, job);
    struct store_delta *delta = job->delta;
    if (job->unfinished && (job->unwanted == NULL || !*job->unwanted)) {
        job_again(&job->job);
        return;
    }
    if (job->unfinished) job->err = ERR_CANCELED;
    key_ledger_resize(&delta->folder->ledger, delta->number, delta->bytes);
    if (job->err == 0) job->delta = NULL; /* The caller's now. */
    job->done(job->arg, job->err, job->err == 0 ? delta : NULL);
}

static void delta_release(struct job *base)
{
    struct delta_job *job = CONTAINER_OF(base, struct delta_job, job);
    merge_close(&job->merge);
    run_writer_close(job->writer);
    if (job->delta != NULL) store_delta_release(job->delta);
    view_unref(job->view);
}

static const struct job_kind delta_kind = {delta_run, delta_done, delta_release, ENV_CLASS_LONG};

/* What the rows come from. */
static void sources_take(struct delta_job *job, const struct view *view)
{
    struct run **runs = mem_alloc((view->runs_count + 1) * sizeof(runs[0]));
    unsigned count = 0;
    for (unsigned i = 0; i < view->runs_count; i++)
        if (run_reaches(view->runs[i], job->from)) runs[count++] = view->runs[i];
    job->view = view_create(NULL, 0, runs, count);
    merge_init(&job->merge, count);
    /* Blocks with only older rows are not read. Trimming still sees each head that it needs,
     * because a transaction that changes a stream also rewrites its head. */
    job->merge.since = job->from + MUTANT(delta_short);
    for (unsigned i = 0; i < count; i++)
        merge_add_run(&job->merge, runs[i], false);
    free(runs);
}

int store_delta_make(struct store *store, index_t from, uint64_t bytes_max, const bool *unwanted,
                     void (*done)(void *arg, int err, struct store_delta *delta), void *arg)
{
    char path[STORE_PATH_BYTES_MAX];
    if (store->installing) return ERR_BUSY;
    if (from > store->folder.manifest.facts.index) return ERR_INVAL;
    struct delta_job *job = mem_zero(sizeof(*job));
    uint64_t number = folder_add(store, &job->key);
    if (MUTANT(delta_plain)) job->key = (struct file_key){0};
    int len = snprintf(path, sizeof(path), "%s/delta-%016llx.tmp", store->folder.path,
                       (unsigned long long)number);
    CHECK(len > 0 && (size_t)len < sizeof(path));
    job->env = store->env;
    job->from = from;
    job->bytes_max = bytes_max;
    job->unwanted = unwanted;
    job->id = env_random(store->env);
    job->delta = mem_zero(sizeof(*job->delta));
    job->delta->folder = &store->folder;
    job->delta->number = number;
    job->delta->path = mem_string(slice_str(path));
    manifest_set_facts(&job->delta->manifest, &store->folder.manifest.facts);
    job->done = done;
    job->arg = arg;
    sources_take(job, store->view);
    job_start(store->env, &store->jobs, &delta_kind, &job->job);
    return 0;
}

uint64_t store_delta_estimate(const struct store *store, index_t from)
{
    uint64_t bytes = 0;
    for (unsigned i = 0; i < store->view->runs_count; i++)
        if (run_reaches(store->view->runs[i], from)) bytes += run_file_bytes(store->view->runs[i]);
    return bytes;
}

uint64_t store_delta_bytes(const struct store_delta *delta)
{
    return delta->bytes;
}

const struct store_facts *store_delta_facts(const struct store_delta *delta)
{
    return &delta->manifest.facts;
}

int store_delta_read(struct store_delta *delta, uint64_t offset, void *out, size_t bytes,
                     size_t *got)
{
    return data_reader_read(delta->file, out, bytes, offset, got);
}

void store_delta_release(struct store_delta *delta)
{
    data_reader_close(delta->file);
    remove_file(&delta->folder->remover, delta->path);
    manifest_free(&delta->manifest);
    free(delta->path);
    free(delta);
}
