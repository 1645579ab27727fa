/* raft/s3/credentials.h -- the access key for a bucket, which may be temporary.
 *
 * Credentials from a file follow that file, so that another program can rotate them. If it becomes
 * unreadable or invalid, as it may be while it is written, the last good ones stay in use.
 * Thread: any. credentials_get reads the file if it has changed. Tests: s3_test.
 * Format: KEY-ID:SECRET, optionally with a session token on a second line. Or NAME=VALUE lines, as
 *         in an AWS credentials file or a file of environment variables. */
#ifndef RAFT_S3_CREDENTIALS_H_
#define RAFT_S3_CREDENTIALS_H_

#include "log/base/codec.h"

#define CREDENTIALS_EXPECTED                                                                    \
    "a readable file with KEY-ID:SECRET and an optional session token on a second line, or an " \
    "AWS credentials file"

/* All three are owned strings. token is empty for a permanent key. */
struct access_key {
    char *id, *secret, *token;
};
/* -1: text has no key. profile names the section to use in an AWS credentials file. */
MUST_CHECK int access_key_parse(struct slice text, const char *profile, struct access_key *out);
void access_key_free(struct access_key *key);

struct credentials; /* Opaque. */

/* NULL: the file is unreadable or has no key. The variable AWS_PROFILE selects its section. */
struct credentials *credentials_from_file(const char *path);
/* From AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or else from the file that
 * AWS_SHARED_CREDENTIALS_FILE names. NULL: neither has a key. */
struct credentials *credentials_from_environment(void);
void credentials_destroy(struct credentials *credentials); /* NULL is fine. */

/* A copy of the current key, for the caller to free. */
struct access_key credentials_get(struct credentials *credentials);

#endif /* RAFT_S3_CREDENTIALS_H_ */
