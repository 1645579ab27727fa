/* log/store/store.h -- one partition's streams on this disk: rows keyed (stream, class, key).
 *
 * Entries are applied in order; what they change gathers in a memtable; a checkpoint writes it as
 * one immutable sorted run and names it in the manifest, whose rename is the only commit point.
 * After a crash the store is what the manifest says, and the entries after it are applied again.
 *
 * Happy path: store_open -> (store_fetch -> store_apply)* with reads between -> checkpoints.
 * Owns:   the folder's manifest and runs. Borrows: env, the budget, both longer-lived.
 * Thread: the loop's; store_open blocks; checkpoints, deltas and cold reads work on workers,
 *         over frozen memtables and reference-counted runs.
 * Errors: ERR_CORRUPT in a manifest: the node does not start. In a run: the call that met it
 *         fails with it, and stats count it; nothing damaged is ever served.
 * Format: log/FORMAT.md, version 1. */
#ifndef LOG_STORE_STORE_H_
#define LOG_STORE_STORE_H_

#include "log/crypt/data_keys.h"
#include "log/env/env.h"
#include "log/stream/record.h"

struct store;
struct cold_bucket; /* log/cold/bucket.h */

/* The memory of all stores of a node: counted together, so that the largest checkpoints first. */
struct store_budget {
    size_t limit_bytes;         /* Of memtables, cached rows, indexes and blocks. */
    _Atomic size_t used_bytes;  /* Private to log/, as the rest: workers load blocks. */
    struct cache *blocks;       /* Of all stores that are open (log/store/cache.h). */
    struct cold_loader *loader; /* Reads the bucket for all of them (log/store/cold/loader.h). */
    unsigned stores_count;
    unsigned unused_count; /* Set by the owner: open stores that are empty and will stay so. */
};

/* How many stores divide the budget among them. */
static inline unsigned store_budget_sharers(const struct store_budget *budget)
{
    return budget->stores_count - budget->unused_count;
}

/* What a manifest says beside its runs; also what a snapshot carries to another node. */
struct store_facts {
    index_t index;               /* Applied up to here. */
    term_t term;                 /* Of that entry. */
    int64_t time_ms;             /* Of the last applied entry; never goes back. */
    uint64_t history;            /* Running hash over every applied transaction and outcome. */
    index_t configuration_index; /* Of the raft configuration below. */
    struct slice configuration;  /* The gate's bytes; borrowed from the store. */
    batch_t wal_from;            /* WAL entries of this partition before this batch are void. */
};
void facts_encode(const struct store_facts *facts, struct buf *out);
void facts_decode(struct reader *r, struct store_facts *out); /* Slices borrow; fails r. */

struct store_config {
    const char *dir; /* Copied; made when absent. */
    part_t part;
    uint64_t owner; /* Names the cluster; a manifest of another: ERR_FOREIGN. */
    struct store_budget *budget;
    unsigned pace; /* Rows that one call of store_apply may read or write; 0: as many as
                      take some milliseconds. Tests take few. */
    struct cold_bucket *bucket; /* Borrowed. If it is NULL, reads of cold records fail. */
    /* Borrowed; may be NULL. The caller may change the ring on the loop, provided that it keeps
     * every key that store_key_usage counts. Compaction then rewrites runs under other keys. */
    const struct data_keys *keys;
    struct slice prepared; /* From store_prepare, or empty. Borrowed until return. */
};

/* On a worker: create the directory and manifest unless they exist, and append the manifest to out.
 * With that as config.prepared, store_open does not touch the disk unless the store has runs. */
MUST_CHECK int store_prepare(struct env *env, const struct store_config *config, struct buf *out);

/* why: names the file, the offset and what is wrong on ERR_CORRUPT and ERR_FOREIGN.
 * ERR_DATA_KEY: a run needs a key that the ring lacks, and nothing was changed. */
MUST_CHECK int store_open(struct env *env, const struct store_config *config, struct store **out,
                          char *why, size_t why_bytes);
/* Waits for work under way; nothing is written (the WAL has it). No callback runs any more; so not
 * from inside one. */
