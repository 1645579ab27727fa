/* chatd/health/job.h -- the background job that checks the health conditions once a minute.
 *
 * Every front-end runs this job, to update its metrics, publish its status (front_end.h), and
 * announce changes (announce.h). Unlike other jobs, it also runs before the cluster is found.
 * Tests: health_test, outage_test. */
#ifndef CHATD_HEALTH_JOB_H_
#define CHATD_HEALTH_JOB_H_

#include "chatd/worker.h"

extern const struct job HEALTH_JOB;

/* Append the metrics of the namespaces, as of the worker's last check. Any thread may call this. */
void health_job_metrics(struct worker *worker, struct buf *text);

#endif /* CHATD_HEALTH_JOB_H_ */
