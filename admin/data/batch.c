/* admin/data/batch.c -- see batch.h. */
#include "admin/data/batch.h"

#include "admin/cli/sync.h"

bool scan_next_record(struct db_scan *scan, struct record_view *record)
{
    struct store_query *query = &scan->query;
    while (query->from <= query->to) {
        bool found = db_next_record(scan, record);
        if (query->to == 0) query->to = query->head.last;
        if (scan->err != ERR_RESET || query->head.first <= query->from) return found;
        query->from = query->head.first;
        query->more = true;
        scan->err = 0;
    }
    return false;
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
