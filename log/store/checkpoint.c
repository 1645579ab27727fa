/* log/store/checkpoint.c -- the memtable becomes a run, the manifest names it.
 *
 * Happy path: the memtable is frozen and another one grows (no row is copied); a worker writes the
 * frozen rows as one run, and those of bulk streams as another one beside it, step by step, syncs
 * both and renames the manifest; on the loop they join the view. The written table stays as a
 * cache, until the next one was written or memory is short. The state rows of streams that changed
 * lately (all rows but records and references) stay longer, in one table that each checkpoint
 * writes anew: the next transaction of such a stream reads them again, and without payloads many
 * more fit. Failure modes: no space, or the like: the run is deleted, the rows stay in memory, and
 * the next checkpoint writes them with what gathered since. At most two frozen tables wait so. A
 * long scan freezes the memtable as well (store_freeze): the next checkpoint writes it. Invariants:
 * frozen.facts are those of the newest frozen table, so rows and facts written are of one moment. A
 * table leaves no later than a newer one: what it lacks may be in the older one in an older
 * version. */
#include <stdlib.h>

#include "log/store/split.h"
#include "log/store/store_impl.h"
#include "log/store/trim.h"

enum {
    UNWRITTEN_MAX = 2,
    STEP_BYTES = 2 * 1024 * 1024, /* Of rows, written in one step: some 10 ms of a core. */
    STATES_SHARE = 4,             /* Of the budget, for the state rows of all stores; */
    STATES_STORES_MIN = 16,       /* each has a part, as if there were so many at least. */
};

struct checkpoint_job {
    struct job job;
    struct store *store;
    struct env *env;
    const char *dir; /* The store's, which waits for this job. */
    struct view *view;
    struct manifest manifest; /* What is to hold afterwards; the worker adds the new runs. */
    bool rows;                /* There are some. */
    bool moved;               /* Facts alone are news too. */
    struct merge merge;       /* Of the rows that go into runs, */
    unsigned fresh_count;     /* from so many sources: the last one has older state rows; */
    struct trim_walk trim;    /* but for these, */
    struct split split;       /* and where they go. */
    bool begun;
    bool unfinished;           /* There are others. */
    struct memtable *states;   /* With `rows`: state rows after entry states_since, to stay. */
    struct row_key state_last; /* The last one's key. */
    index_t states_since;
    size_t states_bytes_max; /* Others find no room. */
    void (*done)(void *arg, int err);
    void *arg;
    int err;
};

static unsigned unwritten_count(const struct view *view)
{
    unsigned count = 0;
    for (unsigned i = 0; i < view->tables_count; i++)
        count += !view->tables[i].written;
    return count;
}

static void freeze(struct store *store)
{
    struct view_table tables[STORE_TABLES_MAX];
    unsigned count = store->view->tables_count;
    CHECK(count < STORE_TABLES_MAX);
    memtable_freeze(store->active);
    tables[0] = (struct view_table){.table = store->active, .last = store->facts.index};
    memcpy(tables + 1, store->view->tables, count * sizeof(tables[0]));
    store_view_set(store,
                   view_create(tables, count + 1, store->view->runs, store->view->runs_count));
    store_active_renew(store); /* The view has it. */
}

void checkpoints_open(struct store *store)
{
    manifest_set_facts(&store->checkpoints.frozen, &store->folder.manifest.facts);
}

bool store_freeze(struct store *store)
{
    CHECK(store->applier.entry == NULL);
    if (store->view->tables_count == STORE_TABLES_MAX) return false;
    freeze(store);
    manifest_set_facts(&store->checkpoints.frozen, &store->facts);
    return true;
}

/* The state rows that the last checkpoint left in memory; NULL: none. */
static struct memtable *states_find(const struct view *view)
{
    for (unsigned i = 0; i < view->tables_count; i++)
        if (view->tables[i].states && !view->tables[i].leaving) return view->tables[i].table;
    return NULL;
}

/* ---- worker ---- */

static void rows_begin(struct checkpoint_job *job)
{
    const struct view *view = job->view;
    const struct memtable *states = states_find(view);
    merge_init(&job->merge, view->tables_count);
    for (unsigned i = 0; i < view->tables_count; i++)
        if (!view->tables[i].written) merge_add_table(&job->merge, view->tables[i].table);
    job->fresh_count = job->merge.count;
    if (states != NULL) merge_add_table(&job->merge, states);
    merge_seek(&job->merge, (struct slice){NULL, 0});
    job->begun = true;
}

