/* chatd/db/tombstone.c -- see tombstone.h. */
#include "chatd/db/tombstone.h"

#include "log/base/bytes.h"
#include "log/base/level.h"

enum {
    PAGE_EVENTS = 1000,
    /* The most pages of events to scan for deleted messages, newest first. The limit keeps deleting
     * a group fast. A restore learns of older deletions from the backup (log/FORMAT.md,
     * "Revocations"). */
    PAGES_MAX = 20,
    /* The most bytes that one page can add: a 10-byte varint per event, plus the two varints that
     * start the value. */
    PAGE_BYTES_MAX = 10 * (PAGE_EVENTS + 2),
    EDIT_BYTES_MAX = 2 * 10,
};

int tombstone_trim(struct db_txn *txn, seq_t last)
{
    static const uint8_t SKIPPED[] = {EVENT_MSG, 0, EVENT_REACT, 0};
    struct task *task = txn->task;
    struct buf *seqs = task_buf(task), *edits = task_buf(task), *value = task_buf(task);
    const struct task_block *mark = task_mark(task);
    seq_t first = 1, next = last;
    for (unsigned i = 0;
         i < PAGES_MAX && next >= first && seqs->len + PAGE_BYTES_MAX <= VALUE_BYTES_MAX; i++) {
        struct store_query query = query_records(txn->txn.stream, next, PAGE_EVENTS);
        query.backwards = query.hot_only = query.with_hidden = true;
        query.prefix = (struct slice){SKIPPED, sizeof(SKIPPED)};
        int err = db_query(task, &query);
        if (err == ERR_RESET) first = next + 1;
        if (err == ERR_RESET || err == ERR_COLD) break;
        if (err != 0) return err;
        struct slice rows = buf_bytes(&query.rows);
        for (struct record_view record; next_record(&rows, &record);) {
            if (record.kind == EVENT_DEL) buf_varint(seqs, record.ref);
            if (record.kind != EVENT_EDIT || edits->len + EDIT_BYTES_MAX > VALUE_BYTES_MAX)
                continue;
            buf_varint(edits, record.ref);
            buf_varint(edits, record.seq - record.ref);
        }
        first = query.head.first;
        next = query.more ? query.number : first - 1;
        task_free_since(task, mark);
    }
    buf_varint(value, first);
    buf_varint(value, next + 1);
    buf_append(value, buf_bytes(seqs));
    struct slice key = task_format(task, TOMBSTONE_EVENTS "%llu", (unsigned long long)last);
    db_if_absent(txn, key);
    db_set(txn, key, buf_bytes(value));
    if (edits->len > 0 && client_level(task->client) >= LEVEL_REVOKE_EDITS)
        db_set(txn, task_format(task, TOMBSTONE_EDITS "%llu", (unsigned long long)last),
               buf_bytes(edits));
    txn->txn.trim = last + 1;
    return 0;
}
