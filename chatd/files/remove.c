/* chatd/files/remove.c -- see remove.h. */
#include "chatd/files/remove.h"

#include "chatd/db/conflicts.h"
#include "chatd/files/cluster_record.h"
#include "chatd/files/quota.h"

enum {
    /* The most records to erase per transaction. A replica erases this many in a few
     * milliseconds. */
    ERASES_MAX = 400,
    DROPS_MAX = 1000,
};

/* ---- erasing the contents ---- */

/* Erase a part's records up to `last`. The first transaction also appends PART_END, even to an
 * empty part, so that a running upload cannot add to the part. Returns ERR_REJECTED if a record was
 * appended after `last`. */
static int erase_part(struct task *task, struct slice stream, seq_t last)
{
    const struct task_block *mark = task_mark(task);
    seq_t seq = 0;
    int err;
    do {
        struct db_txn *txn = db_txn(task, stream);
        if (seq == 0) {
            db_check(txn, part_ends_at(last));
            db_append(txn, (struct txn_record){.kind = PART_END});
        }
        while (seq < last && txn->txn.erases_count < ERASES_MAX)
            db_erase(txn, ++seq);
        err = db_commit(txn);
        task_free_since(task, mark);
    } while (err == 0 && seq < last);
    return err;
}

static int try_erase_part(struct task *task, struct slice stream, struct stream_head *head)
{
    int err = db_head(task, stream, head);
    return err != 0 ? err : erase_part(task, stream, head->last);
}

int file_erase_bytes(struct task *task, const struct file *file)
{
    CHECK(file->data.len == FILE_DATA_BYTES);
    for (uint64_t part = 0; part <= file->size / FILE_PART_BYTES; part++) {
        char name[FILE_STREAM_BYTES];
        struct slice stream = file_part_stream(name, file->data, part);
        struct stream_head head;
        int err = RETRY_CONFLICTS(task, try_erase_part(task, stream, &head));
        /* Parts are written in order, so all the parts after an empty one are empty too. */
        if (err != 0 || head.last == 0) return err;
    }
    return 0;
}

/* Queue the S3 object for deletion by chatd/files/job.c, because this process may not have the
 * bucket's credentials. */
static int trash_object(struct task *task, const struct file *file)
{
    struct db_txn *txn = db_txn(task, slice_str(FILE_TRASH_STREAM));
    db_set(txn, file->data, file->s3);
    return db_commit(txn);
}

/* ---- deleting the metadata ---- */

/* Drop one page of the attributes under `prefix`. Returns ERR_NOT_FOUND if none are left, and
 * ERR_REJECTED if the file has already been removed. */
static int drop_page(struct task *task, const struct file *file, const char *prefix, bool forget)
{
    struct slice stream = db_name(task, FILE_STREAM, file->id);
    struct store_query query = query_attributes(stream, slice_str(prefix), DROPS_MAX);
    query.limit_bytes = TXN_BYTES_MAX / 2;
    int err = db_query(task, &query);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, stream);
    db_if_version(txn, slice_str(FILE_ABOUT), file->about_version);
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);)
        db_drop(txn, item.key);
    if (forget) txn->txn.forget = query.head.version;
    return txn->txn.sets_count == 0 ? ERR_NOT_FOUND : db_commit(txn);
}

/* Delete the file's attributes. Those under FILE_STATE go last, because a retry needs them to
 * finish the removal. */
static int drop_metadata(struct task *task, const struct file *file)
{
    const struct task_block *mark = task_mark(task);
    int err;
    while ((err = drop_page(task, file, FILE_CHAT, false)) == 0)
        task_free_since(task, mark);
    /* Use `forget`, so that the file's name is erased from disk promptly. An ordinary drop leaves
     * the value on disk until a later compaction. */
    if (err == ERR_NOT_FOUND) err = drop_page(task, file, FILE_STATE, true);
    /* Both errors mean that a concurrent removal finished first. */
    return err == ERR_NOT_FOUND || err == ERR_REJECTED ? 0 : err;
}

/* Remove the file if it is marked with FILE_GONE. Read its metadata again first, because an upload
 * to the bucket may have started just before FILE_GONE was set. */
static int finish_removal(struct task *task, struct slice id)
{
    struct file file;
    int err = file_read(task, id, &file);
    if (!file.gone) return err == ERR_NOT_FOUND ? 0 : err;
    err = file.stage == FILE_IN_CLUSTER ? 0 : trash_object(task, &file);
    if (err == 0) err = file_erase_bytes(task, &file);
    if (err == 0) err = quota_release(task, &file);
    return err != 0 ? err : drop_metadata(task, &file);
}

int file_remove_as_read(struct task *task, const struct file *file)
{
    struct db_txn *txn = file_txn(task, file);
    unsigned unused = txn->txn.checks_count;
    db_if_version(txn, slice_str(FILE_USE), file->use_version);
    db_set(txn, slice_str(FILE_GONE), slice_str(VALUE_SET));
    int err = file->gone ? 0 : db_commit(txn);
    bool removed = err == ERR_REJECTED && txn->outcome.failed < unused;
    return err == 0 || removed ? finish_removal(task, file->id) : err;
}

int file_remove(struct task *task, struct slice id, uint64_t use_version)
{
    struct file file;
    int err = file_read(task, id, &file);
    if (err != 0 && !file.gone) return err == ERR_NOT_FOUND ? 0 : err;
    file.use_version = use_version;
    return file_remove_as_read(task, &file);
}
