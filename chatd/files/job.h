/* chatd/files/job.h -- the background job for files. It removes those that no message attaches,
 * moves the others into the bucket if `files = s3` is set, and deletes removed ones from it.
 *
 * Every front-end runs it once a minute. Tests: files_test, s3_test. */
#ifndef CHATD_FILES_JOB_H_
#define CHATD_FILES_JOB_H_

#include "chatd/worker.h"

extern const struct job FILES_JOB;

#endif /* CHATD_FILES_JOB_H_ */
