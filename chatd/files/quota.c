/* chatd/files/quota.c -- see quota.h. */
#include "chatd/files/quota.h"
#include "chatd/db/conflicts.h"

/* Read the total size of the user's files. *version is 0 if the user has never had a file. */
static int read_sum(struct task *task, struct slice user, uint64_t *sum, uint64_t *version)
{
    struct item_view item;
    int err = db_get(task, KEY(QUOTA_STREAM, user), slice_str(QUOTA_USED), &item);
    struct reader r = reader_of(item.value);
    *sum = item.version == 0 ? 0 : read_u64(&r);
    *version = item.version;
    return r.failed ? ERR_CORRUPT : err;
}

int quota_used(struct task *task, struct slice user, uint64_t *bytes)
{
    uint64_t version;
    return read_sum(task, user, bytes, &version);
}

/* Add the file's size to its uploader's total, or subtract it. Returns ERR_REJECTED after a
 * conflict, and after a commit with an unknown outcome, which is safe to repeat. */
static int change_sum(struct task *task, const struct file *file, bool add, uint64_t bytes_max)
{
    struct slice stream = db_name(task, QUOTA_STREAM, file->user);
    struct slice key = db_name(task, FILE_TAG, file->id);
    uint64_t sum, version;
    int err = read_sum(task, file->user, &sum, &version);
    if (err != 0 || (!add && version == 0)) return err;
    struct item_view item;
    if (!add) {
        /* Stop if another request has already removed the file, because `key` may now belong to
         * a new upload with the same id. If a new upload is counted after this read, the check
         * of `version` below fails. */
        err = db_get(task, KEY(FILE_STREAM, file->id), slice_str(FILE_ABOUT), &item);
        if (err != 0 || item.version != file->about_version) return err;
    } else if (sum + file->size > bytes_max) {
        /* The quota is full, but succeed if an earlier attempt already counted the file. */
        err = db_get(task, stream, key, &item);
        return err != 0 || item.version != 0 ? err : ERR_TOO_BIG;
    }

    uint8_t value[8];
    put_u64(value, add ? sum + file->size : sum > file->size ? sum - file->size : 0);
    struct db_txn *txn = db_txn(task, stream);
    db_check(txn, (struct txn_check){.kind = add ? TXN_IF_ABSENT : TXN_IF_PRESENT, .key = key});
    db_if_version(txn, slice_str(QUOTA_USED), version);
    db_set(txn, slice_str(QUOTA_USED), (struct slice){value, sizeof(value)});
    if (add)
        db_set(txn, key, slice_str(VALUE_SET));
    else
        db_drop(txn, key);
    err = db_commit(txn);
    /* If the first check failed, an earlier attempt has already made this change. */
    if (err == ERR_REJECTED && txn->outcome.failed == 0) return 0;
    return err == ERR_UNKNOWN ? ERR_REJECTED : err;
}

int quota_take(struct task *task, const struct file *file, uint64_t bytes_max)
{
    return RETRY_CONFLICTS(task, change_sum(task, file, true, bytes_max));
}

int quota_release(struct task *task, const struct file *file)
{
    return RETRY_CONFLICTS(task, change_sum(task, file, false, 0));
}
