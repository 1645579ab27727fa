/* chatd/search/sqlite_job.c -- see sqlite_job.h. */
#include "chatd/search/sqlite_job.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "chatd/search/indexer.h"
#include "chatd/search/sqlite_engine.h"
#include "raft/client/client.h"

enum {
    TICK_MS = 500,
    REOPEN_MS = 5000, /* The delay before retrying a failed open. */
    /* How often the words of deleted messages are purged from the file. */
    PURGE_INTERVAL_MS = 3600 * 1000,
    PURGE_STEP_MS = 20, /* The pause between the steps of a purge. */
};

/* The index in use, or the one that is being built to replace it. */
struct local_index {
    struct sqlite_job *job;
    struct sqlite_engine sqlite;
    struct indexer *indexer; /* NULL while the index is closed. */
    int request;             /* A copy of index_store_request. */
    bool discard;            /* The next open starts from an empty index. */
    int err;                 /* The result of the last on_lane call. */
    int open_err;
    uint64_t reopen_ms;
};

struct sqlite_job {
    struct sqlite_job_config config;
    struct local_index current, next;
    char next_folder[INDEX_PATH_BYTES];
    bool next_removed; /* next_folder is known not to exist. */
    bool absent;       /* Another engine is in use, and there is no index. */
    /* `plan`, `cluster`, `epoch` and `keys` are copied at each tick, so that the worker threads can
     * read them. */
    struct engine_plan plan;
    uint64_t cluster, epoch;
    struct index_store_keys keys;
    unsigned partitions_count;
    bool purging;        /* A purge has more steps to do. */
    struct task *closer; /* The task to wake when the rekey task ends. */
    bool rekey_ended;
};

/* ---- on the worker threads ---- */

static void close_store(struct local_index *index)
{
    if (index == &index->job->current) {
        reader_pool_pause(index->job->config.readers);
        reader_pool_resume(index->job->config.readers, NULL);
    }
    index_store_close(index->sqlite.store);
    index->sqlite.store = NULL;
}

static uint64_t index_bytes(const char *folder)
{
    char path[INDEX_PATH_BYTES];
    struct stat file;
    return index_store_path(folder, path) == 0 && stat(path, &file) == 0 ? (uint64_t)file.st_size
                                                                         : 0;
}

/* Whether the disk has space for a second index, plus 25% for growth. A rebuild that filled the
 * disk would also stop the index in use. */
static bool rebuild_fits(const struct sqlite_job *job)
{
    const char *folder = job->config.readers->folder;
    struct statvfs disk;
    return statvfs(folder, &disk) != 0 ||
           (uint64_t)disk.f_bavail * disk.f_frsize + index_bytes(job->next_folder) >
               index_bytes(folder) / 4 * 5;
}

static void open_store(void *arg)
{
    struct local_index *index = arg;
    struct sqlite_job *job = index->job;
    const char *folder = index->sqlite.engine.name;
    char path[INDEX_PATH_BYTES];
    close_store(index);
    if (index->discard) index_store_erase(folder);
    index->discard = false;
    index->err = index_store_path(folder, path);
    if (index == &job->next && !rebuild_fits(job)) index->err = ERR_NO_SPACE;
    if (index->err != 0 || (job->plan.role != ENGINE_CHOSEN && access(path, F_OK) != 0)) return;
    index->err =
        index_store_open(folder, job->cluster, job->epoch, &job->keys, &index->sqlite.store);
    if (index->err != 0) return;
    index_store_set_cache(index->sqlite.store, job->config.memory_bytes / 4);
    if (index == &job->current)
        reader_pool_resume(job->config.readers, index_store_key(index->sqlite.store));
}

static void remove_store(void *arg)
{
    struct local_index *index = arg;
    char lock[INDEX_PATH_BYTES + sizeof("/lock")];
    close_store(index);
    index_store_erase(index->sqlite.engine.name);
    if (index == &index->job->current) return;
    snprintf(lock, sizeof(lock), "%s/lock", index->job->next_folder);
    (void)unlink(lock);
    (void)rmdir(index->job->next_folder);
}

static void store_request(void *arg)
{
    struct local_index *index = arg;
    index->err = index_store_set_request(index->sqlite.store, index->job->plan.request);
}

