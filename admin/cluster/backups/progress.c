/* admin/cluster/backups/progress.c -- see progress.h. */
#include "admin/cluster/backups/progress.h"

#include <inttypes.h>

#include "chatd/db/schema.h"

static struct slice key_of(struct task *task, uint64_t repository)
{
    return task_format(task, BACKUPS_CONTINUOUS "%016" PRIx64, repository);
}

int backup_progress_read(struct task *task, uint64_t repository, struct backup_progress *out)
{
    struct item_view item;
    int err = db_get(task, slice_str(BACKUPS_STREAM), key_of(task, repository), &item);
    if (err != 0) return err;
    struct reader r = reader_of(item.value);
    *out = (struct backup_progress){.version = item.version};
    out->backup_ms = (int64_t)read_u64(&r);
    out->time_ms = (int64_t)read_u64(&r);
    out->number = read_u64(&r);
    out->id = read_u32(&r);
    while (!r.failed && reader_left(&r) > 0 && out->parts_count < PARTITIONS_MAX)
        out->ends[out->parts_count++] = read_varint(&r);
    if (!reader_done(&r)) *out = (struct backup_progress){.version = item.version};
    return 0;
}

int backup_progress_write(struct task *task, uint64_t repository, struct backup_progress *progress)
{
    struct buf *value = task_buf(task);
    struct slice key = key_of(task, repository);
    buf_u64(value, (uint64_t)progress->backup_ms);
    buf_u64(value, (uint64_t)progress->time_ms);
    buf_u64(value, progress->number);
    buf_u32(value, progress->id);
    for (unsigned i = 0; i < progress->parts_count; i++)
        buf_varint(value, progress->ends[i]);
    struct db_txn *txn = db_txn(task, slice_str(BACKUPS_STREAM));
    db_if_version(txn, key, progress->version);
    db_set(txn, key, buf_bytes(value));
    int err = db_commit(txn);
    if (err == 0) progress->version = txn->outcome.version;
    return err;
}

static struct slice check_key(struct task *task, uint64_t repository, const char *check)
{
    return task_format(task, BACKUPS_CONTINUOUS "%016" PRIx64 "/%s", repository, check);
}

int backup_check_read(struct task *task, uint64_t repository, const char *check, int64_t *time_ms)
{
    struct item_view item;
    int err = db_get(task, slice_str(BACKUPS_STREAM), check_key(task, repository, check), &item);
    if (err != 0) return err;
    struct reader r = reader_of(item.value);
    *time_ms = (int64_t)read_u64(&r);
    return 0;
}

int backup_check_write(struct task *task, uint64_t repository, const char *check, int64_t time_ms)
{
    struct buf *value = task_buf(task);
    buf_u64(value, (uint64_t)time_ms);
    struct db_txn *txn = db_txn(task, slice_str(BACKUPS_STREAM));
    db_set(txn, check_key(task, repository, check), buf_bytes(value));
    return db_commit(txn);
}
