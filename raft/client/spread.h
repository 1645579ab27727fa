/* raft/client/spread.h -- the plan of where replicas are to be, made from where they are.
 *
 * In this order: each partition has as many replicas as are wanted, on nodes that may have any;
 * they are in as many zones as can be; nodes have about the same bytes and the same load; little is
 * copied. Then leaderships are spread by load. Nothing moves for a small gain, so a plan that was
 * carried out is followed by an empty one.
 *
 * Keeping a partition's replicas on different machines comes before zones. In a cluster with node
 * groups (node_groups.h), whole partitions are spread over the groups instead.
 *
 * Thread: any; it asks nobody. Tests: spread_test. */
#ifndef RAFT_CLIENT_SPREAD_H_
#define RAFT_CLIENT_SPREAD_H_

#include "raft/wire/placement.h"

enum {
    SPREAD_PEAK_PERCENT = 130, /* Of the mean: a node with more is worth any move that helps. */
};

struct spread {
    unsigned replicas_count; /* Of each partition: 1 .. the nodes that are usable. */
    unsigned nodes_count, parts_count;
    struct spread_node {
        uint8_t number;
        bool usable;           /* It may have replicas. */
        char zone[ZONE_BYTES]; /* "": a zone of its own. */
        uint8_t machine;       /* Equal for the nodes of a machine; 0: a machine of its own. */
        uint8_t group;         /* 0: none. */
    } nodes[NODES_MAX];
    struct spread_part {
        uint64_t bytes;
        uint64_t per_s; /* Transactions and reads. */
    } parts[PARTITIONS_MAX];
    bool grouped; /* Every group has replicas_count usable nodes, and other nodes get nothing. */
};

/* Whether the nodes at these two places in spread->nodes are on one machine. */
bool spread_same_machine(const struct spread *spread, unsigned i, unsigned k);
/* The nodes of a row, with a bit for each place in spread->nodes. leaving: include those. */
uint64_t spread_holders(const struct spread *spread, const struct replicas *row, bool leaving);

/* New replicas get that generation. Those that are not wanted stay in their rows, as leaving; one
 * that was leaving may be kept. from: its nodes are all in spread. *differs: to differs from it.
 * ERR_TOO_BIG: a row would have more than REPLICAS_MOVING_MAX replicas. */
MUST_CHECK int spread_plan(const struct spread *spread, const struct placement *from,
                           uint32_t generation, struct placement *to, bool *differs);

/* The most that a node has of bytes or of load, in percent of the mean, without leaving replicas.
 * Partitions that are small or idle count as equal, and spare nodes do not count. */
unsigned spread_peak(const struct spread *spread, const struct placement *placement);
/* How many partitions have no majority when the worst zone for them fails. */
unsigned spread_exposed(const struct spread *spread, const struct placement *placement);

#endif /* RAFT_CLIENT_SPREAD_H_ */