static void replace_store(void *arg)
{
    struct local_index *index = arg;
    index->err = reader_pool_switch(index->job->config.readers, index->sqlite.store,
                                    index->job->next.sqlite.store);
    close_store(&index->job->next);
}

static void purge_step(void *arg)
{
    struct local_index *index = arg;
    index->job->purging |= index_store_purge(index->sqlite.store);
}

/* ---- on the loop ---- */

static int on_lane(struct task *task, struct local_index *index, void (*work)(void *index))
{
    index->err = 0;
    task_offload(task, index->sqlite.lane, 0, work, index);
    if (index->sqlite.store != NULL) index->request = index_store_request(index->sqlite.store);
    return sqlite_engine_result(&index->sqlite, index->err);
}

static void set_whole(void *arg, bool whole)
{
    const struct sqlite_job_config *config = &((struct sqlite_job *)arg)->config;
    whole &= !((struct sqlite_job *)arg)->absent;
    if (whole && !config->readers->whole)
        diag_info(config->diag, "search", "the index is up to date folder=%s",
                  config->readers->folder);
    config->readers->whole = whole;
}

static void start_indexer(struct task *task, struct local_index *index)
{
    struct sqlite_job *job = index->job;
    struct indexer_config config = {.engine = &index->sqlite.engine,
                                    .diag = job->config.diag,
                                    .counters = job->config.counters,
                                    .memory_bytes = job->config.memory_bytes / 2,
                                    .set_whole = index == &job->current ? set_whole : NULL,
                                    .arg = job};
    if (!task->scheduler->stopped) index->indexer = indexer_create(task->scheduler, &config);
}

static void note_open_result(struct task *task, struct local_index *index, int err)
{
    const struct sqlite_job_config *config = &index->job->config;
    if (err != 0 && err != index->open_err)
        diag_error(config->diag, "search", "cannot open the index folder=%s reason=\"%s\"",
                   index->sqlite.engine.name, err_text(err));
    config->counters->failures += err != 0;
    index->open_err = err;
    index->reopen_ms = err == 0 ? 0 : env_now_ms(task->env) + REOPEN_MS;
}

/* Open the index if necessary, and return whether it is open. A new index needs no rebuild, so it
 * records the latest rebuild request as done. */
static bool keep_open(struct task *task, struct local_index *index)
{
    if (index->discard) indexer_destroy(task, &index->indexer);
    if (index->indexer == NULL && env_now_ms(task->env) >= index->reopen_ms) {
        note_open_result(task, index, on_lane(task, index, open_store));
        if (index->sqlite.store != NULL) start_indexer(task, index);
    }
    if (index->indexer != NULL && index->request == INDEX_REQUEST_UNSET &&
        index->job->plan.request >= 0)
        (void)on_lane(task, index, store_request); /* The next tick tries again. */
    return index->indexer != NULL;
}

static void remove_index(struct task *task, struct local_index *index)
{
    indexer_destroy(task, &index->indexer);
    note_open_result(task, index, on_lane(task, index, remove_store));
}

static void rebuild(struct task *task, struct sqlite_job *job)
{
    struct local_index *current = &job->current, *next = &job->next;
    job->next_removed = false;
    next->discard |= next->open_err == ERR_DATA_KEY;
    if (!keep_open(task, next) || next->request == INDEX_REQUEST_UNSET) return;
    /* Restart the rebuild if the new index is damaged, or if the rebuild request or the key has
     * changed. Only the current index can be re-encrypted. */
    next->discard = indexer_damaged(next->indexer) || next->request != job->plan.request ||
                    index_store_key(next->sqlite.store)->id != job->keys.fresh.id;
    for (unsigned i = 0; i < job->partitions_count; i++)
        if (next->discard || !indexer_is_current(next->indexer, (part_t)i)) return;
    /* Stop the old index's indexer first, so that it cannot get ahead of the new one. */
    indexer_destroy(task, &current->indexer);
    indexer_destroy(task, &next->indexer);
    int err = on_lane(task, current, replace_store);
    note_open_result(task, next, sqlite_engine_result(&next->sqlite, err));
    if (err == 0)
        diag_info(job->config.diag, "search", "the index was rebuilt folder=%s",
                  current->sqlite.engine.name);
    start_indexer(task, current);
}

