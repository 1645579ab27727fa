/* log/store/merge.c -- see merge.h. The smallest key is searched among the sources one by one.
 * A stream's records mostly follow each other in one source, and then each is compared only with
 * the runner-up. */
#include "log/store/merge.h"

#include <stdlib.h>

#include "log/base/mutant.h"

enum source_kind { SOURCE_TABLE, SOURCE_RUN };

struct merge_source {
    enum source_kind kind;
    bool valid; /* row is the source's next. */
    struct row row;
    const struct memtable *table;
    struct memtable_iter table_iter;
    struct run *run;
    index_t since;
    struct run_iter *run_iter; /* NULL while not opened. */
    bool keep_blocks;
};

void merge_init(struct merge *merge, unsigned sources_max)
{
    *merge = (struct merge){.room = sources_max};
    merge->sources = mem_zero((sources_max + 1) * sizeof(*merge->sources));
}

static struct merge_source *source_add(struct merge *merge, enum source_kind kind)
{
    CHECK(merge->count < merge->room);
    struct merge_source *source = &merge->sources[merge->count++];
    source->kind = kind;
    return source;
}

void merge_add_table(struct merge *merge, const struct memtable *table)
{
    source_add(merge, SOURCE_TABLE)->table = table;
}

void merge_add_run(struct merge *merge, struct run *run, bool keep_blocks)
{
    struct merge_source *source = source_add(merge, SOURCE_RUN);
    source->run = run;
    source->since = merge->since;
    source->keep_blocks = keep_blocks;
}

/* Take the source's present row, if any. */
static void source_load(struct merge *merge, struct merge_source *source)
{
    switch (source->kind) {
        case SOURCE_TABLE:
            source->valid = memtable_row(&source->table_iter, &source->row);
            break;
        case SOURCE_RUN:
            source->valid = source->run_iter->valid;
            source->row = source->run_iter->row;
            if (source->run_iter->err != 0) merge->err = source->run_iter->err;
            break;
    }
}

static void source_seek(struct merge *merge, struct merge_source *source, struct slice key)
{
    switch (source->kind) {
        case SOURCE_TABLE:
            memtable_seek(source->table, key, &source->table_iter);
            break;
        case SOURCE_RUN:
            if (source->run_iter == NULL)
                source->run_iter = mem_alloc(sizeof(*source->run_iter));
            else
                run_iter_close(source->run_iter);
            run_iter_open_since(source->run_iter, source->run, key, source->keep_blocks,
                                source->since);
            break;
    }
    source_load(merge, source);
}

static void source_step(struct merge *merge, struct merge_source *source)
{
    switch (source->kind) {
        case SOURCE_TABLE:
            memtable_step(&source->table_iter);
            break;
        case SOURCE_RUN:
            run_iter_next(source->run_iter);
            break;
    }
    source_load(merge, source);
}

/* Choose the smallest key; of equal ones the first source, which is the newest. */
static void merge_settle(struct merge *merge)
{
    const struct merge_source *best = NULL, *second = NULL;
    for (unsigned i = 0; i < merge->count && merge->err == 0; i++) {
        const struct merge_source *source = &merge->sources[i];
        if (!source->valid) continue;
        if (best == NULL || slice_compare(source->row.key, best->row.key) < 0) {
            second = best;
            best = source;
        } else if (second == NULL || slice_compare(source->row.key, second->row.key) < 0) {
            second = source;
        }
    }
    merge->valid = merge->err == 0 && best != NULL;
    if (!merge->valid) return;
    merge->second = second;
    merge->unique = second == NULL || !slice_equal(second->row.key, best->row.key);
    merge->row = best->row;
    merge->source = (unsigned)(best - merge->sources);
}

void merge_seek(struct merge *merge, struct slice key)
{
    merge->err = 0;
    for (unsigned i = 0; i < merge->count; i++)
        source_seek(merge, &merge->sources[i], key);
    merge_settle(merge);
}

static bool still_leads(const struct merge *merge, const struct merge_source *best)
{
    if (merge->err != 0 || !best->valid) return false;
    int order = merge->second == NULL ? -1 : slice_compare(best->row.key, merge->second->row.key);
    return order < 0 || (order == 0 && MUTANT(merge_overruns));
}

void merge_next(struct merge *merge)
{
    CHECK(merge->valid);
    if (merge->unique) {
        struct merge_source *best = &merge->sources[merge->source];
        source_step(merge, best);
        if (still_leads(merge, best))
            merge->row = best->row;
        else
            merge_settle(merge);
        return;
    }
    /* The row's key belongs to one of the sources that step: keep it until all have. */
    struct row_key key = {.len = merge->row.key.len};
    memcpy(key.bytes, merge->row.key.data, key.len);
    for (unsigned i = 0; i < merge->count; i++) {
        struct merge_source *source = &merge->sources[i];
        if (source->valid && slice_equal(source->row.key, row_key_bytes(&key)))
            source_step(merge, source);
    }
    merge_settle(merge);
}

void merge_skip(struct merge *merge, struct slice key)
{
    CHECK(merge->valid);
    for (unsigned i = 0; i < merge->count; i++) {
        struct merge_source *source = &merge->sources[i];
        if (!source->valid || slice_compare(source->row.key, key) >= 0) continue;
        if (source->kind == SOURCE_TABLE)
            memtable_seek(source->table, key, &source->table_iter);
        else
            run_iter_skip(source->run_iter, key);
        source_load(merge, source);
    }
    merge_settle(merge);
}

void merge_bypass_cache(struct merge *merge)
{
    for (unsigned i = 0; i < merge->count; i++)
        if (merge->sources[i].run_iter != NULL) merge->sources[i].run_iter->keep = false;
}

void merge_close(struct merge *merge)
{
    for (unsigned i = 0; i < merge->count; i++) {
        struct merge_source *source = &merge->sources[i];
        if (source->run_iter == NULL) continue;
        run_iter_close(source->run_iter);
        free(source->run_iter);
    }
    free(merge->sources);
}
