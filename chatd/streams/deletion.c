/* chatd/streams/deletion.c -- see deletion.h. */
#include "chatd/streams/deletion.h"

#include "chatd/streams/usage.h"
#include "log/base/bytes.h"

enum { RESTORES_MAX = 1000 };

static int enqueue(struct task *task, struct slice path)
{
    struct db_txn *txn = db_txn(task, slice_str(DELETIONS_STREAM));
    db_append(txn, (struct txn_record){.payload = slice_from(path, strlen(APP_STREAM))});
    int err = db_commit(txn);
    return err == ERR_UNKNOWN ? ERR_NO_LEADER : err; /* The stream is unchanged either way. */
}

static int empty_stream(struct task *task, struct slice path, const seq_t *expect)
{
    struct db_txn *txn = app_txn(task, path);
    struct slice marks, leases;
    /* Keep the marks of history.h, because positions from before a restore stay valid. */
    int err = db_list(task, path, slice_str(APP_RESTORED), RESTORES_MAX, &marks);
    if (err == 0) err = db_list(task, path, slice_str(APP_LEASE), APP_CONSUMERS_MAX, &leases);
    if (err != 0) return err;
    for (struct item_view mark; next_item(&marks, &mark);)
        db_set(txn, mark.key, mark.value);
    if (expect != NULL) db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = *expect});
    /* Running instances keep their leases, so that they learn which records they have missed. */
    unsigned lease_checks = txn->txn.checks_count;
    for (struct item_view lease; next_item(&leases, &lease);) {
        db_if_equals(txn, lease.key, lease.value);
        db_set(txn, lease.key, lease.value);
    }
    db_put(txn, (struct txn_set){.key = slice_str(APP_DELETED), .flags = TXN_SET_STAMP});
    txn->txn.trim = txn->txn.forget = txn->txn.forget_producers = INT64_MAX;
    txn->decisive = true;
    err = app_txn_commit(txn);
    return err == ERR_REJECTED && txn->outcome.failed >= lease_checks ? ERR_BUSY : err;
}

int app_stream_delete(struct task *task, struct app_stream stream, const seq_t *expect, seq_t *last)
{
    struct store_query before = app_deleted_query(task, stream), after = before;
    int err = db_query(task, &before);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    *last = before.head.last;
    if (expect != NULL && *last != (*expect > 0 ? *expect : app_deleted_of(&before).last))
        return ERR_REJECTED;
    if (err == ERR_NO_STREAM) { /* It may still be listed, and have rejected keys. */
        struct item_view entry;
        err = db_get(task, KEY(APP_STREAM, stream.namespace), KEY(CATALOG_ENTRY, stream.name),
                     &entry);
        if (err != 0 || entry.version == 0) return err;
    }
    err = enqueue(task, before.stream);
    if (err == 0) err = empty_stream(task, before.stream, expect != NULL ? last : NULL);
    if (err != 0 && err != ERR_REJECTED) return err;
    if (db_query(task, &after) != 0) return err == 0 ? ERR_UNKNOWN : ERR_NO_LEADER;
    *last = err == 0 ? app_deleted_of(&after).last : after.head.last;
    /* If this fails, the deletion still counts, and the queue repeats this step. */
    if (err == 0) (void)!usage_measure_added(task, stream, (struct usage_added){.deleted = true});
    return err;
}