static int rows_end(struct checkpoint_job *job)
{
    struct manifest_run named[SPLIT_RUNS];
    struct run *runs[SPLIT_RUNS];
    struct manifest *manifest = &job->manifest;
    int err = split_end(&job->split, manifest->facts.time_ms);
    if (err != 0) return err;
    unsigned count = split_runs(&job->split, named, runs);
    manifest->runs =
        mem_resize(manifest->runs, (manifest->runs_count + SPLIT_RUNS) * sizeof(named[0]));
    memmove(manifest->runs + count, manifest->runs, manifest->runs_count * sizeof(named[0]));
    memcpy(manifest->runs, named, count * sizeof(named[0]));
    manifest->runs_count += count;
    return 0;
}

/* Have the row stay in memory when it is a state row, and no older than those that find room. */
static void state_keep(struct checkpoint_job *job, const struct row *row)
{
    struct slice stream, rest;
    enum row_class class;
    if (row->index <= job->states_since || memtable_bytes(job->states) >= job->states_bytes_max)
        return;
    if (!row_key_split(row->key, &stream, &class, &rest) || class >= ROW_RECORD) return;
    (void)memtable_put(job->states, row, &job->state_last);
    job->state_last.len = row->key.len;
    memcpy(job->state_last.bytes, row->key.data, row->key.len);
}

/* Write some MiB more. */
static int rows_step(struct checkpoint_job *job)
{
    struct merge *merge = &job->merge;
    int err = 0;
    if (!job->begun) rows_begin(job);
    for (size_t bytes = 0; merge->valid && err == 0 && bytes < STEP_BYTES; merge_next(merge)) {
        bytes += merge->row.key.len + merge->row.value.len;
        if (trim_drops(&job->trim, &merge->row)) continue;
        state_keep(job, &merge->row);
        if (merge->source < job->fresh_count) err = split_add(&job->split, &merge->row);
    }
    job->unfinished = err == 0 && merge->valid;
    return err != 0 || job->unfinished ? err : rows_end(job);
}

static void checkpoint_run(struct job *base)
{
    struct checkpoint_job *job = CONTAINER_OF(base, struct checkpoint_job, job);
    if (job->err != 0) return; /* Refused before it began. */
    if (job->rows) job->err = rows_step(job);
    if (job->unfinished) return;
    if (job->err == 0 && (job->rows || job->moved))
        job->err = manifest_write(job->env, job->dir, &job->manifest);
    if (job->err == 0) split_keep(&job->split);
}

/* ---- loop ---- */

/* The tables of the view, with the state rows in front of those that they come from. Returns their
 * count. */
static unsigned tables_join(const struct view *view, struct checkpoint_job *job,
                            struct view_table tables[STORE_TABLES_MAX])
{
    unsigned newer = 0, room = view->tables_count < STORE_TABLES_MAX;
    while (!view_has(job->view, view->tables[newer].table))
        newer++; /* Frozen since. */
    memcpy(tables, view->tables, newer * sizeof(tables[0]));
    memtable_freeze(job->states);
    if (room) tables[newer] = (struct view_table){job->states, .written = true, .states = true};
    memcpy(tables + newer + room, view->tables + newer,
           (view->tables_count - newer) * sizeof(tables[0]));
    return view->tables_count + room;
}

/* What came is mostly in bulk streams. */
static bool is_bulk(const struct manifest_run named[SPLIT_RUNS], struct run *const *runs,
                    unsigned count)
{
    uint64_t bytes = 0, bulk_bytes = 0;
    for (unsigned i = 0; i < count; i++) {
        bytes += named[i].bytes;
        if (run_holds(runs[i]) == RUN_BULK) bulk_bytes += named[i].bytes;
    }
    return bulk_bytes > bytes / 2;
}

/* The new runs are first of all now; what was written is only a cache from here on, and none for
 * bulk streams: what others read would have to go for it. */
static void view_advance(struct store *store, struct checkpoint_job *job)
{
    struct view *old = store->view;
    struct view_table tables[STORE_TABLES_MAX];
    struct manifest_run named[SPLIT_RUNS];
    struct run **runs = mem_alloc((old->runs_count + SPLIT_RUNS) * sizeof(struct run *));
    unsigned fresh = split_runs(&job->split, named, runs);
    for (unsigned i = 0; i < old->runs_count; i++)
        runs[fresh + i] = old->runs[i];
    bool bulk = is_bulk(named, runs, fresh);
    unsigned count = tables_join(old, job, tables);
    store_view_set(store, view_create(tables, count, runs, fresh + old->runs_count));
    free(runs);
    cache_fit(store->blocks); /* Blocks can be read again: they go before tables do. */
    bool covered = bulk || store->budget->used_bytes > store->budget->limit_bytes;
    for (unsigned i = 0; i < store->view->tables_count; i++) {
        struct view_table *table = &store->view->tables[i];
        if (!view_has(job->view, table->table)) continue; /* Newer. */
        table->written = true;
        if (covered) store_table_leave(store, table);
        covered = true;
    }
    store_tables_trim(store);
}

