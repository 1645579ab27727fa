/* log/store/trim.h -- which rows a stream no longer needs, since its first record moved on, since
 * it forgot attributes, or since records moved to the bucket or back.
 *
 * Reads hide them as soon as that is applied. The rows go when a file is written
 * that has the stream's head as well: a checkpoint, a merge, a delta.
 *
 * Thread: any.
 * Tests: trim_test. */
#ifndef LOG_STORE_TRIM_H_
#define LOG_STORE_TRIM_H_

#include "log/stream/packed.h"

/* A walk over rows in key order; all zeroes at its beginning. */
struct trim_walk {
    int64_t time_ms;      /* Optional: requests that have expired by this time are dropped. */
    struct row_key front; /* Length and name of the stream whose head told of losses; or empty. */
    struct stream_head head;
    uint8_t shortened[PACKED_ROW_BYTES];
};
/* To be shown every row of the walk. True: it is a record below its stream's first one, or about
 * one, or a tag that only such records have; or a forgotten attribute or producer; or a cold
 * record, or a piece without one; or an expired request. If only a part of a packed row is trimmed,
 * row->value is replaced with the rest, which is valid until the next call. */
bool trim_drops(struct trim_walk *walk, struct row *row);

#endif /* LOG_STORE_TRIM_H_ */
