/* admin/cluster/change.h -- the progress of nodes that are joining or leaving, as reported by the
 * partition leaders.
 *
 * Borrows: the survey. Thread: any. */
#ifndef ADMIN_CLUSTER_CHANGE_H_
#define ADMIN_CLUSTER_CHANGE_H_

#include "admin/cli/survey.h"

enum { CHANGE_TEXT_BYTES = 200 };

struct change {
    enum { CHANGE_NONE, CHANGE_JOINING, CHANGE_LEAVING } kind;
    unsigned node;
    /* The node is a voter in `voting_count` of `partitions_count` partitions. Partitions without a
     * leader are not counted. */
    unsigned voting_count, partitions_count;
};

/* Return whether a polled node is joining or leaving. This works even if the node did not respond.
 * A replacement for a lost node does not count as joining. */
struct change change_of(const struct said *said);
/* Describe the progress of a joining or leaving node in one line. Returns false for other nodes. */
bool change_describe(const struct said *said, char out[CHANGE_TEXT_BYTES]);
/* Return the progress of a joining or leaving node as JSON, or JSON null for other nodes. The
 * caller owns the result. */
json_t *change_json(const struct said *said);
/* Write one line that says how many partitions have replicas moving to other nodes. Returns false
 * if none are moving. */
bool change_moves(const struct survey *survey, char out[CHANGE_TEXT_BYTES]);

#endif /* ADMIN_CLUSTER_CHANGE_H_ */
