/* admin/backup/repository/successor.h -- the pointer from a repository to the one that replaced it.
 *
 * Only the newer repository has the revocations since the move, so a restore from the older one
 * follows the pointer. It holds no secret, because the old key may have leaked.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, "The repository". Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_SUCCESSOR_H_
#define ADMIN_BACKUP_REPOSITORY_SUCCESSOR_H_

#include "admin/backup/folder.h"

/* Record in the scheduled repository that `place` replaces it. A failure only causes a warning,
 * because the repository's loss is a common reason for a move. */
void successor_record(struct cli_link *link, const char *place);
/* Set *place to the successor of the repository that has `folder`, or to NULL. */
MUST_CHECK int successor_read(const struct backup_folder *folder, const char **place);
/* Set *found if the repository that has `folder` was replaced by one that has backups or
 * revocations. In that case, *out is the last such repository, and the caller closes it. */
MUST_CHECK int successor_find(const struct backup_folder *folder, struct backup_folder *out,
                              bool *found);

#endif /* ADMIN_BACKUP_REPOSITORY_SUCCESSOR_H_ */
