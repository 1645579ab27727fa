/* raft/s3/lifecycle.h -- reads from a bucket's configuration how long it keeps objects.
 *
 * Thread: any; no state. Tests: repository_test, strict_s3_test. */
#ifndef RAFT_S3_LIFECYCLE_H_
#define RAFT_S3_LIFECYCLE_H_

#include "log/base/codec.h"

/* Return the number of days after which the lifecycle configuration `xml` deletes all old versions
 * of the objects below `prefix`, or 0 if it has no such rule. */
int64_t lifecycle_expiry_days(struct slice xml, const char *prefix);
/* Describe an action in the lifecycle configuration `xml` that makes current objects below `prefix`
 * unreadable, or return NULL. */
const char *lifecycle_find_loss(struct slice xml, const char *prefix);
/* Return the most days for which the Object Lock configuration `xml` protects a new object. */
int64_t lifecycle_locked_days(struct slice xml);

#endif /* RAFT_S3_LIFECYCLE_H_ */
