/* chatd/s3/failures.h -- counts the failed requests of transport.h across all workers.
 * Thread: any. Tests: outage_test. */
#ifndef CHATD_S3_FAILURES_H_
#define CHATD_S3_FAILURES_H_

#include <stdint.h>

/* Return how many S3 requests have failed in this process. */
uint64_t s3_failures_total(void);

#endif /* CHATD_S3_FAILURES_H_ */
