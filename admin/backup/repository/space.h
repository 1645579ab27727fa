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
/* Whether S3 objects may be copied. On a node's disk, they must leave room for a full copy of its
 * data, because the messages come first. */
bool space_allows_objects(const struct backup_folder *folder, uint64_t reserve_bytes);

#endif /* ADMIN_BACKUP_REPOSITORY_SPACE_H_ */
