/* log/store/delta.c -- what changed after an index, as one sorted run for another node.
 *
 * Happy path: step by step a worker merges the runs that reach beyond the index, keeps each key's
 * newest row if it was written after it, and writes a file that nothing names; it is deleted with
 * the delta, or at the next start. A streamed delta (delta.h) also merges the memtables, and
 * discards the output of this pass unless it is small. Reading it repeats the pass. */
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
    KEPT_BYTES_MAX = 1024 * 1024, /* A streamed delta up to this size is generated only once. */
};

/* One pass over the rows. */
struct delta_pass {
    struct view *view;       /* What has rows beyond `from`, and nothing else. */
    struct memtable *newest; /* A copy of the active memtable's changes, or NULL. */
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
    /* Until a pinned delta has its rows, it is in the list of `store` and waits for this entry. */
    struct store *store;
    struct store_delta *next;
    index_t index;
    term_t term;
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
    bool discards; /* The streamed delta is too large to keep. */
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
    job->discards |= delta->window.len > KEPT_BYTES_MAX;
    if (job->discards) delta->window.len = 0;
    delta->bytes = delta->pass.bytes;
    job->unfinished = job->err == 0 && delta->bytes == 0;
    if (job->err != 0 || job->unfinished) return;
    if (delta->path != NULL)
        job->err = data_reader_open(job->env, delta->path, &job->key, false, &delta->file);
    else if (job->discards)
        job->err = output_begin(job);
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
        if (!view->tables[i].written && view->tables[i].last > pass->from)
            tables[tables_count++] = view->tables[i];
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

static struct store_delta *delta_create(struct store *store, index_t from)
{
    struct store_delta *delta = mem_zero(sizeof(*delta));
    delta->folder = &store->folder;
    delta->pass.from = from;
    delta->pass.id = env_random(store->env);
    delta->pass.bytes_max = UINT64_MAX;
    return delta;
}

static struct delta_job *job_create(struct store *store, struct store_delta *delta,
                                    const bool *unwanted,
                                    void (*done)(void *arg, int err, struct store_delta *delta),
                                    void *arg)
{
    struct delta_job *job = mem_zero(sizeof(*job));
    *job = (struct delta_job){
        .env = store->env, .delta = delta, .unwanted = unwanted, .done = done, .arg = arg};
    return job;
}

int store_delta_make(struct store *store, index_t from, uint64_t bytes_max, const bool *unwanted,
                     void (*done)(void *arg, int err, struct store_delta *delta), void *arg)
{
    char path[STORE_PATH_BYTES_MAX];
    struct file_key key;
    if (store->installing) return ERR_BUSY;
    if (from > store->folder.manifest.facts.index) return ERR_INVAL;
    uint64_t number = folder_add(store, &key);
    struct store_delta *delta = delta_create(store, from);
    struct delta_job *job = job_create(store, delta, unwanted, done, arg);
    if (!MUTANT(delta_plain)) job->key = key;
    int len = snprintf(path, sizeof(path), "%s/delta-%016llx.tmp", store->folder.path,
                       (unsigned long long)number);
    CHECK(len > 0 && (size_t)len < sizeof(path));
    delta->number = number;
    delta->path = mem_string(slice_str(path));
    delta->pass.bytes_max = bytes_max;
    manifest_set_facts(&delta->manifest, &store->folder.manifest.facts);
    sources_take(&delta->pass, store->view, false);
    job_start(store->env, &store->jobs, &delta_kind, &job->job);
    return 0;
}

/* Give a streamed delta the store's current rows. Few changes are copied, because each frozen
 * memtable slows reads down until the next checkpoint. */
static void rows_capture(struct store *store, struct store_delta *delta)
{
    struct delta_pass *pass = &delta->pass;
    pass->newest = memtable_copy_since(store->active, pass->from, store->pace);
    /* Without checkpoints, frozen memtables accumulate until the view can take no more. */
    if (pass->newest == NULL && !store_freeze(store))
        pass->newest = memtable_copy_since(store->active, pass->from, SIZE_MAX / 2);
    if (pass->newest != NULL) store->applier.work += memtable_rows(pass->newest);
    manifest_set_facts(&delta->manifest, &store->facts);
    sources_take(pass, store->view, true);
}

int store_delta_stream(struct store *store, index_t from, const bool *unwanted,
                       void (*done)(void *arg, int err, struct store_delta *delta), void *arg)
{
    if (store->installing || store->applier.entry != NULL) return ERR_BUSY;
    if (from > store->facts.index) return ERR_INVAL;
    struct store_delta *delta = delta_create(store, from);
    rows_capture(store, delta);
    return store_delta_start(store, delta, unwanted, done, arg);
}

/* ---- pins ---- */

struct store_delta *store_delta_pin(struct store *store, index_t from, index_t index, term_t term)
{
    CHECK(from < index);
    struct store_delta *delta = delta_create(store, from);
    delta->store = store;
    delta->index = index;
    delta->term = term;
    delta->next = store->applier.pins;
    store->applier.pins = delta;
    return delta;
}

static void pin_unlink(struct store_delta *delta)
{
    struct store_delta **at = &delta->store->applier.pins;
    while (*at != delta)
        at = &(*at)->next;
    *at = delta->next;
    delta->store = NULL;
}

void pins_capture(struct store *store)
{
    if (store->installing || store->applier.entry != NULL) return;
    for (struct store_delta *delta = store->applier.pins, *next; delta != NULL; delta = next) {
        next = delta->next;
        if (delta->index > store->facts.index) continue;
        pin_unlink(delta);
        if (delta->index == store->facts.index && delta->term == store->facts.term)
            rows_capture(store, delta);
    }
}

int store_delta_start(struct store *store, struct store_delta *delta, const bool *unwanted,
                      void (*done)(void *arg, int err, struct store_delta *delta), void *arg)
{
    pins_capture(store);
    if (delta->store != NULL) return ERR_BUSY;
    if (delta->pass.view == NULL) return ERR_NOT_FOUND;
    struct delta_job *job = job_create(store, delta, unwanted, done, arg);
    job_start(store->env, &store->jobs, &delta_kind, &job->job);
    return 0;
}

void store_delta_retained(const struct store *store, const struct store_delta *delta,
                          struct delta_retained *sum)
{
    const struct view *view = delta->pass.view;
    if (view == NULL) return;
    if (delta->pass.newest != NULL) sum->memory_bytes += memtable_bytes(delta->pass.newest);
    for (unsigned i = 0; i < view->tables_count; i++)
        if (!view_has(store->view, view->tables[i].table))
            sum->memory_bytes += memtable_bytes(view->tables[i].table);
    for (unsigned i = 0; i < view->runs_count; i++)
        if (run_is_doomed(view->runs[i])) sum->disk_bytes += run_file_bytes(view->runs[i]);
}

/* ---- all deltas ---- */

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
    if (delta->store != NULL) pin_unlink(delta);
    data_reader_close(delta->file);
    pass_close(&delta->pass);
    buf_free(&delta->window);
    if (delta->path != NULL) remove_file(&delta->folder->remover, delta->path);
    manifest_free(&delta->manifest);
    free(delta->path);
    free(delta);
}
