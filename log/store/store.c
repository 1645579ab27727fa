/* log/store/store.c -- opening and closing a store, and what its other files share. */
#include <stdio.h>
#include <stdlib.h>

#include "log/store/run_files.h"
#include "log/store/store_impl.h"

enum {
    /* Of the budget, for one store: with 16 of them a quarter of it, and the budget itself evicts
     * before that when memtables need it. */
    ROWS_SHARE = 64,
    /* The block cache fills the budget, so only an excess of more than this share evicts tables. */
    SLACK_SHARE = 16,
    /* Rows, when the configuration says nothing: 5 ms. */
    STORE_PACE = 8192,
};

struct reading store_reading(struct store *store)
{
    return (struct reading){
        .active = store->active, .view = store->view, .rows = store->rows, .pace = store->pace};
}

void store_view_set(struct store *store, struct view *view)
{
    view_unref(store->view);
    store->view = view;
    store->merging.settled = false;
}

void store_active_renew(struct store *store)
{
    if (store->active != NULL) memtable_unref(store->active);
    store->active = memtable_create(store->budget);
}

void store_replace(struct store *store, struct view *view, const struct manifest *manifest)
{
    fetch_free_all(store);
    store_active_renew(store);
    store_view_set(store, view);
    store->tables_leaving = 0;
    rowcache_clear(store->rows);
    folder_written(store, manifest);
    checkpoints_open(store);
    dead_unknown(store);
    compaction_retry(store); /* The damaged run that made it fail may be gone. */
    applier_open(store);
    applying_drop(store);
    answers_go_on(store);
}

void store_table_leave(struct store *store, struct view_table *table)
{
    CHECK(table->written);
    if (table->leaving) return;
    table->leaving = true;
    table->until = store->fetches.made;
    store->tables_leaving++;
}

void store_tables_trim(struct store *store)
{
    struct view_table kept[STORE_TABLES_MAX];
    unsigned count = 0;
    if (store->tables_leaving == 0) return;
    for (unsigned i = 0; i < store->view->tables_count; i++) {
        const struct view_table *table = &store->view->tables[i];
        if (table->leaving && table->until < fetch_oldest(store))
            store->tables_leaving--;
        else
            kept[count++] = *table;
    }
    if (count == store->view->tables_count) return;
    store_view_set(store, view_create(kept, count, store->view->runs, store->view->runs_count));
}

static bool is_over_budget(const struct store_budget *budget)
{
    return budget->used_bytes > budget->limit_bytes + budget->limit_bytes / SLACK_SHARE;
}

void store_evict(struct store *store)
{
    if (!is_over_budget(store->budget) || store->installing) return;
    cache_fit(store->blocks);
    if (!is_over_budget(store->budget)) return;
    /* The table of state rows stays: it has its own limit, it is the newest written table, and a
     * running checkpoint reads its flags. */
    for (unsigned i = 0; i < store->view->tables_count; i++) {
        struct view_table *table = &store->view->tables[i];
        if (table->written && !table->states) store_table_leave(store, table);
    }
    store_tables_trim(store);
}

/* ---- opening ---- */

/* Open a run of the manifest, and enter it in the ledger. */
static int listed_open(struct store *store, const struct manifest_run *run, struct run **out,
                       char *why, size_t why_bytes)
{
    char path[STORE_PATH_BYTES_MAX];
    struct file_key key;
    run_path(path, store->folder.path, run->number);
    int err = data_file_key(store->env, path, store->keys, &key);
    if (err == ERR_DATA_KEY) return data_keys_missing(store->keys, key.id, path, why, why_bytes);
    if (err == 0) {
        key_ledger_add(&store->folder.ledger, run->number, key.id);
        key_ledger_resize(&store->folder.ledger, run->number, run->bytes);
        err = run_open(store->env, store->blocks, path, &key, run->id, run->bytes,
                       &store->damage_count, out);
    } else if (err == ERR_CORRUPT || err == ERR_NOT_FOUND) {
        store->damage_count++;
        err = ERR_CORRUPT;
    }
    if (err == ERR_CORRUPT) { /* Other rows are whole, and these are whole elsewhere. */
        *out = run_lost(store->env, store->blocks, path, run->id, run->bytes, run->from, run->to,
                        &store->damage_count);
        return 0;
    }
    if (err != 0)
        snprintf(why, why_bytes, "%s: run %016llx: %s", store->folder.path,
                 (unsigned long long)run->number, err_text(err));
    return err;
}

static int runs_open(struct store *store, char *why, size_t why_bytes)
{
    struct run **runs = mem_alloc((store->folder.manifest.runs_count + 1) * sizeof(struct run *));
    unsigned opened = 0;
    int err = 0;
    for (unsigned i = 0; i < store->folder.manifest.runs_count && err == 0; i++) {
        err = listed_open(store, &store->folder.manifest.runs[i], &runs[i], why, why_bytes);
        if (err == 0) opened++;
    }
    if (err == 0) store->view = view_create(NULL, 0, runs, opened);
    for (unsigned i = 0; i < opened; i++)
        run_unref(runs[i]);
    free(runs);
    return err;
}

