/* admin/cluster/bootstrap.h -- make a cluster of nodes that belong to none yet: the one act that
 * bootstraps.
 *
 * Asks every node who it is; all must answer and none may belong to another cluster; then gives all
 * the same map, with a cluster id drawn here and the highest level that all know. What was
 * interrupted is gone on with, unless the cluster works already.
 * Thread: runs the link's loop until it is done. */
#ifndef ADMIN_CLUSTER_BOOTSTRAP_H_
#define ADMIN_CLUSTER_BOOTSTRAP_H_

#include "admin/cli/survey.h"
#include "raft/client/resize.h"
#include "raft/wire/supersedes.h"

/* Count the machines that the nodes of --nodes are on. */
unsigned form_machines_count(const struct cli *cli);
/* Check that --nodes names a number of nodes that can form a cluster. 0, or an exit code after its
 * message. */
MUST_CHECK int form_check_nodes(const struct cli *cli);

struct form_shape {
    unsigned partitions;
    unsigned replicas; /* Per partition. 0: one on every machine, or 3 with node groups. */
};

/* 0, or an exit code after its message. may_exist: succeed without a change if all nodes belong to
 * a cluster already. cluster gets its id as text. */
MUST_CHECK int form_cluster(struct cli *cli, struct cli_link *link, const struct form_shape *shape,
                            bool may_exist, char cluster[17]);

/* Make the first map of a new cluster from a survey of its nodes, all of which have answered. The
 * caller frees *out. 0, or an exit code after its message. */
MUST_CHECK int form_first_map(const struct cli_link *link, const struct survey *survey,
                              const struct form_shape *shape, json_t **out);
/* Tie each empty node's entry in a first map to the logd process that answered the survey. Any
 * later process refuses the map, because it may have joined, voted and lost its disk since. */
void form_bind(json_t *map, const struct survey *survey);

/* The data that a new cluster starts with. The callbacks return 0 or an exit code after its
 * message. */
struct form_data {
    unsigned level; /* The lowest that all nodes must support. */
    struct form_shape shape;
    struct resize_regions regions;
    struct supersedes supersedes;
    struct denylist revoked;
    /* Choose the replica of each partition p that receives its data, cli->nodes[places[p]]. The
     * others copy it from there. survey->map is the planned map. */
    int (*choose)(void *arg, const struct survey *survey, uint8_t *places);
    /* Send the partitions there, for the given cluster and level. NULL: only check the nodes. */
    int (*fill)(void *arg, uint64_t cluster, unsigned level, const uint8_t *places);
    void *arg;
};

/* Check that all nodes respond, and belong to no cluster. form_filled does this too. */
MUST_CHECK int form_check_empty(struct cli *cli, struct cli_link *link);
/* Like form_cluster, but with data, and none of the nodes may belong to a cluster. */
MUST_CHECK int form_filled(struct cli *cli, struct cli_link *link, const struct form_data *data);

/* Send a cluster map to the node at this place in the link's list. Returns 0 or an ERR_*, and the
 * node's explanation in *answer, which lives as long as the link. */
MUST_CHECK int form_send(struct cli_link *link, unsigned place, const json_t *map,
                         uint32_t deadline_ms, const char **answer);

/* Wait until every partition has a leader that is known. failed, unless NULL, is asked meanwhile:
 * an exit code ends the wait. 0, or an exit code after its message. */
MUST_CHECK int form_wait_leaders(struct cli_link *link, int (*failed)(const void *arg),
                                 const void *arg);

#endif /* ADMIN_CLUSTER_BOOTSTRAP_H_ */
