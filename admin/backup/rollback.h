/* admin/backup/rollback.h -- detects that a cluster was rolled back to a disk snapshot since its
 * last backup.
 *
 * Such a cluster reuses Raft indexes for different writes, so an incremental backup would mix two
 * histories. Each backup therefore stores its number in the cluster, and a rollback loses that
 * number. A missing number suggests a rollback, but does not prove it. From cluster level
 * LEVEL_HOLDS on, lineage.h can prove a rollback, as long as the revocations file is intact.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, chapter "A backup". Tests: backup_damage_test. */
#ifndef ADMIN_BACKUP_ROLLBACK_H_
#define ADMIN_BACKUP_ROLLBACK_H_

#include "admin/backup/folder.h"

/* Record in the cluster that this backup is about to write its first file or, if `copied` is set,
 * that it has copied all rows. */
MUST_CHECK int rollback_mark(const struct backup_folder *folder, uint64_t number, bool copied);
/* Set *suspected if the folder has files from a backup that the cluster has no record of. This
 * happens after a rollback, but also if the folder was moved, or was written by a release that did
 * not record backups in the cluster. */
MUST_CHECK int rollback_check(const struct backup_folder *folder, bool *suspected);

#endif /* ADMIN_BACKUP_ROLLBACK_H_ */
