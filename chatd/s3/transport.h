/* chatd/s3/transport.h -- sends the requests of raft/s3/operations.h from a task.
 *
 * Thread: the loop's. Errors: also ERR_BUSY and ERR_CANCELED. Tests: s3_test, strict_s3_test. */
#ifndef CHATD_S3_TRANSPORT_H_
#define CHATD_S3_TRANSPORT_H_

#include "chatd/net/outgoing.h"
#include "log/env/diag.h"
#include "raft/s3/bucket.h"

struct s3_request;

/* How one thread reaches the bucket. All pointers are borrowed. */
struct s3 {
    struct env *env;
    struct outgoing *outgoing;
    struct diag *diag;
    const struct bucket *bucket; /* Its origin is NULL if none is configured. */
    uint64_t failures;           /* Requests that have failed so far. */
    uint64_t quiet_ms;           /* Nothing is logged until then. */
};

enum { S3_BODY_BYTES_MAX = 64 * 1024 * 1024 }; /* What a front-end may hold for one request. */

/* Whether a bucket is configured. If not, that counts as a failure. */
bool s3_is_set(struct s3 *s3);
/* A session in the task's memory, which counts failures and logs one per minute. Do not keep it
 * while waiting for anything else, because a reload replaces the bucket. */
struct s3_session *s3_session(struct task *task, struct s3 *s3);
/* The work of a session's `send`, for callers that have a session of their own. */
MUST_CHECK int s3_transfer(struct task *task, struct outgoing *outgoing, struct s3_session *session,
                           struct s3_request *request);

#endif /* CHATD_S3_TRANSPORT_H_ */
