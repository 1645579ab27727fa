/* admin/cluster/health.h -- decides from the nodes' status reports whether a cluster is healthy.
 *
 * In a healthy cluster, all nodes respond, except drained ones. Every partition has one leader,
 * which has a majority and is committing writes. No replica has stopped, no disk is nearly full,
 * and no node has rejected its key file. */
#ifndef ADMIN_CLUSTER_HEALTH_H_
#define ADMIN_CLUSTER_HEALTH_H_

#include "admin/cli/survey.h"

enum { STATUS_WHY_BYTES = 288, HEALTH_TEXT_BYTES = 256 };

/* Whether the cluster is unhealthy. If so, `why` describes the first problem. */
bool status_is_unhealthy(const struct survey *survey, char why[STATUS_WHY_BYTES]);

/* Write a node's problem to `out`, or "" if it has none. Returns `out`. */
const char *health_of_node(const struct said *said, char out[HEALTH_TEXT_BYTES]);
/* Whether `parley cluster move` would help this node. */
bool health_needs_move(const struct said *said);

/* The state of a partition, combined from the reports of its replicas. */
struct part_view {
    bool known;
    const json_t *voters; /* As reported by the leader, or by any replica if there is no leader. */
    struct replicas row;  /* The nodes to which the cluster map assigns the partition. */
    unsigned leader, replicas, up, stopped;
    unsigned followed; /* The leader of this term according to the followers, or 0 if none. */
    bool stalled;      /* The leader has pending writes, but has not committed for a long time. */
    uint64_t term, commit, applied_min, applied_max;
    char words[64]; /* A description of the problem, or empty. */
};
/* Fill in one element of `views` per partition, and return the number of partitions. The views
 * borrow from `survey`. */
unsigned health_of_partitions(const struct survey *survey, struct part_view views[PARTITIONS_MAX]);
json_t *health_json(const struct part_view *views, unsigned count);

#endif /* ADMIN_CLUSTER_HEALTH_H_ */
