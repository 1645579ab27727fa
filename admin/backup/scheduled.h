/* admin/backup/scheduled.h -- this machine's scheduled backups, as its backup.env describes them.
 * Commands use that folder by default, and need no options for it.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. Errors: none. */
#ifndef ADMIN_BACKUP_SCHEDULED_H_
#define ADMIN_BACKUP_SCHEDULED_H_

#include "admin/backup/folder.h"

/* Return the value of PARLEY_BACKUP_<name>, or "" if it is unset or the file cannot be read. */
const char *scheduled_setting(struct task *task, const char *name);
/* If `name` is the scheduled folder or is inside it, complete `options` with its key and S3
 * options. */
void scheduled_options(struct task *task, const char *name, struct folder_options *options);
/* Whether the newest backup in a folder is encrypted. */
bool scheduled_needs_key(const struct backup_folder *folder);

#endif /* ADMIN_BACKUP_SCHEDULED_H_ */
