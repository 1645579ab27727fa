/* chatd/front.h -- creates a worker with the front-end's operations and jobs.
 *
 * Used by chatd, and by the benchmark that counts a front-end's work (admin/bench/count.c). */
#ifndef CHATD_FRONT_H_
#define CHATD_FRONT_H_

#include "log/base/base.h"

struct front;    /* chatd/worker.h */
struct worker;   /* chatd/worker.h */
struct lockstep; /* log/env/lockstep.h */

/* Call worker_create with the front-end's operations. Set `first` for the first worker of a
 * process, which is the only one that runs the background jobs. */
MUST_CHECK int front_worker_create(const struct front *front, bool first, struct worker **out);

/* Start one worker on a lockstep loop (log/env/lockstep.h), configured by chatd's command-line
 * arguments. The worker lives until the process exits. Returns ERR_INVAL for invalid arguments, or
 * the result of worker_create. */
MUST_CHECK int front_in_lockstep(struct lockstep *lockstep, int argc, char **argv);

#endif /* CHATD_FRONT_H_ */
