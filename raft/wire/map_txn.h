/* raft/wire/map_txn.h -- the transaction that changes the cluster map.
 *
 * The map is attribute `map` of the stream sys/cluster, with its version beside it as attribute
 * `version`. The transaction is rejected unless the map is of the version before. What forming left
 * has neither attribute yet.
 *
 * Thread: any. */
#ifndef RAFT_WIRE_MAP_TXN_H_
#define RAFT_WIRE_MAP_TXN_H_

#include "log/stream/entry.h"

struct map_txn {
    struct txn txn; /* Points into the fields below, which are private. */
    struct txn_check check;
    struct txn_set sets[2];
    char old[24], new[24];
};

/* map: the JSON of that version, from 2; borrowed as long as out is used. */
void map_txn_init(struct map_txn *out, struct slice map, uint64_t version);

#endif /* RAFT_WIRE_MAP_TXN_H_ */
