/* admin/data/s3_client.h -- a session for raft/s3/operations.h that blocks and retries.
 *
 * Owns:   the bucket's settings and its connections. Borrows: the link, whose loop it runs.
 * Errors: ERR_NOT_FOUND: there is no such object or upload. ERR_IO: the store refused the request
 *         or did not respond, and `why` has the cause. */
#ifndef ADMIN_DATA_S3_CLIENT_H_
#define ADMIN_DATA_S3_CLIENT_H_

#include "admin/data/in_bucket.h"
#include "raft/s3/operations.h"

enum { S3_RANGE_BYTES = 8 * 1024 * 1024 }; /* The most that one request may read. */

struct s3_client {
    struct bucket bucket; /* The caller sets these two, and then calls s3_client_start. */
    struct outbound_proxy proxy;
    struct cli_link *link;
    struct outgoing *outgoing;
    struct s3_session session;
    char why[512]; /* The first failure, for the operator. */
    bool refused;  /* Its status was one that a locked object can cause. */
};
void s3_client_start(struct s3_client *client, struct cli_link *link);
void s3_client_close(struct s3_client *client); /* It need not have been started. */

/* As s3_list_keys, for objects. */
MUST_CHECK int s3_list(struct s3_client *client, struct slice prefix, s3_list_cb *each, void *arg);

#endif /* ADMIN_DATA_S3_CLIENT_H_ */
