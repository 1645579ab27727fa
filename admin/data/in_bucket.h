/* admin/data/in_bucket.h -- read files stored in an S3 bucket (see chatd/files/s3_upload.h).
 *
 * Owns: the bucket's settings and the thread that makes the requests. Borrows: `link`.
 * Thread: the functions block, running the event loop of `link`.
 * Errors: they return 0 or an ERR_*, unless noted. */
#ifndef ADMIN_DATA_IN_BUCKET_H_
#define ADMIN_DATA_IN_BUCKET_H_

#include "admin/cli/cli.h"
#include "chatd/files/file.h"
#include "raft/http/outbound_proxy.h"
#include "raft/s3/bucket.h"

struct in_bucket {
    struct cli_link *link;
    const struct in_bucket_options *options; /* Borrowed; NULL once they were used. */
    struct bucket bucket;                    /* bucket.origin is NULL if no bucket was given. */
    struct outbound_proxy proxy;
    struct s3_client *client;
    char why[600]; /* Explains an ERR_IO to the operator. */
};

struct in_bucket_options {
    const char *url, *region, *login, *proxy, *proxy_login;
};
extern const struct command_option IN_BUCKET_OPTIONS[];

/* Returns 0, or an exit code after printing an error. In either case, call in_bucket_close before
 * closing the link. */
MUST_CHECK int in_bucket_open(struct in_bucket *in, const struct in_bucket_options *options,
                              struct cli_link *link);
void in_bucket_close(struct in_bucket *in);
/* Apply --s3-region and --s3-login. Returns 0, or an exit code after printing an error. */
MUST_CHECK int in_bucket_login(struct bucket *bucket, const char *region, const char *login);
/* Apply --outbound-proxy and --outbound-proxy-login. The caller frees `proxy` even on failure. */
MUST_CHECK int in_bucket_proxy(struct outbound_proxy *proxy, const char *url, const char *login);

/* Read up to S3_RANGE_BYTES of the file, starting at `from`. Replaces the contents of `out`. */
MUST_CHECK int in_bucket_read(struct in_bucket *in, const struct file *file, uint64_t from,
                              struct buf *out);

#endif /* ADMIN_DATA_IN_BUCKET_H_ */
