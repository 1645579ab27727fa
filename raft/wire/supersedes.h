/* raft/wire/supersedes.h -- the list of clusters that a cluster has superseded.
 *
 * `parley cluster recover` adds the cluster that it recovers. Recoveries and restores both inherit
 * their source's list. Nodes of a listed cluster stop (raft/node/node_fence.c), and clients refuse
 * them (raft/client/choice.h).
 *
 * Thread: any. Format: the map's field "supersedes". It never changes, so
 * it travels among the map's other fields (identity.others). WIRE_SUPERSEDES has a u64 per id. */
#ifndef RAFT_WIRE_SUPERSEDES_H_
#define RAFT_WIRE_SUPERSEDES_H_

#include "raft/wire/identity.h"

enum { SUPERSEDES_MAX = 16 }; /* These take 320 of the map's IDENTITY_OTHERS_BYTES. */

struct supersedes {
    uint64_t clusters[SUPERSEDES_MAX]; /* Oldest first. */
    unsigned count;
};

bool supersedes_has(const struct supersedes *list, uint64_t cluster); /* False for 0. */
/* Add a cluster, unless it is 0 or already listed. A full list drops its oldest entry. */
void supersedes_add(struct supersedes *list, uint64_t cluster);

struct supersedes supersedes_of(const struct identity *map); /* Skips invalid entries. */
/* Store the list in a new map, which must have no other unknown fields. */
void supersedes_store(const struct supersedes *list, struct identity *map);

/* Encode the body of WIRE_SUPERSEDES, or add its clusters to `list`. Errors: ERR_CORRUPT. */
void supersedes_encode(const struct supersedes *list, struct buf *out);
MUST_CHECK int supersedes_decode(struct slice body, struct supersedes *list);

#endif /* RAFT_WIRE_SUPERSEDES_H_ */
