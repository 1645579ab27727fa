/* admin/backup/cut/mixed.h -- marks the backups whose partitions were copied at different times,
 * because no cut was possible. A segment of the continuous backup makes such a backup consistent.
 *
 * Thread: blocks. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, "The repository". Tests: cut_test. */
#ifndef ADMIN_BACKUP_CUT_MIXED_H_
#define ADMIN_BACKUP_CUT_MIXED_H_

#include "admin/backup/folder.h"

#define MIXED_SUFFIX ".mixed"

/* Mark the backup. Call this before saving its manifest. */
MUST_CHECK int mixed_save(const struct backup_folder *folder, const struct backup *backup);
/* Set *mixed if the backup is marked, and has no segment up to `until_ms`, which may be 0. */
MUST_CHECK int mixed_check(const struct backup_folder *folder, const struct backup *backup,
                           int64_t until_ms, bool *mixed);
/* Replace a mixed *backup with the folder's newest earlier one that is consistent, and clear
 * *mixed. If there is none, change nothing. */
MUST_CHECK int mixed_avoid(const struct backup_folder *folder, int64_t until_ms,
                           struct backup *backup, bool *mixed);

#endif /* ADMIN_BACKUP_CUT_MIXED_H_ */
