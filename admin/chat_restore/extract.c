/* admin/chat_restore/extract.c -- load selected streams from a backup into the temporary database.
 *
 * The files of a partition are read newest first, so only the first version seen of each row is
 * kept. */
#include "admin/backup/chain.h"
#include "admin/chat_restore/chat_restore.h"
#include "admin/cold/reader.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "log/stream/packed.h"
#include "log/stream/row.h"

struct extraction {
    struct chat_restore *restore;
    struct buf stream; /* The previous row's stream. */
    bool requested;
    bool damaged;
};

static void save_record(struct chat_restore *restore, struct slice stream,
                        const struct record_view *record)
{
    struct buf bytes = {0};
    record_encode(record, &bytes);
    stage_do(&restore->stage, "INSERT OR IGNORE INTO saved_records VALUES(?, ?, ?)", "bib", stream,
             (int64_t)record->seq, buf_bytes(&bytes));
    buf_free(&bytes);
}

static void save_row(void *arg, const struct row *row)
{
    struct extraction *extraction = arg;
    struct stage *stage = &extraction->restore->stage;
    struct slice stream, key;
    enum row_class class;
    struct record_view record;
    if (!row_key_split(row->key, &stream, &class, &key)) return;
    if (!slice_equal(stream, buf_bytes(&extraction->stream))) {
        buf_keep(&extraction->stream, stream);
        extraction->requested = stage_row(
            stage, stage_query(stage, "SELECT 1 FROM requested WHERE stream = ?", "b", stream));
    }
    if (!extraction->requested) return;
    if (class == ROW_HEAD || class == ROW_ATTRIBUTE || class == ROW_PIECE)
        stage_do(stage, "INSERT OR IGNORE INTO saved_rows VALUES(?, ?, ?, ?, ?)", "bibib", stream,
                 (int64_t) class, key, (int64_t)(row->flags & ROW_DELETED), row->value);
    if (class != ROW_RECORD) return;
    for (seq_t seq = row_first_seq(row); seq <= row_key_seq(row->key); seq++) {
        if (!record_row_get(seq, row->value, &record)) {
            extraction->damaged = true;
            return;
        }
        save_record(extraction->restore, stream, &record);
    }
}

void extract_request(struct chat_restore *restore, struct slice stream)
{
    stage_do(&restore->stage, "INSERT OR IGNORE INTO requested VALUES(?, ?)", "bi", stream,
             (int64_t)partition_of(stream, restore->backup.parts_count));
}

/* Load the requested rows of one partition. A damaged backup file is fatal, with one exception:
 * --salvage skips the file when loading attachments. That is safe because attachments are verified
 * by their hashes. */
static int load_partition(struct extraction *extraction, struct chain_reader *reader, part_t part)
{
    char path[BACKUP_PATH_BYTES];
    const struct chat_restore *restore = extraction->restore;
    const struct backup_part *chain = &restore->backup.parts[part];
    for (unsigned i = chain->links_count; i-- > 0;) {
        extraction->damaged = false;
        int err = chain_verify(reader, part, &chain->links[i]);
        if (err == 0 && extraction->damaged) err = ERR_CORRUPT;
        if (err == 0) continue;
        chain_path(path, &restore->folder, part, &chain->links[i]);
        if (restore->saved.version == 0) return folder_fail(&restore->folder, path, err);
        if (!restore->options->salvage || !folder_is_damage(&restore->folder, err))
            return folder_fail_salvage(&restore->folder, path, err);
        folder_warn(path, err, "attachments may be missing");
    }
    return 0;
}

int extract_load(struct chat_restore *restore)
{
    struct extraction extraction = {.restore = restore};
    struct chain_reader reader = {&restore->folder, &restore->backup, .newest_first = true,
                                  .each_row = save_row, .arg = &extraction};
    sqlite3_stmt *row = stage_query(&restore->stage, "SELECT DISTINCT part FROM requested", "");
    int rv = 0;
    while (rv == 0 && stage_row(&restore->stage, row))
        rv = load_partition(&extraction, &reader, (part_t)sqlite3_column_int(row, 0));
    buf_free(&extraction.stream);
    stage_do(&restore->stage, "DELETE FROM requested", "");
    return rv != 0 ? rv : chat_restore_check(restore, 0);
}

/* ---- reading ---- */

static struct slice first_value(struct chat_restore *restore, sqlite3_stmt *row)
{
    return stage_row(&restore->stage, row) ? task_copy(restore->task, sql_text(row, 0))
                                           : slice_str("");
}

static struct slice row_value(struct chat_restore *restore, struct slice stream,
                              enum row_class class, struct slice key)
{
    return first_value(restore, stage_query(&restore->stage,
                                            "SELECT value FROM saved_rows WHERE stream = ?"
                                            " AND class = ? AND key = ? AND NOT dropped",
                                            "bib", stream, (int64_t) class, key));
}

struct stream_head extract_head(struct chat_restore *restore, struct slice stream)
{
    struct stream_head head;
    bool found = head_row_get(row_value(restore, stream, ROW_HEAD, slice_str("")), &head);
    return found ? head : (struct stream_head){0};
}

