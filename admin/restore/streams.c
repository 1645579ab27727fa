/* admin/restore/streams.c -- see streams.h. */
#include "admin/restore/streams.h"

#include "admin/cli/sync.h"
#include "chatd/streams/history.h"
#include "log/base/bytes.h"
#include "raft/wire/epoch.h"

/* The streams that wait for their marks, which are written in parallel. */
struct stream_marks {
    struct task *task;
    uint64_t epoch, total_count;
    size_t count;
    struct buf *pending; /* A slice and a varint for each: its name and its last seq. */
};

static int flush(struct stream_marks *marks)
{
    struct db_txn *txns[DB_PARALLEL_MAX];
    int errs[DB_PARALLEL_MAX], err = 0;
    struct reader r = reader_of(buf_bytes(marks->pending));
    for (size_t i = 0; i < marks->count; i++) {
        struct slice path = read_slice(&r, STREAM_NAME_BYTES_MAX);
        txns[i] = history_mark_txn(marks->task, path, marks->epoch, read_varint(&r));
    }
    (void)db_commit_all(txns, errs, marks->count);
    for (size_t i = 0; i < marks->count && err == 0; i++)
        if (errs[i] != 0) err = sync_commit(txns[i]);
    marks->total_count += marks->count;
    marks->count = marks->pending->len = 0;
    output_progress("marking application streams: %" PRIu64, marks->total_count);
    return err;
}

static int visit(void *arg, struct slice stream, const struct stream_head *head)
{
    struct stream_marks *marks = arg;
    if (!slice_starts(stream, APP_STREAM) || head->last == 0) return 0;
    buf_slice(marks->pending, stream);
    buf_varint(marks->pending, head->last);
    return ++marks->count < DB_PARALLEL_MAX ? 0 : flush(marks);
}

int streams_mark_restored(struct restore_job *job)
{
    struct task *task = job->link.task;
    struct stream_head registry;
    int err = db_head(task, slice_str(NAMESPACES_STREAM), &registry);
    if (err != 0 || registry.version == 0) return err;
    struct history_ends ends = {.cluster = job->backup.cluster,
                                .rolled_back = restore_is_from_rollback(job),
                                .parts_count = job->backup.parts_count};
    for (unsigned i = 0; i < ends.parts_count; i++)
        ends.indexes[i] = backup_part_end(&job->backup.parts[i]);
    err = sync_commit(history_ends_txn(task, &ends));
    if (ends.rolled_back) return err;
    struct stream_marks marks = {
        .task = task, .epoch = epoch_of(ends.cluster), .pending = task_buf(task)};
    for (unsigned part = 0; part < client_partitions(task->client) && err == 0; part++)
        err = db_changed(task, &(struct client_changed){.part = (part_t)part}, visit, &marks);
    return err == 0 && marks.count > 0 ? flush(&marks) : err;
}
