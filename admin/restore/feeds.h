/* admin/restore/feeds.h -- moves back the feed cursors that are ahead of a restored partition.
 *
 * Partition 0 holds the cursors of all partitions. After a salvage or a recovery it can be newer
 * than another one, whose next entries the feed would then skip.
 *
 * Thread: runs the link's loop. Tests: recover_test. */
#ifndef ADMIN_RESTORE_FEEDS_H_
#define ADMIN_RESTORE_FEEDS_H_

#include "admin/restore/restore.h"

/* Whether the stream holds a feed's cursor for a partition. feed: borrows from stream. */
bool feed_stream_parse(struct slice stream, struct slice *feed, unsigned *part);
/* Call it while no front-end runs the feeds. Returns 0 or an ERR_*. */
MUST_CHECK int feeds_rewind(struct restoring *restoring);

#endif /* ADMIN_RESTORE_FEEDS_H_ */
