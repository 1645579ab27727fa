/* raft/wire/placement.h -- the part of the cluster map that lists each partition's replicas.
 *
 * A replica has a generation: the version of the map that placed it, or 0 if it dates from the
 * cluster's creation. The replica's Raft id is the node's id with the generation in the high bits.
 * If a node gives up a partition and gets it back, the new replica has a new Raft id. The node
 * therefore never votes under the old id after deleting the old log.
 *
 * Moving a replica takes two changes of the map. The first adds the new replica and marks the old
 * one as leaving, and the partition's leader updates the Raft group (raft/part/part_members.c). The
 * second change then removes the old replica, whose node deletes the data (raft/node/node_place.c).
 * Until then, a leaving replica keeps its data, so the move can still be undone.
 *
 * Thread: any. Tests: identity_test, grid_place_test.
 * Format: each partition has a row of text such as "2 4.17 1 -3". Each item is NODE.GENERATION, or
 * just NODE if the generation is 0. A leading "-" marks a leaving replica. The first item is the
 * preferred leader, and is never leaving. */
#ifndef RAFT_WIRE_PLACEMENT_H_
#define RAFT_WIRE_PLACEMENT_H_

#include "log/base/base.h"
#include "log/base/limits.h"

enum {
    REPLICA_GENERATION_SHIFT = 40, /* The lower bits hold the node and incarnation. */
    /* A placeholder generation, used when this node has no replica of a partition. No Raft member
     * ever has this generation. */
    REPLICA_VACANT = (1 << 23) - 1,
    REPLICAS_TEXT_BYTES = REPLICAS_MOVING_MAX * sizeof("-255.8388606"),
    ZONE_BYTES = 33, /* Size of a zone (failure domain) name, including the NUL. */
};

struct placed {
    uint32_t generation;
    uint8_t node;
    bool leaving;
};

/* A partition's replicas, each on a different node. There are at most REPLICAS_MAX, not counting
 * those that are leaving. */
struct replicas {
    unsigned count;
    struct placed at[REPLICAS_MOVING_MAX];
};

struct placement {
    /* The cluster map lists the replicas explicitly. Otherwise every node has every partition. */
    bool listed;
    struct replicas parts[PARTITIONS_MAX];
};

/* Build a replica's Raft id. `node_id` identifies the replica's node on connections between nodes
 * (raft/wire/identity.h). */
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

/* Return a pointer to the node's replica in `row`, or NULL if the node has none. */
const struct placed *replicas_find(const struct replicas *row, uint8_t node);
/* Whether `node` has a replica that is not leaving. */
bool replicas_stay(const struct replicas *row, uint8_t node);
/* Whether any replica is leaving. */
bool replicas_any_leaving(const struct replicas *row);
/* Drop the replicas that are leaving. */
void replicas_drop_leaving(struct replicas *row);

/* Parse a row from untrusted text, which is borrowed. On failure, *out is unchanged. */
MUST_CHECK bool replicas_parse(const char *text, struct replicas *out);
/* Format the row as text. */
void replicas_text(const struct replicas *row, char out[REPLICAS_TEXT_BYTES]);

#endif /* RAFT_WIRE_PLACEMENT_H_ */