void store_close(struct store *store);
/* For the simulator's crash: frees memory, touches no file, runs no callback; work under way on
 * this store must be gone already with its env. */
void store_abandon(struct store *store);

const struct store_facts *store_manifest(const struct store *store); /* Durable. */
const struct store_facts *store_facts(const struct store *store);    /* As applied. */

/* ---- applying ---- */

/* An entry's payload: transactions that became one raft entry. Written by entry_*
 * (log/stream/entry.h), read by store_apply. */

/* Makes the rows that an entry names ready in memory and pins them until it is applied. */
struct store_fetch {
    struct slice entry; /* Borrowed until it is applied, or never will be. */
    /* After an error it waits, until store_fetch_again or store_fetch_fail: what passes
     * (err_passes), or ERR_CORRUPT, which passes when the run is repaired (store_damaged). */
    void (*done)(struct store_fetch *fetch, int err);
};
/* Returns true when all rows are in memory already: done is not called then. Otherwise done runs
 * on a later turn. Fetches are made, for committed entries alone, and their entries applied, in
 * log order: every entry that was fetched is applied, and none that was not. An entry ahead that
 * is not applied yet is taken into account. fetch itself is free once it is ready. Bytes that are
 * no entry: true; store_apply then says so. */
MUST_CHECK bool store_fetch(struct store *store, struct store_fetch *fetch);
/* Some time after an error; answers as store_fetch. */
MUST_CHECK bool store_fetch_again(struct store *store, struct store_fetch *fetch);
/* Or never: nothing more can be applied then. What is left is reading, and an install. */
void store_fetch_fail(struct store *store, struct store_fetch *fetch);

/* After store_apply said 1: makes the next steps ready; answers as store_fetch. */
MUST_CHECK bool store_fetch_more(struct store *store, struct store_fetch *fetch);

/* One committed transaction, told while an entry is applied. All borrowed until return. */
struct applied_txn {
    unsigned place; /* In its entry, from 0. */
    const struct txn *txn;
    const struct outcome *outcome;
    const struct stream_head *head; /* After it; NULL when the stream does not exist. */
    bool changed;                   /* It raised the version: subscribers hear of it. */
};
typedef void (*applied_cb)(void *arg, const struct applied_txn *applied);

/* Apply entry `index`, which is facts.index + 1, whose fetch is done. each runs for every
 * transaction, in order. 0: applied. 1: in part, since it takes the loop long or names more rows
 * than are held at once: store_fetch_more, and when that is ready, in a later turn, store_apply
 * with the same arguments; meanwhile reads wait, and no checkpoint begins. ERR_CORRUPT: the bytes
 * are no entry (a bug, or damage); ERR_VERSION: of a later apply version; nothing is applied then.
 * The result depends on the entry and the rows alone. */
MUST_CHECK int store_apply(struct store *store, index_t index, term_t term, struct slice entry,
                           applied_cb each, void *arg);
/* An entry without transactions: a barrier, or a raft configuration (configuration not NULL). */
void store_skip(struct store *store, index_t index, term_t term, const struct slice *configuration);
/* Nothing more will be applied before an install: reads that wait for the rest of an entry end with
 * ERR_CORRUPT, and so do later ones when there is such an entry. */
void store_halt(struct store *store);
/* What fetching and applying did on the loop so far: rows looked for, read and written. A turn that
 * does some thousands of them has taken some milliseconds, and should leave the rest to the next.
 */
uint64_t store_work(const struct store *store);

/* ---- reading: at this moment's applied state ---- */

enum store_query_kind {
    STORE_HEAD = 1,   /* The head alone. */
    STORE_RECORDS,    /* Records from `from` on, or backwards; only those with
                         seq <= `to` when to is not 0. prefix: kinds to leave out, u16 each; these
                         count for limit_count, and number is the seq to go on from, 0 before the
                         first. */
    STORE_RECORDS_AT, /* Records from the first whose time is at least `from` (ms) on. */
    STORE_ATTRIBUTES, /* Attributes whose key begins with prefix, after `after`, in byte order. */
    STORE_CURSORS,    /* Cursors, likewise. */
    STORE_CHANGES,    /* Attributes and cursors (dropped ones too) changed after version `from`,
                         attributes first, by key. after: the key of the last item had, with a
                         byte in front: 0 of an attribute, 1 of a cursor. */
    STORE_TAG,        /* Last seqs of tag `prefix` above `from`: items with seq set. */
    STORE_PRODUCER,   /* The producer `prefix`: its last n in `number`, 0 when it is not known. A
                         stream that is absent may know producers whose transactions were
                         rejected: number is set beside ERR_NO_STREAM too. */

