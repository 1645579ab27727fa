/* admin/backup/rollback.h -- detects that a cluster was rolled back to a disk snapshot since its
 * last backup.
 *
 * Such a cluster reuses Raft indexes for different writes, so an incremental backup would mix two
 * histories. Each backup therefore stores its number in the cluster, and a rollback loses that
 * number. A missing number suggests a rollback, but does not prove it. lineage.h can prove a
 * rollback, as long as the revocations file is intact.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, chapter "A backup". Tests: backup_damage_test. */
#ifndef ADMIN_BACKUP_ROLLBACK_H_
#define ADMIN_BACKUP_ROLLBACK_H_

#include "admin/backup/folder.h"

/* Record this backup's progress in the cluster. If `copied` is false, the backup is about to write
 * its first file. If it is true, the backup has copied all rows. */
MUST_CHECK int rollback_mark(const struct backup_folder *folder, uint64_t number, bool copied);
/* Set *suspected if the cluster has no record of a backup in the folder. A rollback causes this,
 * but so does moving the folder. Older releases also did not record their backups in the
 * cluster. */
MUST_CHECK int rollback_check(const struct backup_folder *folder, bool *suspected);
/* Report a proven rollback, to the operator and in the cluster. Returns EXIT_UNHEALTHY. */
int rollback_fail(const struct backup_folder *folder);

#endif /* ADMIN_BACKUP_ROLLBACK_H_ */
