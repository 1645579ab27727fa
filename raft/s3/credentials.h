/* raft/s3/credentials.h -- a bucket's access key, either permanent or temporary.
 *
 * Credentials from a file are reloaded when the file changes, so that another program can rotate
 * them. If the file is unreadable or invalid, for example while it is being written, the last good
 * credentials stay in use.
 * Thread: any. credentials_get reads the file if it has changed. Tests: s3_test.
 * Format: KEY-ID:SECRET, optionally with a session token on a second line. Or NAME=VALUE lines, as
 *         in an AWS credentials file or a file of environment variables. */
#ifndef RAFT_S3_CREDENTIALS_H_
#define RAFT_S3_CREDENTIALS_H_

#include "log/base/codec.h"

#define CREDENTIALS_EXPECTED                                                                    \
    "a readable file with KEY-ID:SECRET and an optional session token on a second line, or an " \
    "AWS credentials file"

/* The struct owns its strings. `token` is empty for a permanent key. */
struct access_key {
    char *id, *secret, *token;
};
/* Parse a key, or return -1 if `text` has none. `profile` names the section to use in an AWS
 * credentials file. */
MUST_CHECK int access_key_parse(struct slice text, const char *profile, struct access_key *out);
void access_key_free(struct access_key *key);

struct credentials; /* Opaque. */

/* Load credentials from a file, using the section that the environment variable AWS_PROFILE names.
 * Returns NULL if the file is unreadable or has no key. */
struct credentials *credentials_from_file(const char *path);
/* Load credentials from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or else
 * from the file that AWS_SHARED_CREDENTIALS_FILE names. Returns NULL if neither has a key. */
struct credentials *credentials_from_environment(void);
void credentials_destroy(struct credentials *credentials); /* Accepts NULL. */

/* Return a copy of the current key. The caller frees it with access_key_free. */
struct access_key credentials_get(struct credentials *credentials);

#endif /* RAFT_S3_CREDENTIALS_H_ */
