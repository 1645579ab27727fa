/* chatd/net/bucket_request.h -- a request of our own to the bucket, and its answer.
 *
 * What goes wrong stands in the log, once a minute.
 * Thread: the loop's. libxml2 is known in ask.c. */
#ifndef CHATD_NET_BUCKET_REQUEST_H_
#define CHATD_NET_BUCKET_REQUEST_H_

#include "chatd/net/bucket.h"
#include "chatd/net/outgoing.h"
#include "log/env/diag.h"

struct client;

/* What one thread reaches cluster and bucket by. All borrowed. */
struct s3 {
    struct env *env;
    struct client *client;
    struct outgoing *outgoing;
    struct diag *diag;
    const struct bucket *bucket; /* origin NULL: none is set. */
    uint64_t failures;           /* Requests that failed so far. */
    uint64_t quiet_ms;           /* The log is told nothing until then. */
};

enum {
    S3_ASK_MS = 120 * 1000,              /* The largest body at 0.5 MB/s. */
    S3_ASK_BYTES_MAX = 64 * 1024 * 1024, /* Of a body. */
};

void s3_prepare(void); /* Once, before threads ask. */
/* For a file that lies in a bucket: whether one is set. If not, that is a failure. */
bool s3_is_set(struct s3 *s3);

/* Embedded by who asks, who sets done, and may set request.body and request.took. */
struct s3_ask {
    /* Once, also before s3_ask returns. ERR_NOT_FOUND: there is no such object or upload. ERR_IO:
     * the store refuses, or does not answer. ERR_BUSY, ERR_CANCELED. */
    void (*done)(struct s3_ask *ask, int err);
    struct outgoing_request request;
    char range[64]; /* A header; empty: none. */
    struct s3 *s3;  /* Private, as the rest. */
    struct buf url;
    const char *headers[3];
    struct _xmlDoc *answer;
};

/* link: without a time. */
void s3_ask(struct s3_ask *ask, struct s3 *s3, struct bucket_link link);
void s3_ask_end(struct s3_ask *ask); /* Frees what it holds, and leaves all zeroes. */

/* Append the text of the answer's element `name`. False: there is none. */
MUST_CHECK bool s3_text(const struct s3_ask *ask, const char *name, struct buf *out);

/* One of the parts that an upload has; tag is borrowed until return. */
typedef void (*s3_part_cb)(void *arg, uint64_t number, uint64_t bytes, struct slice tag);
/* For each in the answer, in order. */
void s3_parts(const struct s3_ask *ask, s3_part_cb each, void *arg);
/* The body that completes an upload: its beginning, each part appended, its end. */
#define S3_COMPLETE_BEGIN "<CompleteMultipartUpload>"
#define S3_COMPLETE_END "</CompleteMultipartUpload>"
void s3_part_put(struct buf *out, uint64_t number, struct slice tag);

/* One of the objects that a bucket lists; key is borrowed until return. */
typedef void (*s3_object_cb)(void *arg, const char *key, uint64_t bytes);
void s3_objects(const struct s3_ask *ask, s3_object_cb each, void *arg);

#endif /* CHATD_NET_BUCKET_REQUEST_H_ */
