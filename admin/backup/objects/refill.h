/* admin/backup/objects/refill.h -- restores a cluster's lost S3 objects from a backup.
 *
 * The list of needed objects comes from the cluster rather than the backup, so deleted files do not
 * come back. If the backup lacks an object too, the functions count it as lost and print a warning.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: backup_objects_test. */
#ifndef ADMIN_BACKUP_OBJECTS_REFILL_H_
#define ADMIN_BACKUP_OBJECTS_REFILL_H_

#include "admin/backup/objects/buckets.h"
#include "admin/backup/objects/pool.h"

/* The functions below do nothing if this struct is zeroed. */
struct refill {
    uint64_t restored_count, restored_bytes, lost_count;
    bool active; /* If false, no objects are restored. */
    /* The remaining fields are private. `quick` skips reading objects that already exist. */
    bool quick;
    bool restoring; /* The whole cluster is being restored, so no front-end is serving users yet. */
    struct pool pool;
    struct buckets buckets;
};

/* Prepare to restore objects from `folder`, which is borrowed, to the buckets in this machine's
 * settings. If there is no backup, folder->env is NULL. Unless `lenient` is set, it is an error if
 * the backup has objects without a bucket. Always call refill_close afterward. */
MUST_CHECK int refill_open(struct refill *refill, const struct backup_folder *folder, bool lenient);
void refill_close(struct refill *refill);

/* Restore the lost objects of cold history, or of uploads. A restore calls refill_cold before it
 * applies the revocations, because applying them reads cold history. It calls refill_uploads
 * afterward. Both functions are idempotent. */
MUST_CHECK int refill_cold(struct refill *refill);
MUST_CHECK int refill_uploads(struct refill *refill);

/* refill_print prints the counts. refill_json adds them to `result`, and returns `result`. */
void refill_print(const struct refill *refill);
json_t *refill_json(const struct refill *refill, json_t *result);

#endif /* ADMIN_BACKUP_OBJECTS_REFILL_H_ */
