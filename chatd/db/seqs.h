/* chatd/db/seqs.h -- arrays of encoded seqs, as in store_query.picks. Thread: any. */
#ifndef CHATD_DB_SEQS_H_
#define CHATD_DB_SEQS_H_

#include <stdlib.h>

#include "log/base/codec.h"

static inline int seqs_order(const void *a, const void *b)
{
    seq_t x = get_u64(a), y = get_u64(b);
    return x < y ? -1 : x > y;
}

/* Sort `seqs` in place, and return its contents. */
static inline struct slice seqs_sort(struct buf *seqs)
{
    if (seqs->len > 0) qsort(seqs->data, seqs->len / sizeof(seq_t), sizeof(seq_t), seqs_order);
    return buf_bytes(seqs);
}

/* Like seqs_sort, but also remove duplicates. */
static inline struct slice seqs_sort_unique(struct buf *seqs)
{
    size_t len = seqs_sort(seqs).len;
    seqs->len = 0;
    for (size_t at = 0; at < len; at += sizeof(seq_t)) {
        seq_t seq = get_u64(seqs->data + at);
        if (at > 0 && seq == get_u64(seqs->data + seqs->len - sizeof(seq))) continue;
        put_u64(seqs->data + seqs->len, seq);
        seqs->len += sizeof(seq);
    }
    return buf_bytes(seqs);
}

static inline bool seqs_contain(struct slice sorted, seq_t seq)
{
    uint8_t key[sizeof(seq)];
    put_u64(key, seq);
    return sorted.len > 0 &&
           bsearch(key, sorted.data, sorted.len / sizeof(seq), sizeof(seq), seqs_order) != NULL;
}

#endif /* CHATD_DB_SEQS_H_ */
