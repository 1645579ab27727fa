/* chatd/files/job.c -- see job.h. */
#include "chatd/files/job.h"

#include <stdlib.h>

#include "chatd/db/cluster.h"
#include "chatd/files/gc.h"
#include "chatd/files/s3_move.h"
#include "chatd/files/s3_upload.h"
#include "log/base/bytes.h"
#include "raft/program/drill.h"

enum {
    PAUSE_MS = 60 * 1000,
    /* A front-end claims an entry of the garbage collector's queue by rescheduling it this far into
     * the future, so that other front-ends skip it. If the work fails, the entry is retried at that
     * time. */
    CLAIM_MS = GC_GRACE_MS,
};

/* ---- the garbage collector's queue ---- */

struct due_entry {
    struct slice id;
    int64_t time_ms;
    bool once; /* A one-time check (DUE_ONCE), not the file's recurring entry. */
};

/* Move an entry to `time_ms`, or delete the entry if `time_ms` is 0. Returns ERR_REJECTED if
 * another front-end changed it first. */
static int reschedule(struct task *task, struct due_entry *entry, int64_t time_ms)
{
    char old_name[DUE_KEY_BYTES + 1], new_name[DUE_KEY_BYTES + 1];
    struct slice old_key = due_key(old_name, entry->time_ms, entry->id);
    struct db_txn *txn = db_txn(task, slice_str(DUE_STREAM));
    db_if_present(txn, old_key);
    db_drop(txn, old_key);
    if (time_ms > 0)
        db_set(txn, due_key(new_name, time_ms, entry->id),
               slice_str(entry->once ? DUE_ONCE : DUE_FILE));
    entry->time_ms = time_ms;
    return db_commit(txn);
}

/* Check the entry's file. *again_ms receives the time of the next check, or 0 to drop the entry. */
static int check_entry(struct task *task, struct worker *worker, const struct due_entry *entry,
                       int64_t now_ms, int64_t *again_ms)
{
    int err = gc_check_file(task, now_ms, entry->id, again_ms);
    if (entry->once && *again_ms > now_ms + GC_GRACE_MS) *again_ms = 0;
    if (err != 0 || *again_ms == 0 || entry->once || !worker->front->config->files.in_s3)
        return err;
    int64_t move_ms;
    err = s3_move(task, &worker->jobs.s3, entry->id, &move_ms);
    if (move_ms > 0 && move_ms < *again_ms) *again_ms = move_ms;
    return err;
}

/* Handle the first entry of the queue if it is due, and return whether to continue with the next
 * entry. *lag_ms caches how far the nodes' trusted time is behind the local clock; initialize it to
 * -1. */
static bool collect_next(struct task *task, struct worker *worker, int64_t *lag_ms)
{
    struct slice rows;
    struct item_view item;
    if (db_list(task, slice_str(DUE_STREAM), slice_str(""), 1, &rows) != 0) return false;
    if (!next_item(&rows, &item) || item.key.len != DUE_KEY_BYTES) return false;
    struct due_entry entry = {.id = slice_from(item.key, DUE_KEY_BYTES - FILE_ID_BYTES),
                              .time_ms = strtoll(task_copy(task, item.key).data, NULL, 16),
                              .once = slice_is(item.value, DUE_ONCE)};
    if (entry.time_ms > env_wall_ms(task->env)) return false;
    if (*lag_ms < 0) {
        int64_t expiry_ms = db_expiry_ms(task);
        *lag_ms = env_wall_ms(task->env) - expiry_ms;
    }
    int64_t now_ms = env_wall_ms(task->env) - *lag_ms, again_ms;
    if (entry.time_ms > now_ms) return false;

    /* Claim the entry by postponing it, so that the other front-ends leave it alone. */
    int err = reschedule(task, &entry, now_ms + CLAIM_MS);
    if (err != 0) return err == ERR_REJECTED;
    err = check_entry(task, worker, &entry, now_ms, &again_ms);
    if (err != 0) return err != ERR_CANCELED;
    if (again_ms != entry.time_ms) err = reschedule(task, &entry, again_ms);
    return err == 0 || err == ERR_REJECTED;
}

uint64_t files_collect_due(struct task *task, struct worker *worker)
{
    const struct task_block *mark = task_mark(task);
    int64_t lag_ms = -1;
    while (collect_next(task, worker, &lag_ms))
        task_free_since(task, mark);
    return PAUSE_MS;
}

/* ---- deleting objects from the bucket ---- */

/* Delete a trashed object. Abort an unfinished multipart upload first, so that nobody can complete
 * it and recreate the object. */
static int delete_object(struct task *task, struct s3_session *session,
                         const struct item_view *item)
{
    bool unfinished = *(const uint8_t *)item->value.data == FILE_IN_PARTS;
    int err = unfinished ? s3_multipart_abort(session, item->key, s3_stage_detail(item->value)) : 0;
    if (err == 0) err = s3_purge(session, item->key, &(bool){0});
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, slice_str(FILE_TRASH_STREAM));
    db_drop(txn, item->key);
    return db_commit(txn);
}

/* Delete the objects listed in FILE_TRASH_STREAM from the bucket. An object stays listed until S3
 * confirms the deletion. This queue allows a file to be removed while S3 is down, or by a program
 * that has no S3 credentials. */
uint64_t files_empty_trash(struct task *task, struct worker *worker)
{
    if (drill_is_active()) return PAUSE_MS; /* The objects belong to the real cluster. */
    struct db_scan *trash =
        db_scan(task, query_attributes(slice_str(FILE_TRASH_STREAM), slice_str(""), 1));
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(trash, &item) && item.value.len > 0;) {
        struct s3_session *session = s3_session(task, &worker->jobs.s3);
        int err = delete_object(task, session, &item);
        /* Continue after an HTTP 4xx error, which may affect only this object. */
        if (err != 0 && !(err == ERR_IO && session->status / 100 == 4)) break;
        task_free_since(task, mark);
    }
    return PAUSE_MS;
}
