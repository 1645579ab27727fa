/* raft/s3/s3_store.h -- implements the cold history bucket (log/cold/bucket.h) on S3.
 *
 * Owns:   its settings and connections. Borrows: `env`, only for its wall clock.
 * Thread: any, and requests may run concurrently. Tests: s3_store_test. */
#ifndef RAFT_S3_S3_STORE_H_
#define RAFT_S3_S3_STORE_H_

#include "log/cold/bucket.h"
#include "raft/program/options.h"

/* The values of logd's options; empty if they are not set. */
struct s3_settings {
    char url[512], region[512], login[512];
    char proxy[512], proxy_login[512];
};

/* Create the client without contacting the bucket. *out is NULL if no bucket is configured. Returns
 * ERR_INVAL if an option is wrong, and names the option in `why`. */
MUST_CHECK int s3_store_open(struct env *env, const struct s3_settings *settings,
                             struct cold_bucket **out, char why[OPTIONS_WHY_BYTES]);
void s3_store_close(struct cold_bucket *bucket); /* No request may be running. Accepts NULL. */

#endif /* RAFT_S3_S3_STORE_H_ */
