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
#include "admin/cluster/backup_progress.h"

/* Check the segments of `backup`, which must be the newest in the folder. */
MUST_CHECK int history_check_folder(const struct backup_folder *folder, uint64_t repository,
                                    const struct backup *backup);
/* The same for a caller that has listed the folder. Sets *out to the cluster's record. */
MUST_CHECK int history_check_segments(const struct backup_folder *folder, uint64_t repository,
                                      const struct backup *backup, const struct segment_list *list,
                                      struct backup_progress *out);

#endif /* ADMIN_BACKUP_CONTINUOUS_HISTORY_H_ */
