/* admin/backup/rollback.c -- see rollback.h. */
#include "admin/backup/rollback.h"

#include "admin/cli/sync.h"
#include "chatd/db/schema.h"
#include "log/base/pack.h"

static struct slice key_of(const struct backup_folder *folder, uint8_t out[8])
{
    put_u64(out, hash64(slice_str(folder->path)));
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
    const struct txn_set set = {.key = key_of(folder, key), .value = {value, sizeof(value)}};
    int err =
        sync_txn(folder->link,
                 &(struct txn){.stream = slice_str(BACKUPS_STREAM), .sets = &set, .sets_count = 1});
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "the cluster did not record the backup: %s", err_text(err));
}

int rollback_check(const struct backup_folder *folder, bool *suspected)
{
    uint8_t key[8];
    struct backup_numbers numbers;
    struct buf value = {0};
    int err = backup_numbers(folder->env, folder->path, &numbers);
    if (err != 0) return folder_fail(folder, folder->path, err);
    err = sync_attribute(folder->link, slice_str(BACKUPS_STREAM), key_of(folder, key), &value);
    uint64_t known = value.len == sizeof(known) ? get_u64(value.data) : 0;
    buf_free(&value);
    *suspected = numbers.any > 0 && known < mark_of(numbers.any, numbers.list == numbers.any);
    if (err == 0 || err == ERR_NOT_FOUND) return 0;
    return cli_fail(EXIT_FAILED, "the cluster did not report its last backup: %s", err_text(err));
}
