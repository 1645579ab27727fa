/* raft/client/roll.h -- a roll call: what all nodes said of themselves at one moment
 * (raft/node/status.h), and what follows from it.
 *
 * Borrows: the answers. Thread: any; it asks nobody. */
#ifndef RAFT_CLIENT_ROLL_H_
#define RAFT_CLIENT_ROLL_H_

#include <jansson.h>

#include "raft/wire/identity.h"

enum {
    ROLL_MAX = 2 * NODES_MAX, /* The nodes of a map, and those that are to be added. */
    ROLL_WHY_BYTES = 256,
};

struct roll {
    const json_t *said[ROLL_MAX]; /* NULL: no answer. */
    int errs[ROLL_MAX];           /* Why there is none. */
    unsigned count;
    struct identity map; /* The newest that any of them has. */
    /* Private: what roll_member and roll_leader return, found once by roll_read_map. */
    struct roll_member {
        const json_t *said;
        uint64_t raft_id;
    } members[IDENTITY_NODE_MAX + 1];
    const json_t *leaders[PARTITIONS_MAX];
};

/* Set map, from the answers of this cluster's members. ERR_NOT_FORMED: there are none. ERR_VERSION,
 * with why: its level is not known here. */
MUST_CHECK int roll_read_map(struct roll *roll, uint64_t cluster, char why[ROLL_WHY_BYTES]);

/* A field that is a number, or 16 hex digits; 0: there is none. */
uint64_t roll_number(const json_t *said, const char *key);
uint64_t roll_hex(const json_t *said, const char *key);

/* What this incarnation of a node said; NULL: it did not answer as a member. */
const json_t *roll_member(const struct roll *roll, const struct identity_node *node);
/* What a node said of its replica of a partition; NULL: nothing. */
const json_t *roll_replica(const json_t *said, unsigned part);
/* The same of the partition's leader; NULL: none answered. */
const json_t *roll_leader(const struct roll *roll, unsigned part);
/* The raft id of node `number` among a replica's "voters" or "learners"; 0: it is not there. */
uint64_t roll_listed(const json_t *replica, const char *list, uint8_t number);
/* Whether the replica that the map has on this node votes, by a configuration that is committed. */
bool roll_votes(const struct roll *roll, const struct identity_node *node, unsigned part);

/* Whether the node is of no use now: down, behind with the map, not connected to another node that
 * stays, out of room, or with a replica that stopped. Then why says so. */
bool roll_unwell(const struct roll *roll, const struct identity_node *node,
                 char why[ROLL_WHY_BYTES]);

#endif /* RAFT_CLIENT_ROLL_H_ */
