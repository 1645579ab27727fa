/* admin/backup/continuous/capture.h -- takes a consistent cut of the cluster, and stores what has
 * changed as one segment.
 *
 * Everything is fetched before anything is stored, so a slow destination does not keep the nodes'
 * snapshots open. What exceeds 32 MiB waits in an encrypted temporary file. New S3 objects are
 * copied before the segment that needs them.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: continuous_test. */
#ifndef ADMIN_BACKUP_CONTINUOUS_CAPTURE_H_
#define ADMIN_BACKUP_CONTINUOUS_CAPTURE_H_

#include "admin/backup/cut/cut.h"
#include "admin/backup/folder.h"
#include "admin/cluster/backups/progress.h"

/* The caller sets all fields but `cut`, which starts as zeroes. */
struct capture {
    struct backup_folder folder;    /* The subfolder with the backup that the segments continue. */
    struct backup_folder temporary; /* See folder_temporary. */
    const char *objects;            /* The folder with the buckets' settings, or "". Borrowed. */
    uint64_t reserve_bytes, temporary_reserve_bytes; /* See space_reserve. */
    uint64_t repository;                             /* The repository's id. */
    uint64_t backup;                                 /* The backup's number. */
    uint64_t next_number;
    bool is_forced;    /* Store the next segment even if idle, to overtake an abandoned one. */
    bool needs_backup; /* Set after a failure that only a new backup can end. */
    /* Called after each piece of data, when a file in `folder` may be half written. An exit code
     * other than 0 abandons the segment. */
    int (*on_progress)(struct capture *capture);
    struct cut cut;
};

/* Continue from `progress`, and update it. If only the cluster's housekeeping has changed, nothing
 * is stored, and only the time advances. */
MUST_CHECK int capture_changes(struct capture *capture, struct backup_progress *progress);

#endif /* ADMIN_BACKUP_CONTINUOUS_CAPTURE_H_ */
