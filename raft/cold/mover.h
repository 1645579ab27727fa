/* raft/cold/mover.h -- moves old records to the bucket and back, for the partitions a node leads.
 *
 * Two passes run over each partition. The move pass follows the KEEP_HOT rules (raft/part/keep.h).
 * The erase pass rewrites pieces that still have an erased or trimmed payload, whatever the rules
 * say. Both start when the node becomes leader and when a rule changes, and then periodically.
 *
 * A pass works in rounds. A round fills one object, uploads it and reads it back. The round commits
 * the object's pieces only after enough other nodes have found the object in their own bucket. To
 * bound its memory, a node runs one round at a time, so the passes take turns.
 *
 * Failures: the mover has no durable state, and the state machine validates every transaction. A
 *           round that is interrupted leaves at most one object that nothing refers to.
 * Borrows:  everything in its config.
 * Thread:   the loop's. Tests: grid_cold_test. */
#ifndef RAFT_COLD_MOVER_H_
#define RAFT_COLD_MOVER_H_

#include "raft/cold/monitor.h"
#include "raft/part/part.h"
#include "raft/wire/identity.h"

struct mover;

struct mover_config {
    struct env *env;
    struct diag *diag;
    const struct identity *identity;
    const bool *is_partner; /* Whether each node, by number, shares a partition with this node. */
    struct cold_monitor *monitor;
    const bool *disk_scarce; /* While this is true, no records are moved back from the bucket. */
    size_t memory_bytes;     /* The node's memory budget. */
    /* Send a message to mover_receive on `node`. Delivery is not guaranteed. */
    void (*send)(void *arg, uint8_t node, struct slice message);
    void *arg;
};

struct mover *mover_create(const struct mover_config *config);
void mover_add_part(struct mover *mover, struct part *part); /* Borrows `part`. */
void mover_stop(struct mover *mover); /* Cancel requests to the bucket, and start no others. */
/* Call this before mover_destroy if the env has already been destroyed. */
void mover_abandon(struct mover *mover);
void mover_destroy(struct mover *mover); /* Close the partitions first. */
void mover_tick(struct mover *mover);
/* Handle a message from another node's mover. Returns ERR_CORRUPT if it is invalid. */
MUST_CHECK int mover_receive(struct mover *mover, uint8_t from, struct slice message);

struct mover_stats {
    /* Why a pass cannot continue, or NULL. Valid until the next event loop iteration. */
    const char *error;
    uint64_t failing_since_ms; /* When the failures began, on the env_now_ms clock. */
    uint64_t overdue_ms;       /* The age of the oldest erasure that a pass could not complete. */
    bool sweeping;             /* A round is under way, or can start at once. */
    uint64_t moved_bytes;      /* The size of the pieces that were committed, rewrites included. */
    uint64_t recalled_bytes;
};
void mover_stats(const struct mover *mover, struct mover_stats *out);

#endif /* RAFT_COLD_MOVER_H_ */
