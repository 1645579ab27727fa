/* chatd/health/job.h -- the background job that checks the health conditions once a minute.
 *
 * Every front-end runs this job, to update its metrics and to publish the expiry dates of its
 * certificates. Only one front-end announces changes (announce.h). Tests: health_test. */
#ifndef CHATD_HEALTH_JOB_H_
#define CHATD_HEALTH_JOB_H_

#include "chatd/worker.h"

extern const struct job HEALTH_JOB;

/* Append the metrics of the namespaces, as of the worker's last check. Any thread may call this. */
void health_job_metrics(struct worker *worker, struct buf *text);

#endif /* CHATD_HEALTH_JOB_H_ */
