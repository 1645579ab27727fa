/* log/store/install.c -- another node's delta becomes this store's state.
 *
 * Happy path: bytes gather and a worker writes them, synced every few MiB; at the end it checks
 * every block of the file, step by step, so that nothing damaged is ever installed; the commit
 * renames a manifest that names the file in front of the runs that it does not cover, and the loop
 * swaps the view. Or the file takes the place of one damaged run, and everything else stays as it
 * is. Failure modes: whatever fails before the rename leaves the store as it was; the file is
 * deleted, at the latest at the next start. Invariant: one job of an install is under way at most;
 * cancelling waits for it. */
#include <stdlib.h>

#include "log/store/store_impl.h"

enum { SYNC_BYTES = 4 * 1024 * 1024 }; /* Unsynced at most: the log's own syncs wait behind them. */

struct store_install {
    struct store *store;
    struct manifest manifest; /* Its facts alone: the sender's. */
    index_t from;
    struct manifest_run named; /* How the manifest will name the file. */
    struct file_key key;
    struct data_writer *file;     /* Opened by the first job that writes. */
    uint8_t head[RUN_HEAD_BYTES]; /* The first bytes of the run. */
    struct buf pending;           /* Came, and is not written. */
    uint64_t synced;              /* Of the file. */
    size_t writing_bytes;         /* Of the job under way. */
    struct run *run;              /* Once it is checked. */
    bool busy, canceled, finishing;
    int err;
    void (*done)(void *arg, int err); /* Of finish, then of commit. */
    void *arg;
};

/* Writes what gathered; the last one checks the file as well. */
struct write_job {
    struct job job;
    struct store_install *install; /* NULL once it may be gone. */
    struct buf bytes;
    bool last;               /* Afterwards the file is checked. */
    struct run_check *check; /* Under way; otherwise NULL. */
    int answer;              /* Of the last step: 1: there is more to check; or an error. */
};

struct commit_job {
    struct job job;
    struct store_install *install;
    struct manifest manifest; /* What is to hold afterwards. */
    unsigned place;           /* Of the run that is repaired. */
    bool writes;              /* A repair that writes its manifest. */
    int err;
};

static void install_path(const struct store_install *install, char out[STORE_PATH_BYTES_MAX])
{
    run_path(out, install->store->folder.path, install->named.number);
}

/* Frees all; the file goes unless a view has the run. */
static void install_free(struct store_install *install)
{
    char path[STORE_PATH_BYTES_MAX];
    data_writer_close(install->file);
    if (install->run != NULL) {
        run_unref(install->run);
    } else {
        install_path(install, path);
        remove_file(&install->store->folder.remover, path); /* It may not be there at all. */
    }
    buf_free(&install->pending);
    manifest_free(&install->manifest);
    free(install);
}

int store_install_begin(struct store *store, const struct store_facts *facts, index_t from,
                        struct store_install **out)
{
    if (from > store->folder.manifest.facts.index || from > facts->index) return ERR_INVAL;
    if (facts->configuration.len > STORE_CONFIGURATION_BYTES_MAX) return ERR_INVAL;
    struct store_install *install = mem_zero(sizeof(*install));
    install->store = store;
    install->from = from;
    manifest_set_facts(&install->manifest, facts);
    install->named = (struct manifest_run){
        .number = folder_add(store, &install->key), .from = from, .to = facts->index};
    *out = install;
    return 0;
}

const struct store_facts *store_install_facts(const struct store_install *install)
{
    return &install->manifest.facts;
}

/* ---- writing: worker ---- */

/* Append to the file, and sync it when much is unsynced. */
static int file_append(struct store_install *install, const uint8_t *data, size_t bytes)
{
    for (uint64_t at = install->named.bytes, i = 0; at < RUN_HEAD_BYTES && i < bytes; at++, i++)
        install->head[at] = data[i];
    int err = data_writer_put(install->file, (struct slice){data, bytes});
    if (err != 0) return err;
    install->named.bytes += bytes;
    if (install->named.bytes - install->synced < SYNC_BYTES) return 0;
    install->synced = install->named.bytes;
    return data_writer_sync(install->file);
}

