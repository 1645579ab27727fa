/* admin/backup/repository/repository.h -- the identity of a backup folder, which both the folder
 * and the cluster record.
 *
 * `parley backup init` turns a folder into a repository, to which only its owner writes. Other
 * monthly folders have only the cluster's record, which reveals when their backups are gone. A
 * restore needs neither. All functions use the root of the folder.
 *
 * Borrows: the folder's task, whose memory holds all results. Thread: blocks, and runs the event
 * loop. Errors: 0, or an exit code after printing an error. Format: log/FORMAT.md, "The
 * repository". Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_REPOSITORY_H_
#define ADMIN_BACKUP_REPOSITORY_REPOSITORY_H_

#include "admin/backup/folder.h"

struct repository {
    uint64_t generation;  /* Rises with each change. 0 if the folder is not a repository. */
    uint64_t id, cluster; /* Both are 0 if the identity is missing or damaged. */
    const char *keep;     /* The retention rules. Only `init --keep-*` can shorten them. */
};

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
/* If this cluster's repository was emptied or its identity damaged, set repository->id from the
 * cluster's record. It stays 0 if the folder may only be unmounted, or another cluster has used it.
 */
MUST_CHECK int repository_recall(const struct backup_folder *folder, struct repository *repository);
/* Write the next generation. In a bucket, only one of two simultaneous writers succeeds. */
MUST_CHECK int repository_save(const struct backup_folder *folder, struct repository *repository);

/* What a folder that is no repository must contain if the cluster has recorded a backup in it. */
enum repository_expect { REPOSITORY_ANYTHING, REPOSITORY_A_MONTH, REPOSITORY_A_BACKUP };
/* Fail unless the connected cluster may write to the folder. Every writer must call this first. */
MUST_CHECK int repository_check(const struct backup_folder *folder,
                                const struct repository *repository, enum repository_expect expect);
/* Replace the cluster's record of the folder with `facts`, which is taken. All folders without
 * monthly subfolders share one record. Returns 0 or an ERR_*. */
MUST_CHECK int repository_record(const struct backup_folder *folder,
                                 const struct repository *repository, bool monthly, json_t *facts);
/* Whether the cluster's record of the folder is about this repository. */
bool repository_is_recorded(const struct backup_folder *folder,
                            const struct repository *repository);
/* Record that no schedule deletes the backups in `path` any longer. A failure is ignored. */
void repository_record_unused(struct task *task, const char *path);

#endif /* ADMIN_BACKUP_REPOSITORY_REPOSITORY_H_ */
