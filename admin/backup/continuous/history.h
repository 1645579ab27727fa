/* admin/backup/continuous/history.h -- notices that a cluster was rolled back to before its latest
 * segments.
 *
 * A writer records each segment in the cluster before it stores the next. So if a folder has more
 * than one unrecorded segment in a row, the cluster has lost those records.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error. A
 * rollback is also reported in the cluster, which stops all backup jobs for that folder.
 * Tests: continuous_test, disaster_test. */
#ifndef ADMIN_BACKUP_CONTINUOUS_HISTORY_H_
#define ADMIN_BACKUP_CONTINUOUS_HISTORY_H_

#include "admin/backup/continuous/files.h"
#include "admin/cluster/backups/progress.h"

/* Read the cluster's record of the continuous backup, and the time of the repository's last backup,
 * which is 0 if this cluster has made none. */
MUST_CHECK int history_read_records(struct task *task, uint64_t repository,
                                    struct backup_progress *recorded, int64_t *backup_ms);

/* A repository's newest backup, and what the folder and the cluster know of its segments. */
struct segment_history {
    struct backup backup;      /* Zeroed if the cluster has no readable backup in the repository. */
    struct segment_list files; /* All of `continuous` in the backup's subfolder. */
    struct backup_progress recorded;
};
/* Enter the subfolder with the newest backup, and fail if the cluster was rolled back. Call
 * history_free even after a failure. */
MUST_CHECK int history_load(struct backup_folder *folder, uint64_t repository,
                            struct segment_history *out);
void history_free(struct segment_history *history);
/* Only check for a rollback. */
MUST_CHECK int history_check_rollback(const struct backup_folder *folder, uint64_t repository);

#endif /* ADMIN_BACKUP_CONTINUOUS_HISTORY_H_ */
