/* chatd/files/job.h -- the background job for files. It removes files that no message attaches,
 * moves files into the S3 bucket if `files = s3` is set, and deletes the objects of removed files
 * from the bucket.
 *
 * Every front-end runs the job once a minute. Tests: files_test, s3_test. */
#ifndef CHATD_FILES_JOB_H_
#define CHATD_FILES_JOB_H_

#include "chatd/worker.h"

extern const struct job FILES_JOB;

#endif /* CHATD_FILES_JOB_H_ */
