/* raft/client/spread.h -- plans replica placement, starting from the current placement.
 *
 * The goals, from most to least important, are:
 * 1. Each partition has the requested number of replicas, on usable nodes.
 * 2. A partition's replicas are on different machines.
 * 3. A partition's replicas are in as many zones as possible.
 * 4. All nodes have about the same amount of data and load.
 * 5. Little data is copied.
 *
 * Leaders are then balanced by load. Nothing moves for only a small gain, so planning again after a
 * completed plan changes nothing. In a cluster with node groups (node_groups.h), the planner
 * assigns whole partitions to groups instead of replicas to nodes.
 *
 * Thread: any; no I/O. Tests: spread_test. */
#ifndef RAFT_CLIENT_SPREAD_H_
#define RAFT_CLIENT_SPREAD_H_

#include "raft/wire/placement.h"

enum {
    /* A node is overloaded if its size or load exceeds this percentage of the mean. The planner
     * moves replicas off such a node, even if the overall balance barely improves. */
    SPREAD_PEAK_PERCENT = 130,
};

struct spread {
    unsigned replicas_count; /* Replicas per partition, from 1 to the number of usable nodes. */
    unsigned nodes_count, parts_count;
    struct spread_node {
        uint8_t number;
        bool usable;           /* The node may hold replicas. */
        char zone[ZONE_BYTES]; /* If empty, the node counts as a separate zone. */
        uint8_t machine;       /* A machine id, or 0 if the node has a machine to itself. */
        uint8_t group;         /* The node group, or 0 for none. */
    } nodes[NODES_MAX];
    struct spread_part {
        uint64_t bytes;
        uint64_t per_s; /* Transactions and reads per second. */
    } parts[PARTITIONS_MAX];
    /* The cluster uses node groups. Each group has `replicas_count` usable nodes, and nodes outside
     * any group get no replicas. */
    bool grouped;
};

/* Whether the nodes at these two indexes in spread->nodes are on one machine. */
bool spread_same_machine(const struct spread *spread, unsigned i, unsigned k);
/* Return the nodes that hold the replicas in `row`, as a bitmap indexed like spread->nodes.
 * Replicas that are being removed are included only if `leaving` is set. */
uint64_t spread_holders(const struct spread *spread, const struct replicas *row, bool leaving);

/* Compute the placement `to` from the current placement `from`, whose nodes must all be in
 * `spread`. New replicas get `generation`. Unwanted replicas stay in the placement, marked as
 * leaving, and a replica that was leaving may be kept after all. *differs is set to whether
 * anything changed. Returns ERR_TOO_BIG if a partition would have more than REPLICAS_MOVING_MAX
 * replicas. */
MUST_CHECK int spread_plan(const struct spread *spread, const struct placement *from,
                           uint32_t generation, struct placement *to, bool *differs);

/* Return the highest size or load of any node, as a percentage of the mean, ignoring leaving
 * replicas. Partitions that are small or idle count as equal, and spare nodes do not count. */
unsigned spread_peak(const struct spread *spread, const struct placement *placement);
/* Count the partitions that could lose their majority when a single zone fails. */
unsigned spread_exposed(const struct spread *spread, const struct placement *placement);

#endif /* RAFT_CLIENT_SPREAD_H_ */
