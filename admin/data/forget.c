/* admin/data/forget.c -- see forget.h.
 *
 * The purge first reads the stream's version. It then rewrites every attribute at or below that
 * version. A scan cannot miss these attributes, because they have not changed since the purge
 * began.
 *
 * The attributes are rewritten in batches. A batch fails if another writer has changed one of its
 * attributes. That attribute is then new enough, and the next scan retries the rest of the
 * batch. */
#include "admin/data/forget.h"

#include "admin/cli/sync.h"
#include "admin/data/batch.h"

enum {
    /* The most attributes per transaction. Each takes one version check and one write. */
    BATCH_MAX = 200,
    BATCH_BYTES = TXN_BYTES_MAX / 8,
    /* The most scans to try. Each retries only the batches that conflicted with a concurrent
     * write. */
    SCANS_MAX = 20,
};

/* Rewrite the attributes whose version is at most `version`. Returns ERR_REJECTED if some were not
 * rewritten because of a concurrent write. */
static int rewrite_attributes(struct task *task, struct slice stream, uint64_t version)
{
    struct db_scan *scan = scan_attributes(task, stream, "");
    struct batch batch = batch_begin(task, stream);
    bool left = false;
    for (bool more = true; more;) {
        struct item_view item;
        for (size_t bytes = 0; batch.txn->txn.sets_count < BATCH_MAX && bytes < BATCH_BYTES;) {
            more = db_next_item(scan, &item);
            if (!more) break;
            if (item.version > version) continue;
            struct slice key = task_copy(task, item.key);
            db_if_version(batch.txn, key, item.version);
            db_set(batch.txn, key, task_copy(task, item.value));
            bytes += key.len + item.value.len;
        }
        int err = scan->err != 0 ? scan->err : batch_flush(&batch);
        if (err != 0 && err != ERR_REJECTED) return err;
        left |= err == ERR_REJECTED;
    }
    return left ? ERR_REJECTED : 0;
}

int purge_attribute_history(struct task *task, struct slice stream)
{
    struct stream_head head;
    int err = db_head(task, stream, &head);
    if (err != 0 || head.version == 0) return err;
    err = ERR_REJECTED;
    for (unsigned i = 0; i < SCANS_MAX && err == ERR_REJECTED; i++)
        err = rewrite_attributes(task, stream, head.version);
    if (err != 0) return err == ERR_REJECTED ? ERR_BUSY : err;
    struct db_txn *txn = db_txn(task, stream);
    txn->txn.forget = head.version;
    return sync_commit(txn);
}
