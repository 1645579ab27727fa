/* jepsen/sim/region_loss.h -- the phase of a simulated run in which a whole region is lost.
 *
 * It begins with a healthy cluster in three regions (region.h). The nodes of one region, mostly the
 * leaders', lose their power or are cut off, and later come back. The phase checks that:
 * - every partition accepts writes again within REGION_FAILOVER_US, and loses none;
 * - the leaders are in the best region that is left, and then return, within REGION_RETURN_US.
 *
 * Borrows: grid, faults and trace. Thread: one. */
#ifndef JEPSEN_SIM_REGION_LOSS_H_
#define JEPSEN_SIM_REGION_LOSS_H_

#include "jepsen/sim/faults.h"

struct region_loss; /* Opaque. Made by region_loss_begin, freed by region_loss_free. */

/* Give a new grid its preferred zones, if its level allows them. */
void region_loss_prepare(struct grid *grid);
/* Once the clients' machines exist: add late packets, and round trips of 30, 80 and 150 ms. */
void region_loss_separate(struct grid *grid, struct trace *trace, uint64_t seed);

struct region_loss *region_loss_begin(struct grid *grid, struct faults *faults, struct trace *trace,
                                      uint64_t seed);
bool region_loss_step(struct region_loss *loss); /* Call it every few ms. True: it is over. */
const char *region_loss_violation(const struct region_loss *loss); /* NULL: none so far. */
void region_loss_free(struct region_loss *loss);                   /* After the grid is gone. */

#endif /* JEPSEN_SIM_REGION_LOSS_H_ */
