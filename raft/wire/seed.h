/* raft/wire/seed.h -- the steps in which a node of no cluster gets the data of a backup.
 *
 * For each partition PART, then for each of its files LINK, BYTES as often as needed and TAKE; then
 * END. Each step begins once the one before has ended, which WAIT tells. Afterwards the node is
 * formed as any other (`parley cluster init` does the same).
 *
 * To multiply the partitions, an old partition is sent as the lowest of the new ones that this node
 * gets from it. After END, REPARTITION steps create the others from it. The last step removes
 * their streams from it.
 *
 * Owns: nothing; decoded slices borrow. Thread: any. Errors: ERR_CORRUPT.
 * Format: u8 step, u64 cluster, u16 part, u64 from, slice bytes: the text of a WIRE_SEED. */
#ifndef RAFT_WIRE_SEED_H_
#define RAFT_WIRE_SEED_H_

#include "log/base/codec.h"

enum seed_step {
    /* Begin with partition `part` of `cluster`; what there is of it goes. `from` is the
     * cluster's level, which only nodes of 0.5 use. */
    SEED_PART = 1,
    SEED_LINK,  /* Rows written after entry `from` come; bytes: facts_encode of their state. */
    SEED_BYTES, /* More of them. ERR_BUSY: not taken, the disk has enough for now. */
    SEED_TAKE,  /* That were all of these rows. */
    SEED_END,   /* That was all of this partition. With `from` 1 it may be empty. */
    SEED_WAIT,  /* How the last step ended; ERR_BUSY: it has not yet. */
    /* The new cluster has `from` partitions. bytes: a u16 for each partition
     * that gets its streams from this one, at most REPARTITION_TARGETS_MAX. */
    SEED_REPARTITION,
    /* As SEED_BYTES, with their offset in `from`, so that several may be in flight. ERR_BUSY also
     * if earlier bytes were not taken. */
    SEED_BYTES_AT,
    SEED_STEPS
};

enum { SEED_BYTES_MAX = 256 * 1024 }; /* In one step. */

struct seed {
    enum seed_step step;
    uint64_t cluster;
    part_t part;
    index_t from;
    struct slice bytes;
};
/* Appended, and read again. bytes: borrowed. */
void seed_encode(const struct seed *m, struct buf *out);
MUST_CHECK int seed_decode(struct slice text, struct seed *m);

#endif /* RAFT_WIRE_SEED_H_ */
