/* admin/restore/repartition.h -- what `parley restore --partitions` does besides moving streams.
 *
 * If the backup has P partitions, the new cluster must have a multiple of P. All streams of new
 * partition q then come from old partition (q mod P), which is called its parent. The log of q
 * continues from the parent's commit index.
 *
 * Thread: calls block while they run the CLI's event loop. Tests: repartition_test.py. */
#ifndef ADMIN_RESTORE_REPARTITION_H_
#define ADMIN_RESTORE_REPARTITION_H_

#include "admin/cli/cli.h"

/* Check that a backup with old_count partitions can be restored into new_count. Returns 0, or an
 * exit code after printing an error. */
MUST_CHECK int repartition_check(unsigned old_count, uint64_t new_count);
/* Give each new partition its parent's retention rules and feed cursors. Call it while no front-end
 * runs; it can be repeated. Returns 0 or an ERR_*. */
MUST_CHECK int repartition_inherit(struct cli_link *link, unsigned old_count);

#endif /* ADMIN_RESTORE_REPARTITION_H_ */
