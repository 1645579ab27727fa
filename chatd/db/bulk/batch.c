/* chatd/db/bulk/batch.c -- see batch.h. */
#include "chatd/db/bulk/batch.h"

#include "chatd/db/roster.h"
#include "log/stream/piece.h"

enum { TRIES_MAX = 4, COLD_TRIES_MAX = 3, COLD_PAUSE_MS = 500 };

bool scan_next_record(struct db_scan *scan, struct record_view *record)
{
    struct store_query *query = &scan->query;
    for (unsigned tries = 1; query->from <= query->to;) {
        bool found = db_next_record(scan, record);
        if (query->to == 0) query->to = query->head.last;
        if (scan->err == ERR_COLD && tries++ < COLD_TRIES_MAX) {
            scan->err = task_sleep(scan->task, COLD_PAUSE_MS);
            query->more = true;
            continue;
        }
        if (scan->err != ERR_RESET || query->head.first <= query->from) return found;
        query->from = query->head.first;
        query->more = true;
        scan->err = 0;
    }
    return false;
}

/* Reading a page of records fails if any piece of cold history in it is lost. In that case, retry
 * one piece at a time, so that only the lost pieces are skipped. */
bool scan_next_readable(struct db_scan *scan, struct record_view *record, uint64_t *lost)
{
    struct store_query *query = &scan->query;
    while (!scan_next_record(scan, record)) {
        struct store_query now = {STORE_HEAD, query->stream, .with_hidden = query->with_hidden};
        if (scan->err != ERR_COLD_LOST) return false;
        scan->err = db_query(scan->task, &now);
        if (scan->err != 0) return false;
        if (query->from < now.head.first) query->from = now.head.first;
        if (query->to == 0) query->to = now.head.last;
        query->more = true;
        uint32_t left = (uint32_t)(cold_piece_last(query->from) + 1 - query->from);
        if (query->limit_count <= left) {
            *lost += left;
            query->from += left;
            left = COLD_PIECE_RECORDS;
        }
        query->limit_count = left;
    }
    query->limit_count = SCAN_PAGE_ROWS;
    return true;
}

int sync_commit(struct db_txn *txn)
{
    int err = ERR_UNKNOWN;
    for (unsigned i = 0; i < TRIES_MAX && err == ERR_UNKNOWN; i++)
        err = db_commit(txn);
    return err;
}

int sync_commit_removal(struct db_txn *txn, struct slice user)
{
    int err = ERR_UNKNOWN;
    for (unsigned i = 0; i < TRIES_MAX && err == ERR_UNKNOWN; i++)
        err = roster_commit_removal(txn, user);
    return err;
}

struct batch batch_begin(struct task *task, struct slice stream)
{
    const struct task_block *mark = task_mark(task);
    return (struct batch){db_txn(task, stream), mark};
}

int batch_flush(struct batch *batch)
{
    struct task *task = batch->txn->task;
    struct txn txn = batch->txn->txn;
    int err = txn.sets_count + txn.erases_count > 0 ? sync_commit(batch->txn) : 0;
    task_free_since(task, batch->mark);
    *batch = batch_begin(task, txn.stream);
    return err;
}
