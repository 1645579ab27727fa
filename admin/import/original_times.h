/* admin/import/original_times.h -- builds the KEEP_TIMES attribute, which tells retention when
 * imported records were originally written (see log/stream/times.h).
 *
 * In both functions, `all` is an array of struct keep_time that the caller owns.
 * Thread: any. There is no shared state. */
#ifndef ADMIN_IMPORT_ORIGINAL_TIMES_H_
#define ADMIN_IMPORT_ORIGINAL_TIMES_H_

#include "log/stream/times.h"

/* Append `piece` to `all`. If the previous entry is in the same hour, replace it instead. Entries
 * within the first `old_bytes` bytes of `all` are never replaced. */
void original_times_add(struct buf *all, size_t old_bytes, struct keep_time piece);
/* Replace the contents of `out` with the encoding of `all`. Entries are merged until the result
 * fits into an attribute. */
void original_times_encode(const struct buf *all, struct buf *out);

#endif /* ADMIN_IMPORT_ORIGINAL_TIMES_H_ */
