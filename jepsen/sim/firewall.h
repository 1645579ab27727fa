/* jepsen/sim/firewall.h -- a phase of a run in which a firewall blocks one port of a leader. It
 * blocks either the peer port, the client port, or the client port for just one client. In runs
 * that resize the cluster, a membership change begins just before this phase.
 *
 * The history does not list the firewall as a fault, so the checks treat the cluster as healthy,
 * and require every log to accept writes within 5 s.
 *
 * Borrows: `grid` and `trace`. */
#ifndef JEPSEN_SIM_FIREWALL_H_
#define JEPSEN_SIM_FIREWALL_H_

#include "jepsen/sim/grid.h"
#include "jepsen/sim/trace.h"

/* How long the port stays blocked. This exceeds the time limit for a write, so the check fails if
 * the cluster just waits for the port to reopen. */
enum { FIREWALL_US = 8000000 };

/* Begins a membership change that leaves at least three nodes. The cluster must be healthy. */
void firewall_resize(struct grid *grid, struct trace *trace, uint64_t dice);
/* Block a port of a leader. Does nothing if the cluster cannot tolerate losing a node. */
void firewall_close(struct grid *grid, struct trace *trace, uint64_t dice);
void firewall_open(struct grid *grid);

#endif /* JEPSEN_SIM_FIREWALL_H_ */