static int bytes_write(struct write_job *job)
{
    struct store_install *install = job->install;
    char path[STORE_PATH_BYTES_MAX];
    int err = 0;
    install_path(install, path);
    if (install->file == NULL)
        err = data_writer_open(install->store->env, path, &install->key, &install->file);
    for (size_t at = 0, now; at < job->bytes.len && err == 0; at += now) {
        now = job->bytes.len - at < SYNC_BYTES ? job->bytes.len - at : SYNC_BYTES;
        err = file_append(install, job->bytes.data + at, now);
    }
    return err == 0 && job->last ? data_writer_finish(install->file) : err;
}

/* Whether the file is the run that was promised, by its head and its end. */
static int file_open(struct store_install *install)
{
    struct store *store = install->store;
    char path[STORE_PATH_BYTES_MAX];
    install_path(install, path);
    if (install->named.bytes < RUN_HEAD_BYTES) return ERR_CORRUPT;
    int err = run_head_get(install->head, &install->named.id);
    if (err == 0)
        err = run_open(store->env, store->blocks, path, &install->key, install->named.id,
                       install->named.bytes, &store->damage_count, &install->run);
    if (err != 0) return err;
    const struct run_footer *footer = run_facts(install->run);
    run_doom(install->run, &store->folder.remover); /* Until it is committed. */
    return footer->from == install->from && footer->to == install->named.to ? 0 : ERR_CORRUPT;
}

static int file_begin(struct write_job *job)
{
    struct store_install *install = job->install;
    int err = install->err != 0 ? install->err : bytes_write(job);
    if (err != 0 || !job->last) return err;
    err = file_open(install);
    if (err != 0) return err;
    job->check = mem_alloc(sizeof(*job->check));
    run_check_open(job->check, install->run);
    return 1;
}

static void write_run(struct job *base)
{
    struct write_job *job = CONTAINER_OF(base, struct write_job, job);
    job->answer = job->check == NULL ? file_begin(job) : run_check_step(job->check);
}

/* ---- writing: loop ---- */

static void install_step(struct store_install *install);

static void check_end(struct write_job *job)
{
    if (job->check == NULL) return;
    run_check_close(job->check);
    free(job->check);
    job->check = NULL;
}

static void write_done(struct job *base)
{
    struct write_job *job = CONTAINER_OF(base, struct write_job, job);
    struct store_install *install = job->install;
    if (install->canceled) return; /* The release frees it. */
    key_ledger_resize(&install->store->folder.ledger, install->named.number, install->named.bytes);
    if (job->answer > 0) {
        job_again(&job->job);
        return;
    }
    check_end(job);
    job->install = NULL; /* Its owner may let it go in done. */
    install->busy = false;
    install->writing_bytes = 0;
    install->err = job->answer;
    if (job->last)
        install->done(install->arg, install->err);
    else
        install_step(install);
}

static void write_release(struct job *base)
{
    struct write_job *job = CONTAINER_OF(base, struct write_job, job);
    buf_free(&job->bytes);
    check_end(job);
    if (job->install != NULL && job->install->canceled) install_free(job->install);
}

static const struct job_kind write_kind = {write_run, write_done, write_release, ENV_CLASS_LONG};

/* Write what gathered, or check what was written, when there is cause and nothing under way. */
static void install_step(struct store_install *install)
{
    if (install->busy || (install->pending.len == 0 && !install->finishing)) return;
    struct write_job *job = mem_zero(sizeof(*job));
    job->install = install;
    job->bytes = install->pending;
    job->last = install->finishing;
    install->pending = (struct buf){0};
    install->writing_bytes = job->bytes.len;
    install->busy = true;
    job_start(install->store->env, &install->store->jobs, &write_kind, &job->job);
}

