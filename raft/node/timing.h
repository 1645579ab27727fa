/* raft/node/timing.h -- measures how fast this node and its peers are. The results determine the
 * partitions' timeouts, and the flags that keep leadership away from a slow node.
 *
 * Network and disks are measured separately, because they delay different things:
 * - Heartbeats wait for the network and the event loops, but never for a disk. So the election
 *   timeout depends only on the round-trip time, and a dead leader is noticed as quickly on slow
 *   disks as on fast ones.
 * - Votes, a leader's first entry, transfers and promotions wait for syncs. The gate extends
 *   those timers by the measured sync times (struct gate_timing).
 *
 * The cluster map may give a lower bound for the round trip. That bound also applies just after a
 * start or a reconnect, when nothing has been measured yet.
 *
 * Ticks use most of a quiet node's CPU time, so a node ticks half as often while it is "calm". A
 * node is calm if it and its peers respond promptly, the write rate is low, no partition has
 * background work, and no election timeout can expire before the next tick. The last condition
 * ensures that failover is not delayed.
 *
 * Peers are pinged, and their replies include their sync times.
 *
 * Thread: the event loop's.
 * Format: a ping is the sender's clock in ms (u64). A pong echoes that value, followed by the sync
 * time in ms (u32). */
#ifndef RAFT_NODE_TIMING_H_
#define RAFT_NODE_TIMING_H_

#include "log/base/limits.h"
#include "raft/part/part.h"

struct node;

enum {
    /* The election timeout in round trips. It is long enough that a retransmitted packet does not
     * trigger an election. */
    TIMING_ROUND_TRIPS = 6,
    TIMING_ELECTION_MS_MAX = 3000,
    TIMING_SAMPLES = 5, /* A median of this many samples filters out a single pause. */
    /* Cap on measured sync times. It covers syncs of 2 s, with a margin. */
    TIMING_SYNC_MS_MAX = 2500,
    /* The window for tracking the slowest sync. The current and the previous window both count. */
    TIMING_WINDOW_MS = 5000,
};

struct timing_samples {
    uint32_t ms[TIMING_SAMPLES];
    unsigned next;
};

struct timing_peer {
    uint64_t id;      /* The peer's Raft id; 0 while there is no link. */
    uint64_t ping_ms; /* When the peer was last pinged. */
    bool answered;
    uint32_t sync_ms; /* The sync time that the peer last reported. */
    struct timing_samples round_trips;
};

/* All fields are private. */
struct timing {
    struct timing_peer peers[NODES_MAX]; /* Indexed like node->local.partners. */
    struct timing_samples lags;          /* How late the ticks were. */
    uint64_t tick_ms;                    /* When the last tick ran. */
    uint64_t wal_bytes;                  /* Total WAL bytes written as of the last tick. */
    bool busy;                           /* At least CALM_BYTES were written in the last tick. */
    bool calm;                           /* The next tick comes after NODE_CALM_TICK_MS. */
    uint64_t batches_count, stall_us;    /* The WAL's statistics at the last tick. */
    uint64_t window_ms;                  /* When the current TIMING_WINDOW_MS window began. */
    uint64_t peaks_us[2];                /* The slowest sync in the current and previous window. */
    uint32_t sync_ms;                    /* The slowest recent sync. */
    uint32_t measured_ms;                /* The measured round trip to the farthest peer. */
    /* The larger of measured_ms and the cluster map's minimum round trip. */
    uint32_t round_trip_ms;
    uint8_t flags;               /* LINK_STATE_STALLED, _SLOW and _BEHIND. */
    unsigned election_ms;        /* The current election timeout. */
    uint64_t logged_ms;          /* When a timeout change was last logged. */
    unsigned logged_election_ms; /* The election timeout that was last logged. */
};

/* Measure, and pass the results to the partitions and links. Call it before the partitions' tick,
 * and once as soon as the links exist. */
void timing_tick(struct node *node);
/* Decide whether the node is idle enough to tick at half the rate. Call this at the end of a
 * tick. */
bool timing_calm(struct node *node);
/* Call after each WAL sync. A burst of writes restores the normal tick rate at once, because only
 * ticks start the checkpoints that keep memory within its budget. */
void timing_written(struct node *node);
/* Call this when a partition has received many entries. It sets LINK_STATE_BEHIND immediately if
 * the partition is behind in applying its log. Peers then see the flag before we acknowledge the
 * new entries. */
void timing_entries_received(struct node *node, const struct part *part);
/* Handle a ping or pong from the node with Raft id `from`. `bytes` is borrowed for the call.
 * Returns ERR_CORRUPT if the message is malformed. */
MUST_CHECK int timing_ping_received(struct node *node, uint64_t from, struct slice bytes);
MUST_CHECK int timing_pong_received(struct node *node, uint64_t from, struct slice bytes);
uint8_t timing_flags(const struct timing *timing);
/* The measured round trip to the farthest peer. */
uint32_t timing_measured_ms(const struct timing *timing);

#endif /* RAFT_NODE_TIMING_H_ */
