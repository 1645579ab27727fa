/* admin/backup/rollback.c -- see rollback.h. */
#include "admin/backup/rollback.h"

#include "admin/data/sync.h"
#include "log/base/pack.h"

#define BACKUPS_STREAM "sys/backups"

static struct slice key_of(const struct backup_folder *folder, uint8_t out[8])
{
    put_u64(out, hash64(slice_str(folder->path)));
    return (struct slice){out, 8};
}

int rollback_mark(const struct backup_folder *folder, uint64_t number)
{
    uint8_t key[8], value[8];
    put_u64(value, number);
    const struct txn_set set = {.key = key_of(folder, key), .value = {value, sizeof(value)}};
    int err =
        sync_txn(folder->link,
                 &(struct txn){.stream = slice_str(BACKUPS_STREAM), .sets = &set, .sets_count = 1});
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "the cluster did not record the backup: %s", err_text(err));
}

int rollback_check(const struct backup_folder *folder, uint64_t number, bool *suspected)
{
    uint8_t key[8];
    struct stream_head head;
    struct buf value = {0};
    int err = sync_head(folder->link, slice_str(BACKUPS_STREAM), &head);
    if (err == 0)
        err = sync_attribute(folder->link, slice_str(BACKUPS_STREAM), key_of(folder, key), &value);
    uint64_t known = value.len == sizeof(known) ? get_u64(value.data) : 0;
    buf_free(&value);
    /* Without the stream, every backup so far was made by a release that stores no number. */
    *suspected = head.version != 0 && known < number;
    if (err == 0 || err == ERR_NOT_FOUND) return 0;
    return cli_fail(EXIT_FAILED, "the cluster did not report its last backup: %s", err_text(err));
}
