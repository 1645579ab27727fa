/* jepsen/sim/region_loss.h -- the phase of a simulated run in which a whole region is lost.
 *
 * It begins with a healthy cluster in three regions (region.h). One region, usually the one with
 * the leaders, loses power or is cut off, and later comes back. The phase checks that:
 * - every partition accepts writes again within REGION_FAILOVER_US, and loses no write;
 * - the leaders move to the best remaining region, and later back, each within REGION_RETURN_US.
 *
 * Borrows: `grid`, `faults` and `trace`. Thread: one. */
#ifndef JEPSEN_SIM_REGION_LOSS_H_
#define JEPSEN_SIM_REGION_LOSS_H_

#include "jepsen/sim/faults.h"

struct region_loss; /* Opaque. Made by region_loss_begin, freed by region_loss_free. */

/* Set the preferred leader zones of a new cluster. */
void region_loss_prepare(struct grid *grid);
/* Give each pair of regions a round-trip time of 30, 80 or 150 ms, and make some packets late. Call
 * this after the clients' machines have been created. */
void region_loss_separate(struct grid *grid, struct trace *trace, uint64_t seed);

struct region_loss *region_loss_begin(struct grid *grid, struct faults *faults, struct trace *trace,
                                      uint64_t seed);
/* Call this every few ms. Returns true once the phase is over. */
bool region_loss_step(struct region_loss *loss);
/* Return a description of the violation, or NULL if there is none so far. */
const char *region_loss_violation(const struct region_loss *loss);
void region_loss_free(struct region_loss *loss); /* Destroy the simulated cluster first. */

#endif /* JEPSEN_SIM_REGION_LOSS_H_ */
