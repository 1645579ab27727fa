/* chatd/s3/transport.h -- sends the S3 requests of raft/s3/operations.h from a task.
 *
 * Thread: the loop's. Errors: those of raft/s3/operations.h, plus ERR_BUSY and ERR_CANCELED.
 * Tests: s3_test, strict_s3_test. */
#ifndef CHATD_S3_TRANSPORT_H_
#define CHATD_S3_TRANSPORT_H_

#include "chatd/net/outgoing.h"
#include "log/env/diag.h"
#include "raft/s3/bucket.h"

struct s3_request;

/* One thread's S3 client. All pointers are borrowed. */
struct s3 {
    struct env *env;
    struct outgoing *outgoing;
    struct diag *diag;
    const struct bucket *bucket; /* bucket->origin is NULL if no bucket is configured. */
    uint64_t failures;           /* Requests that have failed so far. */
    uint64_t quiet_ms;           /* Failures are not logged again before this time. */
};

/* The largest body that a front-end may buffer for one S3 request. */
enum { S3_BODY_BYTES_MAX = 64 * 1024 * 1024 };

/* Return whether a bucket is configured. If not, also count and log a failed request. */
bool s3_is_set(struct s3 *s3);
/* Create an S3 session in the task's memory. The session counts failures, and logs at most one per
 * minute. It stays valid during its own requests. After any other wait, create a new session,
 * because a configuration reload may have replaced the bucket. */
struct s3_session *s3_session(struct task *task, struct s3 *s3);
/* Send one request and wait for the response. Callers that set up their own `struct s3_session` use
 * this to implement its `send` callback. */
MUST_CHECK int s3_transfer(struct task *task, struct outgoing *outgoing, struct s3_session *session,
                           struct s3_request *request);

#endif /* CHATD_S3_TRANSPORT_H_ */