    STORE_ABOUT,  /* What refers to the records `picks`, as ref_encode gives it, in order of (ref,
                     seq): the list of a record, then what depends on it, of any kind and without
                     content. after: u64 ref, u64 seq of the last one had; seq 0 when it was a list.
                   */
    STORE_LISTED, /* The list of record `to`: items with seq set, from place `from` on, the first is
                     1; or backwards from it, 0: from the last. number: how many it has. */
    STORE_PICKED, /* The records `picks`; those that are not there (any more) are left out. */

    STORE_PIECES, /* The pieces from the one with record `from` on (0: all), as cold_piece_encode
                     gives them, with their keys. If `to` is 1, only those that are due. number:
                     head.cold. It never needs the bucket. */

    STORE_ITEMS, /* The attributes and cursors that `picks` names, if they exist. Here picks is a
                    list of slices, each in the form of STORE_CHANGES' `after`. */

    /* log/store/feed.h describes these. */
    STORE_FEED,       /* The new records of all streams whose names start with `prefix`. */
    STORE_FEED_TIMES, /* The same without payloads. */
    STORE_QUERY_KINDS_END
};
enum {
    QUERY_AFTER_BYTES = 16, /* Of STORE_ABOUT. */
    QUERY_PICKS_MAX = 4096, /* Records of one query: some ms. */
    QUERY_ABOUT_SCAN_MAX = 3 * DEPENDENTS_MAX,
};
/* Whether a query of this kind sets `number` to how many rows it examined without returning them,
 * such as dropped attributes. That measures its cost, and may differ between replicas. */
static inline bool store_counts_skipped(enum store_query_kind kind)
{
    return kind == STORE_ATTRIBUTES || kind == STORE_CURSORS || kind == STORE_CHANGES ||
           kind == STORE_ABOUT;
}

/* The caller's memory until done runs. */
struct store_query {
    enum store_query_kind kind;
    struct slice stream; /* Borrowed until done. */
    uint64_t from, to;   /* Seq, time or version, by kind. */
    bool backwards;      /* STORE_RECORDS: from `from` downwards; 0 means from the last. */
    struct slice prefix, after;
    struct slice picks;             /* u64 each, in ascending order. */
    const struct txn_check *checks; /* All must hold at the read point. */
    unsigned checks_count;
    uint32_t limit_count; /* At most this many rows; 0 only for STORE_HEAD. */
    uint32_t limit_bytes; /* Stop before more; one row is given at least. */
    /* STORE_CHANGES, optional: everything that may have changed after `from` until the stream came
     * to version `to`, slices of what `after` looks like, in any order. When `to` is its version,
     * nothing else is looked at: in a large group that saves the time of passing all members. */
    struct slice changed;
    /* Never wait for the bucket. STORE_RECORDS and STORE_RECORDS_AT stop before a cold record as at
     * a limit; if the first record is cold, they fail with ERR_COLD, and number is head.cold.
     * STORE_PICKED returns a placeholder for each cold record, with only its seq and the flags
     * RECORD_COLD, RECORD_ERASED, RECORD_COUNTED and RECORD_DEPENDENT. No other kind of query, and
     * no check, ever needs the bucket. */
    bool hot_only;
    /* Treat hidden records (txn.hide) like all others, also in `head`. STORE_PIECES always does. */
    bool with_hidden;

