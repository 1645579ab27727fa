/* raft/client/regions.h -- sorts each partition's replicas according to the cluster map's preferred
 * leader zones.
 *
 * Nodes choose leaders only by this order: a partition's first healthy replica leads
 * (raft/node/balance.h). So the replicas in the first preferred zone come first, then those in the
 * second, and so on. Replicas in other zones follow, and replicas that are being removed come last.
 *
 * Borrows: all arguments until return. Thread: any; no state. Tests: regions_test. */
#ifndef RAFT_CLIENT_REGIONS_H_
#define RAFT_CLIENT_REGIONS_H_

#include "raft/client/spread.h"
#include "raft/wire/identity.h"

/* The largest round-trip time setting. A larger value would not raise election timeouts further. */
enum { REGIONS_ROUND_TRIP_MS_MAX = 500 };

/* Return the index of `zone` in map->lead_zones, or map->lead_zones_count if it is not listed. */
unsigned regions_rank(const struct identity *map, const char *zone);

/* Reorder each partition's replicas in the planned placement `to`. `from` is the current placement.
 * Leaders are balanced by load over the nodes in the best available zone, but no leader moves for
 * only a small gain. Returns whether `to` differs from `from`. */
bool regions_order(const struct identity *map, const struct spread *spread,
                   const struct placement *from, struct placement *to);

#endif /* RAFT_CLIENT_REGIONS_H_ */