struct item_view extract_attribute(struct chat_restore *restore, struct slice stream,
                                   struct slice key)
{
    struct attribute_row row;
    if (!attribute_row_get(row_value(restore, stream, ROW_ATTRIBUTE, key), &row) ||
        row.version <= extract_head(restore, stream).forgotten)
        return (struct item_view){0};
    return (struct item_view){key, task_copy(restore->task, row.value), .version = row.version};
}

struct slice extract_record(struct chat_restore *restore, struct slice stream, seq_t seq)
{
    return first_value(
        restore,
        stage_query(&restore->stage, "SELECT value FROM saved_records WHERE stream = ? AND seq = ?",
                    "bi", stream, (int64_t)seq));
}

/* ---- cold history ---- */

static void save_piece(void *restore, const struct piece_view *view, struct slice records)
{
    for (struct record_view record; next_record(&records, &record);)
        save_record(restore, view->stream, &record);
}

static int open_bucket(struct chat_restore *restore)
{
    struct survey survey;
    if (restore->bucket_open) return 0;
    output_note("parley: reading the chat's cold history\n");
    int rv = survey_ask(restore->cli, &survey);
    if (rv != 0) return rv;
    rv = objects_open(&restore->bucket, restore->cli->link,
                      &(struct cold_options){"", "", "", "", ""}, &survey);
    restore->bucket_open = rv == 0;
    survey_free(&survey);
    return rv;
}

/* Record the deleted messages of a piece of cold history. Use the piece's metadata, because its S3
 * object and older backup files lack later deletions. Returns true if the S3 object must be read,
 * or false if older backup files have supplied all undeleted records. */
static bool apply_piece(struct chat_restore *restore, const struct piece_view *view)
{
    const struct task_block *mark = task_mark(restore->task);
    bool needed = false;
    for (seq_t seq = view->first; seq <= view->last; seq++) {
        if (view->piece.erased & cold_bit(seq))
            stage_do(&restore->stage, "INSERT OR IGNORE INTO deleted VALUES(?)", "i", (int64_t)seq);
        else
            needed |= extract_record(restore, view->stream, seq).len == 0;
    }
    task_free_since(restore->task, mark);
    return needed;
}

/* Caches the backup's copy of one S3 object, because consecutive pieces of cold history are usually
 * in the same object. */
struct pooled_object {
    struct object_id id;
    struct buf bytes, records;
};

/* Load the backup's copy of an object. If the copy is damaged, keep the readable part, which is
 * safe because each piece is authenticated. */
static int load_pooled(struct chat_restore *restore, struct object_id id,
                       struct pooled_object *object)
{
    struct sealed_reader *reader = NULL;
    struct slice bytes;
    if (memcmp(&id, &object->id, sizeof(id)) == 0) return 0;
    object->id = id;
    object->bytes.len = 0;
    int err = pool_open(&restore->pool, &id, &reader);
    while (err == 0 && object->bytes.len < COLD_OBJECT_BYTES + COLD_PIECE_BYTES_MAX) {
        err = sealed_next(reader, SEALED_PIECE_BYTES, &bytes);
        if (err != 0 || bytes.len == 0) break;
        buf_append(&object->bytes, bytes);
    }
    sealed_close(reader);
    return err == 0 || folder_is_damage(&restore->folder, err) ? 0 : pool_fail(&restore->pool, err);
}

static bool save_pooled(struct chat_restore *restore, const struct piece_view *view,
                        struct pooled_object *object)
{
    size_t from = view->piece.offset, to = from + view->piece.bytes;
    object->records.len = 0;
    if (to > object->bytes.len ||
        cold_piece_open(view->stream, &view->piece,
                        slice_range(buf_bytes(&object->bytes), from, to), &object->records) != 0)
        return false;
    save_piece(restore, view, buf_bytes(&object->records));
    return true;
}

int extract_cold(struct chat_restore *restore)
{
    struct piece_reader reader = {&restore->bucket, .records = save_piece, .arg = restore};
    sqlite3_stmt *row = stage_query(
        &restore->stage, "SELECT value FROM saved_rows WHERE stream = ? AND class = ? ORDER BY key",
        "bi", restore->chat, (int64_t)ROW_PIECE);
    struct pooled_object object = {0};
    int rv = 0, err = 0;
    while (rv == 0 && err == 0 && stage_row(&restore->stage, row)) {
        struct cold_piece piece;
        if (!cold_piece_get(sql_text(row, 0), &piece) ||
            !cold_piece_live(&restore->saved, piece.last))
            continue;
        struct piece_view view = piece_view_of(restore->chat, &restore->saved, &piece);
        if (!apply_piece(restore, &view)) continue;
        rv = load_pooled(restore, object_id_of_cold(&piece.object), &object);
        if (rv != 0 || save_pooled(restore, &view, &object)) continue;
        rv = open_bucket(restore);
        if (rv == 0) err = piece_reader_add(&reader, &view);
    }
    if (restore->bucket_open && err == 0) err = piece_reader_flush(&reader);
    piece_reader_close(&reader);
    buf_free(&object.bytes);
    buf_free(&object.records);
    if (err == 0) return rv;
    return cli_fail(EXIT_FAILED, "cannot read cold history: %s",
                    objects_why(&restore->bucket, err));
}