    /* Optional filters. */
    /* STORE_ABOUT: return only the latest dependent of each kind up to seq `to` (0: any). It stops
     * as at a limit after QUERY_ABOUT_SCAN_MAX rows, or at a record with more than 16 kinds. */
    bool latest_only;
    uint32_t limit_rows; /* Like limit_count, but records that are left out do not count. */
    /* STORE_PICKED, and STORE_RECORDS with a prefix: leave out the records that are neither erased
     * nor counted, and are listed under a retained record with this seq or a later one. */
    seq_t skip_listed;

    /* Answers. */
    struct stream_head head; /* At the read point, also when the query failed a check. */
    uint16_t failed;         /* ERR_REJECTED: the check that did not hold. */
    uint64_t number;
    struct buf rows; /* record_encode or item_encode, one after the other. Caller frees. */
    uint32_t rows_count;
    bool more; /* A limit stopped it. */
    /* ERR_NO_STREAM, ERR_REJECTED, ERR_CORRUPT, ERR_RESET (records from below first asked for;
     * `from` 0 is the first there is. Or changes since a version below what the stream forgot).
     * ERR_COLD or ERR_COLD_LOST, within COLD_DEADLINE_MS, if the bucket does not deliver. */
    void (*done)(struct store_query *query, int err);
};
/* done runs once, on the loop, after this call has returned (at the end of this turn when memory
 * has the answer); the state read is the one at this call. */
void store_query(struct store *store, struct store_query *query);
/* Before a shutdown: queries that wait for the bucket, now or later, fail with ERR_COLD at once. */
void store_stop_cold_reads(struct store *store);

/* Which of these streams changed after entry `since`: hits are appended to out as {varint place,
 * head}, with the original time (log/stream/times.h). done as above. At most 4096 streams. */
struct store_heads {
    const struct slice *streams; /* Borrowed until done. */
    unsigned streams_count;
    index_t since;
    struct buf out; /* Caller frees. */
    unsigned hits_count;
    void (*done)(struct store_heads *heads, int err);
};
void store_heads(struct store *store, struct store_heads *heads);
/* Which streams changed after entry `since`, by name, after the name `after`: feeds go on from
 * there. Each is a slice and its head as of now, or later than now when there are several pages. */
struct store_changed {
    index_t since;
    struct slice after;   /* Copied. Empty: from the first. */
    uint32_t limit_count; /* At most this many; not 0. */
    bool whole;           /* Return each head as a slice for head_row_get, with its cold fields
                             and its hidden records.
                             Moving records then counts as a change. */
    struct buf out;       /* Slice, stream_head_encode. Caller frees. */
    uint32_t count;
    bool more;       /* There are others behind the last one. */
    index_t index;   /* At the call; all that changed up to it is told. */
    int64_t time_ms; /* Of that entry: later ones have this time or a later one. */
    void (*done)(struct store_changed *changed, int err); /* ERR_CORRUPT. */
};
void store_changed(struct store *store, struct store_changed *changed); /* done as above. */

/* A slow walk over all streams: which of them have an attribute whose key begins with prefix. What
 * was not frozen or written by a checkpoint yet is not seen. */
struct store_find {
    struct slice prefix;  /* Borrowed until done. */
    unsigned streams_max; /* Looked at with this call. */
    struct buf after;     /* The last one that was; empty: from the first on. Caller frees. */
    struct buf streams;   /* Slices: the names of those that have one. Caller frees. */
    bool more;            /* There are others behind `after`. */
    void (*done)(struct store_find *find, int err); /* ERR_CORRUPT, ERR_IO. */
};
void store_find(struct store *store, struct store_find *find); /* done on a later turn. */

/* ---- checkpoints, compaction, deltas ---- */

/* Freeze the memtable and write it as a run; the manifest then holds all that is applied now (after
 * a failed one, or long scans, perhaps only what had been frozen: then once more). One at a time:
 * ERR_BUSY while another or an install runs, or an entry is applied in part. done(arg, err) on a
 * later turn; ERR_NO_SPACE, ERR_IO, ERR_BUSY (too many fetches are not applied): nothing changed,
 * the rows stay in memory. Nothing new to write is not an error. */
