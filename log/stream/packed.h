/* log/stream/packed.h -- rows that hold several records of one transaction.
 *
 * A packed row has the key of its last record. So the row of any record, packed or not, is the
 * first one whose key is at least the record's own. Packed records are never changed in place.
 *
 * Owns:   nothing. Decoded records borrow from the row.
 * Thread: any.
 * Format: log/FORMAT.md, "Packed records".
 * Tests:  packed_test, store_model_test, store_fuzz. */
#ifndef LOG_STREAM_PACKED_H_
#define LOG_STREAM_PACKED_H_

#include "log/stream/row.h"

enum {
    PACKED_ROW_TAG = 128, /* The first byte of the value, where other records have their flags. */
    /* Only a row with a single record may be larger. Reading any record loads its whole row. */
    PACKED_ROW_BYTES = 32 * 1024,
};

/* Whether the value of a ROW_RECORD row is packed. */
static inline bool packed_is(struct slice value)
{
    return value.len > 0 && *(const uint8_t *)value.data == PACKED_ROW_TAG;
}

/* Advance a stream's chain hash past a packed transaction with this txn_content_hash. */
void packed_chain_step(uint8_t chain[SHA_BYTES], uint64_t content);

/* Append a row with as many of the records as fit, and return their number, which is at least 1.
 * `last` has the transaction's time, producer, n and chain, and the stream's last seq and ordinal.
 * This function advances those two. */
unsigned packed_row_put(struct buf *out, struct record_view *last, const struct txn_record *records,
                        unsigned count);

/* Remove the records below `first` from a row that has record `first`. The row's new value is
 * stored in `room`. A row that has none of them, or is invalid, stays unchanged. */
void packed_row_trim(struct row *row, seq_t first, uint8_t room[PACKED_ROW_BYTES]);

/* ---- reading ROW_RECORD rows, whether or not they are packed ---- */

/* Return the seq of the row's first record. */
seq_t row_first_seq(const struct row *row);
/* Whether the row has this key, of any class, or is a packed row with the record that it names. */
bool row_covers(const struct row *row, struct slice key);

/* A position among the records of one row. */
struct row_records {
    struct record_view record;
    struct reader rest; /* Private: the records after it. */
};
/* Move to record `seq`, or to the next record. Both return false if the row has no such record. */
MUST_CHECK bool row_records_open(struct row_records *records, struct slice value, seq_t seq);
MUST_CHECK bool row_records_next(struct row_records *records);

#endif /* LOG_STREAM_PACKED_H_ */
