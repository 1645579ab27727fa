/* chatd/health/partitions.h -- the state of each partition, combined from the reports of its
 * replicas. Borrows: the facts. Thread: any; no state. Tests: grid_health_test, recover_test. */
#ifndef CHATD_HEALTH_PARTITIONS_H_
#define CHATD_HEALTH_PARTITIONS_H_

#include "chatd/health/facts.h"

struct part_view {
    bool known;
    const json_t *voters; /* As reported by the leader, or by any replica if there is no leader. */
    struct replicas row;  /* The nodes to which the cluster map assigns the partition. */
    unsigned leader, replicas, up, stopped;
    unsigned followed; /* The leader of this term according to the followers, or 0 if none. */
    bool stalled;      /* The leader has pending writes, but has not committed for a long time. */
    bool writable;     /* It has a leader that has a majority and is not stalled. */
    uint64_t term, commit, applied_min, applied_max;
    char words[64]; /* A description of the problem, or empty. */
};

/* Return the number of partitions, or 0 if no member of a cluster has responded. */
unsigned partitions_count(const struct health_facts *facts);
struct part_view partitions_view(const struct health_facts *facts, unsigned number);

/* Whether the cluster has ever been in use, meaning that some Raft log has more than one entry. An
 * interrupted `parley cluster init` leaves only one. */
bool partitions_were_used(const struct health_facts *facts);
/* Count the partitions of a used cluster that cannot elect a leader, because too few of their
 * voters respond. */
unsigned partitions_lost(const struct health_facts *facts);

/* Whether the node responds and has data. A node that was restored from an older copy counts as
 * having data, because there is more specific advice for that case. */
static inline bool health_has_data(const json_t *status)
{
    return json_object_get(status, "partitions") != NULL || health_number(status, "past") != 0;
}

#endif /* CHATD_HEALTH_PARTITIONS_H_ */
