/* chatd/chat/kept.h -- tracks skipped messages, which are unseen messages before a member's read
 * position.
 *
 * Unread counts start at the read position. struct kept records which messages before it stay
 * unread, such as a mention that an edit added, and how far back the member has read since joining.
 * It is stored after the member's thread read positions (thread_reads.h), and is followed by what
 * they have seen beyond their positions (seen_ranges.h).
 * Thread: any; no state. Format: log/FORMAT.md, "Thread read positions".
 * Bounds: KEPT_MAX messages. Beyond that, the oldest is dropped. */
#ifndef CHATD_CHAT_KEPT_H_
#define CHATD_CHAT_KEPT_H_

#include "chatd/db/chat_codec.h"

enum { KEPT_MAX = TAG_SEQS_MAX };

struct kept {
    seq_t joined; /* The member's join event. The other fields are reset if the member rejoins. */
    seq_t from;   /* The member has seen nothing before this event. Initially their join event. */
    unsigned count;
    seq_t seqs[KEPT_MAX]; /* Mentions that stay unread, in ascending order. */
    struct slice ranges;  /* For seen_ranges_decode. It points into the decoded value. */
};

struct kept_change {
    seq_t joined;
    seq_t from;                 /* The new value of kept.from; 0 means no change. */
    struct slice add, drop;     /* The seqs to add and to remove, as arrays of u64. */
    const struct slice *ranges; /* The new value of kept.ranges; NULL means no change. */
};

/* Decode a stored value, which may be empty. `joined` is the member's latest join event; a value
 * left over from an earlier membership is ignored. */
void kept_decode(struct slice value, seq_t joined, struct kept *out);
/* Return whether the message at `seq` is a skipped mention that stays unread. */
bool kept_has(const struct kept *kept, seq_t seq);
/* Apply `change` to an encoded value in place, and return whether the value changed. */
bool kept_apply(struct buf *value, const struct kept_change *change);

#endif /* CHATD_CHAT_KEPT_H_ */
