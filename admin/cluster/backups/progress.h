/* admin/cluster/backups/progress.h -- the cluster's record of a repository's continuous backup.
 *
 * The record names a segment only after it was stored. That proves that the cluster's history
 * includes the segment, so another writer may continue it. A cluster that was rolled back has an
 * older record.
 *
 * Borrows: the task. Thread: blocks. Errors: those of chatd/db/db.h. Format: log/FORMAT.md,
 * "Continuous backup". Tests: continuous_test. */
#ifndef ADMIN_CLUSTER_BACKUPS_PROGRESS_H_
#define ADMIN_CLUSTER_BACKUPS_PROGRESS_H_

#include "chatd/db/db.h"

struct backup_progress {
    uint64_t version;  /* The version of the attribute, or 0 if there is none. */
    int64_t backup_ms; /* The time of the backup that the segments continue. */
    int64_t time_ms;   /* A restore has every write that was acknowledged before this time. */
    uint64_t number;   /* The last segment's number and id, or 0 if there is none. */
    uint32_t id;
    unsigned parts_count;
    index_t ends[PARTITIONS_MAX]; /* Where the next segment starts. */
};

/* If there is no valid record, all fields but `version` are zeroed. */
MUST_CHECK int backup_progress_read(struct task *task, uint64_t repository,
                                    struct backup_progress *out);
/* Write the record, and update progress->version. Returns ERR_REJECTED if the stored version was
 * another one. */
MUST_CHECK int backup_progress_write(struct task *task, uint64_t repository,
                                     struct backup_progress *progress);

/* When the schedule last passed a check of the repository, or 0. These names are on disk. */
#define BACKUP_VERIFIED "verified"
#define BACKUP_RESTORED "restored"
MUST_CHECK int backup_check_read(struct task *task, uint64_t repository, const char *check,
                                 int64_t *time_ms);
MUST_CHECK int backup_check_write(struct task *task, uint64_t repository, const char *check,
                                  int64_t time_ms);

#endif /* ADMIN_CLUSTER_BACKUPS_PROGRESS_H_ */
