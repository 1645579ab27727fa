/* admin/import/original_times.h -- builds the value of KEEP_TIMES (log/stream/times.h).
 *
 * `all` is the caller's array of struct keep_time. Thread: any; no state. */
#ifndef ADMIN_IMPORT_ORIGINAL_TIMES_H_
#define ADMIN_IMPORT_ORIGINAL_TIMES_H_

#include "log/stream/times.h"

/* A piece replaces the one before it within the same hour, unless that is among the first
 * old_bytes. */
void original_times_add(struct buf *all, size_t old_bytes, struct keep_time piece);
/* Replace out with the value. Pieces are merged until it fits into an attribute. */
void original_times_encode(const struct buf *all, struct buf *out);

#endif /* ADMIN_IMPORT_ORIGINAL_TIMES_H_ */
