/* jepsen/sim/grid_backup.h -- an operator backs the cluster up while things go wrong, and restores
 * it into a new one.
 *
 * What `parley backup` and `parley restore` ask of nodes, with the files in memory.
 *
 * Owns: the backup. Borrows: grid. Thread: one. Errors: what fails is asked for again. */
#ifndef JEPSEN_SIM_GRID_BACKUP_H_
#define JEPSEN_SIM_GRID_BACKUP_H_

#include "jepsen/sim/grid.h"

struct grid_backup; /* Opaque. Made by grid_backup_create, freed by grid_backup_free. */

struct grid_backup *grid_backup_create(struct grid *grid);
/* Go on with what changed, one partition after the other: call it again and again. True when a
 * round over all has just ended; the next call begins another one. */
bool grid_backup_step(struct grid_backup *backup);
/* Between two rounds: all machines get empty disks, and the first members_count become a new
 * cluster with what the backup has. dice: whether and when the first one's power fails meanwhile,
 * after which all is done again. The world runs until that cluster is formed, not settled. False: a
 * node did not take it. */
MUST_CHECK bool grid_backup_restore(struct grid_backup *backup, unsigned members_count,
                                    uint64_t dice);
void grid_backup_free(struct grid_backup *backup); /* No request is open. */

#endif /* JEPSEN_SIM_GRID_BACKUP_H_ */
