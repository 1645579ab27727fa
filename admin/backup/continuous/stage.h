/* admin/backup/continuous/stage.h -- merges a backup's tail into a few temporary .rows files, so
 * that a restore need not send a node one small file for every five seconds.
 *
 * The files are encrypted like the backup, and are in TMPDIR or /var/tmp until folder_close.
 * Merging takes up to about 300 MiB of memory.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: continuous_test. */
#ifndef ADMIN_BACKUP_CONTINUOUS_STAGE_H_
#define ADMIN_BACKUP_CONTINUOUS_STAGE_H_

#include "admin/backup/continuous/tail.h"

/* Read the tail of `backup`. For each partition that it changes, set links[part] to a staged link
 * (see chain.h) that continues the partition's chain. The other links are zeroed. */
MUST_CHECK int stage_tail(struct backup_folder *folder, const struct backup *backup,
                          struct tail *tail, struct backup_link links[]);

#endif /* ADMIN_BACKUP_CONTINUOUS_STAGE_H_ */
