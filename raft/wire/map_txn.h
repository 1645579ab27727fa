/* raft/wire/map_txn.h -- the transaction that changes the cluster map.
 *
 * The stream sys/cluster stores the map in the attribute `map`, and the map's version in the
 * attribute `version`. The transaction is rejected unless the stored map has the preceding version.
 * A newly formed cluster has neither attribute yet.
 *
 * A map may be too long for one attribute. It then continues in `map.1`
 * to `map.7`. The map ends when a piece is missing or shorter than VALUE_BYTES_MAX.
 *
 * Thread: any. */
#ifndef RAFT_WIRE_MAP_TXN_H_
#define RAFT_WIRE_MAP_TXN_H_

#include "log/stream/entry.h"
#include "raft/wire/identity.h"

enum { MAP_PIECES_MAX = IDENTITY_MAP_BYTES_MAX / VALUE_BYTES_MAX };

struct map_txn {
    struct txn txn; /* Points into the fields below, which are private. */
    struct txn_check check;
    struct txn_set sets[MAP_PIECES_MAX + 1];
    char old[24], new[24];
};

/* Build the transaction that stores `map`, which is JSON, as `version` (at least 2). `map` is
 * borrowed while `out` is in use. */
void map_txn_init(struct map_txn *out, struct slice map, uint64_t version);
/* Append the encoded transaction that stores `next`, under its own version. Fails as txn_encode
 * does. */
MUST_CHECK int map_txn_encode(const struct identity *next, struct buf *out);

/* Return the attribute key for a piece of the map. `piece` must be below MAP_PIECES_MAX. */
struct slice map_piece_key(unsigned piece);
/* Reassemble the map and append it to `out`. `rows` holds `count` attributes of sys/cluster in key
 * order, from one query. Returns the version of the attribute `map`, or 0 if it is missing. */
uint64_t map_pieces_join(struct slice rows, uint32_t count, struct buf *out);

#endif /* RAFT_WIRE_MAP_TXN_H_ */
