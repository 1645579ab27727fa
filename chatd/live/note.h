/* chatd/live/note.h -- notes to all devices of a user, or to one, whatever they follow: how calls
 * are set up. Never stored.
 *
 * A note goes as signals on the user's own stream to every front-end that has a session of theirs.
 * A signal has 4 KiB at most and an offer of a call more, so it goes in pieces: they come in order,
 * or the note is lost, as any may be.
 * Thread: the worker's.
 * Bounds: NOTE_BODY_BYTES_MAX each; NOTE_BURST_BYTES of a connection at once, then as much as comes
 * back with time; NOTES_PARTS_MAX that are not complete yet for one person. */
#ifndef CHATD_LIVE_NOTE_H_
#define CHATD_LIVE_NOTE_H_

#include "chatd/proto/ids.h"
#include "log/base/codec.h"

struct person;
struct session;
struct worker;

enum {
    NOTE_BODY_BYTES_MAX = BODY_BYTES_MAX, /* An SDP has up to 16 KiB. */
    NOTES_PARTS_MAX = 8,                  /* Callers whose notes arrive at the same moment. */
    NOTE_BURST_BYTES = 1024 * 1024,       /* Offers and candidates for a call of ten. */
    NOTE_BYTES_PER_MS = 64,
};

/* A session's. Only note.c writes it. */
struct notes_sent {
    uint64_t bytes; /* Of late: goes down with time. */
    uint64_t at_ms; /* When that was so. */
};

/* A note that came in part. A person's; only note.c writes it. */
struct note_part {
    uint64_t id; /* 0: none. */
    size_t total;
    struct buf bytes;
};
struct notes_come {
    struct note_part parts[NOTES_PARTS_MAX];
    unsigned next; /* Whose place the next one takes. */
};

/* All borrowed until return. */
struct note {
    struct slice chat, user, device; /* Where, and from whom. */
    struct slice to;                 /* The device; empty: all. */
    struct slice kind, body;
    seq_t re; /* The call that it belongs to; 0: none. */
};

/* The session is about to send a note with a body of so many bytes. 0: it may; otherwise it has
 * sent too much, and may after so many ms. */
uint32_t note_spend(struct session *session, size_t bytes);
/* The note as it travels, appended to out. */
void note_pack(const struct note *note, struct buf *out);
/* On its way to the devices of user. packed: borrowed until return. */
void note_post(struct worker *worker, struct slice user, struct slice packed);
/* A signal on the person's stream. */
void note_signal(struct person *person, struct slice piece);
void notes_free(struct person *person);

#endif /* CHATD_LIVE_NOTE_H_ */
