/* chatd/db/changes.h -- find the latest edit, reaction or pin of a message. Thread: the task's. */
#ifndef CHATD_DB_CHANGES_H_
#define CHATD_DB_CHANGES_H_

#include "chatd/db/db.h"

/* Build the query for latest_change. */
static inline struct store_query query_latest_changes(struct task *task, struct slice chat,
                                                      seq_t message)
{
    struct store_query query = query_page(STORE_ABOUT, chat, ERASE_DEPENDENTS_MAX + 1);
    struct buf *picks = task_buf(task);
    buf_u64(picks, message);
    query.picks = buf_bytes(picks);
    query.latest_only = true;
    return query;
}

/* Return the seq of the latest event of this kind in the query's result, or 0. */
static inline seq_t latest_change(const struct store_query *query, uint16_t kind)
{
    seq_t seq = 0;
    for (struct reader r = reader_of(buf_bytes(&query->rows)); reader_left(&r) > 0 && !r.failed;) {
        struct ref_view ref;
        ref_decode(&r, &ref);
        if (!r.failed && ref.kind == kind) seq = ref.seq;
    }
    return seq;
}

#endif /* CHATD_DB_CHANGES_H_ */
