/* jepsen/sim/liveness.h -- the gray-failure phase of a simulated run, which checks liveness
 * (guarantee G13 in admin/docs/architecture.md).
 *
 * The phase begins with a healthy cluster under load. Some or all disks become slow, or a CPU does.
 * If the run resizes the cluster, a membership change begins. Then a leader dies, and later
 * restarts while everything is still slow. Throughout, a probe writes to each partition, and the
 * phase checks that:
 * - each write is acknowledged in time, measured from its first attempt or from the crash;
 * - the membership change finishes even if all disks stay slow;
 * - the restarted node is not made the leader of a partition before it has applied the log.
 *
 * Borrows: `grid`, `faults` and `trace`. Thread: one. Units: virtual microseconds. */
#ifndef JEPSEN_SIM_LIVENESS_H_
#define JEPSEN_SIM_LIVENESS_H_

#include "jepsen/sim/faults.h"

struct liveness; /* Opaque. Made by liveness_begin, freed by liveness_free. */

/* Start the phase. The seed decides what is slow, and `resizes` adds a membership change. */
struct liveness *liveness_begin(struct grid *grid, struct faults *faults, struct trace *trace,
                                uint64_t seed, bool resizes);
/* Call this every few ms. Returns true once the phase is over and disks and CPUs are fast again. */
bool liveness_step(struct liveness *liveness);
/* Return a description of the violation, or NULL if there is none so far. */
const char *liveness_violation(const struct liveness *liveness);
/* Free the phase. Destroy the simulated cluster first. */
void liveness_free(struct liveness *liveness);

#endif /* JEPSEN_SIM_LIVENESS_H_ */