void store_install_put(struct store_install *install, struct slice bytes)
{
    CHECK(!install->finishing);
    if (install->err != 0) return; /* The finish will tell. */
    buf_put(&install->pending, bytes.data, bytes.len);
    install_step(install);
}

size_t store_install_backlog(const struct store_install *install)
{
    return install->pending.len + install->writing_bytes;
}

void store_install_finish(struct store_install *install, void (*done)(void *arg, int err),
                          void *arg)
{
    CHECK(!install->finishing);
    install->finishing = true;
    install->done = done;
    install->arg = arg;
    install_step(install);
}

void store_install_cancel(struct store_install *install)
{
    install->canceled = true;
    if (!install->busy) install_free(install);
}

/* ---- committing ---- */

static void commit_run(struct job *base)
{
    struct commit_job *job = CONTAINER_OF(base, struct commit_job, job);
    struct store *store = job->install->store;
    /* What is here already reaches further: installing would go back. */
    if (job->manifest.facts.index < store->folder.manifest.facts.index)
        job->err = ERR_INVAL;
    else if (job->manifest.runs_count > RUNS_MAX)
        job->err = ERR_TOO_BIG;
    else
        job->err = manifest_write(store->env, store->folder.path, &job->manifest);
}

/* Whether this run of the manifest goes: the installed one has all its rows, or newer ones. */
static bool is_covered(const struct store *store, unsigned i, index_t from)
{
    return store->folder.manifest.runs[i].from >= from;
}

/* The installed run first; behind it those that stay. */
static struct view *view_installed(struct store *store, const struct store_install *install)
{
    const struct view *old = store->view;
    struct run **runs = mem_alloc((old->runs_count + 1) * sizeof(struct run *));
    unsigned count = 0;
    runs[count++] = install->run;
    for (unsigned i = 0; i < old->runs_count; i++) {
        if (is_covered(store, i, install->from))
            run_doom(old->runs[i], &store->folder.remover);
        else
            runs[count++] = old->runs[i];
    }
    struct view *view = view_create(NULL, 0, runs, count);
    free(runs);
    return view;
}

static void commit_done(struct job *base)
{
    struct commit_job *job = CONTAINER_OF(base, struct commit_job, job);
    struct store_install *install = job->install;
    struct store *store = install->store;
    void (*done)(void *, int) = install->done;
    void *arg = install->arg;
    store->installing = false;
    install->busy = false;
    if (job->err == 0) {
        run_doom(install->run, NULL);
        store_replace(store, view_installed(store, install), &job->manifest);
        install_free(install);
    }
    job->install = NULL;
    done(arg, job->err);
}

static void commit_release(struct job *base)
{
    struct commit_job *job = CONTAINER_OF(base, struct commit_job, job);
    if (job->install != NULL) { /* The store closes: whether it was committed, the disk tells. */
        run_doom(job->install->run, NULL);
        install_free(job->install);
    }
    manifest_free(&job->manifest);
}

static const struct job_kind commit_kind = {commit_run, commit_done, commit_release,
                                            ENV_CLASS_CHECKPOINT};

static void manifest_plan(struct store_install *install, batch_t wal_from, struct manifest *plan)
{
    const struct store *store = install->store;
    const struct manifest *old = &store->folder.manifest;
    unsigned count = 1;
    manifest_copy(plan, old);
    manifest_set_facts(plan, &install->manifest.facts);
    plan->facts.wal_from = wal_from;
    plan->runs = mem_resize(plan->runs, (old->runs_count + 1) * sizeof(plan->runs[0]));
    plan->runs[0] = install->named;
    for (unsigned i = 0; i < old->runs_count; i++)
        if (!is_covered(store, i, install->from)) plan->runs[count++] = old->runs[i];
    plan->runs_count = count;
    plan->run_next = store->folder.run_next;
    plan->erased = store->erasing.known;
}

