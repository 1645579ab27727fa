/* raft/cold/mover_impl.h -- the state that the files of the mover share; see mover.h.
 *
 * mover.c schedules rounds, mover_scan.c collects a round's records, mover_commit.c uploads and
 * commits them, and mover_peers.c asks other nodes whether they can read the object. A round always
 * has exactly one step outstanding, and every step's callback starts with round_interrupted. */
#ifndef RAFT_COLD_MOVER_IMPL_H_
#define RAFT_COLD_MOVER_IMPL_H_

#include "log/base/bytes.h"
#include "log/cold/object.h"
#include "log/env/job.h"
#include "raft/cold/mover.h"

enum pass_kind { PASS_ERASE, PASS_MOVE, PASS_KINDS };

/* A position in the walk over a partition's streams. */
struct cursor {
    uint8_t stream[STREAM_NAME_BYTES_MAX];
    size_t stream_len; /* 0 before the first stream. */
    seq_t next;        /* The record to continue with; 0 once the stream is finished. */
};

struct pass {
    bool active;
    bool failed;     /* The last round failed to write; see mover.error. */
    bool incomplete; /* The pass skipped some work, and will soon be repeated. */
    unsigned repeats_count;
    uint64_t not_before_ms;
    int64_t began_wall_ms;
    struct cursor cursor;
    index_t index; /* The applied index when the scan began; 0 until then. */
    /* The earliest rewrite due time among the skipped pieces, or 0. */
    int64_t skipped_due_ms;
};

struct partition {
    struct part *part;
    term_t term; /* The term in which this node leads, or 0. */
    struct pass passes[PASS_KINDS];
    uint64_t rules_version;
    struct buf rules_stream; /* The stream that holds the KEEP_HOT rules; empty if unknown. */
    struct buf rules;        /* The KEEP_HOT rules, as the rows of a STORE_ATTRIBUTES query. */
    uint64_t interval_ms;    /* The interval between move passes. */
    /* All pieces affected by an erase or trim up to this Raft index have been rewritten. */
    index_t erased_up_to;
    /* The earliest due time among the pieces that await rewriting, or 0. */
    int64_t due_ms;
};

/* ---- mover.c ---- */

struct round {
    struct partition *partition; /* NULL between rounds. */
    struct pass *pass;
    enum pass_kind kind;
    _Atomic bool canceled;
    uint64_t began_ms;
    struct cursor cursor; /* The pass continues from here if the round succeeds. */
    bool reached_end;
    bool read_failed; /* A bucket read failed, so the next round is delayed. */
    /* The earliest rewrite due time among the pieces in `object`, or 0. */
    int64_t due_ms;
    struct cold_object object;
    /* Each entry is an encoded transaction (slice), the bytes moved (varint) and cold_kind (u8). */
    struct buf txns;
};

/* End the round and return true if it was canceled, or if leadership or the rules changed. */
MUST_CHECK bool round_interrupted(struct mover *mover);
void round_succeed(struct mover *mover);
/* round_report sets the error shown in the status. round_fail ends the round for a later retry. */
void round_report(struct mover *mover, const char *format, ...) PRINTF_LIKE(2, 3);
void round_fail(struct mover *mover, uint64_t backoff_ms_max);
/* Record that the current pass skipped some work. `due_ms` is when the skipped piece became due for
 * rewriting, or 0. */
void round_skip(struct mover *mover, int64_t due_ms);
/* Continue with `step` after a pause, unless the round has been interrupted by then. */
void round_pause(struct mover *mover, uint64_t pause_ms, void (*step)(struct mover *mover));

enum {
    BACKOFF_MS_MAX = 15 * 1000,
    /* The maximum backoff when each failed attempt leaves an orphaned object. */
    BACKOFF_ORPHAN_MS_MAX = 5 * 60 * 1000,
};

static inline int64_t due_min(int64_t a_ms, int64_t b_ms)
{
    return a_ms == 0 || (b_ms != 0 && b_ms < a_ms) ? b_ms : a_ms;
}

/* ---- mover_scan.c ---- */

struct scan {
    struct store_find find;
    bool searched; /* This round has already searched the partition for KEEP_HOT rules. */
    struct store_changed page;
    struct reader streams; /* The streams in `page` that have not been processed yet. */
    struct store_query query;
    struct stream_head head; /* The head of the cursor's stream. */
    seq_t end;               /* The last record to move or rewrite. */
    int64_t cutoff_ms;       /* Records older than this are moved. */
    int64_t due_ms;          /* When the piece being rewritten became due. */
};

/* Start collecting records. The scan eventually calls commit_begin, unless the round fails or is
 * interrupted. */
void scan_begin(struct mover *mover);
void scan_close(struct scan *scan);

/* ---- mover_commit.c ---- */

/* Transactions per batch. Applying a batch occupies each replica's loop for a few milliseconds. */
enum { BATCH_TXNS_MAX = 32 };

struct proposal {
    struct part_txn txn;
    struct mover *mover;
    size_t offset;            /* The transaction's offset in round.txns. */
    uint64_t bytes, *counter; /* The bytes moved, and the counter to add them to. */
    int err;
};

struct commit {
    size_t verified_bytes;
    struct buf readback;
    int err;
    char why[COLD_WHY_BYTES];
    uint64_t uploaded_ms, asked_ms, batch_us;
    size_t offset; /* The next transaction in round.txns. */
    struct proposal batch[BATCH_TXNS_MAX];
    unsigned batch_count, open_count;
};

/* Upload and verify the round's object, commit its transactions, and then end the round. */
void commit_begin(struct mover *mover);

/* ---- mover_peers.c ---- */

struct peers {
    /* Whether each peer found this node's object, indexed by node number. */
    enum { PEER_SILENT, PEER_FOUND, PEER_NOT_FOUND, PEER_FAILED } answers[IDENTITY_NODE_MAX + 1];
    /* Pending lookup requests from peers, oldest first, and at most one per peer. */
    struct peer_question {
        uint8_t node;
        struct cold_name object;
    } questions[NODES_MAX];
    unsigned questions_count;
    struct job_list lookup;
    /* Nodes outside our node group take turns looking for the object. This index into the cluster
     * map's nodes selects the next one to ask. */
    unsigned distant_at;
};

void peers_ask(struct mover *mover); /* Ask peers that have not found the round's object yet. */
/* Return whether enough nodes found the round's object. If too few did, `why` receives the other
 * nodes' responses. */
bool peers_agree(const struct mover *mover, struct buf *why);
void peers_tick(struct mover *mover);

struct mover {
    struct mover_config config;
    struct partition **partitions; /* The array and its elements are owned. */
    unsigned partitions_count;
    unsigned turn; /* The round-robin position among the passes of all partitions. */
    _Atomic bool stopped;
    unsigned failures_count;
    uint64_t backoff_until_ms;
    bool bucket_failing;
    char error[2 * COLD_WHY_BYTES];
    uint64_t failing_since_ms;
    uint64_t moved_bytes, recalled_bytes;
    struct env_timer pause;
    void (*after_pause)(struct mover *mover);
    struct job_list job;
    struct round round;
    struct scan scan;
    struct commit commit;
    struct peers peers;
};

/* Call `work` on a worker, and then `done` on the loop unless the round has been interrupted. */
void round_work(struct mover *mover, void (*work)(struct mover *mover),
                void (*done)(struct mover *mover));

#endif /* RAFT_COLD_MOVER_IMPL_H_ */
