/* chatd/db/bulk/batch.h -- reading and changing streams of any size in bounded memory.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_DB_BULK_BATCH_H_
#define CHATD_DB_BULK_BATCH_H_

#include "chatd/db/db.h"

enum { SCAN_PAGE_ROWS = 1000 };

static inline struct db_scan *scan_attributes(struct task *task, struct slice stream,
                                              const char *prefix)
{
    return db_scan(task, query_attributes(stream, slice_str(prefix), SCAN_PAGE_ROWS));
}

static inline struct db_scan *scan_records(struct task *task, struct slice stream)
{
    return db_scan(task, query_records(stream, 0, SCAN_PAGE_ROWS));
}
/* Like scan_records, but includes the records that a shortened retention policy has hidden. */
static inline struct db_scan *scan_stored_records(struct task *task, struct slice stream)
{
    struct db_scan *scan = scan_records(task, stream);
    scan->query.with_hidden = true;
    return scan;
}
/* Like db_next_record, but skips records that retention removes during the scan, and ignores
 * records appended after the scan began. Retries a few times if the cold history bucket is down. */
bool scan_next_record(struct db_scan *scan, struct record_view *record);
/* Like scan_next_record, but also skips cold records whose S3 object is lost, and adds their count
 * to `*lost`. The caller must report the loss. */
bool scan_next_readable(struct db_scan *scan, struct record_view *record, uint64_t *lost);

/* Commit an idempotent transaction, and retry a few times if its outcome is unknown. */
MUST_CHECK int sync_commit(struct db_txn *txn);
/* Like sync_commit, for a transaction that removes `user` from a chat. This also handles end-to-end
 * encrypted chats (chatd/db/roster.h). */
MUST_CHECK int sync_commit_removal(struct db_txn *txn, struct slice user);

/* A series of transactions on one stream, each of which may safely be applied twice. */
struct batch {
    struct db_txn *txn;            /* The transaction that is being built. */
    const struct task_block *mark; /* Private. */
};
struct batch batch_begin(struct task *task, struct slice stream);
/* Commit batch->txn if it sets or erases anything, and start the next transaction. This frees
 * everything that the task has allocated since batch_begin. */
MUST_CHECK int batch_flush(struct batch *batch);

#endif /* CHATD_DB_BULK_BATCH_H_ */