void store_install_commit(struct store_install *install, batch_t wal_from,
                          void (*done)(void *arg, int err), void *arg)
{
    struct store *store = install->store;
    CHECK(install->run != NULL && install->err == 0 && !install->busy);
    CHECK(!store->folder.writing && !store->installing && !fetch_waits(store));
    struct commit_job *job = mem_zero(sizeof(*job));
    job->install = install;
    install->done = done;
    install->arg = arg;
    manifest_plan(install, wal_from, &job->manifest);
    store->installing = true;
    install->busy = true;
    job_start(store->env, &store->jobs, &commit_kind, &job->job);
}

/* ---- repairing ---- */

/* The place of the damaged run that begins at `from`; runs_count: there is none. */
static unsigned damaged_place(const struct store *store, index_t from)
{
    const struct view *view = store->view;
    unsigned place = 0;
    while (place < view->runs_count &&
           (!run_is_damaged(view->runs[place]) || run_facts(view->runs[place])->from != from))
        place++;
    return place;
}

bool store_damaged(const struct store *store, index_t *from, index_t *to)
{
    const struct view *view = store->view;
    for (unsigned i = 0; i < view->runs_count; i++) {
        if (!run_is_damaged(view->runs[i])) continue;
        *from = run_facts(view->runs[i])->from;
        *to = run_facts(view->runs[i])->to;
        return true;
    }
    return false;
}

static void repair_run(struct job *base)
{
    struct commit_job *job = CONTAINER_OF(base, struct commit_job, job);
    const struct store *store = job->install->store;
    if (job->err == 0) job->err = manifest_write(store->env, store->folder.path, &job->manifest);
}

/* The run that came in the place of the damaged one. Newer runs hide those of its rows that they
 * have as well. */
static void view_repair(struct store *store, const struct commit_job *job)
{
    const struct view *old = store->view;
    struct run **runs = mem_copy(old->runs, old->runs_count * sizeof(runs[0]));
    run_doom(runs[job->place], &store->folder.remover);
    runs[job->place] = job->install->run;
    run_doom(job->install->run, NULL);
    store_view_set(store, view_create(old->tables, old->tables_count, runs, old->runs_count));
    free(runs);
}

static void repair_done(struct job *base)
{
    struct commit_job *job = CONTAINER_OF(base, struct commit_job, job);
    struct store_install *install = job->install;
    struct store *store = install->store;
    void (*done)(void *, int) = install->canceled ? NULL : install->done;
    void *arg = install->arg;
    install->busy = false;
    if (job->writes) folder_written(store, job->err == 0 ? &job->manifest : NULL);
    if (job->err == 0) {
        erased_returns(store, &install->manifest.facts); /* A search may have begun since. */
        view_repair(store, job);
        compaction_retry(store); /* What merges failed at is gone. */
    }
    if (job->err == 0 || done == NULL) install_free(install);
    job->install = NULL;
    if (done != NULL) done(arg, job->err);
}

static const struct job_kind repair_kind = {repair_run, repair_done, commit_release,
                                            ENV_CLASS_CHECKPOINT};

void store_install_repair(struct store_install *install, void (*done)(void *arg, int err),
                          void *arg)
{
    struct store *store = install->store;
    CHECK(install->run != NULL && install->err == 0 && !install->busy);
    CHECK(install->manifest.facts.index <= store->folder.manifest.facts.index);
    struct commit_job *job = mem_zero(sizeof(*job));
    job->install = install;
    job->place = damaged_place(store, install->from);
    install->done = done;
    install->arg = arg;
    install->busy = true;
    manifest_copy(&job->manifest, &store->folder.manifest);
    if (job->place == store->view->runs_count)
        job->err = ERR_NOT_FOUND;
    else if (store->folder.writing || store->installing)
        job->err = ERR_BUSY;
    else
        job->manifest.runs[job->place] = install->named;
    job->manifest.run_next = store->folder.run_next;
    job->writes = job->err == 0;
    if (job->writes) erased_returns(store, &install->manifest.facts);
    job->manifest.erased = store->erasing.known;
    if (job->writes) folder_write(store);
    job_start(store->env, &store->jobs, &repair_kind, &job->job);
}