static void tick(struct task *task, struct sqlite_job *job)
{
    struct local_index *current = &job->current;
    job->plan = *job->config.plan;
    bool chosen = job->plan.role == ENGINE_CHOSEN;
    if (job->plan.role == ENGINE_UNDECIDED || (job->absent && !chosen)) return;
    job->cluster = client_cluster(task->client);
    job->epoch = client_epoch(task->client);
    rekey_keys(job->config.rekey, task, &job->keys);
    if (job->config.readers->damaged || indexer_damaged(current->indexer)) {
        diag_warn(job->config.diag, "search", "the index is corrupt, rebuilding it folder=%s",
                  current->sqlite.engine.name);
        remove_index(task, current);
        job->config.readers->whole = job->config.readers->damaged = false;
    }
    bool open = keep_open(task, current);
    job->absent = !open && current->open_err == 0;
    if (!open || job->plan.request < 0 || current->request == INDEX_REQUEST_UNSET) return;
    bool may_rebuild = chosen && !job->plan.cancel;
    if (may_rebuild && current->request != job->plan.request) rebuild(task, job);
    if (!job->next_removed && (!may_rebuild || current->request == job->plan.request)) {
        remove_index(task, &job->next);
        job->next_removed = true;
    }
    if (job->config.plan->role != ENGINE_UNUSED) return;
    /* Clear `whole` before deleting the index. An operator may switch back to SQLite during the
     * deletion, and the index must not look ready then. */
    job->absent = true;
    job->config.readers->whole = false;
    remove_index(task, current);
}

static void run_rekey(struct task *task, void *arg)
{
    struct sqlite_job *job = arg;
    struct sqlite_engine *sqlite = &job->current.sqlite;
    rekey_run(job->config.rekey, task, sqlite->lane, &sqlite->store, &job->absent);
    job->rekey_ended = true;
    if (job->closer != NULL) task_wake(job->closer, 0);
}

/* The first purge runs at startup, because a front-end that restarts often would otherwise never
 * purge. */
void sqlite_job_run(struct task *task, void *arg)
{
    struct sqlite_job *job = arg;
    uint64_t purge_ms = 0;
    job->partitions_count = client_partitions(task->client);
    task_start(task_create(task->scheduler), run_rekey, job);
    do {
        tick(task, job);
        job->purging = false;
        if (job->current.indexer == NULL || env_now_ms(task->env) < purge_ms) continue;
        (void)on_lane(task, &job->current, purge_step);
        if (job->next.indexer != NULL) (void)on_lane(task, &job->next, purge_step);
        if (!job->purging) purge_ms = env_now_ms(task->env) + PURGE_INTERVAL_MS;
    } while (task_sleep(task, job->purging ? PURGE_STEP_MS : TICK_MS) == 0);
    indexer_destroy(task, &job->current.indexer);
    indexer_destroy(task, &job->next.indexer);
    job->closer = task;
    if (!job->rekey_ended) (void)task_wait(task);
}

struct engine_status sqlite_job_status(const struct sqlite_job *job)
{
    const struct local_index *both[] = {&job->current, &job->next};
    struct engine_status status = {.exists = job->current.indexer != NULL,
                                   .building = job->next.indexer != NULL,
                                   .request = job->current.request};
    for (size_t i = 0; i < ARRAY_COUNT(both); i++) {
        indexer_report(both[i]->indexer, &status);
        if (both[i]->open_err != 0) status.error = both[i]->sqlite.engine.error;
    }
    return status;
}

struct sqlite_job *sqlite_job_create(const struct sqlite_job_config *config)
{
    struct sqlite_job *job = mem_zero(sizeof(*job));
    job->config = *config;
    job->current = job->next = (struct local_index){job, .request = INDEX_REQUEST_UNSET};
    snprintf(job->next_folder, sizeof(job->next_folder), "%s/rebuild", config->readers->folder);
    sqlite_engine_init(&job->current.sqlite, config->env, config->readers->folder);
    sqlite_engine_init(&job->next.sqlite, config->env, job->next_folder);
    return job;
}

void sqlite_job_destroy(struct sqlite_job *job)
{
    if (job == NULL) return;
    sqlite_engine_close(&job->next.sqlite, job->config.env);
    sqlite_engine_close(&job->current.sqlite, job->config.env);
    data_keys_wipe(&job->keys.ring);
    free(job);
}