static void checkpoint_done(struct job *base)
{
    struct checkpoint_job *job = CONTAINER_OF(base, struct checkpoint_job, job);
    struct store *store = job->store;
    if (job->unfinished) {
        job_again(&job->job);
        return;
    }
    folder_written(store, job->err == 0 ? &job->manifest : NULL);
    if (job->err == 0) {
        store->checkpoints.count++;
        if (job->rows) view_advance(store, job);
    }
    job->done(job->arg, job->err);
}

static void checkpoint_release(struct job *base)
{
    struct checkpoint_job *job = CONTAINER_OF(base, struct checkpoint_job, job);
    merge_close(&job->merge);
    if (job->rows) split_close(&job->split);
    if (job->states != NULL) memtable_unref(job->states);
    manifest_free(&job->manifest);
    view_unref(job->view);
}

static const struct job_kind checkpoint_kind = {checkpoint_run, checkpoint_done, checkpoint_release,
                                                ENV_CLASS_CHECKPOINT};

/* The manifest to write, without the new runs: facts of the last freeze. */
static void manifest_plan(struct store *store, struct manifest *plan)
{
    manifest_copy(plan, &store->folder.manifest);
    manifest_set_facts(plan, &store->checkpoints.frozen.facts);
    plan->run_next = store->folder.run_next;
    plan->erased = store->erasing.known;
}

/* Freeze what grew, unless enough waits to be written already. ERR_BUSY: tables that fetches count
 * on take all the room, until some are applied. ERR_NO_SPACE: the manifest names all it can. */
static int checkpoint_prepare(struct store *store, struct checkpoint_job *job)
{
    unsigned unwritten = unwritten_count(store->view);
    if (store->folder.manifest.runs_count + SPLIT_RUNS > RUNS_MAX) return ERR_NO_SPACE;
    if (unwritten < UNWRITTEN_MAX) {
        bool grew = memtable_rows(store->active) > 0;
        if (grew && store->view->tables_count == STORE_TABLES_MAX) return ERR_BUSY;
        if (grew) freeze(store);
        unwritten += grew;
        manifest_set_facts(&store->checkpoints.frozen, &store->facts);
    }
    job->rows = unwritten > 0;
    job->moved = store->checkpoints.frozen.facts.index != store->folder.manifest.facts.index;
    if (job->rows)
        split_open(&job->split, store, store->folder.manifest.facts.index,
                   store->checkpoints.frozen.facts.index);
    manifest_plan(store, &job->manifest);
    return 0;
}

/* Which state rows stay: those written after an entry. It moves on by as much of what they cover as
 * the last ones were too large for their share. */
static void states_plan(struct store *store, struct checkpoint_job *job)
{
    const struct memtable *old = states_find(job->view);
    unsigned stores = store_budget_sharers(store->budget);
    if (stores < STATES_STORES_MIN) stores = STATES_STORES_MIN;
    size_t share_bytes = store->budget->limit_bytes / STATES_SHARE / stores;
    size_t bytes = old == NULL ? 0 : memtable_bytes(old);
    if (old == NULL) store->checkpoints.states_since = store->folder.manifest.facts.index;
    index_t span = store->folder.manifest.facts.index - store->checkpoints.states_since;
    if (bytes > share_bytes)
        store->checkpoints.states_since += span * (64 - 64 * share_bytes / bytes) / 64;
    job->states_since = store->checkpoints.states_since;
    job->states_bytes_max = 2 * share_bytes;
    job->states = memtable_create(store->budget);
}

int store_checkpoint(struct store *store, void (*done)(void *arg, int err), void *arg)
{
    if (store->folder.writing || store->installing || store->applier.entry != NULL) return ERR_BUSY;
    struct checkpoint_job *job = mem_zero(sizeof(*job));
    job->store = store;
    job->env = store->env;
    job->dir = store->folder.path;
    job->done = done;
    job->arg = arg;
    job->err = checkpoint_prepare(store, job);
    job->view = store->view; /* With what was frozen just now. */
    view_ref(job->view);
    if (job->rows) states_plan(store, job);
    folder_write(store);
    job_start(store->env, &store->jobs, &checkpoint_kind, &job->job);
    return 0;
}

bool store_checkpointing(const struct store *store)
{
    return store->folder.writing;
}
