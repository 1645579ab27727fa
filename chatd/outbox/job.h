/* chatd/outbox/job.h -- the outbox job, which finishes the changes that a request left half done.
 *
 * A feed gives each partition's records to one front-end, which turns them into intents (kinds.h).
 * It runs the intent of an event at once, because nothing shows whether the request got that far.
 * If that fails, the intent moves to the retry queue (retry.h). So does a stored intent that is
 * still pending. No intent therefore holds up the feed for longer than one attempt.
 *
 * Borrows: all arguments. Thread: the loop's.
 * Errors:  if the queue is unavailable, the feed waits and tries again.
 * Bounds:  8 intents at a time for each partition. Tests: outbox_test, repair_test. */
#ifndef CHATD_OUTBOX_JOB_H_
#define CHATD_OUTBOX_JOB_H_

#include "raft/client/assignment.h"

extern const struct job OUTBOX_JOB; /* See chatd/worker.h. */

struct outbox;
struct worker;

/* Start the job. `worker` may be NULL in a test that stores no intents. */
struct outbox *outbox_create(struct env *env, struct client *client, struct assignment *assignment,
                             struct worker *worker);
/* Start no more work. Call this before client_destroy. */
void outbox_stop(struct outbox *outbox);
/* Call this once the client is gone. NULL is allowed. */
void outbox_destroy(struct outbox *outbox);

#endif /* CHATD_OUTBOX_JOB_H_ */
