/* jepsen/sim/repair.h -- a simulation phase in which one node finds a damaged run (SSTable) in each
 * of its partitions, and repairs it from a peer.
 *
 * The `damage` fault ends by replacing the disk. This phase keeps the repaired files instead, so
 * that the final reads and the search for erased payloads check them too.
 *
 * Borrows: `grid` and `trace`. */
#ifndef JEPSEN_SIM_REPAIR_H_
#define JEPSEN_SIM_REPAIR_H_

#include "jepsen/sim/grid.h"
#include "jepsen/sim/trace.h"

/* All fields are private. */
struct repair {
    struct grid *grid;
    unsigned node;
    /* The file number of each partition's damaged run, or 0 if it has none. */
    uint64_t runs[PARTITIONS_MAX];
};

/* Start a checkpoint on every replica that is ready for one, so that there are runs to damage. */
void repair_checkpoint(struct grid *grid);
/* Flip a bit in one run of each partition on a random node. Does nothing if the cluster cannot
 * tolerate a node failure. The cluster must be healthy. */
void repair_begin(struct repair *repair, struct grid *grid, struct trace *trace, uint64_t dice);
/* Call this repeatedly while the simulation runs. Returns true once all runs are repaired. */
bool repair_step(struct repair *repair);

#endif /* JEPSEN_SIM_REPAIR_H_ */
