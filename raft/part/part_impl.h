/* raft/part/part_impl.h -- the inside of a partition, shared by part*.c alone.
 *
 * Each file has a struct here, embedded in struct part, whose fields it alone reads and writes; the
 * others call its functions. The fields of struct part itself are written by part.c. */
#ifndef RAFT_PART_PART_IMPL_H_
#define RAFT_PART_PART_IMPL_H_

#include "log/stream/entry.h"
#include "raft/part/history.h"
#include "raft/part/part.h"
#include "raft/part/part_boot.h"
#include "raft/part/scheduler.h"
#include "raft/wire/links_msg.h"
#include "raft/wire/placement.h"

enum { PART_AGAIN_MS = 1000 }; /* Pause after the disk refused what may work later. */

/* The last term there is, as a record of the WAL: this replica gave up (part_give_up). */
#define PART_TERM_GONE UINT64_MAX

/* ---- part_lead.c: whether this node leads, and whether it should ---- */

struct leading {
    bool changed;                      /* The gate said so since lead_settle. */
    term_t term;                       /* That we lead in, as the queues know it; 0: none. */
    uint64_t since_ms;                 /* When this node came to lead in it. */
    uint64_t confirmed_ms;             /* When a round was confirmed last, or since_ms. */
    bool told;                         /* What the observer believes. */
    uint64_t elections_count;          /* Won here. */
    uint64_t voters[GATE_MEMBERS_MAX]; /* Raft ids, of the last configuration. */
    uint64_t nodes[GATE_MEMBERS_MAX];  /* Those of their nodes. */
    unsigned voters_count;
    uint64_t handed_to, handed_ms; /* The last try to hand over: to which raft id, when. */
    bool low;                      /* This node's disk is full. */
    bool no_space;                 /* A majority is connected, none with room on its disks. */
    uint8_t budget;            /* The LINK_STATES_BUDGET that every connected majority includes. */
    index_t commit;            /* What was committed at the last tick, */
    uint64_t commit_ms;        /* and when that moved last, or was all there is. */
    struct gate_timing timing; /* From part_set_timing. */
    index_t lasts[2];          /* The log's end at two recent moments, the older one first, */
    uint64_t last_ms;          /* and when the newer one was. */
    enum gate_state logged_state; /* What the election log was told last: the state, */
    term_t logged_term;           /* the term, */
    uint8_t logged_leader;        /* and the last leader's node; 0: none yet. */
    uint64_t logged_successor;    /* The raft id that leadership was last offered to. */
    uint64_t campaign_ms;         /* When this replica began to campaign, */
    term_t campaign_term;         /* and for which term. */
};

void lead_changed(struct part *part);      /* The gate says so, or this replica stopped. */
void lead_settle(struct part *part);       /* End what the queues hold for a term that is over. */
void lead_tick(struct part *part);         /* Look at the voters' disks; hand over if ours fails. */
bool lead_is_far(const struct part *part); /* Some peer is in another region. */
void lead_lost(struct part *part);         /* End what the queues hold. */
bool lead_settled(const struct part *part);  /* This node leads, and the queues know its term. */
void lead_confirmed(struct part *part);      /* A majority says that this node leads. */
void lead_tell(struct part *part);           /* To the observer, when it is news. */
void lead_notify_again(struct part *part);   /* There is another observer. */
bool lead_no_space(const struct part *part); /* Writes are refused: too many disks are full. */
/* Whether the space that is left is kept for writes that matter more than this transaction. */
bool lead_over_budget(const struct part *part, struct slice txn);
bool lead_disk_low(const struct part *part); /* This node's is. */
bool lead_told(const struct part *part);     /* This node leads, as was confirmed lately. */
/* The raft ids of the voters' nodes; borrowed until the next turn. */
const uint64_t *lead_voters(const struct part *part, unsigned *count);
/* Hand leadership to this voter, because this replica is leaving. False: as for
 * part_hand_over_planned. */
bool lead_hand_to(struct part *part, uint64_t successor);
/* How far a member's log should be by now, given the peers' disks and their distance. */
index_t lead_expected_match(const struct part *part);
void lead_stats(const struct part *part, struct part_stats *out);

/* ---- part_propose.c: transactions until their entry is applied ---- */

/* Transactions that become, or became, one entry. */
struct part_batch;

struct part_batches {
    struct part_batch *first;
    struct part_batch **end;
    unsigned count;
};

/* What is not proposed yet, oldest first. */
struct part_queue {
    struct part_batches waiting;  /* Encoded or full. */
    struct part_batch *gathering; /* Still taking transactions; NULL: none does. */
    size_t bytes;
};

