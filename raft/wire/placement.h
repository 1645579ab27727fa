/* raft/wire/placement.h -- which nodes have a replica of a partition: a part of the cluster map.
 *
 * A replica has a generation: the version of the map that placed it, or 0 if it is there since the
 * cluster was formed. Its raft id is its node's with the generation above it. So a node that gives
 * a partition up and gets it again has another id, and none votes under a name whose log it forgot.
 *
 * A replica moves in two changes of the map. The first lists the new one and marks the old one as
 * leaving; the partition's leader makes its group follow (raft/part/part_members.c). The second,
 * once the group has done so, drops the old one, whose node then deletes its data
 * (raft/node/node_place.c). Until then a leaving replica has all it had, and may be kept after all.
 *
 * Thread: any. Tests: identity_test, grid_place_test.
 * Format: a row is text, "2 4.17 1 -3": nodes, each with its generation unless that is 0, and with
 *         a minus if it is leaving. The first one stays, and leads while all are well. */
#ifndef RAFT_WIRE_PLACEMENT_H_
#define RAFT_WIRE_PLACEMENT_H_

#include "log/base/base.h"
#include "log/base/limits.h"

enum {
    REPLICA_GENERATION_SHIFT = 40, /* Above node and incarnation. */
    /* Of a partition that a node has no replica of: no group has a member with this generation. */
    REPLICA_VACANT = (1 << 23) - 1,
    REPLICAS_TEXT_BYTES = REPLICAS_MOVING_MAX * sizeof("-255.8388606"),
    ZONE_BYTES = 33, /* The name of nodes that may fail together, with its end mark. */
};

struct placed {
    uint32_t generation;
    uint8_t node;
    bool leaving;
};

/* A partition's replicas, each on a different node. At most REPLICAS_MAX of them are staying. */
struct replicas {
    unsigned count;
    struct placed at[REPLICAS_MOVING_MAX];
};

struct placement {
    bool listed; /* The map has the rows. Otherwise they follow from it: all nodes have all. */
    struct replicas parts[PARTITIONS_MAX];
};

/* node_id: the raft id of a node (raft/wire/identity.h), by which links know it. */
static inline uint64_t replica_id(uint64_t node_id, uint32_t generation)
{
    return (uint64_t)generation << REPLICA_GENERATION_SHIFT | node_id;
}
static inline uint64_t replica_node_id(uint64_t id)
{
    return id & (((uint64_t)1 << REPLICA_GENERATION_SHIFT) - 1);
}
static inline uint32_t replica_generation(uint64_t id)
{
    return (uint32_t)(id >> REPLICA_GENERATION_SHIFT);
}

/* The replica of that node; NULL: it has none. Borrowed from row. */
const struct placed *replicas_find(const struct replicas *row, uint8_t node);
/* Whether that node has one that is not leaving. */
bool replicas_stay(const struct replicas *row, uint8_t node);
/* Whether any is leaving. */
bool replicas_move(const struct replicas *row);
/* Drop those that are leaving. */
void replicas_settle(struct replicas *row);

/* Parse a row from anywhere. False: it is none, and *out is untouched. text: borrowed until return.
 */
MUST_CHECK bool replicas_parse(const char *text, struct replicas *out);
/* The row as text, into out. */
void replicas_text(const struct replicas *row, char out[REPLICAS_TEXT_BYTES]);

#endif /* RAFT_WIRE_PLACEMENT_H_ */
