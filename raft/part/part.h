/* raft/part/part.h -- one partition on this node: a raft group (raft/gate/gate.h) over a store.
 *
 * Transactions that arrive in one turn become one entry; entries that libraft commits queue, get
 * their rows fetched, are applied in order; replies, reads and tails follow our own applied index.
 *
 * Owns:   its gate, its store, its queues. Borrows: env, WAL, links; all outlive it.
 * Thread: the loop's. No callback runs from inside the call that asked for it.
 * Errors: ERR_NO_LEADER, ERR_NOT_LEADER: nothing was done. ERR_BUSY: nothing was done, try again
 *         after after_ms. ERR_NO_SPACE: nothing was done, without the disks that are full there is
 *         no majority. ERR_UNKNOWN: leadership was lost while the outcome was open. ERR_DIVERGED:
 *         this replica stopped serving.
 * Bounds: PART_QUEUE_BYTES_MAX of transactions not yet proposed, then ERR_BUSY. While more than
 *         unwritten_bytes wait for the node's disk, no entries are taken: as a leader ERR_BUSY, as
 *         a follower they are dropped, and the leader sends them again. While merging is behind a
 *         leader takes PART_TAKE_BYTES at most between two ticks, then ERR_BUSY. */
#ifndef RAFT_PART_PART_H_
#define RAFT_PART_PART_H_

#include "log/env/diag.h"
#include "log/store/store.h"
#include "raft/gate/gate.h"
#include "raft/part/backdated.h"
#include "raft/part/confirm.h"
#include "raft/part/election_log.h"
#include "raft/program/table.h"
#include "raft/wire/window.h"

struct part;
struct part_scheduler;

enum part_role { PART_FOLLOWER, PART_CANDIDATE, PART_LEADER };

/* The caller's memory until done runs, which it does exactly once. */
struct part_txn {
    struct slice txn; /* Encoded (log/stream/txn.h); borrowed until part_txn returns. */
    /* err 0: *outcome tells what became of it (rejected and duplicate ones too). Otherwise outcome
     * is NULL. after_ms: with ERR_BUSY, when to try again. */
    void (*done)(struct part_txn *req, int err, const struct outcome *outcome, uint32_t after_ms);
    struct part_txn *next;  /* Private. */
    int err;                /* Private. */
    bool linked;            /* Private. */
    struct table_link link; /* Private. */
};
void part_txn(struct part *part, struct part_txn *req);

/* What reads have in common: private to part. */
struct part_wait {
    struct part *part;
    void (*go)(struct part_wait *wait, int err); /* err 0: it may be answered now. */
    int err;
    index_t index; /* Of ours, to be applied first. */
    struct part_wait *next;
};

/* A linearizable read: `query` is answered at a point after this call, confirmed by a majority. The
 * query's own done is part's; its answers are read in this done. Borrowed slices as in store.h. */
struct part_read {
    struct store_query query;
    void (*done)(struct part_read *req, int err);
    struct part_wait wait; /* Private. */
};
void part_read(struct part *part, struct part_read *req);

/* Which of these streams changed after entry `heads.since`; `index` is the read point's applied
 * index, the next `since`. */
struct part_heads {
    struct store_heads heads;
    index_t index;
    void (*done)(struct part_heads *req, int err);
    struct part_wait wait; /* Private. */
};
void part_heads(struct part *part, struct part_heads *req);

/* Which streams of the partition changed after entry `changed.since`. */
struct part_changed {
    struct store_changed changed;
    void (*done)(struct part_changed *req, int err);
    struct part_wait wait; /* Private. */
};
void part_changed(struct part *part, struct part_changed *req);

/* Only wait until this node is confirmed as leader and has applied all that was committed before
 * the call: what a tail starts from. done(err). */
struct part_confirm {
    void (*done)(struct part_confirm *req, int err);
    struct part_wait wait; /* Private. */
};
void part_confirm(struct part *part, struct part_confirm *req);

/* For a cut (raft/wire/cut.h): queue transactions instead of proposing them, until part_resume or
 * for at most `ms`. A hold that has already begun is not extended. */
void part_hold(struct part *part, unsigned ms);
void part_resume(struct part *part);
index_t part_last_index(const struct part *part); /* The end of the log. Requires part_leads. */

/* Listens to everything this partition applies, and to its leadership. One per partition: the
 * node's tails (raft/serve/tails.h). */
