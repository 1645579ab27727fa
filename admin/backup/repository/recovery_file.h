/* admin/backup/repository/recovery_file.h -- one file with all that a restore needs: the place of a
 * repository, its S3 options and login, and its key. A machine's own copy is also the only
 * configuration of its backups.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. Errors: 0, or an exit code
 * after printing an error. Format: log/FORMAT.md, "The recovery file". Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_RECOVERY_FILE_H_
#define ADMIN_BACKUP_REPOSITORY_RECOVERY_FILE_H_

#include "admin/backup/folder.h"

#define RECOVERY_FILE "recovery.json"
#define RECOVERY_VERSION_KEY "parley-recovery"

/* Return the members of the file at `path`, or NULL. This prints nothing. */
json_t *recovery_file_read(struct task *task, const char *path);
/* Set the options that were not given from the members of this machine's own file. */
void recovery_file_own_options(struct task *task, const json_t *file,
                               struct folder_options *options);
/* If *name is a file, replace it with the place that the file names, and fill in `options`. */
MUST_CHECK int recovery_file_open(struct task *task, const char **name,
                                  struct folder_options *options);
/* Write this machine's own file, with the members of `schedule`. */
MUST_CHECK int recovery_file_write(struct task *task, const char *place,
                                   const struct folder_options *options, json_t *schedule);
/* Durably replace a file in this machine's configuration folder. Only its owner can read it. */
MUST_CHECK int secret_file_write(struct task *task, const char *name, struct slice text);

#endif /* ADMIN_BACKUP_REPOSITORY_RECOVERY_FILE_H_ */
