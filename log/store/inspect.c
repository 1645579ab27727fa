/* log/store/inspect.c -- see inspect.h. */
#include "log/store/inspect.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/store/manifest.h"
#include "log/store/merge.h"
#include "log/store/query.h"
#include "log/stream/packed.h"

enum { CACHE_BYTES = 16 * 1024 * 1024 }; /* Small, since each block is read once. */

/* What is needed to open the runs of one folder. */
struct source {
    struct env *env;
    const char *dir;
    const struct data_keys *keys;
    struct cache *cache;
    _Atomic uint64_t damage;
};

/* Open a run that the manifest lists. If `verify` is set, also read and check the whole run. */
static int listed_open(struct source *source, const struct manifest_run *named, bool verify,
                       struct run **out, char *why, size_t why_bytes)
{
    char path[STORE_PATH_BYTES_MAX];
    struct file_key key;
    run_path(path, source->dir, named->number);
    int err = data_file_key(source->env, path, source->keys, &key);
    if (err == ERR_DATA_KEY) return data_keys_missing(source->keys, key.id, path, why, why_bytes);
    if (err == ERR_NOT_FOUND) err = ERR_CORRUPT;
    if (err == 0)
        err = run_open(source->env, source->cache, path, &key, named->id, named->bytes,
                       &source->damage, out);
    if (err == 0 && verify) {
        err = run_verify(*out);
        if (err != 0) run_unref(*out);
    }
    if (err != 0) snprintf(why, why_bytes, "%s: %s", path, err_text(err));
    return err;
}

static int runs_verify(struct source *source, const struct manifest *manifest,
                       struct store_inspect *result, char *why, size_t why_bytes)
{
    struct store_budget budget = {.limit_bytes = CACHE_BYTES};
    int err = 0;
    source->cache = cache_join(&budget);
    for (unsigned i = 0; i < manifest->runs_count; i++) {
        struct run *run;
        err = listed_open(source, &manifest->runs[i], true, &run, why, why_bytes);
        if (err != 0) break;
        result->rows_count += run_facts(run)->rows_count;
        run_unref(run);
    }
    cache_leave(source->cache);
    return err;
}

static int manifest_load(struct env *env, const char *dir, struct manifest *out, char *why,
                         size_t why_bytes)
{
    int err = manifest_read(env, dir, out);
    if (err != 0) snprintf(why, why_bytes, "%s/manifest: %s", dir, err_text(err));
    return err;
}

int store_check_keys(struct env *env, const char *dir, const struct data_keys *keys, char *why,
                     size_t why_bytes)
{
    char path[STORE_PATH_BYTES_MAX];
    struct manifest manifest;
    int err = manifest_load(env, dir, &manifest, why, why_bytes);
    if (err != 0) return err_passes(err) ? err : 0;
    for (unsigned i = 0; i < manifest.runs_count && err == 0; i++) {
        run_path(path, dir, manifest.runs[i].number);
        err = data_file_check_key(env, path, keys, why, why_bytes);
    }
    manifest_free(&manifest);
    return err;
}

int store_inspect(struct env *env, const char *dir, const struct data_keys *keys, bool verify,
                  struct store_inspect *out, char *why, size_t why_bytes)
{
    struct manifest manifest;
    int err = manifest_load(env, dir, &manifest, why, why_bytes);
    if (err != 0) return err;
    struct store_inspect result = {.owner = manifest.owner,
                                   .index = manifest.facts.index,
                                   .term = manifest.facts.term,
                                   .time_ms = manifest.facts.time_ms,
                                   .wal_from = manifest.facts.wal_from,
                                   .runs_count = manifest.runs_count};
    for (unsigned i = 0; i < manifest.runs_count; i++)
        result.runs_bytes += manifest.runs[i].bytes;
    struct source source = {.env = env, .dir = dir, .keys = keys};
    if (verify) err = runs_verify(&source, &manifest, &result, why, why_bytes);
    manifest_free(&manifest);
    if (err == 0) *out = result;
    return err;
}

