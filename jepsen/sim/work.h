/* jepsen/sim/work.h -- checks that a node's work does not grow with the size of its cluster.
 *
 * It compares a large cluster with a three-node cluster, without faults. Both have about the same
 * number of partitions, front-ends and writes per node, and every front-end writes to all
 * partitions. Loop steps are counted only in builds for mutation testing (see log/base/cost.h).
 *
 * Thread: one. */
#ifndef JEPSEN_SIM_WORK_H_
#define JEPSEN_SIM_WORK_H_

#include "jepsen/sim/runner.h"

/* Prints both measurements, and returns the program's exit code. A partition count of 0 gives each
 * node group 48 partitions. */
int work_compare(uint64_t seed, struct plan_size size);

#endif /* JEPSEN_SIM_WORK_H_ */
