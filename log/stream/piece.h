/* log/stream/piece.h -- what stays on local disks when 64 records move to the bucket.
 *
 * A piece is the records 64k + 1 to 64k + 64 of a stream. The records from a stream's first one up
 * to head.cold are stored in the bucket, and each piece that has some of them has a row.
 *
 * Owns:   nothing.
 * Thread: any.
 * Format: log/FORMAT.md, "Cold history". */
#ifndef LOG_STREAM_PIECE_H_
#define LOG_STREAM_PIECE_H_

#include "log/stream/record.h"

enum {
    COLD_PIECE_RECORDS = 64, /* Each has one bit in a u64. */
    COLD_HOT_RECORDS = 16,   /* A stream's latest records never move: chat lists preview them. */
    COLD_KEY_BYTES = 32,
    COLD_PIECE_BYTES_MAX = 5 * 1024 * 1024, /* 64 of the largest records, packed or not. */
};

/* The name of an object in the bucket. */
struct cold_name {
    uint64_t cluster; /* The cluster that wrote it. A restored cluster has a different id. */
    uint8_t random[16];
};

/* In each set of bits, the lowest bit stands for the piece's first record. */
struct cold_piece {
    seq_t last; /* The seq of its last record: a multiple of COLD_PIECE_RECORDS. */
    struct cold_name object;
    uint32_t offset, bytes; /* Its range in the object. */
    uint32_t plain_bytes;   /* The size of its records once they are unpacked. */
    uint8_t omitted; /* How many leading records were trimmed, and so are not in the object. */
    uint8_t key[COLD_KEY_BYTES];
    int64_t first_ms, last_ms; /* The times of the first and last record in the object. */
    uint64_t ordinal;          /* The stream's ordinal after the last record. */
    uint64_t counted;          /* Records with RECORD_COUNTED. */
    uint64_t dependent;        /* Records with RECORD_DEPENDENT. */
    uint64_t wiped;            /* Records whose payload is not in the object. */

    /* The store maintains these two, and ignores them in a transaction. */
    uint64_t erased; /* Records that are erased or trimmed. It includes `wiped`. */
    int64_t due_ms;  /* When the piece became due, or 0. A due piece must be recalled or written
                        again under a new key, because its key may open an erased payload. */
};

/* The last and first seq of the piece that contains record seq, and the record's bit. */
static inline seq_t cold_piece_last(seq_t seq)
{
    return (seq + COLD_PIECE_RECORDS - 1) / COLD_PIECE_RECORDS * COLD_PIECE_RECORDS;
}
static inline seq_t cold_piece_first(seq_t seq)
{
    return cold_piece_last(seq) - COLD_PIECE_RECORDS + 1;
}
static inline uint64_t cold_bit(seq_t seq)
{
    return (uint64_t)1 << (seq - 1) % COLD_PIECE_RECORDS;
}

/* The flags of record seq that the piece's row stores, plus RECORD_COLD. */
uint8_t cold_flags(const struct cold_piece *piece, seq_t seq);
/* The stream's ordinal after record seq, which must not have been trimmed when it moved. */
uint64_t cold_ordinal(const struct cold_piece *piece, seq_t seq);

/* Whether record seq of the stream is stored in the bucket. */
static inline bool cold_has(const struct stream_head *head, seq_t seq)
{
    return seq >= head->first && seq <= head->cold;
}
/* Whether the piece that ends at `last` has such a record. Other rows of pieces are obsolete. */
static inline bool cold_piece_live(const struct stream_head *head, seq_t last)
{
    return last >= head->first && cold_piece_first(last) <= head->cold;
}
/* The first record on local disks. Its piece is the next one to move. */
static inline seq_t cold_first_hot(const struct stream_head *head)
{
    return head->cold >= head->first ? head->cold + 1 : head->first;
}
/* The first record of seq's piece that has not been trimmed. */
static inline seq_t cold_read_from(const struct stream_head *head, seq_t seq)
{
    return cold_piece_first(seq) > head->first ? cold_piece_first(seq) : head->first;
}
/* The last record that may move now; 0 if none may. */
static inline seq_t cold_movable(const struct stream_head *head)
{
    if (head->last < COLD_HOT_RECORDS) return 0;
    return (head->last - COLD_HOT_RECORDS) / COLD_PIECE_RECORDS * COLD_PIECE_RECORDS;
}

/* One encoding serves rows, transactions and STORE_PIECES. Invalid bytes fail the reader. */
void cold_piece_encode(const struct cold_piece *piece, struct buf *out);
void cold_piece_decode(struct reader *r, struct cold_piece *out);
/* Decode a piece that fills `value` exactly, such as the value of a ROW_PIECE row. */
bool cold_piece_get(struct slice value, struct cold_piece *out);

/* As record_decode, but it also fails the reader unless the record could be stored as a row. */
void cold_record_decode(struct reader *r, struct record_view *out);

#endif /* LOG_STREAM_PIECE_H_ */
