/* log/store/changed.c -- store_changed: which streams changed after an index, by name.
 *
 * Happy path: the names that changed last are known (log/store/recent.h); their heads are looked up
 * in memory and sorted, by a worker if they are many. Further back: the loop copies the changed
 * heads of the growing memtable, a worker merges them with the frozen tables and the blocks of runs
 * that have rows after the index. Of each stream only the head is looked at: the walk leaps from
 * one stream to the next. The loop looks at some thousand streams at a time; when more lie in the
 * memtable, the page takes several rounds. Invariant: what the copy left out lies behind its last
 * stream, and so does nothing that is answered. */
#include <stdlib.h>

#include "log/store/store_impl.h"

enum {
    LOOKS_MAX = 4096,     /* Heads of the growing memtable in one round: a millisecond or two. */
    STEP_STREAMS = 256,   /* Looked at in one step: some 10 ms. */
    INLINE_STREAMS = 128, /* Listing so few from memory costs less than waking a worker. */
};

struct changed_job {
    struct job job;
    struct store *store;
    struct store_changed *changed;
    struct view *view;     /* NULL: the copy has all. */
    struct memtable *copy; /* Heads of the growing memtable, ... */
    bool copy_full;        /* ... which has more of them behind copy_last. */
    struct buf copy_last, after;
    struct buf out; /* The worker's. */
    uint32_t count, limit;
    uint32_t recent_count; /* An upper bound on the heads that copy_recent took. */
    bool more;
    bool unfinished; /* The next step goes on behind `after`. */
    int err;
};

/* Where a walk behind stream `after` begins. */
static void key_begin(struct row_key *key, struct slice after)
{
    if (after.len == 0)
        key->len = 0;
    else
        row_key_behind(key, after);
}

/* Moving records writes the head's row, but counts as a change only for a `whole` request. */
static bool head_changed(const struct store_changed *changed, const struct row *row)
{
    struct stream_head head;
    if (row->index <= changed->since) return false;
    return changed->whole || !head_row_get(row->value, &head) || head.index > changed->since;
}

/* ---- on the loop ---- */

/* The heads of all that changed, when memory has them. */
static bool copy_recent(struct store *store, struct changed_job *job)
{
    struct recent_walk walk;
    struct slice stream;
    struct reading reading = store_reading(store);
    bool found = !job->changed->whole && recent_knows(&store->recent, job->changed->since);
    recent_open(&store->recent, job->changed->since, &walk);
    while (found && recent_next(&walk, &stream)) {
        struct row_key key;
        struct row row;
        row_key_make(&key, stream, ROW_HEAD, (struct slice){NULL, 0});
        found = reading_in_tables(&reading, row_key_bytes(&key), &row);
        if (found) (void)memtable_put(job->copy, &row, NULL);
        job->recent_count++;
    }
    reading_end(&reading);
    return found;
}

static void copy_heads(const struct memtable *active, struct changed_job *job)
{
    struct row_key key;
    struct memtable_iter iter;
    struct row row;
    uint32_t limit = job->limit, looks = 0;
    key_begin(&key, buf_bytes(&job->after));
    memtable_seek(active, row_key_bytes(&key), &iter);
    while (memtable_row(&iter, &row)) {
        struct slice stream, rest;
        enum row_class class;
        CHECK(row_key_split(row.key, &stream, &class, &rest));
        bool changed = class == ROW_HEAD && head_changed(job->changed, &row);
        job->copy_full = looks++ == LOOKS_MAX || (changed && limit-- == 0);
        if (job->copy_full) return;
        if (changed) (void)memtable_put(job->copy, &row, NULL);
        job->copy_last.len = 0;
        buf_put(&job->copy_last, stream.data, stream.len);
        row_key_behind(&key, stream);
        memtable_seek(active, row_key_bytes(&key), &iter);
    }
}

/* ---- worker ---- */

/* Whether the copy may have left out a head before this stream. */
static bool beyond_copy(const struct changed_job *job, struct slice stream)
{
    struct row_key key, last;
    if (!job->copy_full) return false;
    row_key_make(&key, stream, ROW_HEAD, (struct slice){NULL, 0});
    row_key_make(&last, buf_bytes(&job->copy_last), ROW_HEAD, (struct slice){NULL, 0});
    return slice_compare(row_key_bytes(&key), row_key_bytes(&last)) > 0;
}

