/* chatd/live/note.h -- notes: transient messages to one or all of a user's devices, regardless of
 * which chats they follow. They carry call signaling and are never stored.
 *
 * A note is sent as signals on the user's stream, which reach every front-end where the user has a
 * session. A signal holds at most 4 KiB and a call offer is larger, so notes are fragmented.
 * Delivery is best effort: a note is dropped unless its fragments arrive in order.
 * Thread: the worker's. Bounds: NOTE_BODY_BYTES_MAX per note, a token bucket of NOTE_BURST_BYTES
 * per connection, and NOTES_PARTS_MAX incomplete notes per user. */
#ifndef CHATD_LIVE_NOTE_H_
#define CHATD_LIVE_NOTE_H_

#include "chatd/proto/ids.h"
#include "log/base/codec.h"

struct person;
struct session;
struct worker;

enum {
    NOTE_BODY_BYTES_MAX = BODY_BYTES_MAX, /* A WebRTC SDP can take up to 16 KiB. */
    NOTES_PARTS_MAX = 8,                  /* Notes that can be reassembled at once per user. */
    /* Enough for the WebRTC offers and ICE candidates of a ten-person call. */
    NOTE_BURST_BYTES = 1024 * 1024,
    NOTE_BYTES_PER_MS = 64,
};

/* Per-session rate limit. Only note.c writes it. */
struct notes_sent {
    uint64_t bytes; /* Bytes sent recently; decays over time. */
    uint64_t at_ms; /* When `bytes` was last updated. */
};

/* A partly received note for one user. Only note.c writes it. */
struct note_part {
    uint64_t id; /* 0 if the slot is free. */
    size_t total;
    struct buf bytes;
};
struct note_reassembly {
    struct note_part parts[NOTES_PARTS_MAX];
    unsigned next; /* The slot that the next note overwrites. */
};

/* A decoded note. The slices are borrowed. */
struct note {
    struct slice chat, user, device; /* The chat and the sender. */
    struct slice to;                 /* The target device, or empty for all devices. */
    struct slice kind, body;
    seq_t re; /* The voice or video call that the note belongs to, or 0. */
};

/* Charge a note's body to the session's rate limit. Returns 0 if the note may be sent, or else the
 * number of milliseconds to wait. */
uint32_t note_spend(struct session *session, size_t bytes);
/* Append the note's wire format to `out`. */
void note_pack(const struct note *note, struct buf *out);
/* Send a packed note to the user's devices. `packed` is borrowed for the duration of the call. */
void note_post(struct worker *worker, struct slice user, struct slice packed);
/* Handle a note fragment, received as a signal on the user's stream. Delivers the note once it is
 * complete. */
void note_signal(struct person *person, struct slice piece);
void notes_free(struct person *person);

#endif /* CHATD_LIVE_NOTE_H_ */
