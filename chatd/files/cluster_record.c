/* chatd/files/cluster_record.c -- see cluster_record.h. */
#include "chatd/files/cluster_record.h"

void part_record_encode(uint64_t at, const struct digest *digest, struct slice bytes,
                        struct buf *out)
{
    buf_varint(out, at);
    digest_encode(digest, out);
    buf_put(out, bytes.data, bytes.len);
}

bool part_record_next(struct reader *rows, struct part_record *out)
{
    struct record_view record;
    if (reader_left(rows) == 0) return false;
    record_decode(rows, &record);
    if (rows->failed || record.kind != PART_RECORD) return false;
    struct reader r = reader_of(record.payload);
    out->seq = record.seq;
    out->at = read_varint(&r);
    digest_decode(&r, &out->digest);
    out->bytes = read_bytes(&r, reader_left(&r));
    return !r.failed && out->bytes.len > 0;
}
