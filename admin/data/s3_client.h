/* admin/data/s3_client.h -- a blocking S3 session with retries, for use with the functions in
 * raft/s3/operations.h.
 *
 * Owns: the bucket's settings and its connections. Borrows: `link`, whose event loop it runs.
 * Errors: ERR_NOT_FOUND means that there is no such object or upload. ERR_IO means that the S3
 * server refused the request or did not respond, and `why` gives the cause. */
#ifndef ADMIN_DATA_S3_CLIENT_H_
#define ADMIN_DATA_S3_CLIENT_H_

#include "admin/data/in_bucket.h"
#include "raft/s3/operations.h"

enum { S3_RANGE_BYTES = 8 * 1024 * 1024 }; /* The most that one request may read. */

struct s3_client {
    struct bucket bucket; /* Set `bucket` and `proxy` before calling s3_client_start. */
    struct outbound_proxy proxy;
    struct cli_link *link;
    struct outgoing *outgoing;
    struct s3_session session;
    char why[512]; /* The first failure, for the operator. */
    bool refused; /* The HTTP status of the first failure suggests that the object may be locked. */
};
void s3_client_start(struct s3_client *client, struct cli_link *link);
/* This is safe to call on a client that was never started. */
void s3_client_close(struct s3_client *client);

/* Call `each` for every object whose key starts with `prefix`. See s3_list_keys. */
MUST_CHECK int s3_list(struct s3_client *client, struct slice prefix, s3_list_cb *each, void *arg);

#endif /* ADMIN_DATA_S3_CLIENT_H_ */
