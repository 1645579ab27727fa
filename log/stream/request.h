/* log/stream/request.h -- the row that remembers the outcome of a transaction's `request`.
 *
 * Format: log/FORMAT.md, "Requests". Thread: any. */
#ifndef LOG_STREAM_REQUEST_H_
#define LOG_STREAM_REQUEST_H_

#include "log/stream/row.h"

struct request_row {
    int64_t expires_ms; /* From this time on, the row counts as absent. */
    uint64_t digest;
    seq_t first, last; /* As in the outcome. */
    uint64_t version;
};

/* `txn` must have a request. */
static inline void request_row_key(struct row_key *key, const struct txn *txn)
{
    row_key_make(key, txn->stream, ROW_REQUEST,
                 (struct slice){txn->request.data, REQUEST_ID_BYTES});
}

/* Encode and decode the row's value. Decoding returns false if it is malformed. */
void request_row_put(struct buf *out, const struct request_row *row);
MUST_CHECK bool request_row_get(struct slice value, struct request_row *out);

#endif /* LOG_STREAM_REQUEST_H_ */
