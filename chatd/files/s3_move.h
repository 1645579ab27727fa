/* chatd/files/s3_move.h -- a file that lies in the cluster moves into the bucket.
 *
 * It takes two calls: the first one copies it, and it is read from the bucket from then on; the
 * second one, MOVE_LINGER_MS later, erases it in the cluster. So downloads that are under way end
 * well. Thread: the loop's. Bounds: one part in memory; a file with parts above S3_ASK_BYTES_MAX
 * stays where it is. Tests: s3_test. */
#ifndef CHATD_FILES_S3_MOVE_H_
#define CHATD_FILES_S3_MOVE_H_

#include "chatd/files/gc.h"
#include "chatd/net/bucket_request.h"

enum { MOVE_LINGER_MS = 3600 * 1000 };

/* done runs once, in a later turn; its again_ms: when to call again, or 0. id: copied. */
void s3_move(struct s3 *s3, struct slice id, look_cb done, void *arg);

#endif /* CHATD_FILES_S3_MOVE_H_ */
