/* admin/backup/continuous/stage.c -- see stage.h.
 *
 * Each partition's small runs are collected in a memtable, where a later row replaces an earlier
 * one. When the memtables get too large, they are all written out. A large run is copied as it
 * is. */
#include "admin/backup/continuous/stage.h"

#include <errno.h>
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "log/store/memtable.h"
#include "log/store/run.h"

enum {
    TABLES_BYTES_MAX = 128 << 20,
    /* A run is compressed, so its rows can take many times this size. */
    MERGED_RUN_BYTES_MAX = 512 << 10,
};

struct staged_part {
    struct memtable *table; /* NULL if no rows are waiting. */
    index_t from;           /* The table has the entries after this one. */
    struct buf facts;       /* The encoded state after the table's entries. */
};

struct stage {
    struct backup_folder *folder;
    const struct backup *backup;
    struct backup_link *links;
    struct store_budget budget;
    struct staged_part parts[PARTITIONS_MAX];
    part_t part;                  /* The partition of the current run. */
    struct backup_writer *writer; /* The file that is being written, or NULL. */
};

static int fail_temporary(const struct stage *stage, int err)
{
    return err == 0 ? 0
                    : cli_fail(EXIT_FAILED,
                               "cannot merge the continuous backup in %s: %s. Set TMPDIR to a "
                               "folder with enough free space",
                               stage->folder->staged, err_text(err));
}

static int make_folder(struct backup_folder *folder)
{
    const char *parent = folder_temporary();
    snprintf(folder->staged, sizeof(folder->staged), "%s/parley-restore-XXXXXX", parent);
    if (mkdtemp(folder->staged) != NULL) return 0;
    folder->staged[0] = '\0';
    return cli_fail(EXIT_FAILED, "cannot create a temporary folder in %s: %s. Set TMPDIR", parent,
                    strerror(errno));
}

static int begin_file(struct stage *stage, const struct backup_rows *rows)
{
    struct backup_folder *folder = stage->folder;
    int rv = folder->staged[0] == '\0' ? make_folder(folder) : 0;
    if (rv != 0) return rv;
    uint64_t number = (stage->links[rows->part].number & ~CHAIN_STAGED) + 1;
    return fail_temporary(stage, backup_rows_create(folder->link->env, folder->staged, &folder->key,
                                                    number, rows, &stage->writer));
}

static int end_file(struct stage *stage, part_t part)
{
    struct backup_link file, *link = &stage->links[part];
    int err = backup_rows_end(stage->writer, &file);
    stage->writer = NULL;
    if (err != 0) return fail_temporary(stage, err);
    *link =
        (struct backup_link){file.number | CHAIN_STAGED, link->number == 0 ? file.from : link->from,
                             file.to, link->file_bytes + file.file_bytes};
    return 0;
}

static void drop_table(struct staged_part *part)
{
    if (part->table != NULL) memtable_unref(part->table);
    buf_free(&part->facts);
    *part = (struct staged_part){0};
}

static int encode_run(const struct stage *stage, struct backup_rows *rows, struct buf *out)
{
    struct run_writer *writer = run_writer_to_memory(out, env_random(stage->folder->link->env));
    struct memtable_iter iter;
    struct row row;
    int err = 0;
    for (memtable_seek(stage->parts[rows->part].table, slice_str(""), &iter);
         err == 0 && memtable_row(&iter, &row); memtable_step(&iter))
        err = run_writer_add(writer, &row);
    if (err == 0)
        err = run_writer_finish(writer, rows->from, rows->facts.index, rows->facts.time_ms,
                                &rows->run_bytes);
    run_writer_close(writer);
    return err;
}

static int write_table(struct stage *stage, part_t number)
{
    struct staged_part *part = &stage->parts[number];
    struct backup_rows rows = {
        .cluster = stage->backup->cluster, .part = number, .from = part->from};
    struct buf run = {0};
    if (part->table == NULL) return 0;
    struct reader r = reader_of(buf_bytes(&part->facts));
    facts_decode(&r, &rows.facts);
    int rv = fail_temporary(stage, encode_run(stage, &rows, &run));
    if (rv == 0) rv = begin_file(stage, &rows);
    for (size_t at = 0; rv == 0 && at < run.len; at += SEALED_PIECE_BYTES) {
        size_t len = run.len - at < SEALED_PIECE_BYTES ? run.len - at : SEALED_PIECE_BYTES;
        rv = fail_temporary(stage,
                            backup_rows_put(stage->writer, (struct slice){run.data + at, len}));
    }
    if (rv == 0) rv = end_file(stage, number);
    buf_free(&run);
    drop_table(part);
    return rv;
}

static int write_tables(struct stage *stage)
{
    int rv = 0;
    for (unsigned i = 0; i < stage->backup->parts_count && rv == 0; i++)
        rv = write_table(stage, (part_t)i);
    return rv;
}

static int begin_run(void *arg, const struct backup_rows *rows)
{
    struct stage *stage = arg;
    struct staged_part *part = &stage->parts[rows->part];
    stage->part = rows->part;
    if (rows->run_bytes > MERGED_RUN_BYTES_MAX) {
        int rv = write_table(stage, rows->part);
        return rv != 0 ? rv : begin_file(stage, rows);
    }
    if (part->table == NULL) {
        part->table = memtable_create(&stage->budget);
        part->from = rows->from;
    }
    part->facts.len = 0;
    facts_encode(&rows->facts, &part->facts);
    return 0;
}

static void take_row(void *arg, const struct row *row)
{
    struct stage *stage = arg;
    if (stage->writer == NULL) (void)memtable_put(stage->parts[stage->part].table, row, NULL);
}

static int take_bytes(void *arg, struct slice bytes)
{
    struct stage *stage = arg;
    return stage->writer == NULL ? 0 : fail_temporary(stage, backup_rows_put(stage->writer, bytes));
}

static int end_run(void *arg)
{
    struct stage *stage = arg;
    size_t bytes = 0;
    if (stage->writer != NULL) return end_file(stage, stage->part);
    for (unsigned i = 0; i < stage->backup->parts_count; i++)
        if (stage->parts[i].table != NULL) bytes += memtable_bytes(stage->parts[i].table);
    return bytes > TABLES_BYTES_MAX ? write_tables(stage) : 0;
}

static void reset(struct stage *stage)
{
    backup_rows_drop(stage->writer);
    stage->writer = NULL;
    for (unsigned i = 0; i < stage->backup->parts_count; i++)
        drop_table(&stage->parts[i]);
}

int stage_tail(struct backup_folder *folder, const struct backup *backup, struct tail *tail,
               struct backup_link links[])
{
    struct stage *stage = mem_zero(sizeof(*stage));
    const struct segment_visitor visitor = {NULL, begin_run, take_row, take_bytes, end_run, stage};
    stage->folder = folder;
    stage->backup = backup;
    stage->links = memset(links, 0, backup->parts_count * sizeof(links[0]));
    int rv = tail_read(folder, backup, &visitor, tail);
    /* Part of the damaged segment may have been merged, so start again and stop before it. */
    if (rv == 0 && tail->damaged) {
        reset(stage);
        memset(links, 0, backup->parts_count * sizeof(links[0]));
        if (tail->count > 0)
            rv = tail_read(folder, backup, &visitor, &(struct tail){.count_max = tail->count});
    }
    if (rv == 0) rv = write_tables(stage);
    reset(stage);
    free(stage);
    return rv;
}
