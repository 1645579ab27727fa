/* jepsen/sim/work.h -- checks that a node's work does not grow with the size of its cluster.
 *
 * It runs a large cluster and one of three nodes, without faults. Both have about as many
 * partitions, front-ends and writes for each node, and every front-end writes to all partitions.
 * Loop steps are counted only in builds with mutants (log/base/cost.h).
 *
 * Thread: one. */
#ifndef JEPSEN_SIM_WORK_H_
#define JEPSEN_SIM_WORK_H_

#include "jepsen/sim/runner.h"

/* Prints both measurements, and returns the program's exit code. A partition count of 0 gives each
 * node group 48 partitions. */
int work_compare(uint64_t seed, struct plan_size size);

#endif /* JEPSEN_SIM_WORK_H_ */
