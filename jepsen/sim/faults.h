/* jepsen/sim/faults.h -- makes the faults of a plan happen to a simulated cluster, and ends them.
 *
 * Faults overlap: a link is cut while any fault cuts it, a node starts again when the fault that
 * stopped it ends; a process that ended by itself starts again at once, as under an init. Machines
 * of clients are those of the world that come after the nodes and the grid's own client.
 *
 * Owns: nothing of the cluster. Borrows: plan, grid, trace, history. Thread: one. */
#ifndef JEPSEN_SIM_FAULTS_H_
#define JEPSEN_SIM_FAULTS_H_

#include "jepsen/check/history.h"
#include "jepsen/sim/grid.h"
#include "jepsen/sim/plan.h"
#include "jepsen/sim/storage/keys.h"
#include "jepsen/sim/trace.h"

struct faults; /* Opaque. Made by faults_begin, freed by faults_free. */

/* Schedule all faults of the plan from now on, but for those that skip says (a bit for each).
 * keys is borrowed, and may be NULL unless the plan has FAULT_wrongkey. */
struct faults *faults_begin(struct grid *grid, const struct plan *plan, const uint8_t *skip,
                            struct trace *trace, struct history *history, struct sim_keys *keys);
/* No fault begins any more, and all are over; what is down starts soon. */
void faults_end(struct faults *faults);
/* Begin a fault that is not in the plan. It lasts until the next faults_end. */
void faults_inject(struct faults *faults, enum fault_kind kind, unsigned node, uint64_t dice);
/* Every member is up and has caught up, and every partition has a leader. */
bool faults_all_well(const struct faults *faults);
/* A process gave itself up. True when it had to: its disk failed to sync. */
bool faults_gave_up(const struct faults *faults, unsigned node);
/* Its disk is damaged or of the past, and it was not replaced yet: it may refuse to start or serve.
 */
bool faults_damaged(const struct faults *faults, unsigned node);
/* What should have gone on under a fault, and did not; NULL: nothing. */
const char *faults_wrong(const struct faults *faults);
/* No node is lost: those that lost their disks vote again, all know of those that moved, and none
 * is being added or removed. */
bool faults_mended(const struct faults *faults);
/* The run is to add a node group and remove one, and has not finished both yet. The next fault add,
 * remove or place begins what is missing. */
bool faults_owe_group_move(const struct faults *faults);
unsigned faults_count(const struct faults *faults); /* That began. */
void faults_free(struct faults *faults);            /* After the grid is gone. */

#endif /* JEPSEN_SIM_FAULTS_H_ */
