/* log/store/split.c -- see split.h. */
#include "log/store/split.h"

#include "log/store/store_impl.h"

void split_open(struct split *split, struct store *store, index_t from, index_t to)
{
    *split = (struct split){.store = store};
    for (unsigned i = 0; i < SPLIT_RUNS; i++) {
        struct split_run *run = &split->runs[i];
        run->named = (struct manifest_run){.number = folder_add(store, &run->key),
                                           .id = env_random(store->env),
                                           .from = from,
                                           .to = to};
    }
}

static void path_of(const struct split *split, unsigned i, char out[STORE_PATH_BYTES_MAX])
{
    run_path(out, split->store->folder.path, split->runs[i].named.number);
}

int split_add(struct split *split, const struct row *row)
{
    char path[STORE_PATH_BYTES_MAX];
    unsigned i = row_key_bulk(row->key);
    struct split_run *run = &split->runs[i];
    int err = 0;
    if (run->writer == NULL) {
        path_of(split, i, path);
        err = run_writer_open(split->store->env, path, &run->key, run->named.id, &run->writer);
    }
    return err != 0 ? err : run_writer_add(run->writer, row);
}

int split_sync(struct split *split)
{
    int err = 0;
    for (unsigned i = 0; i < SPLIT_RUNS && err == 0; i++)
        if (split->runs[i].writer != NULL) err = run_writer_sync(split->runs[i].writer);
    return err;
}

static int run_end(struct split *split, unsigned i, int64_t time_ms)
{
    char path[STORE_PATH_BYTES_MAX];
    struct store *store = split->store;
    struct split_run *run = &split->runs[i];
    int err =
        run_writer_finish(run->writer, run->named.from, run->named.to, time_ms, &run->named.bytes);
    path_of(split, i, path);
    if (err == 0)
        err = run_open(store->env, store->blocks, path, &run->key, run->named.id, run->named.bytes,
                       &store->damage_count, &run->run);
    if (err != 0) return err;
    /* Mark the file for deletion. split_keep clears the mark once a manifest lists the file. */
    run_doom(run->run, &store->folder.remover);
    run_writer_close(run->writer);
    run->writer = NULL;
    return 0;
}

int split_end(struct split *split, int64_t time_ms)
{
    int err = 0;
    for (unsigned i = 0; i < SPLIT_RUNS && err == 0; i++)
        if (split->runs[i].writer != NULL) err = run_end(split, i, time_ms);
    return err;
}

unsigned split_runs(const struct split *split, struct manifest_run named[SPLIT_RUNS],
                    struct run *runs[SPLIT_RUNS])
{
    unsigned count = 0;
    for (unsigned i = 0; i < SPLIT_RUNS; i++) {
        if (split->runs[i].run == NULL) continue;
        named[count] = split->runs[i].named;
        runs[count++] = split->runs[i].run;
    }
    return count;
}

uint64_t split_bytes(const struct split *split)
{
    uint64_t bytes = 0;
    for (unsigned i = 0; i < SPLIT_RUNS; i++)
        if (split->runs[i].run != NULL) bytes += split->runs[i].named.bytes;
    return bytes;
}

void split_keep(struct split *split)
{
    for (unsigned i = 0; i < SPLIT_RUNS; i++)
        if (split->runs[i].run != NULL) run_doom(split->runs[i].run, NULL);
}

void split_close(struct split *split)
{
    char path[STORE_PATH_BYTES_MAX];
    for (unsigned i = 0; i < SPLIT_RUNS; i++) {
        struct split_run *run = &split->runs[i];
        if (run->run != NULL) run_unref(run->run);
        if (run->run == NULL && run->writer == NULL && split->store != NULL)
            key_ledger_remove(&split->store->folder.ledger, run->named.number);
        if (run->writer == NULL) continue;
        run_writer_close(run->writer);
        path_of(split, i, path);
        remove_file(&split->store->folder.remover, path);
    }
    *split = (struct split){0};
}
