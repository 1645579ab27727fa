/* chatd/db/partition_stream.h -- finds a stream name that maps to a given partition.
 *
 * Thread: any; no state. */
#ifndef CHATD_DB_PARTITION_STREAM_H_
#define CHATD_DB_PARTITION_STREAM_H_

#include <stdio.h>

#include "log/base/pack.h"

enum { PARTITION_STREAM_BYTES = 48 };

/* Return a stream name that maps to partition `part`. The name is `prefix` (at most 32 bytes)
 * followed by the smallest number that works. The result points into `out`. */
static inline struct slice partition_stream(unsigned parts_count, part_t part, const char *prefix,
                                            char out[PARTITION_STREAM_BYTES])
{
    CHECK(part < parts_count);
    for (unsigned number = 0;; number++) {
        snprintf(out, PARTITION_STREAM_BYTES, "%s%u", prefix, number);
        if (partition_of(slice_str(out), parts_count) == part) return slice_str(out);
    }
}

#endif /* CHATD_DB_PARTITION_STREAM_H_ */