struct part_observer {
    applied_cb applied; /* While leader or not; borrowed until return. */
    /* Leadership as of now: true once this node leads and applied an entry of its own term; false
     * when it does no longer, or could not confirm it for one election timeout. */
    void (*leading)(void *arg, struct part *part, bool leading);
    void *arg;
};
void part_observe(struct part *part, const struct part_observer *observer);
/* For queries at this moment's applied state, without confirmation: tails and status. */
struct store *part_store(struct part *part);

part_t part_number(const struct part *part);
enum part_role part_role(const struct part *part);
bool part_leads(const struct part *part); /* Leader, with an applied entry of its own term. */
uint8_t part_leader_node(const struct part *part); /* Node number, or 0 when unknown. */
term_t part_term(const struct part *part);
index_t part_applied(const struct part *part);
int64_t part_time_ms(const struct part *part); /* The time that an entry would carry now. */
/* The median of the voters' clocks, or this node's clock if none was heard of. */
int64_t part_clocks_ms(const struct part *part);

/* The stream in which this replica last saw a KEEP_HOT rule (raft/part/keep.h). */
struct part_cold_rules {
    struct slice stream; /* Borrowed until the next turn; empty if it has seen none. */
    uint64_t version;    /* Increases whenever a rule changes. */
};
struct part_cold_rules part_cold_rules(const struct part *part);

/* ---- for the node that carries it: raft/node/node.c and its helpers alone ---- */

/* What a partition needs of its node. Raft ids are those of replicas, or of their nodes. */
struct part_host {
    /* Take one message to the same partition's gate of raft id `to`; may drop it. message: borrowed
     * until return. Called from inside libraft: it only appends to the link. priority, clogged: as
     * in raft/gate/gate.h. */
    void (*send)(void *arg, part_t part, uint64_t to, struct slice message,
                 enum gate_priority priority);
    bool (*clogged)(void *arg, uint64_t to);
    size_t (*room)(void *arg, uint64_t to); /* Bytes that send takes now; 0: no link. */
    /* What raft id `id` (ourselves too) says of its clock and its disk, LINK_STATE_*; false: not
     * heard of. */
    bool (*heard)(void *arg, uint64_t id, int64_t *wall_ms, uint8_t *flags);
    /* Leadership is to be confirmed: part_claim, then part_confirmed. */
    void (*ask)(void *arg, part_t part);
    void (*forget)(void *arg, part_t part); /* Leadership ended: no round is wanted. */
    /* Raft id `from` has a manifest of `index` or later: bring the rows between ours and that one
     * (store_install_begin and so on); then part_staged. Called again: with a later index; with
     * from 0: not any more. */
    void (*fetch)(void *arg, part_t part, uint64_t from, index_t index);
    /* Tell the other replicas what we applied. */
    void (*tell)(void *arg, part_t part, index_t index, uint64_t history);
    /* As in struct gate_host. May be NULL. */
    void (*dropped)(void *arg, part_t part, index_t index, term_t term, struct slice data);
    void *arg;
};

/* What the node knows about the time (raft/node/node_clock.c). */
struct time_limits {
    int64_t expiry_ms; /* An upper limit on the time that retention uses. 0: nothing expires. */
    int64_t believed_min_ms, believed_max_ms; /* Clocks outside this range are doubted. */
    int64_t fallback_ms;        /* The timestamp of new entries while the clocks are doubted. */
    struct backdated backdated; /* Leaders extend it. */
};

struct part_config {
    struct store_config store;
    uint64_t self;             /* Our raft id. */
    unsigned election_ms;      /* As in gate.h. */
    unsigned heartbeat_ms;     /* part_tick is called this often. */
    size_t log_bytes;          /* The gate's budget for its log in memory, until part_share. */
    size_t unwritten_bytes;    /* What may wait for the node's disk, of all partitions. */
    struct time_limits *times; /* Borrowed. Shared by all partitions. */
    const unsigned *level;     /* Borrowed. The cluster level. */
    struct diag *diag;         /* Borrowed. */
    struct election_log *election_log; /* Borrowed. */
    struct window *bulk_window;        /* Borrowed. For the files of all partitions. */
    struct part_scheduler *scheduler;  /* Borrowed. Shared by all partitions. */
    struct part_host host;
};

/* Open the store; blocks. Then part_replayed for each record of the WAL that is this partition's,
 * then part_start. ERR_*: why says it in words; *out is untouched. */
