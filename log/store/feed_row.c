/* log/store/feed_row.c -- the rows of STORE_FEED; see feed.h. */
#include "log/store/feed.h"

void feed_row_encode(const struct feed_row *row, struct buf *out)
{
    buf_u8(out, (uint8_t)row->kind);
    buf_slice(out, row->stream);
    buf_varint(out, row->seq);
    buf_u64(out, row->index);
    buf_u64(out, (uint64_t)row->time_ms);
    buf_slice(out, row->payload);
}

bool feed_row_next(struct reader *r, struct feed_row *row)
{
    if (reader_left(r) == 0) return false;
    row->kind = (enum feed_row_kind)read_bounded(r, FEED_ROW_PASSED);
    row->stream = read_slice(r, STREAM_NAME_BYTES_MAX);
    row->seq = read_bounded(r, INT64_MAX);
    row->index = read_u64(r);
    row->time_ms = (int64_t)read_u64(r);
    row->payload = read_slice(r, PAYLOAD_BYTES_MAX);
    return !r->failed;
}

int feed_stream_order(struct slice a, struct slice b)
{
    if (a.len != b.len) return a.len < b.len ? -1 : 1; /* A row's key starts with this length. */
    return slice_compare(a, b);
}
