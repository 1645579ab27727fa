/* log/stream/entry.h -- the payload of a raft entry: transactions that arrived in one turn.
 *
 * Format: u8 apply version, u8 flags (1: LZ4), u64 time_ms, from version 2 on the seed, then (LZ4:
 * varint size and packed bytes) varint count and count slices, each one encoded transaction. At
 * most ENTRY_BYTES_MAX. The time is chosen by the leader before proposing; a store applies max(its
 * last, this). So is the seed, by chance: the salts of the records come from it, the same on every
 * replica. */
#ifndef LOG_STREAM_ENTRY_H_
#define LOG_STREAM_ENTRY_H_

#include "log/stream/txn.h"

enum {
    ENTRY_VERSION = 3,           /* The newest apply version; without a seed 1 is written. */
    ENTRY_PACK_BYTES_MIN = 1024, /* Smaller ones are not worth setting LZ4 up. */
};

/* Gathers transactions. All zeroes is an empty one; entry_free ends it. */
struct entry {
    struct buf txns; /* Private: room for the count, then slices, one after the other. */
    unsigned count;  /* Transactions in it. */
    bool seeded;     /* From version 2 on; the caller sets both before entry_close. */
    uint8_t seed[SALT_BYTES];
    bool indexes_trims; /* Version 3: trims set stream_head.trimmed. */
};

/* True when the encoded transaction still fits; otherwise close this entry first. */
bool entry_fits(const struct entry *entry, size_t txn_bytes);
void entry_add(struct entry *entry, struct slice txn); /* Copied. */
/* Encode into out (appended) and empty the entry. Packs once when that makes it smaller. */
void entry_close(struct entry *entry, int64_t time_ms, struct buf *out);
/* Move the buffer of a closed entry to an empty one, which saves an allocation. `closed` is then as
 * after entry_free. */
void entry_inherit(struct entry *empty, struct entry *closed);
void entry_free(struct entry *entry);

/* Reading: unpacked bytes live in `memory`, owned by the view, until entry_view_free. */
struct entry_view {
    int64_t time_ms;
    bool seeded, indexes_trims;
    uint8_t seed[SALT_BYTES];
    unsigned count;     /* Transactions not handed out yet. */
    struct reader txns; /* Private: entry_next reads it; `failed` after the last tells. */
    void *memory;
};
MUST_CHECK int entry_open(struct slice bytes, struct entry_view *out); /* ERR_CORRUPT/VERSION. */
/* The next transaction's bytes; false after the last or when damaged (txns.failed tells). */
MUST_CHECK bool entry_next(struct entry_view *view, struct slice *txn);
void entry_view_free(struct entry_view *view);

/* All of an entry, decoded. It borrows the entry's bytes. All zeroes: nothing is. */
struct entry_txns {
    struct entry_view view; /* At its end. */
    struct entry_txn {
        struct txn txn;
        struct slice bytes;
    } * all;
    unsigned count;
    size_t memory_bytes; /* About what it holds. */
};
/* ERR_VERSION; ERR_CORRUPT, also when one of its transactions is none. The caller frees. */
MUST_CHECK int entry_decode(struct slice bytes, struct entry_txns *out);
void entry_txns_free(struct entry_txns *txns);

#endif /* LOG_STREAM_ENTRY_H_ */
