/* raft/client/status_poll.h -- interprets one status poll of all nodes (raft/node/status.h).
 *
 * Borrows: the responses. Thread: any; no I/O. */
#ifndef RAFT_CLIENT_STATUS_POLL_H_
#define RAFT_CLIENT_STATUS_POLL_H_

#include <jansson.h>

#include "raft/wire/identity.h"

enum {
    STATUS_POLL_MAX =
        2 * NODES_MAX, /* The most nodes in one poll: all members plus all new nodes. */
    STATUS_POLL_WHY_BYTES = 256,
};

struct status_poll {
    const json_t
        *response[STATUS_POLL_MAX]; /* Each node's status, or NULL if it did not respond. */
    int errs[STATUS_POLL_MAX];      /* The error for each node that did not respond. */
    unsigned count;
    struct identity map; /* The newest map in any response. */
    /* The remaining fields are private. status_poll_read_map fills them in, for status_poll_member
     * and status_poll_leader. */
    struct status_poll_member {
        const json_t *response;
        uint64_t raft_id;
    } members[IDENTITY_NODE_MAX + 1];
    const json_t *leaders[PARTITIONS_MAX];
};

/* Set polled->map from the responses of this cluster's members. Returns ERR_NOT_FORMED if none
 * responded, or ERR_VERSION (and sets `why`) if the map's level is unsupported. */
MUST_CHECK int status_poll_read_map(struct status_poll *polled, uint64_t cluster,
                                    char why[STATUS_POLL_WHY_BYTES]);

/* Read a field of a status object: a JSON number for status_poll_number, or a string of 16 hex
 * digits for status_poll_hex. Both return 0 if the field is missing. */
uint64_t status_poll_number(const json_t *response, const char *key);
uint64_t status_poll_hex(const json_t *response, const char *key);

/* Return the node's status, or NULL if no response matched its cluster and current incarnation. */
const json_t *status_poll_member(const struct status_poll *polled,
                                 const struct identity_node *node);
/* Return the status of a node's replica of a partition, or NULL. */
const json_t *status_poll_replica(const json_t *response, unsigned part);
/* Return the status of the partition's leader replica, or NULL if no leader responded. */
const json_t *status_poll_leader(const struct status_poll *polled, unsigned part);
/* Return the Raft id of node `number` in a replica's "voters" or "learners" list, or 0 if
 * absent. */
uint64_t status_poll_listed(const json_t *replica, const char *list, uint8_t number);
/* Whether `node` is a voter in a committed configuration of partition `part`. Only the replica
 * listed in the cluster map counts. */
bool status_poll_votes(const struct status_poll *polled, const struct identity_node *node,
                       unsigned part);

/* Whether the node is unhealthy: it is down, has a stale map, cannot reach another active node, has
 * a full disk, or has a stopped replica. If so, `why` gets the reason. */
bool status_poll_unhealthy(const struct status_poll *polled, const struct identity_node *node,
                           char why[STATUS_POLL_WHY_BYTES]);

#endif /* RAFT_CLIENT_STATUS_POLL_H_ */