/* A stream by its first row. False: the answer ends before it. */
static bool stream_give(struct changed_job *job, const struct row *row, struct slice stream,
                        enum row_class class)
{
    struct stream_head head;
    if (class != ROW_HEAD || !head_changed(job->changed, row)) return true;
    if (beyond_copy(job, stream) || job->count == job->limit) {
        job->more = true;
        return false;
    }
    if (!head_row_get(row->value, &head)) {
        job->err = ERR_CORRUPT;
        return false;
    }
    head = stream_head_shown(head);
    buf_slice(&job->out, stream);
    if (job->changed->whole)
        buf_slice(&job->out, row->value);
    else
        stream_head_encode(&head, &job->out);
    job->count++;
    return true;
}

static void sources_add(const struct changed_job *job, struct merge *merge)
{
    const struct view *view = job->view;
    merge_init(merge, 1 + (view == NULL ? 0 : view->tables_count + view->runs_count));
    merge->since = job->changed->since;
    merge_add_table(merge, job->copy);
    if (view == NULL) return;
    for (unsigned i = 0; i < view->tables_count; i++)
        merge_add_table(merge, view->tables[i].table);
    for (unsigned i = 0; i < view->runs_count; i++)
        if (run_newest(view->runs[i]) > merge->since) merge_add_run(merge, view->runs[i], false);
}

static void changed_run(struct job *base)
{
    struct changed_job *job = CONTAINER_OF(base, struct changed_job, job);
    struct merge merge;
    struct row_key key;
    unsigned streams_count = 0;
    job->unfinished = false;
    sources_add(job, &merge);
    key_begin(&key, buf_bytes(&job->after));
    merge_seek(&merge, row_key_bytes(&key));
    while (merge.valid) {
        struct slice stream, rest;
        enum row_class class;
        if (!row_key_split(merge.row.key, &stream, &class, &rest)) {
            job->err = ERR_CORRUPT;
            break;
        }
        row_key_behind(&key, stream);
        if (!stream_give(job, &merge.row, stream, class)) break;
        if (++streams_count == STEP_STREAMS) {
            job->unfinished = true;
            job->after.len = 0;
            buf_put(&job->after, stream.data, stream.len);
            break;
        }
        merge_skip(&merge, row_key_bytes(&key));
    }
    if (job->err == 0) job->err = merge.err;
    /* What the copy left out is behind everything: another page has it. */
    if (job->copy_full) job->more = true;
    merge_close(&merge);
}

/* ---- the page ---- */

static void round_begin(struct store *store, struct store_changed *changed, struct slice after);

static void page_append(const struct changed_job *job)
{
    buf_put(&job->changed->out, job->out.data, job->out.len);
    job->changed->count += job->count;
    job->changed->more = job->more;
}

static void changed_done(struct job *base)
{
    struct changed_job *job = CONTAINER_OF(base, struct changed_job, job);
    struct store_changed *changed = job->changed;
    if (job->unfinished && job->err == 0) {
        job_again(&job->job);
        return;
    }
    page_append(job);
    if (job->err == 0 && job->copy_full && changed->count < changed->limit_count)
        round_begin(job->store, changed, buf_bytes(&job->copy_last));
    else
        changed->done(changed, job->err);
}

static void changed_release(struct job *base)
{
    struct changed_job *job = CONTAINER_OF(base, struct changed_job, job);
    if (job->view != NULL) view_unref(job->view);
    memtable_unref(job->copy);
    buf_free(&job->copy_last);
    buf_free(&job->after);
    buf_free(&job->out);
}

static const struct job_kind changed_kind = {changed_run, changed_done, changed_release,
                                             ENV_CLASS_LONG};

static void round_begin(struct store *store, struct store_changed *changed, struct slice after)
{
    struct changed_job *job = mem_zero(sizeof(*job));
    job->store = store;
    job->changed = changed;
    job->limit = changed->limit_count - changed->count;
    job->copy = memtable_create(store->budget);
    buf_put(&job->after, after.data, after.len);
    if (!copy_recent(store, job)) {
        job->view = store->view;
        view_ref(job->view);
        copy_heads(store->active, job);
    }
    if (job->view != NULL || job->recent_count > INLINE_STREAMS) {
        job_start(store->env, &store->jobs, &changed_kind, &job->job);
        return;
    }
    changed_run(&job->job);
    CHECK(!job->unfinished);
    page_append(job);
    answers_add(store, changed, job->err);
    changed_release(&job->job);
    free(job);
}

void store_changed(struct store *store, struct store_changed *changed)
{
    CHECK(changed->limit_count > 0);
    CHECK(changed->after.len <= STREAM_NAME_BYTES_MAX);
    if (answers_hold(store, changed)) return;
    changed->index = store->facts.index;
    changed->time_ms = store->facts.time_ms;
    changed->out.len = 0;
    changed->count = 0;
    changed->more = false;
    if (changed->since < store->facts.index)
        round_begin(store, changed, changed->after);
    else
        answers_add(store, changed, 0);
}
