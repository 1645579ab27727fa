/* log/store/feed.h -- STORE_FEED: a partition's new records, in all streams with a prefix.
 *
 * Every row has the index of the entry that wrote it. A pass returns the records of the entries
 * (from, to], ordered by stream and seq, in any number of pages. That set never grows, so
 * consecutive passes return each record exactly once. Erased records are left out.
 *
 *     stream   any name that belongs to the partition
 *     to       0 in the first page of a pass: up to the current entry
 *     after    empty, or the u64 seq and the stream of the previous page's last row
 *     number   the answer: the current entry
 *
 * Errors: ERR_INVAL for a stream that has had cold history, because its rows were rewritten.
 * Tests: feed_test. */
#ifndef LOG_STORE_FEED_H_
#define LOG_STORE_FEED_H_

#include "log/store/store.h"

/* A tail on the stream FEED_WATCH + any u32 + prefix gets an empty signal when a stream with that
 * prefix gets records in the same partition. The number serves to choose the partition. */
#define FEED_WATCH "watch/"
enum { FEED_WATCH_BYTES = sizeof(FEED_WATCH) - 1 + sizeof(uint32_t) };

enum feed_row_kind {
    FEED_ROW_RECORD,
    /* Records after entry `from`, up to `seq`, have been trimmed. If some were written after `to`,
       the next pass says so again. A pass from entry 0 ignores the trims up to entry `to`. */
    FEED_ROW_GAP,
    FEED_ROW_PASSED, /* The pass has nothing more up to here. It ends a page that took long. */
};
struct feed_row {
    enum feed_row_kind kind;
    struct slice stream;
    seq_t seq;
    index_t index; /* Only a record has the fields from here on. */
    int64_t time_ms;
    struct slice payload;
};
void feed_row_encode(const struct feed_row *row, struct buf *out);
/* Decode the next row, which borrows from the reader. Returns false at the end, or if the reader
 * fails. */
bool feed_row_next(struct reader *r, struct feed_row *row);
/* Compare two streams in the order of a pass. */
int feed_stream_order(struct slice a, struct slice b);

/* For store_query. Returns ERR_BUSY if a worker thread answers, which then calls query->done. */
MUST_CHECK int feed_answer(struct store *store, struct store_query *query);

#endif /* LOG_STORE_FEED_H_ */
