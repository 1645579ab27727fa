/* chatd/s3/bucket_request.h -- our own requests to the S3 bucket, and their XML responses.
 *
 * Failures are logged at most once a minute.
 * Thread: the loop's. Only bucket_request.c uses libxml2. Tests: s3_test. */
#ifndef CHATD_S3_BUCKET_REQUEST_H_
#define CHATD_S3_BUCKET_REQUEST_H_

#include "chatd/net/outgoing.h"
#include "log/env/diag.h"
#include "raft/s3/bucket.h"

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

/* The size of all parts but the last, for an upload of about this many bytes. Cloudflare R2
 * requires that they are equal. The upload may turn out to be a tenth larger. */
uint64_t s3_part_bytes(uint64_t expected_bytes);

void s3_prepare(void); /* Call it once, before any thread makes a request. */
/* Whether a bucket is configured. If not, that counts as a failure. */
bool s3_is_set(struct s3 *s3);

/* All zeroes, except for what the caller needs of the first two lines. */
struct s3_request {
    struct outgoing_request http; /* Set body and took; read status and why. */
    uint64_t from, to;            /* The range of bytes to get; to 0: the whole object. */
    struct _xmlDoc *response;     /* Private. It is in the task's memory. */
};

/* Sign link with the current time, send the request and wait for the response. ERR_NOT_FOUND: there
 * is no such object or upload. ERR_IO: the store refused or did not respond. ERR_BUSY,
 * ERR_CANCELED. */
MUST_CHECK int s3_fetch(struct task *task, struct s3 *s3, struct bucket_link link,
                        struct s3_request *request);

/* The text of a top-level element of the response, or "". */
const char *s3_text(const struct s3_request *request, const char *name);

/* A part of a multipart upload, or an object of the bucket. Its strings borrow from the response.
 *
 *     for (struct s3_entry part = {0}; s3_next_part(request, &part);) ... */
struct s3_entry {
    const char *key, *etag;
    uint64_t number, bytes;
    const struct _xmlNode *node; /* Private. */
};
bool s3_next_part(const struct s3_request *request, struct s3_entry *part);
bool s3_next_object(const struct s3_request *request, struct s3_entry *object);
/* In a list with a delimiter: the key is a common prefix, which ends in the delimiter. */
bool s3_next_folder(const struct s3_request *request, struct s3_entry *folder);

/* The body that completes an upload is S3_COMPLETE_BEGIN, each part, and S3_COMPLETE_END. */
#define S3_COMPLETE_BEGIN "<CompleteMultipartUpload>"
#define S3_COMPLETE_END "</CompleteMultipartUpload>"
void s3_put_part(struct buf *out, const struct s3_entry *part);

#endif /* CHATD_S3_BUCKET_REQUEST_H_ */