MUST_CHECK int part_open(struct env *env, const struct part_config *config, struct part **out,
                         char *why, size_t why_bytes);
/* One record that recovery found. ERR_CORRUPT: it does not continue what came before. */
MUST_CHECK int part_replayed(struct part *part, const struct wal_record *record, batch_t batch);
/* Whether the log holds nothing of it. Once a node is formed there is a vote at least, whatever the
 * checkpoints stand for: without one the log was lost, and the replica may not vote again. */
bool part_blank(const struct part *part);
/* Take part in the group. members: of a group that is made now, only when blank; otherwise 0. */
MUST_CHECK int part_start(struct part *part, struct wal *wal, const struct gate_member *members,
                          size_t members_count);
/* Open requests end as when leadership is lost, later ones with ERR_CANCELED; observers hear no
 * more. */
void part_end(struct part *part);
/* No request is open: after part_end, part_close may follow. */
bool part_idle(const struct part *part);
/* This replica led until a moment ago, and still waits for the outcomes of its last entries. */
bool part_awaits_successor(const struct part *part);
void part_close(struct part *part);   /* Waits for the store's work; blocks. */
void part_abandon(struct part *part); /* For the simulator's crash: frees memory alone. */

/* What this partition may have of memory that all of the node share. */
struct part_share {
    size_t log_bytes;   /* Of the log in memory, before it shrinks; PART_LOG_FACTOR times as much
                           without a checkpoint, before it takes no more. */
    size_t queue_bytes; /* Of transactions not proposed yet. */
    size_t held_bytes;  /* Of raft's messages that wait. */
    size_t bulk_bytes;  /* Of files: in the log and not committed (PART_BULK_BYTES). 0: they are
                           refused with ERR_NO_SPACE. */
};
void part_share(struct part *part, const struct part_share *share);

void part_set_timing(struct part *part, const struct gate_timing *timing); /* timing: copied. */
/* Whether so much of the log is not applied yet that clients would wait if this replica led. */
bool part_is_behind(const struct part *part);
/* Whether nothing is delayed if the next part_tick comes only after ms. */
bool part_is_calm(const struct part *part, unsigned ms);

void part_tick(struct part *part); /* Every heartbeat_ms unless calm, all in one turn. */
/* From a peer's send; borrowed. Without take_entries it counts only as a heartbeat. */
void part_receive(struct part *part, struct slice message, bool take_entries);
void part_durable(struct part *part, batch_t durable); /* The WAL says so. */
void part_heard(struct part *part, uint64_t from, index_t index, uint64_t history); /* A tell. */

/* For raft/part/confirm.h, as its host's calls of the same names. */
bool part_claim(struct part *part, struct confirm_claim *out);
void part_confirmed(struct part *part);
bool part_vouch(const struct part *part, term_t *term);

/* The rows that fetch asked for are here: install is taken, and stands for facts.index. NULL: they
 * could not be had, the leader will say it again. */
void part_staged(struct part *part, struct store_install *install, index_t index);

/* The entry that cannot be applied because rows that it needs are damaged here; 0: there is none.
 */
index_t part_lacks(const struct part *part);
/* Go on from the state that install stands for, entry `index`, a peer's, in which that entry is
 * applied. True: install is taken. False: not now, or it does not fit. */
MUST_CHECK bool part_take(struct part *part, struct store_install *install, index_t index);

/* Write a checkpoint now; nothing happens when one is under way or an install. */
void part_checkpoint(struct part *part);
/* Whether it would write anything new, now or after the one under way. */
bool part_can_checkpoint(const struct part *part);
bool part_checkpointing(const struct part *part);
/* One step of store_compact or, without may_erase, of store_merge. False: nothing is to be done. */
bool part_compact(struct part *part, uint64_t room_bytes, bool may_erase);
/* The node's write-ahead log is too long, or its memory full: new entries are refused with
 * ERR_BUSY, or dropped, until it is called with false. */
void part_press(struct part *part, bool pressed);
/* This replica stopped, and the write-ahead log is kept for it alone: it needs its entries no more,
 * and takes no part any more, also after a start, until this node is replaced. Does nothing while
 * it is still handing over, or a majority may need its log: others may have stopped as well. */
void part_give_up(struct part *part);
/* Hand leadership to the best voter that is connected and whose disk answers and has room. False:
 * this node does not lead, there is no such voter, or it was tried less than PART_HAND_AGAIN_MS
 * ago. Use part_hand_over when this replica cannot serve its data: any voter will do then.
 * part_hand_over_planned accepts only a voter that has applied its log. */