MUST_CHECK int store_checkpoint(struct store *store, void (*done)(void *arg, int err), void *arg);
/* Also true while a compaction writes the manifest. */
bool store_checkpointing(const struct store *store);
size_t store_dirty_bytes(const struct store *store); /* Memtable bytes not yet in a run. */
/* If the shared budget is exceeded, drop cached blocks, and then memtables that are already on
 * disk. Call this regularly: other stores may need the memory while this one is idle. */
void store_evict(struct store *store);

/* One step towards fewer runs, unless none is due or the last one still works: some MiB, on a
 * worker, more when there are many runs. To be called again and again; the pause between calls
 * bounds how much it takes from others. room_bytes: what may be written beside what there is. 1: it
 * goes on; 0: nothing is due, it waits for others, or one has just ended: others may have their
 * turn; ERR_CORRUPT, ERR_NO_SPACE, ERR_IO: it failed, or what is due does not fit into room_bytes;
 * all is as before, and another one begins after a while. */
MUST_CHECK int store_compact(struct store *store, uint64_t room_bytes);
/* The same, but it starts only plain merges, and leaves erasure that is due for later. */
MUST_CHECK int store_merge(struct store *store, uint64_t room_bytes);
/* Whether so many records have been trimmed or moved to the bucket that a checkpoint should be
 * written soon: their rows are removed only after it. */
bool store_wants_checkpoint(const struct store *store);
enum store_compaction {
    STORE_IDLE,        /* Nothing is under way; a plain merge may be due. */
    STORE_ERASURE_DUE, /* Nothing is under way; erased payloads should be removed. */
    STORE_MERGING,
    STORE_ERASING,
};
enum store_compaction store_compaction(const struct store *store);
enum { STORE_RUNS_MANY = 32 }; /* With this many runs, merging goes before erasure. */
/* How urgently the store needs store_compact: its number of runs, RUNS_MAX if erasure is due, and
 * more than that while a compaction is under way. */
unsigned store_compact_need(const struct store *store);

enum { STORE_SCRUB_BYTES = 1024 * 1024 };
/* One step of a slow walk that reads all runs from the disk and checks every block: that many
 * bytes, on a worker that others go before. To be called again and again, a pause between. False: a
 * pass has ended, and all that was there when it began is checked; the next call begins another
 * one. */
bool store_scrub(struct store *store);

/* Every row with a commit index in (from, manifest's index], as one sorted run in a file of its
 * own: brings an absent replica up to date, or with from 0 seeds an empty one. */
struct store_delta; /* Bytes on disk; the file goes with store_delta_release. */
/* ERR_INVAL: from is beyond the manifest. done on a later turn: delta is the caller's, who releases
 * it before the store closes; NULL on ERR_CORRUPT, ERR_NO_SPACE (also when it would have more than
 * bytes_max), ERR_CANCELED. unwanted: borrowed until done, may be NULL; once true, done follows
 * soon, with ERR_CANCELED or with what was about to be ready. */
MUST_CHECK int store_delta_make(struct store *store, index_t from, uint64_t bytes_max,
                                const bool *unwanted,
                                void (*done)(void *arg, int err, struct store_delta *delta),
                                void *arg);
/* The bytes of the runs that one from index `from` on is made of. It mostly has much fewer when
 * from is not 0. It may have more: rows that packed well in their run get other neighbours. */
uint64_t store_delta_estimate(const struct store *store, index_t from);
uint64_t store_delta_bytes(const struct store_delta *delta);
const struct store_facts *store_delta_facts(const struct store_delta *delta); /* Of the manifest
                                               it was made from; borrowed from delta. */
/* Blocks; worker thread. At most bytes from offset on; *got is less at the end alone. */
MUST_CHECK int store_delta_read(struct store_delta *delta, uint64_t offset, void *out, size_t bytes,
                                size_t *got);
void store_delta_release(struct store_delta *delta);

/* The other end: collect a delta's bytes, check them, make them this store's state. */
struct store_install;
/* facts: what the sender's manifest says; from: this store's manifest index that the delta starts
 * at (any at or before the manifest's does), or 0 for a full copy. All copied. ERR_INVAL: they do
 * not fit together. The caller ends it by commit or cancel, before the store closes. */
