/* admin/backup/verified.h -- records in the cluster that a backup was verified, so that logd can
 * export the backup's time as a metric.
 *
 * Thread: blocks, and runs the event loop. Format: log/FORMAT.md, chapter "A backup". */
#ifndef ADMIN_BACKUP_VERIFIED_H_
#define ADMIN_BACKUP_VERIFIED_H_

#include "admin/backup/folder.h"

/* Record the backup's time, unless a later backup is recorded. Returns 0, or an exit code after
 * printing an error. */
MUST_CHECK int verified_record(struct cli_link *link, const struct backup *backup);
/* Whether `backup verify` has reported damage at or below `path`, in this folder. That
 * excludes another machine's own folder at the same path. */
bool damage_is_reported(const struct backup_folder *folder, const char *path);

#endif /* ADMIN_BACKUP_VERIFIED_H_ */
