/* jepsen/sim/retention.h -- checks that wrong clocks do not make records expire early.
 *
 * Two streams get one record each. The first stream keeps records for 30 days, which is longer than
 * any run. The second keeps them for a millisecond, to show that retention is working at all.
 *
 * Both functions advance the simulation, and must not be called while faults are active. */
#ifndef JEPSEN_SIM_RETENTION_H_
#define JEPSEN_SIM_RETENTION_H_

#include "jepsen/sim/grid.h"

/* Write the two records and their retention policies. Call this while the clocks are correct. */
void retention_begin(struct grid *grid);
/* Return an error message, or NULL. *active is set if the short-lived record has expired. */
const char *retention_check(struct grid *grid, bool *active);

#endif /* JEPSEN_SIM_RETENTION_H_ */
