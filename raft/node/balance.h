/* raft/node/balance.h -- spreads leaderships over the nodes: a leader writes and answers for its
 * partition, so a node that leads all of them does the work of the whole cluster.
 *
 * A partition belongs with the first of its replicas in the cluster map. A node that leads
 * another's partition, for BALANCE_CALM_MS by now, hands it over when that node is heard, reports
 * no problem (LINK_STATE_*) and holds the whole log but the last few entries; one partition every
 * BALANCE_EVERY_MS. What is proposed stays: libraft lets the target catch up first, and clients
 * hear who leads.
 *
 * If the map prefers some zones for leaders, its rows are in order of preference
 * (raft/client/regions.h). A leader then hands over to the first healthy replica that precedes its
 * own, and replicas campaign in that order. A node with many replicas moves several at a time.
 *
 * Thread: the loop's; called once a tick. */
#ifndef RAFT_NODE_BALANCE_H_
#define RAFT_NODE_BALANCE_H_

#include "log/base/base.h"
#include "log/base/limits.h"

struct identity;
struct node;

enum {
    BALANCE_EVERY_MS = 500, /* Each moves some clients: not all at once. */
    BALANCE_CALM_MS = 3000, /* Ten election timeouts: it is no flapping link. */
    BALANCE_AGAIN_MS =
        15000,           /* Between two tries of one partition: a failed one pauses its writes. */
    BALANCE_LAG_MAX = 8, /* Entries: what it catches up with in a round trip. */
    BALANCE_STEPS = 32,  /* With preferred zones, all leaderships move within this many steps. */
};

struct balance {
    uint64_t next_ms;                  /* Private. */
    unsigned cursor;                   /* Private: the partition looked at next. */
    uint64_t again_ms[PARTITIONS_MAX]; /* Private: no try before. */
};

/* Called at every tick of node's; hands leaderships over when it is time. */
void balance_tick(struct node *node);
/* The `turn` of struct gate_timing for this node's replica of a partition. map: borrowed. */
unsigned balance_turn(const struct identity *map, unsigned part);

#endif /* RAFT_NODE_BALANCE_H_ */
