/* raft/client/regions.h -- orders the replicas of each partition by the zones that the cluster map
 * prefers for leaders.
 *
 * Nodes know only the order: the first healthy replica of a row leads (raft/node/balance.h). So the
 * replicas in the first preferred zone come first, then those in the second, and so on. Replicas in
 * other zones follow, and leaving ones come last.
 *
 * Thread: any; no state. Tests: regions_test. */
#ifndef RAFT_CLIENT_REGIONS_H_
#define RAFT_CLIENT_REGIONS_H_

#include "raft/client/spread.h"
#include "raft/wire/identity.h"

enum { REGIONS_ROUND_TRIP_MS_MAX = 500 }; /* Election timeouts stop growing here. */

/* The zone's position among the map's preferred zones, or their number if it is not one of them.
 * All arguments in this file are borrowed until return. */
unsigned regions_rank(const struct identity *map, const char *zone);

/* Reorder the rows of `to`, a plan that was made from `from`. Leaders are spread by load over the
 * nodes that qualify, and none changes for a small gain. Returns whether `to` differs from `from`.
 */
bool regions_order(const struct identity *map, const struct spread *spread,
                   const struct placement *from, struct placement *to);

#endif /* RAFT_CLIENT_REGIONS_H_ */
