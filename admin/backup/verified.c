/* admin/backup/verified.c -- see verified.h. */
#include "admin/backup/verified.h"

#include "admin/cli/sync.h"
#include "admin/cluster/conditions.h"
#include "chatd/db/schema.h"

int verified_record(struct cli_link *link, const struct backup *backup)
{
    struct item_view old;
    uint8_t time[8];
    CHECK(backup->cluster == client_cluster(link->client));
    int err = db_get(link->task, slice_str(CLUSTER_STREAM), slice_str(CLUSTER_BACKUP), &old);
    int64_t old_ms = old.value.len == sizeof(time) ? (int64_t)get_u64(old.value.data) : 0;
    /* Keep a newer recorded time, unless it is in the future. Such a time came from a wrong clock,
     * and would suppress the alert about overdue backups. */
    if (old_ms >= backup->time_ms && old_ms <= env_wall_ms(link->env)) return 0;
    put_u64(time, (uint64_t)backup->time_ms);
    struct db_txn *txn = db_txn(link->task, slice_str(CLUSTER_STREAM));
    db_set(txn, slice_str(CLUSTER_BACKUP), (struct slice){time, sizeof(time)});
    if (err == 0) err = sync_commit(txn);
    if (err == 0 || err == ERR_NO_SPACE) return 0;
    return cli_fail(EXIT_FAILED,
                    "backup %" PRIu64 " is intact, but the cluster did not record the check: %s",
                    backup->number, err_text(err));
}

bool damage_is_reported(const struct backup_folder *folder, const char *path)
{
    return conditions_reported(folder->link, REPORT_BACKUP_DAMAGED, path) &&
           !(folder_is_local(folder) &&
             conditions_reported_elsewhere(folder->link, REPORT_BACKUP_DAMAGED));
}
