/* chatd/streams/record_json.h -- a record as JSON, for stream.read and `parley stream read`. */
#ifndef CHATD_STREAMS_RECORD_JSON_H_
#define CHATD_STREAMS_RECORD_JSON_H_

#include "chatd/db/rows.h"
#include "log/store/feed.h"

/* Append the members of the protocol's `record` object. If `base64` is true, even a text payload is
 * base64-encoded. */
void app_record_members(struct buf *out, const struct record_view *record, bool base64);
/* The same with `stream`, for a record from prefix_read. */
void app_row_members(struct buf *out, const struct feed_row *row, bool base64);

#endif /* CHATD_STREAMS_RECORD_JSON_H_ */
