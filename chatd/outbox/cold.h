/* chatd/outbox/cold.h -- finishes the events that need cold history.
 *
 * The feed never waits for the bucket. It lists such records in COLD_REPAIRS_STREAM, and a separate
 * task works through that list.
 *
 * Thread: the loop's. */
#ifndef CHATD_OUTBOX_COLD_H_
#define CHATD_OUTBOX_COLD_H_

#include "chatd/db/db.h"

struct outbox_cold {
    struct env_timer timer;      /* Starts the next pass. The owner stops it with the scheduler. */
    struct scheduler *scheduler; /* The fields from here on are private. */
    bool running;
    bool added; /* The list has grown since the last pass began. */
};

/* `scheduler` is borrowed. */
void outbox_cold_init(struct outbox_cold *cold, struct scheduler *scheduler);
/* Start a pass over the list as soon as possible. */
void outbox_cold_wake(struct outbox_cold *cold);
/* List the chat's records from the time `since_ms` up to the seq `last`. */
MUST_CHECK int outbox_cold_add(struct task *task, struct outbox_cold *cold, struct slice chat,
                               int64_t since_ms, seq_t last);

#endif /* CHATD_OUTBOX_COLD_H_ */
