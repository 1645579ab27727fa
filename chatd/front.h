/* chatd/front.h -- what makes a worker a front-end's: its operations and its jobs.
 *
 * For chatd itself, and for a program that counts what a front-end does (admin/bench/count.c). */
#ifndef CHATD_FRONT_H_
#define CHATD_FRONT_H_

#include "log/base/base.h"

struct front;    /* chatd/worker.h */
struct worker;   /* Likewise. */
struct lockstep; /* log/env/lockstep.h */

/* As worker_create. The first worker of a process has the jobs. */
MUST_CHECK int front_worker_create(const struct front *front, bool first, struct worker **out);

/* One worker, on a loop of lockstep, with chatd's arguments; it stays until the process ends.
 * ERR_INVAL: the arguments do not do. Others as worker_create. */
MUST_CHECK int front_in_lockstep(struct lockstep *lockstep, int argc, char **argv);

#endif /* CHATD_FRONT_H_ */
