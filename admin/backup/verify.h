/* admin/backup/verify.h -- `parley backup verify`, for a command that is about to restore a backup.
 *
 * Thread: runs an event loop of its own. Errors: 0, or an exit code after its message. */
#ifndef ADMIN_BACKUP_VERIFY_H_
#define ADMIN_BACKUP_VERIFY_H_

#include "admin/backup/folder.h"

/* Read the whole of the latest backup in the folder `name`, and print the result. cli must not be
 * connected. out starts as all zeroes, and backup_free follows in any case. */
MUST_CHECK int backup_verify(struct cli *cli, const struct folder_options *options,
                             const char *name, struct backup *out);

#endif /* ADMIN_BACKUP_VERIFY_H_ */
