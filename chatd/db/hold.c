/* chatd/db/hold.c -- see hold.h. */
#include "chatd/db/hold.h"

#include <inttypes.h>

#include "log/base/pack.h"
#include "raft/part/keep.h"

enum { PAGE_ROWS = 500 };

int hold_read(struct task *task, struct slice chat, bool *held)
{
    struct item_view item = {0};
    int err = db_get(task, chat, slice_str(KEEP_HOLD), &item);
    *held = item.version != 0;
    return err;
}

static struct slice event_key(struct task *task, seq_t seq)
{
    return task_format(task, HELD_EVENT "%" PRIu64, seq);
}

/* Read the record at `seq`. Returns ERR_NOT_FOUND if it has expired, is erased, or does not
 * exist. */
static int read_record(struct task *task, struct slice stream, seq_t seq, struct record_view *out)
{
    struct store_query query = query_records(stream, seq, 1);
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows);
    if (err == ERR_RESET || err == ERR_NO_STREAM) return ERR_NOT_FOUND;
    if (err != 0) return err;
    return next_record(&rows, out) && !(out->flags & RECORD_ERASED) ? 0 : ERR_NOT_FOUND;
}

static int copy_payload(struct task *task, struct slice chat, seq_t seq)
{
    const struct task_block *mark = task_mark(task);
    struct record_view record;
    int err = read_record(task, chat, seq, &record);
    if (err == 0) {
        struct db_txn *txn = db_txn(task, db_name(task, HELD_STREAM, chat));
        struct slice key = event_key(task, seq);
        db_if_absent(txn, key);
        db_put(txn, (struct txn_set){.key = key, .flags = TXN_SET_STAMP});
        db_append(txn, (struct txn_record){.kind = HELD_PAYLOAD, .payload = record.payload});
        err = db_commit(txn);
    }
    task_free_since(task, mark);
    return err == ERR_NOT_FOUND || err == ERR_REJECTED ? 0 : err;
}

static int copy_edits(struct task *task, struct slice chat, seq_t seq)
{
    const struct task_block *mark = task_mark(task);
    uint8_t after[QUERY_AFTER_BYTES] = {0};
    int err = 0;
    put_u64(after, seq);
    for (bool more = true; more && err == 0; task_free_since(task, mark)) {
        struct store_query query = query_page(STORE_ABOUT, chat, PAGE_ROWS);
        query.picks = (struct slice){after, sizeof(seq)};
        query.after = (struct slice){after, sizeof(after)};
        err = db_query(task, &query);
        more = query.more;
        for (struct reader r = reader_of(buf_bytes(&query.rows));
             err == 0 && reader_left(&r) > 0;) {
            struct ref_view ref;
            ref_decode(&r, &ref);
            if (r.failed) return ERR_CORRUPT;
            put_u64(after + sizeof(seq), ref.seq);
            if (ref.kind == EVENT_EDIT) err = copy_payload(task, chat, ref.seq);
        }
    }
    return err;
}

int hold_preserve(struct task *task, struct slice chat, seq_t seq)
{
    bool held;
    int err = hold_read(task, chat, &held);
    if (err != 0 || !held || seq == 0) return err;
    err = copy_payload(task, chat, seq);
    return err != 0 ? err : copy_edits(task, chat, seq);
}

int hold_recover(struct task *task, struct slice chat, struct record_view *record)
{
    struct slice copies = db_name(task, HELD_STREAM, chat);
    struct record_view copy;
    struct item_view place;
    int err = db_get(task, copies, event_key(task, record->seq), &place);
    if (err != 0 || place.value.len < TXN_STAMP_BYTES) return err;
    err = read_record(task, copies, get_u64(place.value.data), &copy);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    record->payload = copy.payload;
    record->flags &= (uint8_t)~RECORD_ERASED;
    return 0;
}

int hold_purge(struct task *task, struct slice chat)
{
    struct slice copies = db_name(task, HELD_STREAM, chat);
    const struct task_block *mark = task_mark(task);
    for (;; task_free_since(task, mark)) {
        struct store_query query = query_attributes(copies, slice_str(HELD_EVENT), PAGE_ROWS);
        int err = db_query(task, &query);
        if (err != 0 || query.rows_count == 0) return err == ERR_NO_STREAM ? 0 : err;
        struct db_txn *txn = db_txn(task, copies);
        struct slice rows = buf_bytes(&query.rows);
        for (struct item_view item; next_item(&rows, &item);)
            db_drop(txn, item.key);
        txn->txn.trim = query.head.last + 1;
        err = db_commit(txn);
        if (err != 0) return err;
    }
}
