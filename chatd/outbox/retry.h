/* chatd/outbox/retry.h -- runs the intents in the retry queue (chatd/db/outbox/queue.h) until they
 * succeed.
 *
 * Every front-end reads the queue once a minute, and whenever an entry that it knows of is due. It
 * claims an entry by postponing it, so a failure and a crash lead to the same retry.
 *
 * Thread: the loop's. Tests: outbox_test. */
#ifndef CHATD_OUTBOX_RETRY_H_
#define CHATD_OUTBOX_RETRY_H_

#include "chatd/task/task.h"

enum { OUTBOX_ATTEMPTS_MAX = 32 }; /* The most attempts that one front-end runs at a time. */

struct outbox_retry {
    struct env_timer timer;      /* Starts the next pass. The owner stops it with the scheduler. */
    struct scheduler *scheduler; /* The fields from here on are private. */
    struct worker *worker;
    uint64_t next_ms; /* When the next pass is due, on the monotonic clock. */
    bool in_pass;
    struct task *waiting; /* The pass, while it waits for an attempt to end. */
    unsigned attempts_count;
    uint64_t swept_version; /* The queue's version when its tombstones were last discarded. */
};

/* The arguments are borrowed. */
void outbox_retry_init(struct outbox_retry *retry, struct scheduler *scheduler,
                       struct worker *worker);
/* Start a pass over the queue after `delay_ms` at the latest. */
void outbox_retry_within(struct outbox_retry *retry, uint64_t delay_ms);

#endif /* CHATD_OUTBOX_RETRY_H_ */
