/* chatd/files/quota.h -- how many bytes a user's files take, across all front-ends.
 *
 * A file counts toward its uploader's quota from its creation until its removal. The user's quota
 * stream holds the total and a key for each counted file, so a retry never counts a file twice.
 * Thread: the loop's. Tests: files_test. */
#ifndef CHATD_FILES_QUOTA_H_
#define CHATD_FILES_QUOTA_H_

#include "chatd/files/file.h"

MUST_CHECK int quota_used(struct task *task, struct slice user, uint64_t *bytes);
/* Add the file to its uploader's total, or subtract it. quota_take returns ERR_TOO_BIG if the total
 * would exceed `bytes_max`. */
MUST_CHECK int quota_take(struct task *task, const struct file *file, uint64_t bytes_max);
MUST_CHECK int quota_release(struct task *task, const struct file *file);

#endif /* CHATD_FILES_QUOTA_H_ */
