/* admin/backup/rollback.c -- see rollback.h. */
#include "admin/backup/rollback.h"

#include "admin/backup/series.h"
#include "admin/cli/sync.h"
#include "admin/cluster/conditions.h"
#include "chatd/db/schema.h"
#include "log/base/pack.h"

static struct slice key_of(uint64_t id, uint8_t out[8])
{
    put_u64(out, id);
    return (struct slice){out, 8};
}

static uint64_t mark_of(uint64_t number, bool copied)
{
    return 2 * number + copied;
}

int rollback_mark(const struct backup_folder *folder, uint64_t number, bool copied)
{
    uint8_t key[8], value[8];
    put_u64(value, mark_of(number, copied));
    struct db_txn *txn = db_txn(folder->link->task, slice_str(BACKUPS_STREAM));
    db_set(txn, key_of(folder_id(folder), key), (struct slice){value, sizeof(value)});
    int err = sync_commit(txn);
    /* Continue if the cluster's disks are full. The next backup then finds no record of this
     * backup, and makes a full copy. */
    if (err == 0 || err == ERR_NO_SPACE) return 0;
    return cli_fail(EXIT_FAILED, "cannot record the backup in the cluster: %s", err_text(err));
}

int rollback_check(const struct backup_folder *folder, bool *suspected)
{
    uint8_t key[8];
    struct backup_numbers numbers;
    struct item_view item;
    int err = backup_numbers(folder->env, folder->path, &numbers);
    if (err != 0) return folder_fail(folder, folder->path, err);
    err = db_get(folder->link->task, slice_str(BACKUPS_STREAM), key_of(folder_id(folder), key),
                 &item);
    if (err == 0 && item.version == 0) /* Up to version 0.4, the id depended only on the path. */
        err = db_get(folder->link->task, slice_str(BACKUPS_STREAM),
                     key_of(hash64(slice_str(folder->path)), key), &item);
    uint64_t known = item.value.len == sizeof(known) ? get_u64(item.value.data) : 0;
    *suspected = numbers.any > 0 && known < mark_of(numbers.any, numbers.list == numbers.any);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "cannot read the cluster's record of its last backup: %s",
                    err_text(err));
}

int rollback_fail(const struct backup_folder *folder)
{
    int rv = cli_fail(
        EXIT_UNHEALTHY,
        "the cluster was rolled back to an older copy of its data, so %s was left alone: it has "
        "later changes. To get them back, restore from it. To continue without them, %s",
        folder->path,
        series_is_month(strrchr(folder->path, '/') + 1) ? "run `parley backup --full`"
                                                        : "back up to a new folder");
    return conditions_report_failure(folder->link, REPORT_ROLLBACK, folder->path, rv);
}
