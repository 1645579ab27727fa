/* chatd/files/job.h -- the background job for files. It removes files that no message attaches,
 * moves files into the S3 bucket if `files = s3` is set, and deletes the objects of removed files
 * from the bucket.
 *
 * Every front-end runs the job once a minute. Tests: files_test, s3_test. */
#ifndef CHATD_FILES_JOB_H_
#define CHATD_FILES_JOB_H_

#include "chatd/worker.h"

/* The job's two sweeps; see chatd/sweeps.h. */
uint64_t files_collect_due(struct task *task, struct worker *worker);
uint64_t files_empty_trash(struct task *task, struct worker *worker);

#endif /* CHATD_FILES_JOB_H_ */
