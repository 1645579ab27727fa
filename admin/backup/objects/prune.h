/* admin/backup/objects/prune.h -- deletes the copies of objects that no backup needs any more.
 *
 * Thread: blocks. Errors: 0, or an exit code after printing an error. Tests:
 * backup_objects_test. */
#ifndef ADMIN_BACKUP_OBJECTS_PRUNE_H_
#define ADMIN_BACKUP_OBJECTS_PRUNE_H_

#include "admin/backup/thinning.h"

/* Delete the inventories and markers that no kept backup uses. A backup without an inventory uses
 * the closest earlier one. `backups` lists all of the folder's backups, oldest first. The caller
 * must hold the folder's lock. */
MUST_CHECK int prune_inventories(const struct backup_folder *folder,
                                 const struct thinning_backup backups[], size_t count);
/* Delete unused copies of objects. A copy is in use if an inventory in `folder` or in any monthly
 * subfolder lists it. Adds the number deleted to *deleted_count. */
MUST_CHECK int prune_pool(const struct backup_folder *folder, uint64_t *deleted_count);

#endif /* ADMIN_BACKUP_OBJECTS_PRUNE_H_ */
