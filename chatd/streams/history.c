/* chatd/streams/history.c -- see history.h. */
#include "chatd/streams/history.h"

#include <inttypes.h>

#include "chatd/streams/catalog.h"

enum { FIRST_EPOCH = 1 };

static struct slice mark_key(struct task *task, uint64_t epoch)
{
    return task_format(task, APP_RESTORED "%" PRIu64, epoch);
}

bool history_in_doubt(const struct client *client, uint64_t epoch, seq_t seq)
{
    return epoch != 0 && epoch != client_epoch(client) && seq > 0;
}

bool history_beyond_end(const struct client *client, seq_t from, seq_t last)
{
    return client_epoch(client) != FIRST_EPOCH && from > last + 1;
}

int history_check(struct task *task, struct app_stream stream, uint64_t epoch, seq_t seq,
                  seq_t *common)
{
    char path[STREAM_NAME_BYTES_MAX];
    struct item_view mark;
    *common = seq;
    if (!history_in_doubt(task->client, epoch, seq)) return 0;
    int err = db_get(task, app_stream_path(stream, path), mark_key(task, epoch), &mark);
    if (err != 0 || seq <= keep_number(mark.value)) return err;
    *common = keep_number(mark.value);
    return ERR_VERSION;
}

int history_ends_read(struct task *task, struct history_ends *ends)
{
    struct item_view item;
    int err =
        db_get(task, slice_str(RESTORE_ENDS_STREAM), decimal_value(task, ends->cluster), &item);
    if (err != 0 || item.version == 0) return err;
    struct reader r = reader_of(item.value);
    ends->rolled_back = read_u8(&r) != 0;
    ends->parts_count = (unsigned)read_bounded(&r, PARTITIONS_MAX);
    for (unsigned i = 0; i < ends->parts_count; i++)
        ends->indexes[i] = read_varint(&r);
    return reader_done(&r) ? 0 : ERR_CORRUPT;
}

struct db_txn *history_ends_txn(struct task *task, const struct history_ends *ends)
{
    struct db_txn *txn = db_txn(task, slice_str(RESTORE_ENDS_STREAM));
    struct buf *value = task_buf(task);
    buf_u8(value, ends->rolled_back);
    buf_varint(value, ends->parts_count);
    for (unsigned i = 0; i < ends->parts_count; i++)
        buf_varint(value, ends->indexes[i]);
    db_set(txn, decimal_value(task, ends->cluster), buf_bytes(value));
    return txn;
}

struct db_txn *history_mark_txn(struct task *task, struct slice path, uint64_t epoch, seq_t last)
{
    struct db_txn *txn = db_txn(task, task_copy(task, path));
    db_set(txn, mark_key(task, epoch), decimal_value(task, last));
    return txn;
}
