/* chatd/streams/job.h -- the background sweeps for application streams; see chatd/sweeps.h.
 *
 * Their progress is in the log store, so front-ends share the work, and a restart repeats little.
 * Tests: stream_lifetime_test. */
#ifndef CHATD_STREAMS_JOB_H_
#define CHATD_STREAMS_JOB_H_

#include "chatd/worker.h"

/* Expire keys and producers (key_expiry.h) in the namespaces that have a key_ttl_ms. */
uint64_t streams_expire_keys(struct task *task, struct worker *worker);
/* Correct the catalog entries of recently deleted streams (deletion.h). */
uint64_t streams_finish_deletions(struct task *task, struct worker *worker);

#endif /* CHATD_STREAMS_JOB_H_ */
