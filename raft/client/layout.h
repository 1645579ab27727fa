/* raft/client/layout.h -- applies the placement planner (spread.h, node_groups.h) to a cluster map.
 *
 * This file decides how many replicas a partition gets, and whether the cluster uses node groups.
 * Groups are used with more than REPLICAS_MAX nodes, not counting nodes that are being removed.
 *
 * Nodes are on the same machine if their peer addresses have the same host. Nodes on 127.0.0.1, ::1
 * or localhost are assumed to form a test cluster, and count as separate machines.
 *
 * Thread: any. Errors: `why` receives a message for the operator. Tests: layout_test. */
#ifndef RAFT_CLIENT_LAYOUT_H_
#define RAFT_CLIENT_LAYOUT_H_

#include "raft/client/spread.h"
#include "raft/client/status_poll.h"

/* Whether two hosts are known to be the same machine. */
bool layout_same_machine(const char *a, const char *b);

/* Build the planner's input from a cluster map. `zones` has an entry for each node, in the map's
 * order. Any entry, or the whole array, may be NULL. The partitions' sizes and loads are left at
 * 0. */
void layout_read(const struct identity *map, const char *const zones[], struct spread *out);

/* Plan the node groups and the replica placement, and store them in `spread` and `to` respectively.
 * `spread` must come from layout_read for the same `map`. New replicas get `generation`. *differs
 * is set to whether the plan changes anything. Returns ERR_INVAL if no plan is possible with these
 * nodes, and ERR_TOO_BIG if an earlier change must finish first. */
MUST_CHECK int layout_plan(const struct identity *map, struct spread *spread, uint32_t generation,
                           struct placement *to, bool *differs, char why[STATUS_POLL_WHY_BYTES]);

/* Write the node groups and the placement from layout_plan into the map. */
void layout_write(struct identity *map, const struct spread *spread, const struct placement *rows);

/* Add the node groups and the replica placement to a new cluster's map. The map is left unchanged
 * if every node holds every partition and no zone is preferred for leaders. Returns
 * ERR_INVAL if no plan is possible. */
MUST_CHECK int layout_new_cluster(struct identity *map, const char *const zones[],
                                  char why[STATUS_POLL_WHY_BYTES]);

/* Check whether moving node `number` to `host` would put two replicas of a partition on one
 * machine. Returns the number of the conflicting node, or 0. */
uint8_t layout_clash(const struct identity *map, uint8_t number, const char *host);

#endif /* RAFT_CLIENT_LAYOUT_H_ */
