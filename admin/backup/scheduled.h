/* admin/backup/scheduled.h -- this machine's scheduled backups, as its backup.env describes them.
 * Commands use that folder by default, and need no options for it.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. */
#ifndef ADMIN_BACKUP_SCHEDULED_H_
#define ADMIN_BACKUP_SCHEDULED_H_

#include "admin/backup/folder.h"

/* Return the value of PARLEY_BACKUP_<name>, or "" if it is unset or the file cannot be read. */
const char *scheduled_setting(struct task *task, const char *name);
/* If `name` is the scheduled folder or is inside it, add its key and S3 options. */
void scheduled_options(struct task *task, const char *name, struct folder_options *options);
/* Call folder_locate and folder_use_key. If `name` is NULL, use the scheduled folder. Returns 0, or
 * an exit code after its message. */
MUST_CHECK int folder_find(const struct folder_options *given, struct cli_link *link,
                           const char *name, struct backup_folder *out);

#endif /* ADMIN_BACKUP_SCHEDULED_H_ */