MUST_CHECK int store_install_begin(struct store *store, const struct store_facts *facts,
                                   index_t from, struct store_install **out);
/* Appends; written on a worker later; bytes copied. Errors come at finish. */
void store_install_put(struct store_install *install, struct slice bytes);
size_t store_install_backlog(const struct store_install *install); /* Bytes not yet written. */
/* All bytes came: check every block and sync. done: ERR_CORRUPT, ERR_NO_SPACE, or 0: ready. After
 * an error only cancel is left. */
void store_install_finish(struct store_install *install, void (*done)(void *arg, int err),
                          void *arg);
/* What it stands for; borrowed until commit or cancel. */
const struct store_facts *store_install_facts(const struct store_install *install);
/* Replace the store's state: manifest (with wal_from) renamed in; the memtable is dropped, and so
 * are the runs that are covered: with `from` that of a damaged run, it goes. No checkpoint may be
 * under way, and no fetch but those that wait after an error; all that are not applied are dropped.
 * Nothing may be applied until done. done(err): 0, and install is gone; what passes (err_passes),
 * or ERR_INVAL when the manifest has gone further meanwhile: the store is as it was, and install
 * can be committed again. */
void store_install_commit(struct store_install *install, batch_t wal_from,
                          void (*done)(void *arg, int err), void *arg);
/* At any time; during a commit alone when the store closes next. */
void store_install_cancel(struct store_install *install);

/* Delete all rows and facts: a manifest with nothing but wal_from is renamed in. No install may be
 * committing, and no fetch be with a worker; nothing may be applied, written or merged until done.
 * ERR_BUSY: a checkpoint or a step of a merge is under way, and done does not run. done(err): after
 * an error the store is as it was. */
MUST_CHECK int store_clear(struct store *store, batch_t wal_from, void (*done)(void *arg, int err),
                           void *arg);

/* A run in which damage was met, the newest one: it has the rows with commit indexes in (from, to].
 * False: there is none. */
bool store_damaged(const struct store *store, index_t *from, index_t *to);
/* Put a delta from a peer, which begins at `from` and reaches to `to` at least, in the place of
 * that run. Once it is finished, and the manifest's index is the delta's or later: what is newer
 * stays as it is. done(err): 0, and install is gone; ERR_NOT_FOUND: the run is gone already;
 * ERR_BUSY: a manifest is being written; or what passes. After an error install can be tried again.
 */
void store_install_repair(struct store_install *install, void (*done)(void *arg, int err),
                          void *arg);

/* For metrics: what it holds now, and what it did since it was opened. */
struct store_stats {
    uint64_t runs_count, runs_bytes;
    uint64_t memtable_bytes, frozen_bytes;
    uint64_t cache_bytes; /* Its rows, and an equal part of the blocks that all stores share. */
    uint64_t damaged_runs_count; /* Of runs_count: damage was met in them. */
    int64_t scrubbed_ms;         /* Time of day when every block had been checked; 0: not yet. */
    uint64_t rows_fetched, damage_count, checkpoints_count, compactions_count;
    uint64_t compacted_bytes; /* Of the runs that compactions wrote. */
    uint64_t erased_ms; /* For so long, at most, a payload has been erased and may be in a run. */
    uint64_t cold_requests_count, cold_read_bytes; /* Reads of the bucket for queries. */
    uint64_t cold_failed_count, cold_lost_count;   /* Queries with ERR_COLD and ERR_COLD_LOST. */
    bool compacting;                               /* A compaction is under way. */
    bool no_room; /* Runs wait for room on the disk to be merged, or to lose such payloads. */
};
void store_stats(const struct store *store, struct store_stats *out);
/* Add the store's files to usage, including those that are being written or await removal. */
void store_key_usage(const struct store *store, struct key_usage *usage);
/* Whether it has any run or delta, including those that are being written or await removal. */
bool store_has_files(const struct store *store);
/* Those that merges are to make fewer: all but the runs of bulk streams (log/base/bulk.h). */
unsigned store_runs_count(const struct store *store);

#endif /* LOG_STORE_STORE_H_ */
