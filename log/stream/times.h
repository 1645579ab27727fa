/* log/stream/times.h -- the original times of records that were imported from another system.
 *
 * Format: the stream's attribute KEEP_TIMES is a list of `struct keep_time` entries, in record
 * order. Each entry is two varints: `last` and `time_ms`, as differences from the previous entry
 * (or from 0, for the first entry).
 * Thread: any; no state. */
#ifndef LOG_STREAM_TIMES_H_
#define LOG_STREAM_TIMES_H_

#include "log/base/codec.h"

#define KEEP_TIMES "keep_times"

/* The records up to `last` were originally written at or before `time_ms`. Neither field decreases
 * from one entry of the list to the next. */
struct keep_time {
    seq_t last;
    uint64_t time_ms;
};

/* Append `next` as a difference from *before, and then update *before. */
static inline void keep_time_put(struct buf *out, struct keep_time *before, struct keep_time next)
{
    buf_varint(out, next.last - before->last);
    buf_varint(out, next.time_ms - before->time_ms);
    *before = next;
}

/* Read the next entry into *piece, which must hold the previous entry, or zeros at the start. At
 * the end of the list, returns false and leaves *piece unchanged. */
static inline bool keep_time_next(struct reader *r, struct keep_time *piece)
{
    if (reader_left(r) == 0) return false;
    uint64_t records = read_varint(r);
    uint64_t ms = read_varint(r);
    if (!r->failed) *piece = (struct keep_time){piece->last + records, piece->time_ms + ms};
    return !r->failed;
}

/* Return the first record that may have been written at or after `time_ms`. `value` is a KEEP_TIMES
 * attribute. */
static inline seq_t keep_time_first(struct slice value, uint64_t time_ms)
{
    struct reader r = reader_of(value);
    struct keep_time piece = {0};
    seq_t first = 1;
    while (keep_time_next(&r, &piece) && piece.time_ms < time_ms)
        first = piece.last + 1;
    return first;
}

#endif /* LOG_STREAM_TIMES_H_ */
