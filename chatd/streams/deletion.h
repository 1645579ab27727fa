/* chatd/streams/deletion.h -- deletes an application's stream, for chatd and the CLI.
 *
 * One transaction empties the stream. Its head stays, so that seqs are never used twice. The stream
 * is then removed from the catalog. Writers do not check for a deletion, because a failed check
 * would use up a producer's number. Instead, the measurement after a write lists the stream again.
 *
 * Every deletion is first added to a queue, from which job.c later corrects the catalog. That
 * covers a crash between these steps, and a crash of a writer that did not know of the deletion.
 * Errors and format: see app_stream.h. Tests: stream_lifetime_test. */
#ifndef CHATD_STREAMS_DELETION_H_
#define CHATD_STREAMS_DELETION_H_

#include "chatd/streams/app_stream.h"

/* Delete the stream, and set *last to its last seq. A missing stream is not an error. Returns
 * ERR_REJECTED if `expect` is not NULL and the stream does not end there; 0 matches a stream that
 * has had no records since its deletion. */
MUST_CHECK int app_stream_delete(struct task *task, struct app_stream stream, const seq_t *expect,
                                 seq_t *last);

#endif /* CHATD_STREAMS_DELETION_H_ */
