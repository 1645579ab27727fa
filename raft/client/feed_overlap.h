/* raft/client/feed_overlap.h -- remembers which records a feed has delivered, so that the next scan
 * does not deliver them again.
 *
 * A feed's scans overlap. Each starts at the time in the feed's cursor, so it rereads the records
 * of that millisecond, and any that arrived during the previous scan. This list lets the feed skip
 * such records. The list is saved when the feed releases its lease, so that the next holder does
 * not notify users a second time.
 *
 * Bounds: the list tracks OVERLAP_STREAMS_MAX streams, and OVERLAP_SAVED_MAX of them are saved with
 * the lease. Records of any other streams are delivered again.
 * Format: three u64 per stream: its name's hash, and the seq and time of its last delivered record.
 * Thread: any, one at a time. Tests: grid_feed_test, grid_assignment_test. */
#ifndef RAFT_CLIENT_FEED_OVERLAP_H_
#define RAFT_CLIENT_FEED_OVERLAP_H_

#include "log/base/codec.h"

enum { OVERLAP_STREAMS_MAX = 16384, OVERLAP_SAVED_MAX = 256 };

/* The last delivered record of a stream. `time_ms` is used to detect that the stream has since been
 * recreated. */
struct overlap_end {
    seq_t seq;
    int64_t time_ms;
};

/* Return the stream's last delivered record, or zeros if the stream is not in the list. */
struct overlap_end overlap_find(const struct buf *list, struct slice stream);
/* Update the stream's entry, or add one if the list is not full. */
void overlap_note(struct buf *list, struct slice stream, struct overlap_end end);
/* Remove the entries older than `from_ms`. A scan that starts at that time does not need them. */
void overlap_prune(struct buf *list, int64_t from_ms);
/* Append up to OVERLAP_SAVED_MAX entries to `out`, to be stored with the lease. */
void overlap_save(const struct buf *list, struct buf *out);
/* Replace the list with a copy of `bytes`, or empty the list if `bytes` is malformed. */
void overlap_load(struct buf *list, struct slice bytes);

#endif /* RAFT_CLIENT_FEED_OVERLAP_H_ */
