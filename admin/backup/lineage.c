/* admin/backup/lineage.c -- see lineage.h. */
#include "admin/backup/lineage.h"

#include "admin/cli/sync.h"
#include "chatd/db/bulk/batch.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum { FIELD_BYTES = LINEAGE_ENTRY_BYTES / 2 };

int lineage_read(struct cli_link *link, struct buf *out)
{
    struct db_scan *scan =
        scan_attributes(link->task, slice_str(BACKUPS_STREAM), BACKUPS_GENERATION);
    out->len = 0;
    for (struct item_view item; db_next_item(scan, &item);) {
        struct slice folder = slice_from(item.key, strlen(BACKUPS_GENERATION));
        if (folder.len != FIELD_BYTES || item.value.len != FIELD_BYTES) continue;
        buf_append(out, folder);
        buf_append(out, item.value);
    }
    return scan->err;
}

int lineage_advance(const struct backup_folder *folder)
{
    struct task *task = folder->link->task;
    uint8_t id[FIELD_BYTES], generation[FIELD_BYTES];
    struct item_view old;
    put_u64(id, folder_id(folder));
    struct slice key = db_name(task, BACKUPS_GENERATION, (struct slice){id, sizeof(id)});
    int err = db_get(task, slice_str(BACKUPS_STREAM), key, &old);
    if (err != 0) return err;
    put_u64(generation, (old.value.len == FIELD_BYTES ? get_u64(old.value.data) : 0) + 1);
    struct db_txn *txn = db_txn(task, slice_str(BACKUPS_STREAM));
    db_set(txn, key, (struct slice){generation, sizeof(generation)});
    err = sync_commit(txn);
    return err == ERR_NO_SPACE ? 0 : err;
}

bool lineage_follows(struct slice later, struct slice earlier)
{
    const uint8_t *have = later.data, *need = earlier.data;
    size_t at = 0;
    for (size_t i = 0; i < earlier.len; i += LINEAGE_ENTRY_BYTES) {
        while (at < later.len && memcmp(have + at, need + i, FIELD_BYTES) != 0)
            at += LINEAGE_ENTRY_BYTES;
        if (at == later.len || get_u64(have + at + FIELD_BYTES) < get_u64(need + i + FIELD_BYTES))
            return false;
    }
    return true;
}
