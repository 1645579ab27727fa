/* raft/s3/request.h -- one request to an S3 bucket: its headers, checksum, errors and retries.
 *
 * Each program supplies its own HTTP transport. Most callers want raft/s3/operations.h.
 * Thread: any. A session owns no memory, and makes one request at a time.
 * Errors: ERR_NOT_FOUND if there is no such object or upload, ERR_EXISTS if create_only is set and
 *         the object exists, and ERR_IO if the store refused or did not respond. Other errors come
 *         from the transport.
 * Tests:  s3_store_test, strict_s3_test, backup_strict_s3_test. */
#ifndef RAFT_S3_REQUEST_H_
#define RAFT_S3_REQUEST_H_

#include "log/env/env.h"
#include "raft/s3/bucket.h"

/* Maximum response size for a request without a range. A list of 1,000 of the longest keys fits. */
enum { S3_RESPONSE_BYTES_MAX = 8 * 1024 * 1024 };

/* Zero the struct, then set http.body, `from`, `to`, and `into` or `took` as needed. */
struct s3_request {
    /* The byte range to get, unless `to` is 0. The range may extend past the object's end. */
    uint64_t from, to;
    struct buf *into; /* The object's bytes are appended here. */
    /* If set, this is called with the object's bytes, on any thread, and `into` is not used. The
     * session must not retry requests, so its `pause` must be NULL. */
    void (*took)(struct s3_request *request, struct slice bytes);

    struct s3_http {
        const char *method, *url, *const *headers; /* The headers end with NULL. */
        struct slice body;                         /* body.data is NULL if there is no body. */
        int status;                                /* -1 if there was no response. */
    } http;
    uint64_t received_bytes; /* Bytes delivered to `into` or `took`. */
    struct buf response;     /* Any response body other than object data. The caller frees it. */
};

struct s3_session {
    struct env *env;
    const struct bucket *bucket;
    /* Send request->http, pass the response body to s3_receive, and set http.status. If there is no
     * response, write the cause to session->message. */
    int (*send)(struct s3_session *session, struct s3_request *request);
    /* Wait before a retry. If `slow` is set, notify the user of the delay. The session retries a
     * request for 90 s, but gives up after a few seconds if the store has never responded.
     *
     * If `pause` is NULL, the session makes only one attempt. The daemons leave it NULL, because
     * their clients and jobs repeat the whole operation. */
    void (*pause)(struct s3_session *session, uint64_t ms, bool slow);
    void (*failed)(struct s3_session *session); /* Called before each ERR_IO. May be NULL. */

    int status;                  /* The latest request's HTTP status. */
    char code[48], message[256]; /* The latest request's error, as printable text. */
    /* Private. `reached` is set once the store has responded. `unconditional` is set if the store
     * rejects If-None-Match. */
    bool reached, unconditional;
};

/* Sign `link` with the current time, send the request, and wait for the response. A PUT normally
 * gets a checksum. To upload without one, as a browser does, set link.body_bytes. */
MUST_CHECK int s3_send(struct s3_session *session, struct bucket_link link,
                       struct s3_request *request);
/* Report that the latest response cannot be used. Returns ERR_IO. */
int s3_reject(struct s3_session *session, const char *message);
#define S3_UNEXPECTED "check that this is an S3 endpoint"
#define S3_NO_BUCKET "files are stored in a bucket, but s3 = URL is not set on this front-end"

/* Accept part of a response body from the transport, on any thread. `success` means that the status
 * is 2xx. Returns false if the transfer should stop. */
bool s3_receive(struct s3_request *request, bool success, struct slice bytes);

#endif /* RAFT_S3_REQUEST_H_ */
