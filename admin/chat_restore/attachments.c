/* admin/chat_restore/attachments.c -- restores the files that are attached to restored messages.
 *
 * A file keeps its id, so the messages need no change. If the garbage collector has not removed the
 * file yet, it is simply attached to the new group, as when a message is forwarded. Otherwise it is
 * uploaded again from the backup. */
#include "admin/chat_restore/chat_restore.h"
#include "admin/cli/sync.h"
#include "admin/data/file_transfer.h"
#include "chatd/files/cluster_record.h"
#include "log/base/bytes.h"

/* Where a file's content can be found. Stored in the `state` column of the table `attached`. */
enum { IN_CLUSTER, NEEDED, IN_BACKUP, IN_POOL, LOST };

/* Reads a file's bytes from the backup. */
struct saved_file {
    struct chat_restore *restore;
    struct file file;
    uint64_t at;
    /* The seq of the last record read. Each part of the file has its own stream, so this restarts
     * with each part. */
    seq_t seq;
};

static void set_state(struct chat_restore *restore, struct slice id, int state)
{
    stage_do(&restore->stage, "UPDATE attached SET state = ? WHERE id = ?", "ib", (int64_t)state,
             id);
}

/* Read a file's metadata from the cluster. Returns ERR_NOT_FOUND if the file is missing or not
 * completely uploaded. */
static int read_current(struct chat_restore *restore, struct slice id, struct file *file)
{
    int err = file_read(restore->task, id, file);
    return err == 0 && !file->done ? ERR_NOT_FOUND : err;
}

static bool open_saved(struct chat_restore *restore, struct slice id, struct saved_file *out)
{
    static const char *const KEYS[] = {FILE_ABOUT, FILE_DONE, FILE_S3};
    struct buf *rows = task_buf(restore->task);
    for (size_t i = 0; i < ARRAY_COUNT(KEYS); i++) {
        struct item_view item =
            extract_attribute(restore, KEY(FILE_STREAM, id), slice_str(KEYS[i]));
        if (item.version != 0) item_encode(&item, rows);
    }
    *out = (struct saved_file){.restore = restore};
    return file_decode(id, &(struct store_query){.rows = *rows}, 0, &out->file) == 0 &&
           out->file.done;
}

/* A `bytes_source` that reads a file's content from the backup's rows. */
static int64_t read_saved(void *arg, uint8_t *out, size_t bytes_max)
{
    char name[FILE_STREAM_BYTES];
    struct saved_file *saved = arg;
    const struct task_block *mark = task_mark(saved->restore->task);
    struct slice part = file_part_stream(name, saved->file.data, saved->at / FILE_PART_BYTES);
    if (saved->at % FILE_PART_BYTES == 0) saved->seq = 0;
    struct reader r = reader_of(extract_record(saved->restore, part, ++saved->seq));
    struct part_record record;
    int64_t got = ERR_NOT_FOUND;
    if (part_record_next(&r, &record) && record.at == saved->at && record.bytes.len <= bytes_max) {
        memcpy(out, record.bytes.data, record.bytes.len);
        saved->at += record.bytes.len;
        got = (int64_t)record.bytes.len;
    }
    task_free_since(saved->restore->task, mark);
    return got;
}

/* Derive an S3 object id from the file's data id. Returns false if the data id is not a valid
 * object name. */
static bool object_of(const struct file *file, struct object_id *out)
{
    *out = (struct object_id){.kind = OBJECT_UPLOAD};
    return hex_decode(file->data, out->random, sizeof(out->random));
}

/* A `bytes_source` that reads from the backup's copy of an S3 object. */
static int64_t read_pooled(void *reader, uint8_t *out, size_t bytes_max)
{
    struct slice bytes;
    int err = sealed_next(reader, bytes_max, &bytes);
    if (err != 0 || bytes.len == 0) return err;
    memcpy(out, bytes.data, bytes.len);
    return (int64_t)bytes.len;
}

/* ---- locating each file's content ---- */

static int each_file(struct chat_restore *restore, int state,
                     int (*step)(struct chat_restore *restore, struct slice id))
{
    const struct task_block *mark = task_mark(restore->task);
    sqlite3_stmt *row = stage_query(&restore->stage, "SELECT id FROM attached WHERE state = ?", "i",
                                    (int64_t)state);
    int err = 0;
    for (uint64_t count = 1; err == 0 && stage_row(&restore->stage, row); count++) {
        output_progress("looking for files: %" PRIu64 " so far", count);
        err = step(restore, task_copy(restore->task, sql_text(row, 0)));
        task_free_since(restore->task, mark);
    }
    return chat_restore_check(restore, err);
}

