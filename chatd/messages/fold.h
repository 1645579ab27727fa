/* chatd/messages/fold.h -- messages of a page as they are now: each with its latest text, its
 * reactions, whether it is pinned, and how long its thread is.
 *
 * The caller reads, in this order: the page's events (fold_add), what refers to them
 * (fold_seqs, fold_refs), and of that the records that matter (fold_picks, fold_records). Then
 * fold_write tells what it came to.
 * A page with more about its messages than may be read for it is cut: so each costs about the same.
 *
 * Borrows: the records and rows that it is given. Thread: any, one at a time.
 * Errors: damaged rows are left out. */
#ifndef CHATD_MESSAGES_FOLD_H_
#define CHATD_MESSAGES_FOLD_H_

#include "chatd/chat/reactions.h"

enum {
    FOLD_RECORDS_MAX = 2000,      /* Edits, reactions and pins that are read for one page. */
    FOLD_TEXT_BYTES = 320 * 1024, /* A page: less than half of what waits for a socket. */
};

/* An event of the page, and what refers to it. */
struct fold_event {
    struct record_view record;
    struct ref_view thread;                 /* count 0: none. */
    seq_t edit, pin;                        /* The latest ones; 0: none. */
    unsigned reactions_at, reactions_count; /* In fold->reactions. */
    struct reactions *counted;              /* What those come to; NULL: not known yet. */
    bool known;                             /* All of it was read. */
};

/* All zeroes but for head and back is an empty one; fold_free ends it. */
struct fold {
    seq_t head;      /* What came later is not folded in: it is yet to be told. */
    bool back;       /* A page that is cut loses its first events, not its last ones. */
    uint64_t erased; /* As in struct reactions_of, from before the reactions are read. */

    struct fold_event *events; /* In order of seq, from fold_seqs on. */
    unsigned count;

    /* Private. */
    unsigned room;
    seq_t *reactions; /* Those about one event lie together. */
    unsigned reactions_count, reactions_room;
    struct buf seqs;
    struct record_view *records; /* About the events, in order of seq. */
    unsigned records_count;
};

void fold_add(struct fold *fold, const struct record_view *record); /* In any order. */
void fold_free(struct fold *fold);

/* The seqs of its messages, u64 each, for STORE_ABOUT; borrowed until the next call. */
struct slice fold_seqs(struct fold *fold);
/* The event with this seq, or NULL. Valid from fold_seqs on. */
struct fold_event *fold_find(const struct fold *fold, seq_t seq);
/* What STORE_ABOUT answered; more: there are others behind the last row. Reactions that are known
 * come to what they did before, and are not read again. */
void fold_refs(struct fold *fold, struct slice rows, bool more, const struct reactions_known *known,
               struct slice chat);
/* The records to be read, for STORE_PICKED; likewise borrowed. Empty: none. */
struct slice fold_picks(struct fold *fold);
/* What that answered; more: those behind the last row are missing. */
void fold_records(struct fold *fold, struct slice rows, uint32_t rows_count, bool more,
                  struct reactions_known *known, struct slice chat);

/* What is left of a page that was cut. */
struct fold_told {
    unsigned count;    /* Events. */
    seq_t first, last; /* 0 when there are none. */
};
/* Append them as JSON. user: who reads it. folded: with what is about them. */
struct fold_told fold_write(const struct fold *fold, struct slice chat, struct slice user,
                            bool folded, struct buf *out);

#endif /* CHATD_MESSAGES_FOLD_H_ */
