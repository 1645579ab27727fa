/* admin/restore/feeds.h -- rewinds the feed cursors that point past the end of a restored
 * partition.
 *
 * Partition 0 holds the feed cursors of all partitions. After a salvage or a recovery, partition 0
 * can be newer than another partition. Without a rewind, the feed would skip the next entries
 * written to the older partition.
 *
 * Thread: calls block while they run the CLI's event loop. Tests: recover_test. */
#ifndef ADMIN_RESTORE_FEEDS_H_
#define ADMIN_RESTORE_FEEDS_H_

#include "admin/restore/restore.h"

/* If `stream` holds a feed's cursor, set *feed to the feed's name and *part to the partition, and
 * return true. *feed points into `stream`. */
bool feed_stream_parse(struct slice stream, struct slice *feed, unsigned *part);
/* Rewind the cursors. No front-end may be running the feeds. Returns 0 or an ERR_*. */
MUST_CHECK int feeds_rewind(struct restore_job *job);

#endif /* ADMIN_RESTORE_FEEDS_H_ */
