/* admin/cluster/slow.h -- measure a node's activity between two status responses
 * (raft/node/status.h), and explain any slowness.
 *
 * Borrows: the responses. Thread: any. Tests: slow_test. */
#ifndef ADMIN_CLUSTER_SLOW_H_
#define ADMIN_CLUSTER_SLOW_H_

#include <jansson.h>

#include "log/base/base.h"

enum { SLOW_WHY_BYTES = 160 };

struct slow_node {
    bool known; /* The node responded twice as a member, with no restart in between. */
    /* Request rates for the partitions that the node leads. */
    uint64_t writes_per_s, reads_per_s, refused_per_s;
    /* The 99th percentiles, rounded up by at most a factor of two, or 0 without samples. */
    uint64_t queue_us, commit_us, sync_us;
    uint64_t stall_us;      /* How long the current disk write has taken so far. */
    uint64_t round_trip_us; /* As configured with `parley cluster regions`. */
    uint64_t elections_count;
    unsigned busiest;       /* The partition with the most writes. */
    uint64_t busiest_per_s; /* Writes per second in the `busiest` partition. */
    bool full, compaction_behind;
};

/* Compare two status responses of one node. Either is NULL if the node did not respond. */
struct slow_node slow_measure(const json_t *before, const json_t *after);
/* Whether nodes[place] is slow. If so, `why` gives the cause. A slow disk also delays the leaders
 * on other nodes, but is reported only for its own node. */
bool slow_why(const struct slow_node nodes[], unsigned count, unsigned place,
              char why[SLOW_WHY_BYTES]);

#endif /* ADMIN_CLUSTER_SLOW_H_ */
