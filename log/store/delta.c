/* log/store/delta.c -- what changed after an index, as one sorted run for another node.
 *
 * Happy path: step by step a worker merges the runs that reach beyond the index, keeps each key's
 * newest row if it was written after it, and writes a file that nothing names; it is deleted with
 * the delta, or at the next start. A streamed delta (delta.h) also merges the memtables, and
 * discards the output of this pass. Reading it repeats the pass. */
#include "log/store/delta.h"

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

/* One pass over the rows. */
struct delta_pass {
    struct view *view;       /* What has rows beyond `from`, and nothing else. */
    struct memtable *newest; /* A copy of the memtable that could not be frozen, or NULL. */
    struct merge merge;
    struct trim_walk trim;
    struct run_writer *writer;
    index_t from;
    uint64_t id, bytes_max;
    uint64_t bytes; /* 0 until the run is complete. */
    int err;
};

struct store_delta {
    struct folder *folder; /* The store's. */
    struct data_reader *file;
    char *path; /* NULL: it is streamed. */
    uint64_t number, bytes;
    struct manifest manifest; /* Its facts alone. */
    struct delta_pass pass;
    struct buf window; /* A streamed delta has its bytes from window_offset on here. */
    uint64_t window_offset;
};

struct delta_job {
    struct job job;
    struct env *env;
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

static int rows_write(struct delta_pass *pass)
{
    struct merge *merge = &pass->merge;
    size_t row_overhead = pass->from == 0 ? 0 : SPARSE_ROW_BYTES;
    int err = 0;
    for (size_t bytes = 0; merge->valid && err == 0 && bytes < STEP_BYTES; merge_next(merge)) {
        bytes += row_overhead + merge->row.key.len + merge->row.value.len;
        /* The merge leaves out the older rows of runs, but not those of memtables. */
        if (merge->row.index <= pass->from || trim_drops(&pass->trim, &merge->row)) continue;
        err = run_writer_add(pass->writer, &merge->row);
        if (err == 0 && run_writer_bytes(pass->writer) > pass->bytes_max) err = ERR_NO_SPACE;
    }
    return err != 0 ? err : merge->err;
}

static void pass_begin(struct delta_pass *pass, struct run_writer *writer)
{
    run_writer_close(pass->writer);
    pass->writer = writer;
    pass->trim = (struct trim_walk){0};
    pass->bytes = 0;
    merge_seek(&pass->merge, (struct slice){NULL, 0});
}

static int pass_step(struct delta_pass *pass, const struct store_facts *facts)
{
    if (pass->err == 0) pass->err = rows_write(pass);
    if (pass->err == 0 && !pass->merge.valid)
        pass->err =
            run_writer_finish(pass->writer, pass->from, facts->index, facts->time_ms, &pass->bytes);
    return pass->err;
}

static int output_begin(struct delta_job *job)
{
    struct store_delta *delta = job->delta;
    struct run_writer *writer;
    int err = 0;
    if (delta->path == NULL)
        writer = run_writer_to_memory(&delta->window, delta->pass.id);
    else
        err = run_writer_open(job->env, delta->path, &job->key, delta->pass.id, &writer);
    if (err == 0) pass_begin(&delta->pass, writer);
    return err;
}

static void delta_run(struct job *base)
{
    struct delta_job *job = CONTAINER_OF(base, struct delta_job, job);
    struct store_delta *delta = job->delta;
    job->err = delta->pass.writer == NULL ? output_begin(job) : 0;
    if (job->err == 0) job->err = pass_step(&delta->pass, &delta->manifest.facts);
    delta->window.len = 0;
    delta->bytes = delta->pass.bytes;
    job->unfinished = job->err == 0 && delta->bytes == 0;
    if (job->err != 0 || job->unfinished) return;
    job->err = delta->path == NULL
                   ? output_begin(job)
                   : data_reader_open(job->env, delta->path, &job->key, false, &delta->file);
}

/* Make the window reach `end`. It keeps enough before `offset` for reads that are repeated. */
static int window_move(struct store_delta *delta, uint64_t offset, uint64_t end)
{
    struct buf *window = &delta->window;
    if (offset < delta->window_offset ||
        offset - delta->window_offset > window->len + DELTA_WINDOW_BYTES)
        return ERR_INVAL;
    if (offset - delta->window_offset >= 2 * (uint64_t)DELTA_WINDOW_BYTES) {
        size_t dropped = (size_t)(offset - delta->window_offset) - DELTA_WINDOW_BYTES;
        window->len -= dropped;
        memmove(window->data, window->data + dropped, window->len);
        delta->window_offset += dropped;
    }
    int err = 0;
    while (err == 0 && delta->window_offset + window->len < end)
        err =
            delta->pass.bytes != 0 ? ERR_CORRUPT : pass_step(&delta->pass, &delta->manifest.facts);
    return err;
}

/* ---- loop ---- */

static void pass_close(struct delta_pass *pass)
{
    if (pass->view == NULL) return;
    merge_close(&pass->merge);
    run_writer_close(pass->writer);
    if (pass->newest != NULL) memtable_unref(pass->newest);
    view_unref(pass->view);
    *pass = (struct delta_pass){0};
}

static void delta_done(struct job *base)
{
    struct delta_job *job = CONTAINER_OF(base, struct delta_job, job);
    struct store_delta *delta = job->delta;
    if (job->unfinished && (job->unwanted == NULL || !*job->unwanted)) {
        job_again(&job->job);
        return;
    }
    if (job->unfinished) job->err = ERR_CANCELED;
    if (delta->path != NULL) {
        key_ledger_resize(&delta->folder->ledger, delta->number, delta->bytes);
        pass_close(&delta->pass);
    }
    if (job->err == 0) job->delta = NULL; /* The caller's now. */
    job->done(job->arg, job->err, job->err == 0 ? delta : NULL);
}

static void delta_release(struct job *base)
{
    struct delta_job *job = CONTAINER_OF(base, struct delta_job, job);
    if (job->delta != NULL) store_delta_release(job->delta);
}

static const struct job_kind delta_kind = {delta_run, delta_done, delta_release, ENV_CLASS_LONG};

/* What the rows come from. with_tables: also the memtables that are not in a run yet. */
static void sources_take(struct delta_pass *pass, const struct view *view, bool with_tables)
{
    struct run **runs = mem_alloc((view->runs_count + 1) * sizeof(runs[0]));
    struct view_table tables[STORE_TABLES_MAX];
    unsigned count = 0, tables_count = 0;
    for (unsigned i = 0; with_tables && i < view->tables_count; i++)
        if (!view->tables[i].written) tables[tables_count++] = view->tables[i];
    for (unsigned i = 0; i < view->runs_count; i++)
        if (run_reaches(view->runs[i], pass->from)) runs[count++] = view->runs[i];
    pass->view = view_create(tables, tables_count, runs, count);
    merge_init(&pass->merge, 1 + tables_count + count);
    if (pass->newest != NULL) merge_add_table(&pass->merge, pass->newest);
    for (unsigned i = 0; i < tables_count; i++)
        merge_add_table(&pass->merge, tables[i].table);
    /* Blocks with only older rows are not read. Trimming still sees each head that it needs,
     * because a transaction that changes a stream also rewrites its head. */
    pass->merge.since = pass->from + MUTANT(delta_short);
    for (unsigned i = 0; i < count; i++)
        merge_add_run(&pass->merge, runs[i], false);
    free(runs);
}

static struct delta_job *job_create(struct store *store, index_t from, const bool *unwanted,
                                    void (*done)(void *arg, int err, struct store_delta *delta),
                                    void *arg)
{
    struct delta_job *job = mem_zero(sizeof(*job));
    *job = (struct delta_job){.env = store->env, .unwanted = unwanted, .done = done, .arg = arg};
    job->delta = mem_zero(sizeof(*job->delta));
    job->delta->folder = &store->folder;
    job->delta->pass.from = from;
    return job;
}

static void job_submit(struct store *store, struct delta_job *job, uint64_t bytes_max)
{
    struct store_delta *delta = job->delta;
    bool streamed = delta->path == NULL;
    delta->pass.bytes_max = bytes_max;
    delta->pass.id = env_random(store->env);
    manifest_set_facts(&delta->manifest, streamed ? &store->facts : &store->folder.manifest.facts);
    sources_take(&delta->pass, store->view, streamed);
    job_start(store->env, &store->jobs, &delta_kind, &job->job);
}

int store_delta_make(struct store *store, index_t from, uint64_t bytes_max, const bool *unwanted,
                     void (*done)(void *arg, int err, struct store_delta *delta), void *arg)
{
    char path[STORE_PATH_BYTES_MAX];
    if (store->installing) return ERR_BUSY;
    if (from > store->folder.manifest.facts.index) return ERR_INVAL;
    struct delta_job *job = job_create(store, from, unwanted, done, arg);
    uint64_t number = folder_add(store, &job->key);
    if (MUTANT(delta_plain)) job->key = (struct file_key){0};
    int len = snprintf(path, sizeof(path), "%s/delta-%016llx.tmp", store->folder.path,
                       (unsigned long long)number);
    CHECK(len > 0 && (size_t)len < sizeof(path));
    job->delta->number = number;
    job->delta->path = mem_string(slice_str(path));
    job_submit(store, job, bytes_max);
    return 0;
}

static struct memtable *active_copy(const struct store *store)
{
    struct memtable *copy = memtable_create(store->budget);
    struct memtable_iter iter;
    struct row row;
    for (memtable_seek(store->active, slice_str(""), &iter); memtable_row(&iter, &row);
         memtable_step(&iter))
        (void)memtable_put(copy, &row, NULL);
    memtable_freeze(copy);
    return copy;
}

int store_delta_stream(struct store *store, index_t from, const bool *unwanted,
                       void (*done)(void *arg, int err, struct store_delta *delta), void *arg)
{
    if (store->installing || store->applier.entry != NULL) return ERR_BUSY;
    if (from > store->facts.index) return ERR_INVAL;
    struct delta_job *job = job_create(store, from, unwanted, done, arg);
    /* Without checkpoints, frozen memtables accumulate until the view can take no more. */
    if (memtable_rows(store->active) > 0 && !store_freeze(store))
        job->delta->pass.newest = active_copy(store);
    job_submit(store, job, UINT64_MAX);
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
    if (delta->path != NULL) return data_reader_read(delta->file, out, bytes, offset, got);
    if (offset > delta->bytes) offset = delta->bytes;
    if (bytes > delta->bytes - offset) bytes = (size_t)(delta->bytes - offset);
    int err = window_move(delta, offset, offset + bytes);
    if (err != 0) return err;
    if (bytes > 0) memcpy(out, delta->window.data + (offset - delta->window_offset), bytes);
    *got = bytes;
    return 0;
}

void store_delta_release(struct store_delta *delta)
{
    data_reader_close(delta->file);
    pass_close(&delta->pass);
    buf_free(&delta->window);
    if (delta->path != NULL) remove_file(&delta->folder->remover, delta->path);
    manifest_free(&delta->manifest);
    free(delta->path);
    free(delta);
}
