/* admin/backup/objects/pool.h -- the pool is the directory in a backup folder that stores the
 * copies of S3 objects. This module also loads and saves the inventories, which list each backup's
 * objects.
 *
 * All monthly subfolders that use the same key share one pool, so an object is copied only once.
 * Thread: blocks, and runs the event loop. Errors: the ERR_* codes of log/store/sealed.h, which
 * pool_fail prints. Format: log/FORMAT.md, chapter "A backup". */
#ifndef ADMIN_BACKUP_OBJECTS_POOL_H_
#define ADMIN_BACKUP_OBJECTS_POOL_H_

#include "admin/backup/folder.h"
#include "admin/backup/objects/inventory.h"

#define INVENTORY_SUFFIX ".objects"
/* The suffix of an empty marker file. Marker N shows that backup N should have an inventory. */
#define INVENTORY_MARKER_SUFFIX ".with-objects"

struct pool {
    /* The folder that contains the pool. It borrows the connection of the caller's folder. */
    struct backup_folder root;
    char dir[CLI_PATH_BYTES];
    char path[BACKUP_PATH_BYTES]; /* The path that the last call used, for error messages. */
    /* In a local folder, a writer without the lock needs a temporary file of its own. Borrowed. */
    const char *own_temp_path;
};
/* Locate the pool for `folder`. The argument may be a plain backup folder, a monthly subfolder, or
 * the parent of monthly subfolders. */
void pool_init(struct pool *pool, const struct backup_folder *folder);
/* Print the error that the last pool function returned. Returns an exit code. */
int pool_fail(const struct pool *pool, int err);

/* Lock the pool against other writers until the caller closes *lock. If `create` is set, create the
 * pool if necessary, and wait for the lock instead of failing at once. */
MUST_CHECK int pool_lock(struct pool *pool, bool create, struct env_file **lock);
/* List the pool's objects in sorted order, and delete partly written files. The caller must hold
 * the pool's lock. */
MUST_CHECK int pool_list(struct pool *pool, struct inventory *out);
/* Set *any if the pool has at least one object. This needs no lock. If S3 denies permission to list
 * the pool, the pool counts as empty. */
MUST_CHECK int pool_has_copies(struct pool *pool, bool *any);
MUST_CHECK int pool_delete(struct pool *pool, const struct object_id *id);

/* pool_create starts the copy of an object. `bytes` is the approximate size. On success, write the
 * content with sealed_put, and then call pool_commit or pool_discard. Both free the writer.
 * pool_commit verifies the copy by reading it back. */
MUST_CHECK int pool_create(struct pool *pool, const struct object_id *id, uint64_t bytes,
                           struct sealed_writer **out);
MUST_CHECK int pool_commit(struct pool *pool, const struct object_id *id,
                           struct sealed_writer *writer);
void pool_discard(struct pool *pool, struct sealed_writer *writer);

/* Open the copy of an object for reading, positioned at the start of the object's content. */
MUST_CHECK int pool_open(struct pool *pool, const struct object_id *id, struct sealed_reader **out);
/* Verify the copy of an object by reading all of it, and add the object's size to *bytes. */
MUST_CHECK int pool_check(struct pool *pool, const struct object_id *id, uint64_t *bytes);

/* Append the inventory in any file to `out`. */
MUST_CHECK int pool_load_list(struct pool *pool, const char *path, struct inventory *out);
/* Load or save the inventory of backup `number` in `dir`. Loading appends to `out`. */
MUST_CHECK int pool_load_inventory(struct pool *pool, const char *dir, uint64_t number,
                                   struct inventory *out);
MUST_CHECK int pool_save_inventory(struct pool *pool, const char *dir, uint64_t number,
                                   const struct inventory *inventory);

#endif /* ADMIN_BACKUP_OBJECTS_POOL_H_ */
