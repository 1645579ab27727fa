/* chatd/timers/job.h -- the background job that fires timers when they are due.
 *
 * The shards of the timer index (chatd/db/timers.h) are divided among the front-ends. Each
 * front-end subscribes to its shards and keeps a copy in memory, so it sends no requests until a
 * timer is due.
 * Thread: the worker's. Tests: timers_test.
 * Bounds: about 130 bytes for each user who has timers. At most 64 users are processed at a
 * time. */
#ifndef CHATD_TIMERS_JOB_H_
#define CHATD_TIMERS_JOB_H_

#include "chatd/worker.h"

extern const struct job TIMERS_JOB;

#endif /* CHATD_TIMERS_JOB_H_ */
