/* admin/cluster/slow.h -- what a node did between two of its answers (raft/node/status.h), and why
 * it was slow, if it was.
 *
 * Borrows: the answers. Thread: any. Tests: slow_test. */
#ifndef ADMIN_CLUSTER_SLOW_H_
#define ADMIN_CLUSTER_SLOW_H_

#include <jansson.h>

#include "log/base/base.h"

enum { SLOW_WHY_BYTES = 160 };

struct slow_node {
    bool known; /* It answered twice as a member, and was not restarted between. */
    uint64_t writes_per_s, reads_per_s, refused_per_s; /* Of the partitions that it leads. */
    /* The 99th percentiles, each rounded up by a factor of two at most; 0: nothing happened. */
    uint64_t queue_us, commit_us, sync_us;
    uint64_t stall_us;      /* How long the write under way takes by now. */
    uint64_t round_trip_us; /* As configured with `parley cluster regions`. */
    uint64_t elections_count;
    unsigned busiest;       /* The partition with most of its writes, */
    uint64_t busiest_per_s; /* and how many. */
    bool full, merges_late;
};

/* before, after: NULL when it did not answer. */
struct slow_node slow_measure(const json_t *before, const json_t *after);
/* Why nodes[place] makes people wait, in why; false: it does not. A slow disk is told at its own
 * node, and not again at the leaders that wait for it. */
bool slow_why(const struct slow_node nodes[], unsigned count, unsigned place,
              char why[SLOW_WHY_BYTES]);

#endif /* ADMIN_CLUSTER_SLOW_H_ */
