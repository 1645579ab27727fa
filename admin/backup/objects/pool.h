/* admin/backup/objects/pool.h -- the copies of S3 objects, and the inventories that name them.
 *
 * All months of a series share one pool for each key, so an object is copied only once.
 * Thread: blocks, and runs the link's loop. Errors: those of log/store/sealed.h, for folder_fail.
 * Format: log/FORMAT.md, chapter "A backup". */
#ifndef ADMIN_BACKUP_OBJECTS_POOL_H_
#define ADMIN_BACKUP_OBJECTS_POOL_H_

#include "admin/backup/folder.h"
#include "admin/backup/objects/inventory.h"

#define INVENTORY_SUFFIX ".objects"
/* An empty file that shows that the backup with its number should have an inventory. */
#define INVENTORY_MARKER_SUFFIX ".with-objects"

struct pool {
    struct backup_folder root; /* The folder that holds the pool. It borrows the connection. */
    char dir[CLI_PATH_BYTES];
    char path[BACKUP_PATH_BYTES]; /* What the last call worked on, for messages. */
};
/* folder: a series, one of its months, or a plain folder of backups. */
void pool_init(struct pool *pool, const struct backup_folder *folder);
/* Report an error of the last call. Returns an exit code. */
int pool_fail(const struct pool *pool, int err);

/* Keep other writers out until the lock is closed. create: make the pool, and wait for the lock. */
MUST_CHECK int pool_lock(struct pool *pool, bool create, struct env_file **lock);
/* List the copies, sorted, and delete half-written ones. The caller has the lock. */
MUST_CHECK int pool_list(struct pool *pool, struct inventory *out);
/* Whether there is any copy. This needs no lock. A pool that may not be listed has none. */
MUST_CHECK int pool_has_copies(struct pool *pool, bool *any);
MUST_CHECK int pool_delete(struct pool *pool, const struct object_id *id);

/* Write a copy of about this many bytes with sealed_put. After a successful pool_create, either
 * pool_commit or pool_discard frees the writer. A committed copy has been read back. */
MUST_CHECK int pool_create(struct pool *pool, const struct object_id *id, uint64_t bytes,
                           struct sealed_writer **out);
MUST_CHECK int pool_commit(struct pool *pool, const struct object_id *id,
                           struct sealed_writer *writer);
void pool_discard(struct pool *pool, struct sealed_writer *writer);

/* Open a copy at the start of its content. */
MUST_CHECK int pool_open(struct pool *pool, const struct object_id *id, struct sealed_reader **out);
/* Read a whole copy, and add the size of its content to *bytes. */
MUST_CHECK int pool_check(struct pool *pool, const struct object_id *id, uint64_t *bytes);

/* The inventory of the backup with this number in dir. Loading appends to out. */
MUST_CHECK int pool_load_inventory(struct pool *pool, const char *dir, uint64_t number,
                                   struct inventory *out);
MUST_CHECK int pool_save_inventory(struct pool *pool, const char *dir, uint64_t number,
                                   const struct inventory *inventory);

#endif /* ADMIN_BACKUP_OBJECTS_POOL_H_ */
