/* chatd/files/cluster_record.h -- the records in which the cluster stores a file's bytes.
 *
 * Format: the offset of its first byte in the file as a varint, the digest up to its last byte, and
 * the bytes. Records end at multiples of FILE_CHUNK_BYTES, or where an upload was interrupted. So
 * the byte at offset x of a part is in record x / FILE_CHUNK_BYTES + 1, or in a later one.
 * Thread: any; no state. */
#ifndef CHATD_FILES_CLUSTER_RECORD_H_
#define CHATD_FILES_CLUSTER_RECORD_H_

#include "chatd/files/digest.h"
#include "log/store/store.h"

/* Record kinds. */
enum {
    PART_RECORD = 1,
    PART_END = 2, /* Nothing may follow it: the file is being removed. */
};

struct part_record {
    seq_t seq;
    uint64_t at;
    struct digest digest;
    struct slice bytes; /* Borrowed from the rows. */
};

/* The check that a part has exactly this many records. */
static inline struct txn_check part_ends_at(seq_t last)
{
    return (struct txn_check){.kind = last == 0 ? TXN_IF_STREAM_ABSENT : TXN_IF_LAST,
                              .number = last};
}

void part_record_encode(uint64_t at, const struct digest *digest, struct slice bytes,
                        struct buf *out);
/* Read the next row of a query. False: there is none, it was erased, or it is damaged. */
MUST_CHECK bool part_record_next(struct reader *rows, struct part_record *out);

#endif /* CHATD_FILES_CLUSTER_RECORD_H_ */
