/* chatd/files/job.h -- what is done for files while nobody asks: those that no message
 * carries go, others move into the bucket where `files = s3` says so, and removed ones leave it. */
#ifndef CHATD_FILES_JOB_H_
#define CHATD_FILES_JOB_H_

#include "chatd/worker.h"

extern const struct job FILES_JOB;

#endif /* CHATD_FILES_JOB_H_ */