/* Prompt writes may pass files (log/base/bulk.h) and background writes (raft/wire/background.h). */
enum part_queue_kind { QUEUE_PROMPT, QUEUE_BULK, QUEUE_BACKGROUND, QUEUES };

struct proposals {
    struct part_batches inflight; /* In the log, oldest first. */
    struct part_queue queues[QUEUES];
    struct part_txn *refused, **refused_end; /* Told at the end of the turn. */
    size_t queue_bytes_max;                  /* With more in a queue ERR_BUSY. */
    size_t bulk_bytes_max;                   /* Of bulk streams, proposed and not committed. */
    struct window *bulk_window;              /* The node's, for what goes beyond that. */
    size_t taken_bytes, take_bytes_max;      /* Since the last tick; with more ERR_BUSY. */
    bool slowed;                             /* take_bytes_max is set, for merging is behind. */
    uint64_t busy_count;                     /* Refused with ERR_BUSY. */
    uint64_t arrivals_count;                 /* Transactions queued so far. */
    struct table background_streams;  /* Each stream's last transaction in QUEUE_BACKGROUND. */
    struct rotation_member throttled; /* Waits for the node's throttle. */
    struct part_times times;
    uint64_t commit_us;         /* How long the last entry took from its proposal to its answers. */
    struct env_timer pace;      /* Between regions: runs for a moment after each proposal. */
    struct env_timer hold;      /* Nothing is proposed while it runs (part_hold). */
    struct env_timer successor; /* Runs while inflight waits for another leader to commit it. */
    /* The memory of the entry that was proposed last, for the next one; a tick frees it. */
    struct entry spare;
    struct buf spare_encoded;
};

void propose_init(struct part *part);
void propose_free(struct part *part);
/* What may wait, and what there may be of bulk streams in the log and not committed, from now on.
 */
void propose_share(struct part *part, size_t queue_bytes, size_t bulk_bytes);
void propose_run(struct part *part);     /* Propose what gathered, when the log is ready for it. */
void propose_tick(struct part *part);    /* How much may be taken until the next tick. */
void propose_finish(struct part *part);  /* Tell those that were refused. */
void propose_durable(struct part *part); /* The WAL wrote a batch. */
bool propose_idle(const struct part *part); /* No transaction is open. */
void propose_stats(const struct part *part, struct part_stats *out);

/* A newer term has begun, as in a handover. Its leader usually commits the entries in flight, so
 * they wait a moment for their outcomes. Call this before propose_leadership_lost. */
void propose_await_successor(struct part *part);
/* End that wait. Entries that are not known to be committed fail with ERR_UNKNOWN. */
void uncommitted_fail(struct part *part);
/* Leadership ended. Committed entries are answered when they are applied. Other entries fail,
 * unless they await a successor. Transactions that were not proposed get ERR_NOT_LEADER. */
void propose_leadership_lost(struct part *part);
void waiting_fail(struct part *part, int err); /* What is not proposed yet ends with err. */
/* Entries of ours that will not be applied here: a snapshot took their place, or this replica
 * stopped. They are committed with outcomes that we do not know: ERR_UNKNOWN. */
void inflight_fail(struct part *part);

/* The transactions of the committed entry (index, term); NULL: it is not one of ours. They are
 * answered one by one, in order; the end of the entry fails those that are left. */
struct part_batch *inflight_find(struct part *part, index_t index, term_t term);
void inflight_answer(struct part_batch *batch, const struct outcome *outcome);
void inflight_end(struct part *part, struct part_batch *batch, int err); /* Frees batch. */

/* ---- part_apply.c: committed entries, until the store has them ---- */

struct applying {
    struct apply_item *first, *last;    /* Not applied yet. */
    size_t waiting_bytes;               /* Of their entries. */
    bool gathers;                       /* They are left for the tick. */
    index_t committed;                  /* The last entry that the gate gave us. */
    unsigned fetching_count;            /* Items whose rows a worker reads. */
    index_t unread_index;               /* The one whose rows could not be read, as logged last. */
    uint64_t txns_count, entries_count; /* Applied. */
    struct rotation_member waiter;      /* Waits for the node's turn budget. */
};

void apply_init(struct part *part);
void apply_free(struct part *part); /* The store is closed. */
/* A committed entry. It is applied in this turn; on a follower with others, by the next tick. */
void apply_queue(struct part *part, index_t index, term_t term, enum gate_entry type,
                 struct slice data);
