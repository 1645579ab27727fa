/* chatd/sweeps.h -- runs the periodic cleanup of files, streams, channels and old attributes.
 *
 * A sweep is a function that does some work in a task, and returns the pause in ms before its next
 * run. Every front-end runs every sweep. */
#ifndef CHATD_SWEEPS_H_
#define CHATD_SWEEPS_H_

#include "chatd/worker.h"

extern const struct job SWEEPS_JOB;

#endif /* CHATD_SWEEPS_H_ */
