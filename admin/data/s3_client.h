/* admin/data/s3_client.h -- blocking requests to an S3 bucket, with retries.
 *
 * Owns:   the bucket's settings and its connections. Borrows: the link, whose loop it runs.
 * Errors: ERR_NOT_FOUND: there is no such object or upload. ERR_IO: the store refused the request
 *         or did not respond, and `why` has the cause. */
#ifndef ADMIN_DATA_S3_CLIENT_H_
#define ADMIN_DATA_S3_CLIENT_H_

#include "admin/data/in_bucket.h"
#include "chatd/s3/bucket_request.h"

enum { S3_RANGE_BYTES = 8 * 1024 * 1024 }; /* The most that one request may read. */

struct s3_client {
    struct bucket bucket; /* The caller sets these two, and then calls s3_client_start. */
    struct outbound_proxy proxy;
    struct cli_link *link;
    struct s3 s3;
    bool reached;  /* The store has responded to some request. */
    char why[512]; /* The first failure, for the operator. */
    bool refused;  /* Its status was one that a locked object can cause. */
};
void s3_client_start(struct s3_client *client, struct cli_link *link);
void s3_client_close(struct s3_client *client); /* It need not have been started. */

/* A request, and its response until s3_exchange_end. */
struct s3_exchange {
    struct s3_request request;
    struct buf *into;  /* Gets the response's body; NULL: it is XML. */
    struct task *task; /* Owns the response. */
    bool retried;      /* An earlier attempt failed, but may have taken effect. */
};
/* Send the request, and retry for 90 s while the store is down or busy. If it has never responded,
 * the address is probably wrong, so this gives up within seconds. The caller ends the exchange. */
MUST_CHECK int s3_ask(struct s3_client *client, struct s3_exchange *exchange,
                      struct bucket_link link);
void s3_exchange_end(struct s3_exchange *exchange);
/* The same for a request whose response says only that it succeeded. */
MUST_CHECK int s3_tell(struct s3_client *client, struct bucket_link link, struct slice body);
/* Record an unusable response in `why`. Returns ERR_IO. */
int s3_fail(struct s3_client *client, const struct s3_request *request);

/* Find out whether a list has another page. */
MUST_CHECK int s3_page_more(struct s3_client *client, const struct s3_request *page, bool *more);
typedef void s3_list_cb(void *arg, const char *key, uint64_t bytes);
/* Call each for the objects whose keys start with prefix. The bucket's path must be its root.
 * Success means that the list was complete. */
MUST_CHECK int s3_list(struct s3_client *client, struct slice prefix, s3_list_cb *each, void *arg);
/* The same for the folders directly below prefix. Their keys end in a slash. */
MUST_CHECK int s3_list_folders(struct s3_client *client, struct slice prefix, s3_list_cb *each,
                               void *arg);

#endif /* ADMIN_DATA_S3_CLIENT_H_ */