static int request_metadata(struct chat_restore *restore, struct slice id)
{
    struct file file;
    int err = read_current(restore, id, &file);
    if (err != ERR_NOT_FOUND) return err;
    set_state(restore, id, NEEDED);
    extract_request(restore, KEY(FILE_STREAM, id));
    return 0;
}

static int request_bytes(struct chat_restore *restore, struct slice id)
{
    char name[FILE_STREAM_BYTES];
    struct saved_file saved;
    if (!open_saved(restore, id, &saved) || saved.file.stage == FILE_IN_BUCKET) return 0;
    for (uint64_t part = 0; part * FILE_PART_BYTES < saved.file.size; part++)
        extract_request(restore, file_part_stream(name, saved.file.data, part));
    return 0;
}

static int check_bytes(struct chat_restore *restore, struct slice id)
{
    uint8_t *chunk = task_alloc(restore->task, FILE_CHUNK_BYTES);
    struct saved_file saved;
    struct object_id object;
    bool known = open_saved(restore, id, &saved), complete = known;
    while (complete && saved.at < saved.file.size)
        complete = read_saved(&saved, chunk, FILE_CHUNK_BYTES) > 0;
    int state = complete ? IN_BACKUP : LOST;
    if (known && !complete && object_of(&saved.file, &object)) {
        uint64_t bytes = 0;
        int err = pool_check(&restore->pool, &object, &bytes);
        if (err != 0 && !folder_is_damage(&restore->folder, err)) return err;
        if (err == 0 && bytes == saved.file.size) state = IN_POOL;
    }
    set_state(restore, id, state);
    restore->count.lost_files += state == LOST;
    return 0;
}

int attachments_find(struct chat_restore *restore)
{
    struct stage *stage = &restore->stage;
    int rv = each_file(restore, IN_CLUSTER, request_metadata);
    if (rv == 0) rv = extract_load(restore);
    if (rv == 0) rv = each_file(restore, NEEDED, request_bytes);
    if (rv == 0) rv = extract_load(restore);
    if (rv == 0) rv = each_file(restore, NEEDED, check_bytes);
    restore->count.files = (uint64_t)stage_number(
        stage,
        stage_query(stage, "SELECT count(*) FROM attached WHERE state != ?", "i", (int64_t)LOST));
    return rv;
}

/* ---- restoring ---- */

/* Restore a file from the backup's copy of its S3 object. Like an imported file, it is stored in
 * the cluster even if uploads normally go to S3. */
static int upload_pooled(struct chat_restore *restore, const struct file *file)
{
    struct object_id object;
    struct sealed_reader *reader = NULL;
    CHECK(object_of(file, &object));
    int err = pool_open(&restore->pool, &object, &reader);
    if (err == 0)
        err = file_transfer_restore(restore->cli->link, file, restore->copy, read_pooled, reader);
    sealed_close(reader);
    return err;
}

static int attach(struct chat_restore *restore, struct slice id)
{
    struct stage *stage = &restore->stage;
    struct saved_file saved;
    struct file file;
    int64_t state =
        stage_number(stage, stage_query(stage, "SELECT state FROM attached WHERE id = ?", "b", id));
    if (state == LOST) return 0;
    if (state == IN_POOL && open_saved(restore, id, &saved))
        return upload_pooled(restore, &saved.file);
    if (state == IN_BACKUP && open_saved(restore, id, &saved))
        return file_transfer_restore(restore->cli->link, &saved.file, restore->copy, read_saved,
                                     &saved);
    int err = read_current(restore, id, &file);
    return err != 0 ? err : sync_commit(file_attach_txn(restore->task, &file, restore->copy));
}

int attachments_restore(struct chat_restore *restore, struct slice id)
{
    int err = attach(restore, id);
    if (err != ERR_NOT_FOUND && err != ERR_REJECTED) return chat_restore_check(restore, err);
    /* The garbage collector removed the file after it was located, so load it from the backup and
     * try again. */
    int rv = attachments_find(restore);
    return rv != 0 ? rv : chat_restore_check(restore, attach(restore, id));
}
