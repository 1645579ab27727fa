/* log/stream/request.c -- see request.h. */
#include "log/stream/request.h"

void request_row_put(struct buf *out, const struct request_row *row)
{
    buf_varint(out, (uint64_t)row->expires_ms);
    buf_u64(out, row->digest);
    buf_varint(out, row->first);
    buf_varint(out, row->last - row->first);
    buf_varint(out, row->version);
}

bool request_row_get(struct slice value, struct request_row *out)
{
    struct reader r = reader_of(value);
    out->expires_ms = (int64_t)read_varint(&r);
    out->digest = read_u64(&r);
    out->first = read_varint(&r);
    out->last = out->first + read_varint(&r);
    out->version = read_varint(&r);
    return reader_done(&r);
}
