/* admin/backup/repository/env_file.h -- converts backup.env, which had a machine's backup settings
 * up to version 0.5, and which the backups of those versions contain.
 *
 * The file is never changed, so that 0.5 can go on with it after a rollback.
 *
 * Thread: blocks. Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_ENV_FILE_H_
#define ADMIN_BACKUP_REPOSITORY_ENV_FILE_H_

#include "admin/cli/cli.h"

/* Return the settings as the members of a recovery file, plus "keep" with the retention rules, or
 * NULL if this machine's backup.env names no folder. The result is in the task's memory. */
json_t *backup_env_convert(struct task *task);

#endif /* ADMIN_BACKUP_REPOSITORY_ENV_FILE_H_ */