/* ---- rows ---- */

static int records_visit(const struct row *row, struct slice stream, seq_t first,
                         const struct store_rows *rows)
{
    struct record_view record;
    for (seq_t seq = row_first_seq(row); seq <= row_key_seq(row->key); seq++) {
        if (!record_row_get(seq, row->value, &record)) return ERR_CORRUPT;
        if (seq >= first && !rows->record(rows->arg, stream, &record)) return ERR_CANCELED;
    }
    return 0;
}

/* Pass a row to the matching callback, unless the row is obsolete. A stream's head row comes first,
 * and is saved in *head. The head determines which of the stream's other rows are obsolete. */
static int row_visit(const struct row *row, struct stream_head *head, const struct store_rows *rows)
{
    struct slice stream, rest;
    enum row_class class;
    struct item_view item;
    struct cold_piece piece;
    bool wanted = true;
    if (!row_key_split(row->key, &stream, &class, &rest)) return ERR_CORRUPT;
    if (class == ROW_HEAD) {
        if (!head_row_get(row->value, head)) return ERR_CORRUPT;
        wanted = rows->head(rows->arg, stream, head);
    } else if (class == ROW_ATTRIBUTE || class == ROW_CURSOR) {
        if (query_item_of(row, &item) != 0) return ERR_CORRUPT;
        if (item.cursor || (!item.dropped && item.version > head->forgotten))
            wanted = rows->item(rows->arg, stream, &item);
    } else if (class == ROW_RECORD) {
        return records_visit(row, stream, cold_first_hot(head), rows);
    } else if (class == ROW_PIECE && rows->piece != NULL) {
        if (!cold_piece_get(row->value, &piece)) return ERR_CORRUPT;
        if (cold_piece_live(head, piece.last)) wanted = rows->piece(rows->arg, stream, &piece);
    }
    return wanted ? 0 : ERR_CANCELED;
}

static int rows_visit(struct run *const runs[], unsigned count, struct slice only,
                      const struct store_rows *rows)
{
    struct merge merge;
    struct stream_head head = {.first = 0};
    struct row_key begins = {.len = 0};
    int err = 0;
    if (only.len > 0) {
        row_key_behind(&begins, only);
        /* Keep only the stream name and its length byte, so that all of the stream's rows match. */
        begins.len = 1 + only.len;
    }
    merge_init(&merge, count);
    for (unsigned i = 0; i < count; i++)
        merge_add_run(&merge, runs[i], false);
    merge_seek(&merge, row_key_bytes(&begins));
    while (err == 0 && merge.valid && slice_begins(merge.row.key, row_key_bytes(&begins))) {
        err = row_visit(&merge.row, &head, rows);
        merge_next(&merge);
    }
    if (err == 0) err = merge.err;
    merge_close(&merge);
    return err;
}

int store_inspect_rows(struct env *env, const char *dir, const struct data_keys *keys,
                       struct slice only, const struct store_rows *rows, char *why,
                       size_t why_bytes)
{
    struct store_budget budget = {.limit_bytes = CACHE_BYTES};
    struct manifest manifest;
    unsigned count = 0;
    int err = manifest_load(env, dir, &manifest, why, why_bytes);
    if (err != 0) return err;
    struct source source = {.env = env, .dir = dir, .keys = keys, .cache = cache_join(&budget)};
    struct run **runs = mem_zero((manifest.runs_count + 1) * sizeof(runs[0]));
    while (count < manifest.runs_count && err == 0) {
        err = listed_open(&source, &manifest.runs[count], false, &runs[count], why, why_bytes);
        count += err == 0;
    }
    if (err == 0) {
        err = rows_visit(runs, count, only, rows);
        if (err != 0) snprintf(why, why_bytes, "%s: %s", dir, err_text(err));
    }
    while (count > 0)
        run_unref(runs[--count]);
    free(runs);
    cache_leave(source.cache);
    manifest_free(&manifest);
    return err;
}