void apply_run(struct part *part);
void apply_tick(struct part *part); /* Has what a follower gathered applied in this turn. */
index_t apply_committed(const struct part *part);
bool apply_fetches(const struct part *part); /* A worker reads rows, and the gate's memory. */
void apply_drop(struct part *part);          /* Forget what is queued; apply_fetches is false. */
/* The store's state is a peer's now, and apply_fetches is false. After a snapshot of entry `index`
 * nothing is queued; in place of damaged rows, the queued entries fetch theirs anew. */
void apply_installed(struct part *part, index_t index);
void apply_renew(struct part *part);
void apply_stats(const struct part *part, struct part_stats *out);

/* ---- part_read.c: what waits for the proof that this node leads ---- */

struct part_waits {
    struct part_wait *first;
    struct part_wait **end;
};

struct reads {
    /* They wait for the next round, for the open one, for its index to be applied; or failed. */
    struct part_waits fresh, asked, confirmed, failed;
    unsigned waiting_count;  /* In these lists. */
    unsigned querying_count; /* In the store. */
    index_t round_index;     /* Committed when the last round began, */
    term_t round_term;       /* and the term then. */
    uint64_t round_ms;       /* When that was. */
    uint64_t reads_count;    /* Answered. */
    uint64_t busy_count;     /* Refused with ERR_BUSY. */
};

void reads_init(struct part *part);
void reads_ask(struct part *part); /* Ask for a round when a read waits for one. */
void reads_run(struct part *part); /* Answer what is confirmed and applied. */
void reads_fail(struct part *part, int err);
void reads_finish(struct part *part); /* Tell those that failed. */
void reads_tick(struct part *part);
bool reads_idle(const struct part *part); /* None is open. */
void reads_stats(const struct part *part, struct part_stats *out);

/* ---- part_disk.c: checkpoints, and snapshots for peers ---- */

struct disk {
    index_t manifest;       /* Durable up to here. */
    index_t gate_knows;     /* What the gate was told of it. */
    bool snapshot_asked;    /* The gate wants a snapshot for a peer, */
    index_t snapshot_index; /* of this entry or a later one. */
    uint64_t checkpoint_ms; /* When the last one ended, or the start, */
    int checkpoint_err;     /* and how. */
};

void disk_init(struct part *part);
void disk_run(struct part *part);
void disk_tick(struct part *part);
void disk_manifest_told(struct part *part); /* The manifest moved, or committed caught up. */
void disk_snapshot_get(struct part *part, index_t at_least);
/* The gate knows of a manifest of `index` without being told: at the start, after an install. */
void disk_gate_knows(struct part *part, index_t index);
/* A manifest was written, or could not be. True: with an error that was not logged yet. */
bool disk_checkpoint_ended(struct part *part, int err);
bool disk_failed_lately(const struct part *part); /* Wait before the next try. */
/* The store's state is a peer's: what checkpoints had not written is void. */
void disk_replaced(struct part *part);
/* data: holds what the snapshot borrows. */
struct gate_snapshot snapshot_of(const struct store_facts *facts, struct buf *data);
void disk_stats(const struct part *part, struct part_stats *out);

/* ---- part_install.c: a peer's state in place of ours ---- */

enum install_state {
    INSTALL_NONE,
    INSTALL_WANTED,     /* The gate asked for it. */
    INSTALL_FETCHING,   /* The node brings the rows. */
    INSTALL_STAGED,     /* They are here; from now on nothing is fetched or applied. */
    INSTALL_READY,      /* The gate knows. */
    INSTALL_VOID,       /* libraft took it: what is applied is void. */
    INSTALL_COMMITTING, /* The store's state is being replaced. */
    INSTALL_STATES
};

struct installing {
    enum install_state state;
    term_t term;                  /* Ours, when the gate asked. */
    uint64_t from;                /* Raft id of the leader that sent the snapshot. */
    index_t index;                /* What it stands for. */
    struct store_install *staged; /* Owned: the rows, */
    index_t staged_index;         /* and the state that they are of. */
    batch_t wal_from;             /* Entries in WAL batches before this one are void. */
    struct store_install *taken;  /* Owned: a peer's state that takes the place of damaged rows. */
};

void installing_free(struct part *part);   /* Before the store is closed. */
void installing_cancel(struct part *part); /* The gate closes next; nothing is being committed. */
void installing_run(struct part *part);
void installing_tick(struct part *part);
void installing_durable(struct part *part); /* The WAL wrote a batch. */
/* Raft id `from` sent a snapshot of entry `index`, which this replica needs. */
void installing_begin(struct part *part, uint64_t from, index_t index);
void installing_commit(struct part *part, index_t index); /* libraft took the snapshot. */
bool installing_open(const struct part *part);            /* A snapshot is on its way. */
bool installing_replaces(const struct part *part);        /* Nothing may be fetched or applied. */
bool installing_commits(const struct part *part); /* The store still reads the gate's memory. */