/* Nothing is deleted before all runs are open, so a missing key leaves the folder as it was. */
static int files_open(struct store *store, const struct store_config *config, char *why,
                      size_t why_bytes)
{
    const char *what = "folder";
    bool prepared = config->prepared.len > 0;
    int err = prepared ? 0 : env_dir_make(store->env, store->folder.path);
    if (err == 0) err = folder_open(store, config, &what);
    if (err == 0) {
        err = runs_open(store, why, why_bytes);
        if (err != 0) return err;
        what = "directory";
        if (!prepared) err = folder_tidy(store);
    }
    if (err != 0) snprintf(why, why_bytes, "%s: %s: %s", store->folder.path, what, err_text(err));
    return err;
}

static void store_free(struct store *store)
{
    env_undefer(store->env, &store->answers.task);
    fetch_free_all(store);
    answers_free(store);
    applying_drop(store);
    compaction_free(store->merging.compaction);
    if (store->view != NULL) view_unref(store->view);
    memtable_unref(store->active);
    rowcache_destroy(store->rows);
    cache_leave(store->blocks);
    free(store->merging.holders);
    dependents_forget(store);
    manifest_free(&store->folder.manifest);
    manifest_free(&store->checkpoints.frozen);
    recent_reset(&store->recent, 0);
    sha_close(&store->applier.sha);
    buf_free(&store->configuration);
    buf_free(&store->applier.scratch);
    buf_free(&store->applier.header);
    buf_free(&store->applier.value);
    key_ledger_free(&store->folder.ledger);
    free(store->folder.path);
    free(store);
}

int store_open(struct env *env, const struct store_config *config, struct store **out, char *why,
               size_t why_bytes)
{
    struct store *store = mem_zero(sizeof(*store));
    CHECK(strlen(config->dir) < STORE_PATH_BYTES_MAX - 64);
    store->env = env;
    store->folder.path = mem_string(slice_str(config->dir));
    store->budget = config->budget;
    store->keys = config->keys;
    store->pace = config->pace != 0 ? config->pace : STORE_PACE;
    store->blocks = cache_join(config->budget);
    store->rows = rowcache_create(config->budget, config->budget->limit_bytes / ROWS_SHARE);
    store_active_renew(store);
    sha_init(&store->applier.sha);
    answers_init(store);
    cold_source_open(&store->cold, env, config);
    remover_open(&store->folder.remover, env);
    int err = files_open(store, config, why, why_bytes);
    if (err != 0) {
        cold_source_close(&store->cold, false);
        remover_close(&store->folder.remover);
        store_free(store);
        return err;
    }
    erased_open(store);
    applier_open(store);
    checkpoints_open(store);
    *out = store;
    return 0;
}

void store_stop_cold_reads(struct store *store)
{
    cold_source_stop(&store->cold);
}

void store_close(struct store *store)
{
    cold_source_close(&store->cold, false);
    jobs_close(store->env, &store->jobs);
    remover_close(&store->folder.remover);
    store_free(store);
}

void store_abandon(struct store *store)
{
    remover_abandon(&store->folder.remover);
    run_files_abandon(cache_files(store->blocks));
    cold_source_close(&store->cold, true);
    jobs_abandon(&store->jobs);
    store_free(store);
}

/* ---- facts and counts ---- */

const struct store_facts *store_manifest(const struct store *store)
{
    return &store->folder.manifest.facts;
}

const struct store_facts *store_facts(const struct store *store)
{
    return &store->facts;
}

uint64_t store_work(const struct store *store)
{
    return store->fetches.work + store->applier.work;
}

size_t store_dirty_bytes(const struct store *store)
{
    size_t bytes = memtable_rows(store->active) == 0 ? 0 : memtable_bytes(store->active);
    for (unsigned i = 0; i < store->view->tables_count; i++)
        if (!store->view->tables[i].written) bytes += memtable_bytes(store->view->tables[i].table);
    return bytes;
}

void store_key_usage(const struct store *store, struct key_usage *usage)
{
    key_ledger_usage(&store->folder.ledger, usage);
}

/* A leftover file whose header is unreadable has no key, so only the remover knows it. */
bool store_has_files(const struct store *store)
{
    struct key_usage usage = {0};
    store_key_usage(store, &usage);
    return usage.count > 0 || remover_is_busy(&store->folder.remover);
}

unsigned store_runs_count(const struct store *store)
{
    return store->view->runs_count - store->view->bulk_count;
}

void store_stats(const struct store *store, struct store_stats *out)
{
    *out = (struct store_stats){
        .runs_count = store->view->runs_count,
        .memtable_bytes = memtable_bytes(store->active),
        .cache_bytes =
            cache_bytes(store->blocks) / store->budget->stores_count + rowcache_bytes(store->rows),
        .rows_fetched = store->fetches.rows_count,
        .damage_count = store->damage_count,
        .scrubbed_ms = store->scrub.passed_ms,
        .checkpoints_count = store->checkpoints.count,
        .compactions_count = store->merging.count,
        .compacted_bytes = store->merging.bytes,
        .erased_ms = erased_age_ms(store),
        .cold_requests_count = store->cold.requests_count,
        .cold_read_bytes = store->cold.read_bytes,
        .cold_failed_count = store->cold.failed_count,
        .cold_lost_count = store->cold.lost_count,
        .compacting = store->merging.compaction != NULL,
        .no_room = store->merging.no_room,
    };
    for (unsigned i = 0; i < store->view->runs_count; i++) {
        out->runs_bytes += run_file_bytes(store->view->runs[i]);
        out->damaged_runs_count += run_is_damaged(store->view->runs[i]);
    }
    for (unsigned i = 0; i < store->view->tables_count; i++)
        out->frozen_bytes += memtable_bytes(store->view->tables[i].table);
}
