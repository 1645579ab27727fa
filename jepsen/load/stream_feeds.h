/* jepsen/load/stream_feeds.h -- the clients of the streams workload that use opaque positions:
 * readers of a prefix, and instances of shared consumers.
 *
 * Owns: their devices. Thread: as in workload.h. */
#ifndef JEPSEN_LOAD_STREAM_FEEDS_H_
#define JEPSEN_LOAD_STREAM_FEEDS_H_

#include "jepsen/load/load.h"

#define STREAMS_PREFIX "stream/" /* A stream's name is this and its number. */
enum { STREAMS = 2 };

struct stream_feeds *stream_feeds_begin(struct load *load);
/* From now on, the clients only try to catch up. */
void stream_feeds_stop(struct stream_feeds *feeds);
/* Whether every client has reached the end. Call this only after the last append has finished. */
bool stream_feeds_settled(struct stream_feeds *feeds);
void stream_feeds_end(struct stream_feeds *feeds); /* Frees it. */

#endif /* JEPSEN_LOAD_STREAM_FEEDS_H_ */
