/* admin/backup/repository/recovery_file.h -- one file with all that a restore needs: the place of a
 * repository, its S3 options and login, and its key.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. Errors: 0, or an exit code
 * after printing an error. Format: log/FORMAT.md, "The recovery file". Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_RECOVERY_FILE_H_
#define ADMIN_BACKUP_REPOSITORY_RECOVERY_FILE_H_

#include "admin/backup/folder.h"

#define RECOVERY_FILE "recovery.json"
#define RECOVERY_VERSION_KEY "parley-recovery"

/* Write RECOVERY_FILE in this machine's configuration folder. */
MUST_CHECK int recovery_file_write(struct task *task, const char *place,
                                   const struct folder_options *options);
/* If *name is a file, replace it with the place that the file names, and fill in `options`. */
MUST_CHECK int recovery_file_open(struct task *task, const char **name,
                                  struct folder_options *options);

#endif /* ADMIN_BACKUP_REPOSITORY_RECOVERY_FILE_H_ */
