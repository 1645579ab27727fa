/* admin/backup/repository/repository.h -- the identity of a backup folder, which both the folder
 * and the cluster record.
 *
 * `parley backup init` turns a folder into a repository, to which only its owner writes. The
 * cluster's record reveals when the repository is gone. A restore needs neither. All functions use
 * the root of the folder.
 *
 * Borrows: the folder's task, whose memory holds all results. Thread: blocks, and runs the event
 * loop. Errors: 0, or an exit code after printing an error. Format: log/FORMAT.md, "The
 * repository". Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_REPOSITORY_H_
#define ADMIN_BACKUP_REPOSITORY_REPOSITORY_H_

#include "admin/backup/thinning.h"

#define REPOSITORY_MOVED                                                                     \
    "the cluster's backups have moved from %s to %s: run `parley backup init` with the new " \
    "recovery file, or repeat the command that moved them"
#define REPOSITORY_MISSING "%s is not a repository yet: run `parley backup init`"

struct repository {
    uint64_t generation;  /* Rises with each change. 0 if the folder is not a repository. */
    uint64_t id, cluster; /* Both are 0 if the identity is missing or damaged. */
    const char *keep;     /* The retention rules, as from thinning_stored_text. */
};

/* Return the retention rules. Invalid ones keep everything. */
struct thinning_rules repository_rules(const struct repository *repository);
/* Whether the folder is a repository. This needs no key, and prints nothing. */
bool repository_exists(const struct backup_folder *folder);
/* Read the identity. A wrong key is an error, but a missing or damaged file is not. */
MUST_CHECK int repository_load(const struct backup_folder *folder, struct repository *out);
/* If the user named a monthly subfolder, set *parent to its parent and read that one's identity.
 * Otherwise set *parent to a folder with an empty path. */
MUST_CHECK int repository_load_parent(const struct backup_folder *folder,
                                      struct backup_folder *parent, struct repository *out);
/* Set *cluster to the cluster that made the newest backup in any month, or to 0. Reading that
 * backup also checks the key. */
MUST_CHECK int repository_last_writer(const struct backup_folder *folder, uint64_t *cluster);
/* If this cluster's repository was emptied or its identity damaged, set its id and rules from the
 * cluster's record. The id stays 0 if the folder may only be unmounted, or another cluster has used
 * it. */
MUST_CHECK int repository_recall(const struct backup_folder *folder, struct repository *repository);
/* Whether the folder had this cluster's backups, but now has another id, owner or key. This prints
 * nothing, unless the cluster does not respond. */
bool repository_is_displaced(const struct backup_folder *folder);
/* Write the next generation. In a bucket, only one of two simultaneous writers succeeds. */
MUST_CHECK int repository_save(const struct backup_folder *folder, struct repository *repository);

/* Set *problem to the reason why the connected cluster must not write to the folder, or to NULL.
 * `is_empty` says that the folder has no backup. That matters for a monthly folder of version 0.5
 * that has no identity. */
MUST_CHECK int repository_problem(const struct backup_folder *folder,
                                  const struct repository *repository, bool is_empty,
                                  const char **problem);
/* Fail if there is such a problem. Every writer must call this first. */
MUST_CHECK int repository_check(const struct backup_folder *folder,
                                const struct repository *repository);
/* Like repository_check for a folder that the operator has named. It must be a repository, or have
 * only one-off backups. */
MUST_CHECK int repository_check_destination(const struct backup_folder *folder,
                                            const struct repository *repository);
/* Replace the cluster's record of the folder with `facts`, which is taken. All folders with one-off
 * backups share one record. The record of a move stays, unless `facts` has null for it. Returns 0
 * or an ERR_*. */
MUST_CHECK int repository_record(const struct backup_folder *folder,
                                 const struct repository *repository, json_t *facts);
/* Return the cluster's record of the folder if it is about this repository, or else NULL. */
json_t *repository_recorded(const struct backup_folder *folder,
                            const struct repository *repository);
/* Set *out to keep all that the cluster's current repositories keep. Returns false if it has none.
 */
MUST_CHECK bool repository_recorded_rules(struct task *task, struct thinning_rules *out);
/* Record that `place` replaces the repositories at `old` on all machines, so that nothing writes to
 * those any longer. Returns 0 or an ERR_*. */
MUST_CHECK int repository_record_move(struct task *task, const char *old, const char *place);
/* Return the place that has replaced the one at `path` according to the cluster, or NULL. */
const char *repository_replaced_by(struct task *task, const char *path);

#endif /* ADMIN_BACKUP_REPOSITORY_REPOSITORY_H_ */
