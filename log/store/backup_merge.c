/* log/store/backup_merge.c -- see backup_merge.h. */
#include "log/store/backup_merge.h"

#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/store/memtable.h"
#include "log/store/run.h"

struct backup_merge {
    struct store_budget budget;
    struct memtable *table;
    struct backup_rows rows;
    struct buf configuration; /* rows.facts borrows this. */
};

static void set_facts(struct backup_merge *merge, const struct store_facts *facts)
{
    buf_keep(&merge->configuration, facts->configuration);
    merge->rows.facts = *facts;
    merge->rows.facts.configuration = buf_bytes(&merge->configuration);
}

struct backup_merge *backup_merge_create(const struct backup_rows *first)
{
    struct backup_merge *merge = mem_zero(sizeof(*merge));
    merge->table = memtable_create(&merge->budget);
    merge->rows = *first;
    set_facts(merge, &first->facts);
    return merge;
}

void backup_merge_extend(struct backup_merge *merge, const struct backup_rows *next)
{
    CHECK(next->part == merge->rows.part);
    CHECK(next->from == merge->rows.facts.index);
    set_facts(merge, &next->facts);
}

void backup_merge_put(struct backup_merge *merge, const struct row *row)
{
    (void)memtable_put(merge->table, row, NULL);
}

size_t backup_merge_bytes(const struct backup_merge *merge)
{
    return memtable_bytes(merge->table);
}

static int encode_run(const struct memtable *table, uint64_t id, struct backup_rows *rows,
                      struct buf *out)
{
    struct run_writer *writer = run_writer_to_memory(out, id);
    struct memtable_iter iter;
    struct row row;
    int err = 0;
    for (memtable_seek(table, slice_str(""), &iter); err == 0 && memtable_row(&iter, &row);
         memtable_step(&iter))
        err = run_writer_add(writer, &row);
    if (err == 0)
        err = run_writer_finish(writer, rows->from, rows->facts.index, rows->facts.time_ms,
                                &rows->run_bytes);
    run_writer_close(writer);
    return err;
}

int backup_merge_save(const struct backup_merge *merge, struct env *env, const char *dir,
                      const struct sealed_key *key, uint64_t number, struct backup_link *out)
{
    struct backup_rows rows = merge->rows;
    struct backup_writer *writer = NULL;
    struct buf run = {0};
    int err = encode_run(merge->table, env_random(env), &rows, &run);
    if (err == 0) err = backup_rows_create(env, dir, key, number, &rows, &writer);
    /* The writer copies what it gets, so it gets a little at a time. */
    for (size_t at = 0; err == 0 && at < run.len; at += SEALED_PIECE_BYTES) {
        size_t len = run.len - at < SEALED_PIECE_BYTES ? run.len - at : SEALED_PIECE_BYTES;
        err = backup_rows_put(writer, (struct slice){run.data + at, len});
    }
    buf_free(&run);
    if (err == 0) return backup_rows_end(writer, out);
    backup_rows_drop(writer);
    return err;
}

void backup_merge_destroy(struct backup_merge *merge)
{
    if (merge == NULL) return;
    memtable_unref(merge->table);
    buf_free(&merge->configuration);
    free(merge);
}
