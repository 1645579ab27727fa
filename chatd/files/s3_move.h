/* chatd/files/s3_move.h -- moving a file from the cluster into the bucket.
 *
 * This takes two calls. The first call copies the file, and new downloads then use the bucket. The
 * second call erases the cluster's copy. It comes an hour later, so that running downloads can
 * finish.
 * Thread: the loop's. Tests: s3_test.
 * Bounds: one part is in memory. A file whose parts exceed S3_BODY_BYTES_MAX is not moved. */
#ifndef CHATD_FILES_S3_MOVE_H_
#define CHATD_FILES_S3_MOVE_H_

#include "chatd/files/file.h"
#include "chatd/s3/transport.h"

/* Perform the next step of moving a file. *again_ms receives the time at which to call again, or 0
 * if nothing is left to do. */
MUST_CHECK int s3_move(struct task *task, struct s3 *s3, struct slice id, int64_t *again_ms);

#endif /* CHATD_FILES_S3_MOVE_H_ */
