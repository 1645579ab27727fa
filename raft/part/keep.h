/* raft/part/keep.h -- retention: how a stream says what it keeps.
 *
 * Attributes of the stream, decimal numbers as text; either or both, and without them all is kept.
 * What is older than KEEP_MS goes, and what is older than the last KEEP_BYTES of records: their
 * payloads and some 60 bytes each. The leader of the stream's partition sees to it.
 * `parley retention` sets the attributes.
 * A rule is the attribute KEEP_RULE<prefix> of any stream: the KEEP_MS of all streams of the same
 * partition whose names begin so, and that have none of their own, not even "0". One stream of a
 * partition has them; they are followed once an hour, and when they change.
 * Records that were brought from elsewhere are as old as KEEP_TIMES says, not as their entries.
 * Tests: grid_keep_test. */
#ifndef RAFT_PART_KEEP_H_
#define RAFT_PART_KEEP_H_

#include "log/stream/times.h"

#define KEEP_PREFIX "keep_" /* Of all names that retention uses, TXN_TRIMMED among them. */
#define KEEP_MS "keep_ms"
#define KEEP_BYTES "keep_bytes"
#define KEEP_SIZES "keep_sizes" /* The leader's own notes (raft/part/part_keep.c). */

/* While a stream has this attribute, no policy applies to it. */
#define KEEP_HOLD "keep_hold"

#define KEEP_RULE "keep_rule/"

/* Until this time in ms, no policy applies to the stream. It needs LEVEL_UNDELETE. */
#define KEEP_PAUSE "keep_pause"

/* The limits that a stream had before its policy was shortened: a list of `struct keep_undo`,
 * oldest first. What one of them would keep is only hidden (txn.hide) until it lapses, and comes
 * back if the policy is made longer again. A rule has its list in KEEP_RULE_UNDO<prefix>. Both need
 * LEVEL_UNDELETE. */
#define KEEP_UNDO "keep_undo"
#define KEEP_RULE_UNDO KEEP_RULE KEEP_UNDO "/"

/* The policy that an undo sets. These values are on disk. */
enum keep_undo_kind {
    KEEP_UNDO_OWN,     /* `ms` and `bytes`. */
    KEEP_UNDO_DEFAULT, /* `bytes`, and the rule, which had the limit `ms`. */
    KEEP_UNDO_NONE,    /* None: the entry only delays the deletion. */
};

struct keep_undo {
    uint64_t until_ms;
    uint64_t ms, bytes; /* 0: no limit. */
    enum keep_undo_kind kind;
};

static inline void keep_undo_put(struct buf *out, struct keep_undo undo)
{
    buf_varint(out, undo.until_ms);
    buf_varint(out, undo.ms);
    buf_varint(out, undo.bytes);
    buf_varint(out, undo.kind);
}

/* Read the next entry that has not lapsed by `now_ms`. Returns false at the end of the list. */
static inline bool keep_undo_next(struct reader *r, uint64_t now_ms, struct keep_undo *out)
{
    while (reader_left(r) > 0 && !r->failed) {
        out->until_ms = read_varint(r);
        out->ms = read_varint(r);
        out->bytes = read_varint(r);
        out->kind = (enum keep_undo_kind)read_bounded(r, KEEP_UNDO_NONE);
        if (!r->failed && out->until_ms > now_ms) return true;
    }
    return false;
}

/* The limit that keeps more, where 0 means no limit. */
static inline uint64_t keep_longer(uint64_t a, uint64_t b)
{
    return a == 0 || b == 0 ? 0 : a > b ? a : b;
}

/* A rule for cold history, stored like KEEP_RULE. Its value is the age in ms at which records move
 * to the bucket, 0 to move nothing more, or KEEP_HOT_RECALL to bring all records back. */
#define KEEP_HOT "keep_hot/"
#define KEEP_HOT_RECALL "recall"

/* What such an attribute says; 0: it is no number, and counts as absent. */
static inline uint64_t keep_number(struct slice value)
{
    uint64_t number = 0;
    const char *at = value.data;
    for (size_t i = 0; i < value.len; i++) {
        if (at[i] < '0' || at[i] > '9' || number > UINT64_MAX / 10 - 1) return 0;
        number = 10 * number + (uint64_t)(at[i] - '0');
    }
    return number;
}

#endif /* RAFT_PART_KEEP_H_ */
