/* admin/backup/repository/ownership.h -- passes a repository from a cluster to its successor.
 *
 * A restore that has seen the head stand still makes the new cluster the owner. If the old cluster
 * returns, its backup service finds that, and stops the nodes.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: repository_head_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_OWNERSHIP_H_
#define ADMIN_BACKUP_REPOSITORY_OWNERSHIP_H_

#include "admin/backup/repository/repository.h"
#include "raft/wire/identity.h"

/* Record for good that `cluster` no longer owns the repository, or read that record. Call
 * ownership_end only after the head has stood still. A take-over by version 0.5 left no record,
 * because it may have been a rehearsal. */
MUST_CHECK int ownership_end(const struct backup_folder *root, uint64_t cluster);
MUST_CHECK int ownership_is_lost(const struct backup_folder *root, uint64_t cluster, bool *lost);
/* Fail if most nodes of `map` respond as members of its cluster. The nodes of `cli` are left out.
 * The error ends with `advice`. */
MUST_CHECK int ownership_require_majority_lost(const struct cli *cli, const struct identity *map,
                                               const char *advice);
/* Give the repository that has `folder` to the connected cluster, if `predecessor` owns it and has
 * not moved its backups elsewhere. A failure only causes a warning, because a restore needs no
 * permission to write. */
void ownership_inherit(const struct backup_folder *folder, uint64_t predecessor);
/* If a restored cluster has taken the repository from the connected one, stop the `nodes_count`
 * nodes of the folder's link, and fail. */
MUST_CHECK int ownership_stop_if_lost(const struct backup_folder *folder,
                                      const struct repository *repository, unsigned nodes_count);

#endif /* ADMIN_BACKUP_REPOSITORY_OWNERSHIP_H_ */
