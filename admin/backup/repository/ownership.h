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

/* Make the connected cluster, whose nodes `cli` lists, the owner of the repository `root`. Record
 * for good that any other owner has lost it, and list the new nodes in the head. Call this only
 * after the head has stood still. */
MUST_CHECK int ownership_take(const struct cli *cli, const struct backup_folder *root,
                              struct repository *repository);
/* Read that record. A take-over by version 0.5 left none, because it may have been a rehearsal. */
MUST_CHECK int ownership_is_lost(const struct backup_folder *root, uint64_t cluster, bool *lost);
/* Fail if most nodes of `map` respond as members of its cluster, or may be members because they
 * refuse this machine, as with another certificate authority. In the latter case, *is_unsure is set
 * instead, unless it is NULL. The nodes of `cli` are left out. The error ends with `advice`, and in
 * the latter case with `unsure_advice`. */
MUST_CHECK int ownership_require_majority_lost(const struct cli *cli, const struct identity *map,
                                               const char *advice, const char *unsure_advice,
                                               bool *is_unsure);
/* Give the repository that has `folder` to the connected cluster, if `predecessor` owns it and has
 * not moved its backups elsewhere, and say who owns it. A failure only causes a warning, because a
 * restore needs no permission to write. */
void ownership_inherit(const struct cli *cli, const struct backup_folder *folder,
                       uint64_t predecessor);
/* If a restored cluster has taken the repository from the connected one, stop the `nodes_count`
 * nodes of the folder's link, and fail. */
MUST_CHECK int ownership_stop_if_lost(const struct backup_folder *folder,
                                      const struct repository *repository, unsigned nodes_count);

#endif /* ADMIN_BACKUP_REPOSITORY_OWNERSHIP_H_ */
