/* admin/backup/settings.h -- backs up a directory of settings and secrets, such as /etc/parley.
 *
 * The copy is one encrypted file in the backup folder. A backup writes a new copy only if something
 * has changed.
 * Thread: blocks. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, chapter "A backup". Tests: series_test. */
#ifndef ADMIN_BACKUP_SETTINGS_H_
#define ADMIN_BACKUP_SETTINGS_H_

#include "admin/backup/thinning.h"

/* Save a copy of `dir` for backup `number`. `folder` must have an encryption key. */
MUST_CHECK int settings_save(const struct backup_folder *folder, uint64_t number, const char *dir);
/* Check that the saved settings of backup `number` are there and can be read, if it had any.
 * settings_check prints nothing. It returns 0 or an ERR_* for the file at `path`. */
MUST_CHECK int settings_check(const struct backup_folder *folder, uint64_t number,
                              char path[BACKUP_PATH_BYTES], bool *found);
MUST_CHECK int settings_verify(const struct backup_folder *folder, uint64_t number);
/* Delete the settings files that no kept backup uses. `backups` lists all of the folder's backups,
 * oldest first. */
MUST_CHECK int settings_prune(const struct backup_folder *folder,
                              const struct thinning_backup backups[], size_t count);

#endif /* ADMIN_BACKUP_SETTINGS_H_ */
