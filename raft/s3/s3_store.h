/* raft/s3/s3_store.h -- the bucket of cold history (log/cold/bucket.h) in an S3-compatible store.
 *
 * Owns:   its settings and connections. Borrows: env, only for its wall clock.
 * Thread: requests may be made on any, several at a time. Tests: s3_store_test. */
#ifndef RAFT_S3_S3_STORE_H_
#define RAFT_S3_S3_STORE_H_

#include "log/cold/bucket.h"
#include "raft/program/options.h"

/* The values of logd's options; empty if they are not set. */
struct s3_settings {
    char url[512], region[512], login[512];
    char proxy[512], proxy_login[512];
};

/* This makes no request. *out is NULL if no bucket is configured. ERR_INVAL: why names the option
 * that is wrong. */
MUST_CHECK int s3_store_open(struct env *env, const struct s3_settings *settings,
                             struct cold_bucket **out, char why[OPTIONS_WHY_BYTES]);
void s3_store_close(struct cold_bucket *bucket); /* No request is running. NULL is fine. */

#endif /* RAFT_S3_S3_STORE_H_ */