bool part_hand_over(struct part *part);
bool part_hand_over_planned(struct part *part);
/* Hand leadership to the voter `to`. False: not led for calm_ms, `to` lacks more than lag_max
 * entries, a peer is getting a snapshot from here, or as above. */
bool part_hand_to(struct part *part, uint64_t to, uint64_t calm_ms, index_t lag_max);

/* The raft ids of the replicas that the cluster map wants; the first one is to lead. */
struct part_members {
    uint64_t staying[REPLICAS_MAX];
    unsigned staying_count;
    uint64_t version; /* Of the map: it cannot know replicas of a later generation. */
};
/* Make the group's voters those that are staying, while this node leads: at most one step with each
 * call, which every tick makes (raft/part/part_members.c). */
void part_set_members(struct part *part, const struct part_members *map);
/* Whether this node leads, as was confirmed lately, and has committed that these vote and that
 * there are no other members. */
bool part_has_members(const struct part *part, const struct part_members *map);
/* The replica here is to have this raft id, by a map that is durable. If it has another one, it is
 * deleted, and one without data takes its place some ticks later. One that stopped stays as it is.
 */
void part_become(struct part *part, uint64_t self);
uint64_t part_self(const struct part *part); /* Its raft id now. */
bool part_vacant(const struct part *part); /* There is no replica here, and nothing left of one. */
/* Whether it needs no more ticks: it is vacant, the files of its last replica have been deleted,
 * and no new replica is being created. */
bool part_dormant(const struct part *part);

struct part_stats {
    index_t commit, last;                            /* last: also of a replica that stopped. */
    size_t log_bytes;                                /* Of the gate's log in memory. */
    size_t uncovered_bytes;                          /* Of them, what no checkpoint covers. */
    size_t queued_bytes;                             /* Transactions not proposed yet. */
    bool bulk;                                       /* There are some of bulk streams. */
    size_t held_bytes;                               /* Raft's messages that wait. */
    size_t waiting_count;                            /* Reads not answered yet. */
    uint64_t txns_count, entries_count, reads_count; /* Applied; answered. */
    uint64_t busy_count;                             /* Refused for want of room. */
    bool slowed;                                     /* Writes are, until merging has caught up. */
    uint64_t elections_count;                        /* Times this node came to lead. */
    uint64_t commit_wait_ms; /* How long this leader has had entries and committed none. */
    uint64_t checkpoint_ms;  /* When the last one ended, or part_open. */
    int checkpoint_err;      /* How it ended. */
    int fetch_err;           /* 0, or why the next entry waits: its rows cannot be read yet. */
    int stopped;             /* 0, or why this replica serves no more: ERR_DIVERGED, ERR_CORRUPT. */
};
void part_stats(const struct part *part, struct part_stats *out);

/* How long transactions took on their leader, without those of bulk streams: until their entry was
 * proposed, and from then on until it was applied. */
struct part_times {
    struct histogram queued, committed;
};
void part_times_add(const struct part *part, struct part_times *sum);
struct gate *part_gate(struct part *part); /* For status: accessors alone. */

enum {
    PART_QUEUE_BYTES_MAX = 4 * 1024 * 1024, /* Less where many partitions are busy: part_share. */
    /* Of bulk streams (log/base/bulk.h), in the log and not committed, in all partitions that a
     * node leads: a message waits for no more than that on its way to the disks, some 3 ms. Between
     * regions, a window (raft/wire/window.h) allows more. */
    PART_BULK_BYTES = 256 * 1024,
    PART_WAITING_MAX = 16384, /* Reads that wait for a round or its index. */
    PART_LOG_FACTOR = 4,      /* A log in memory of so many budgets takes no more: apply lags. */
    /* A leader with more runs than that to merge takes only so much between two ticks, at first its
     * log's budget if that is less; with twice the runs a quarter of it. */
    PART_RUNS_SLOW = 128,
    PART_TAKE_BYTES = 4 * 1024 * 1024,
    PART_SMALL_MESSAGE_BYTES = 400, /* Larger ones bring more than a leader's first entry. */
    PART_BUSY_MS = 50,              /* What a refused caller is told to wait. */
    PART_HAND_AGAIN_MS = 1000, /* Between two tries to hand over to one node: they pause writes. */
};

#endif /* RAFT_PART_PART_H_ */