/* ---- part_stop.c: replicas that differ or are damaged ---- */

struct agreeing {
    struct history history; /* Of what was applied here and by the others. */
    index_t told_index;     /* What the others were told last, */
    uint64_t told_ms;       /* and when. */
};

void agree_tick(struct part *part);     /* Tell the others; stop when a majority differs. */
void agree_applied(struct part *part);  /* One more entry. */
void agree_replaced(struct part *part); /* The store's state is a peer's. */

struct stopping {
    int err; /* ERR_DIVERGED or ERR_CORRUPT: this replica serves no more; 0: it does. */
    uint64_t since_ms;
    index_t last;       /* Of its log, when the gate was closed. */
    batch_t gone_batch; /* With it the WAL knows that this replica gave up; 0: it did not. */
};

void part_stop(struct part *part, int err); /* This replica serves no more. */
int part_stopped(const struct part *part);  /* 0, or why. */
/* True when this replica stopped and its gate can be closed: what it held is dropped. */
bool stop_ends_gate(struct part *part);
void stop_durable(struct part *part, batch_t durable); /* The WAL wrote batches up to this one. */
void stop_stats(const struct part *part, struct part_stats *out);

/* ---- part_move.c: this replica ends, and one with another raft id begins ---- */

enum moving_state { MOVING_NONE, MOVING_ENDING, MOVING_CLOSED, MOVING_CLEARING, MOVING_STATES };

struct moving {
    enum moving_state state;
    uint64_t self;    /* The next one's raft id. */
    term_t term;      /* From CLOSED on: the last one's term, */
    uint64_t vote;    /* and its vote. */
    batch_t wal_from; /* Its entries are in WAL batches before this one. */
};

bool moving_is(const struct part *part); /* The replica takes no part, and writes nothing. */
void moving_tick(struct part *part);

/* ---- part_clock.c: the time that entries carry ---- */

struct clock {
    index_t last_found; /* Entries up to here were in the log at the start: their time is past. */
    bool known;         /* An entry told the time since the start: */
    int64_t last_ms;    /* that was its time, */
    uint64_t seen_ms;   /* and this env_passed_ms when it came. */
    bool ahead;         /* The clocks say more than can have passed, */
    uint64_t ahead_ms;  /* since then. */
};

void clock_begin(struct part *part, index_t last_found);
void clock_applied(struct part *part, index_t index); /* The store's last entry is `index` now. */
int64_t clock_next(struct part *part); /* For the entry that is proposed now; it counts as seen. */
/* What time it is for streams: as an entry of now would say, or a little less. */
int64_t clock_now(const struct part *part);

/* ---- part_keep.c: retention (raft/part/keep.h) ---- */

struct part_keep *keep_create(struct part *part);
void keep_applied(struct part_keep *keep, const struct applied_txn *applied);
bool keep_is_calm(const struct part_keep *keep); /* The last tick found nothing to do. */
void keep_tick(struct part_keep *keep);
void keep_free(struct part_keep *keep); /* The store is closed. */

/* ---- part.c: life and the turn; the files above are called from there ---- */

struct part {
    struct env *env;
    struct diag *diag;
    struct wal *wal; /* From part_start on. */
    struct store *store;
    struct gate *gate; /* From part_start on; NULL once this replica stopped, or while it moves. */
    struct part_host host;
    struct part_observer observer;
    struct part_config config; /* Without the store's settings. */
    part_t number;
    struct env_task work;
    struct part_boot *boot; /* What recovery found, until part_start. */
    bool ended;             /* part_end was called. */
    bool pressed;           /* The node's WAL is too long, or its memory full: take no entries. */

    struct leading leading;
    struct proposals proposals;
    struct applying applying;
    struct reads reads;
    struct disk disk;
    struct installing installing;
    struct agreeing agreeing;
    struct stopping stopping;
    struct moving moving;
    struct clock clock;
    struct part_keep *keep;
};

/* boot: all that the gate begins with; borrowed until return. Errors: gate_open's. */
MUST_CHECK int part_gate_open(struct part *part, const struct gate_boot *boot);
void part_gate_close(struct part *part);
void part_defer(struct part *part); /* Its turn comes at the end of this one of the loop. */
void part_run(struct part *part);   /* Take that turn now. Call it only from a task. */
/* The node's disk does not keep up: entries that came now would only wait in memory. */
bool part_disk_lags(const struct part *part);

#endif /* RAFT_PART_PART_IMPL_H_ */
