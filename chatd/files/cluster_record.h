/* chatd/files/cluster_record.h -- the records in which the cluster stores a file's bytes.
 *
 * Format: the record's offset in the file (varint), the SHA-256 state after its last byte (struct
 * digest), and the data. Records end at multiples of FILE_CHUNK_BYTES, or where an upload was
 * interrupted. So the byte at offset x of a part is in record x / FILE_CHUNK_BYTES + 1, or in a
 * later one.
 * Thread: any; no state. */
#ifndef CHATD_FILES_CLUSTER_RECORD_H_
#define CHATD_FILES_CLUSTER_RECORD_H_

#include "chatd/files/digest.h"
#include "log/store/store.h"

/* Record kinds. */
enum {
    PART_RECORD = 1,
    PART_END = 2, /* Closes a part to further writes, because the file is being removed. */
};

struct part_record {
    seq_t seq;
    uint64_t at;
    struct digest digest;
    struct slice bytes; /* Points into the query's rows. */
};

/* Return a transaction check that the part's stream has exactly `last` records. */
static inline struct txn_check part_ends_at(seq_t last)
{
    return (struct txn_check){.kind = last == 0 ? TXN_IF_STREAM_ABSENT : TXN_IF_LAST,
                              .number = last};
}

void part_record_encode(uint64_t at, const struct digest *digest, struct slice bytes,
                        struct buf *out);
/* Decode the next record from a query's rows. Returns false at the end, or if the record is erased
 * or corrupt. */
MUST_CHECK bool part_record_next(struct reader *rows, struct part_record *out);

#endif /* CHATD_FILES_CLUSTER_RECORD_H_ */
