/* admin/backup/objects/omitted.h -- the list of the uploads in S3 that a backup leaves out. A
 * backup that leaves out none has no list.
 *
 * Thread: blocks. Format: log/FORMAT.md, "The repository". Tests: backup_objects_test. */
#ifndef ADMIN_BACKUP_OBJECTS_OMITTED_H_
#define ADMIN_BACKUP_OBJECTS_OMITTED_H_

#include "admin/backup/objects/inventory.h"
#include "admin/backup/thinning.h"

/* Load or save the list of backup `number`. Loading appends to `out`. Returns 0 or an ERR_*. */
MUST_CHECK int omitted_load(const struct backup_folder *folder, uint64_t number,
                            struct inventory *out);
MUST_CHECK int omitted_save(const struct backup_folder *folder, uint64_t number,
                            const struct inventory *uploads);
/* Return the length of the list. An unreadable list only causes a warning, because restores do not
 * need it. */
uint64_t omitted_count(const struct backup_folder *folder, uint64_t number);
/* Delete the lists of all but the kept `backups`, which are sorted oldest first. Returns 0, or an
 * exit code after printing an error. */
MUST_CHECK int omitted_prune(const struct backup_folder *folder,
                             const struct thinning_backup backups[], size_t count);

#endif /* ADMIN_BACKUP_OBJECTS_OMITTED_H_ */
