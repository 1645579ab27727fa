/* chatd/sync/features.h -- the `feat` list in the response to `hello`. It names the features that
 * this server supports beyond the first version of the protocol.
 *
 * A new operation is announced under its name, unless features.c lists it as an exception.
 * Thread: any; no state. */
#ifndef CHATD_SYNC_FEATURES_H_
#define CHATD_SYNC_FEATURES_H_

#include "chatd/rpc/ops.h"

struct front;

/* Append the names of the operations that are announced unconditionally, as JSON array items. */
void features_of_operations(const struct op_row rows[], size_t count, struct buf *out);
/* Append the complete `feat` array. */
void features_write(const struct front *front, struct buf *out);

#endif /* CHATD_SYNC_FEATURES_H_ */
