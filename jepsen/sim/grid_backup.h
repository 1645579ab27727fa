/* jepsen/sim/grid_backup.h -- a simulated operator who backs up the cluster during faults, and
 * restores it into a new cluster.
 *
 * Sends the same requests as `parley backup` and `parley restore`, but keeps the files in memory.
 *
 * Owns: the backup. Borrows: grid. Thread: one. Errors: failed requests are retried. */
#ifndef JEPSEN_SIM_GRID_BACKUP_H_
#define JEPSEN_SIM_GRID_BACKUP_H_

#include "jepsen/sim/grid.h"

struct grid_backup; /* Opaque. Made by grid_backup_create, freed by grid_backup_free. */

struct grid_backup *grid_backup_create(struct grid *grid);
/* Advance the incremental backup, one partition at a time; call this repeatedly. Returns true when
 * a round over all partitions has just ended. The next call starts another. */
bool grid_backup_step(struct grid_backup *backup);
/* Wipe all disks, and restore the backup onto the first `members_count` machines. Call this only
 * between backup rounds. The random value `dice` decides whether and when the first machine loses
 * power. After a power loss, the restore starts over. This function runs the simulation until the
 * new cluster is bootstrapped, but does not wait for it to be healthy. Returns false if a node
 * rejected the backup. */
MUST_CHECK bool grid_backup_restore(struct grid_backup *backup, unsigned members_count,
                                    uint64_t dice);
void grid_backup_free(struct grid_backup *backup); /* No request may be pending. */

#endif /* JEPSEN_SIM_GRID_BACKUP_H_ */
