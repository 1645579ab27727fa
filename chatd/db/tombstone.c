/* chatd/db/tombstone.c -- see tombstone.h. */
#include "chatd/db/tombstone.h"

#include "chatd/db/seqs.h"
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

/* Add the edit to `edits`, unless its message is in the sorted list `edited`, which means that a
 * later edit was added. Returns false if there is no room for it. */
static bool add_edit(struct buf *edits, struct buf *edited, const struct record_view *edit)
{
    if (seqs_contain(buf_bytes(edited), edit->ref)) return true;
    if (edits->len + EDIT_BYTES_MAX > VALUE_BYTES_MAX) return false;
    buf_varint(edits, edit->ref);
    buf_varint(edits, edit->seq - edit->ref);
    size_t at = 0, len = edited->len;
    while (at < len && get_u64(edited->data + at) < edit->ref)
        at += sizeof(seq_t);
    buf_u64(edited, 0);
    memmove(edited->data + at + sizeof(seq_t), edited->data + at, len - at);
    put_u64(edited->data + at, edit->ref);
    return true;
}

int tombstone_trim(struct db_txn *txn, seq_t last)
{
    struct task *task = txn->task;
    struct buf *seqs = task_buf(task), *edits = task_buf(task), *value = task_buf(task);
    struct buf *edited = task_buf(task), *skipped = task_buf(task);
    buf_u16(skipped, EVENT_MSG);
    buf_u16(skipped, EVENT_REACT);
    if (client_level(task->client) < LEVEL_REVOKE_EDITS) buf_u16(skipped, EVENT_EDIT);
    const struct task_block *mark = task_mark(task);
    seq_t first = 1, next = last;
    bool full = false;
    for (unsigned i = 0; i < PAGES_MAX && next >= first && !full; i++) {
        struct store_query query = query_records(txn->txn.stream, next, PAGE_EVENTS);
        query.backwards = query.hot_only = query.with_hidden = true;
        query.prefix = buf_bytes(skipped);
        int err = db_query(task, &query);
        if (err == ERR_RESET) first = next + 1;
        if (err == ERR_RESET || err == ERR_COLD) break;
        if (err != 0) return err;
        struct slice rows = buf_bytes(&query.rows);
        first = query.head.first;
        next = query.more ? query.number : first - 1;
        for (struct record_view record; !full && next_record(&rows, &record);) {
            if (record.kind == EVENT_DEL) buf_varint(seqs, record.ref);
            full = record.kind == EVENT_EDIT && !add_edit(edits, edited, &record);
            if (full) next = record.seq; /* The tombstone covers only the events after this one. */
        }
        full |= seqs->len + PAGE_BYTES_MAX > VALUE_BYTES_MAX;
        task_free_since(task, mark);
    }
    buf_varint(value, first);
    buf_varint(value, next + 1);
    buf_append(value, buf_bytes(seqs));
    struct slice key = task_format(task, TOMBSTONE_EVENTS "%llu", (unsigned long long)last);
    db_if_absent(txn, key);
    db_set(txn, key, buf_bytes(value));
    if (edits->len > 0)
        db_set(txn, task_format(task, TOMBSTONE_EDITS "%llu", (unsigned long long)last),
               buf_bytes(edits));
    txn->txn.trim = last + 1;
    return 0;
}
