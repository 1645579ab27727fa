/* chatd/chat/pins.h -- finds a chat's pinned messages.
 *
 * The latest pin or unpin event of a message decides whether it is pinned. These events have the
 * tag PIN_TAG, but the log store indexes only the last TAG_SEQS_MAX of them. A chat that has more
 * also gets a snapshot (CHAT_PINS) of the pins in effect at some seq. The snapshot is only a cache.
 * If it is missing or too old, as after an import or an upgrade, the history is searched once.
 * Thread: the task's. Format: log/FORMAT.md, "Pins". Tests: pins_test. */
#ifndef CHATD_CHAT_PINS_H_
#define CHATD_CHAT_PINS_H_

#include "chatd/db/db.h"

enum { PINNED_MAX = 1000 }; /* A chat with this many pinned messages refuses another pin. */

/* The caller sets the first four fields, and zeroes the rest. */
struct pins {
    struct task *task;
    struct slice chat;
    /* Runs a query on the chat for the user. */
    int (*read)(void *arg, struct store_query *query);
    void *arg;

    struct stream_head head; /* The chat's head when the pins were found. */

    struct buf *found; /* Fields from here on are private. */
    seq_t through;     /* `found` covers the events up to this seq. */
    uint64_t snapshot_version;
    bool hot_only, lacks_cold, skipped_lost, out_of_budget;
};

/* Find the pins that are in effect, and keep them in the task's memory. Returns the errors of
 * `read`, or ERR_BUSY if there was too much history to search at once; a retry continues where this
 * call stopped. */
MUST_CHECK int pins_find(struct pins *pins);
/* After pins_find, call `each` with the event of every pin, oldest first. The event is valid only
 * during the call. Returns the errors of `read`. */
typedef void (*pin_each)(void *arg, const struct record_view *event);
MUST_CHECK int pins_read(struct pins *pins, pin_each each, void *arg);

/* Instead of pins_find: set *full to whether pinning `message` would exceed PINNED_MAX. This never
 * waits for cold history, and returns ERR_COLD if it would have to. */
MUST_CHECK int pins_are_full(struct pins *pins, seq_t message, bool *full);

#endif /* CHATD_CHAT_PINS_H_ */
