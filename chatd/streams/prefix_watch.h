/* chatd/streams/prefix_watch.h -- knows which partitions may have new records in a prefix, so that
 * its followers neither poll nor ask every partition for each record.
 *
 * The partitions' leaders send signals (FEED_WATCH in log/store/feed.h). Those can be lost, so the
 * watch forgets what it knows every few seconds. A wrong hint only delays records. Thread: the
 * loop's. */
#ifndef CHATD_STREAMS_PREFIX_WATCH_H_
#define CHATD_STREAMS_PREFIX_WATCH_H_

#include "chatd/streams/app_stream.h"

struct prefix_watch;

/* The watch lives in the task's memory. `path` is the prefix in the log store, and is copied. */
struct prefix_watch *prefix_watch_open(struct task *task, struct slice path);
/* Close the subscriptions, and end all present and future waits with ERR_CANCELED. */
void prefix_watch_stop(struct prefix_watch *watch);

/* Return a number that rises whenever there may be new records. Take it before reading. */
uint64_t prefix_watch_mark(struct prefix_watch *watch);
/* Whether the partition may have records after entry `done`. It is watched from now on. */
bool prefix_watch_has_news(struct prefix_watch *watch, part_t part, index_t done);
/* Report that a read after `mark` found the partition at entry `index`. */
void prefix_watch_note(struct prefix_watch *watch, part_t part, index_t index, uint64_t mark);
/* Wait until there may be new records since `mark`. Returns 0, ERR_TIMEOUT or ERR_CANCELED. */
MUST_CHECK int prefix_watch_wait(struct task *task, struct prefix_watch *watch, uint64_t mark,
                                 uint64_t timeout_ms);

/* Return the FEED_WATCH name of `path` for each partition, in the task's memory. */
struct slice *prefix_watch_names(struct task *task, struct slice path);

#endif /* CHATD_STREAMS_PREFIX_WATCH_H_ */
