/* admin/backup/repository/space.h -- keeps backups from filling a disk that a node needs.
 *
 * Thread: blocks. */
#ifndef ADMIN_BACKUP_REPOSITORY_SPACE_H_
#define ADMIN_BACKUP_REPOSITORY_SPACE_H_

#include "admin/backup/folder.h"
#include "admin/cli/survey.h"

/* Return the space to leave free in the folder, which is 0 unless a node is on the same disk. */
uint64_t space_reserve(const struct backup_folder *folder, const struct survey *survey);
/* Fail unless `bytes` fit beside the reserve. Returns 0, or an exit code after its message. */
MUST_CHECK int space_require(const struct backup_folder *folder, uint64_t reserve_bytes,
                             uint64_t bytes);

#endif /* ADMIN_BACKUP_REPOSITORY_SPACE_H_ */
