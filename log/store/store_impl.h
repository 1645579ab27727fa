/* log/store/store_impl.h -- what the files of the store share: its one struct. Private to them.
 *
 * store.c opens and closes, folder.c knows its files, fetch.c and apply.c change it, query.c reads
 * it, checkpoint.c writes it down, compact.c keeps its files few, scrub.c reads them now and then,
 * delta.c and install.c carry it to another node, clear.c empties it. */
#ifndef LOG_STORE_STORE_IMPL_H_
#define LOG_STORE_STORE_IMPL_H_

#include "log/base/sha.h"
#include "log/crypt/key_ledger.h"
#include "log/env/job.h"
#include "log/store/cold/loader.h"
#include "log/store/dead.h"
#include "log/store/manifest.h"
#include "log/store/recent.h"
#include "log/store/steps.h"
#include "log/store/view.h"
#include "log/stream/entry.h"

struct fetch_job;     /* fetch.c */
struct applying;      /* apply.c */
struct answer;        /* query.c */
struct compaction;    /* compact.c */
struct erased_search; /* erased.c */

/* scrub.c: a walk over all runs. */
struct scrub {
    uint64_t number;       /* Of the run whose turn it is, or a lower one that is gone. */
    uint64_t end;          /* Runs from here on came after the pass began. 0: none is under way. */
    uint64_t offset;       /* What was checked of that run. */
    unsigned failed_count; /* Reads that failed there. */
    bool busy;             /* A step is under way. */
    int64_t passed_ms;     /* Time of day when the last pass ended; 0: none did. */
};

/* folder.c: what lies in the store's folder. */
struct folder {
    char *path;
    struct manifest manifest; /* As it is on the disk. */
    uint64_t run_next;        /* At least the manifest's: files under way have numbers too. */
    bool writing;             /* A worker writes the next manifest: one at a time. */
    struct remover remover;   /* Of files that no manifest names any more. */
    struct key_ledger ledger; /* The keys of all runs and deltas, by number. */
};

/* fetch.c: entries whose rows are made ready. */
struct fetches {
    struct fetch_job *first, *last; /* Not applied yet, in log order. */
    uint64_t made, rows_count;
    uint64_t work; /* As store_work tells. */
};

enum { COUNTED_KINDS = 8 };
/* How many dependents a record has up to a seq. That never changes, so only later ones are counted
 * when another is added. */
struct dependents_count {
    seq_t through;
    uint32_t all, by_kind[COUNTED_KINDS];
};
struct count_cache; /* dependents.c */

/* apply.c */
struct applier {
    struct applying *entry;     /* That is applied in part; NULL: none is. */
    struct count_cache *counts; /* NULL until a record has many dependents. */
    index_t next_index;         /* Any other entry may follow an install, and empties that cache. */
    uint64_t work;              /* As store_work tells. */
    struct store_delta *pins;   /* Pinned deltas that wait for an entry. delta.c writes this. */
    /* Kept between transactions, so that applying allocates little. */
    struct sha sha;
    struct buf scratch, header, value;
};

/* query.c */
struct answers {
    struct answer *first, **end; /* From memory, to be told at the end of this turn. */
    struct env_task task;
    struct answer *held, **held_end; /* Questions that wait while an entry is applied in part. */
    bool halted;                     /* Nothing more is applied, before an install. */
};

/* checkpoint.c */
struct checkpoints {
    struct manifest frozen; /* Its facts: as of the last freeze, what a checkpoint writes. */
    index_t states_since;   /* Rows of later entries are in the table of state rows. */
    uint64_t count;
};

/* compact.c */
struct merging {
    struct compaction *compaction; /* Under way; NULL: none is. */
    uint64_t after_ms;             /* None begins before, after one that failed. */
    int err;                       /* How the last one ended. */
    bool over;                     /* That was not told yet. */
    bool no_room;                  /* For a merge that is due. */
    bool settled;                  /* None is, with the runs there are. store.c resets it. */
    uint64_t *holders;             /* ids of runs with payloads of erased records. */
    unsigned holders_count;
    struct dead_survey survey; /* dead.c writes it. */
    uint64_t count, bytes;
};

/* erased.c: from which entry on erased payloads may still lie in runs. */
struct erasing {
    struct erased_mark known;
    struct erased_mark searched_up_to; /* Holds once all holders are written again. */
    uint64_t searched_ms;              /* When that was done last, */
    bool searched;                     /* if it was since the start. */
    /* The week of the search under way, if it also looks for overwritten attributes, and the week
     * of the last such search that was finished since the start. 0: none. */
    int64_t sweep_week, swept_week;
};

/* Each part is written by the file that is named with it, and what stands here by store.c. */
struct store {
    struct env *env;
    struct store_budget *budget;
    const struct data_keys *keys; /* Read on the loop. */
    unsigned pace;                /* What one call may do: of store_work. */
    struct cache *blocks;
    struct rowcache *rows;
    struct memtable *active; /* Grows. */
    struct view *view;       /* The rest; its runs are the manifest's, in the same order. */
    unsigned tables_leaving; /* Of the view. */
    struct job_list jobs;
    bool installing; /* install.c and clear.c write it. */

    /* apply.c writes these. */
    struct store_facts facts; /* As applied; configuration points into the buffer below. */
    struct buf configuration;
    struct recent recent; /* Streams that changed last. */
    _Atomic uint64_t damage_count;

    struct folder folder;
    struct fetches fetches;
    struct applier applier;
    struct answers answers;
    struct checkpoints checkpoints;
    struct merging merging;
    struct erasing erasing;
    struct scrub scrub;
    struct cold_source cold;
};

/* What the loop reads with; reading_end ends it. */
struct reading store_reading(struct store *store);

/* Put another view in the place of the present one, whose reference is taken over. */
void store_view_set(struct store *store, struct view *view);
/* An empty memtable takes the place of the one that grows. */
void store_active_renew(struct store *store);
/* What is in memory was of another state: all that there is now is the view, taken over, which the
 * manifest that was written names. */
void store_replace(struct store *store, struct view *view, const struct manifest *manifest);
/* Let go of tables that are leaving and that no fetch counts on any more. */
void store_tables_trim(struct store *store);
/* Mark the table for that. */
void store_table_leave(struct store *store, struct view_table *table);
/* checkpoint.c: freeze the memtable before its checkpoint, so that workers can read all of it.
 * False: the view has no room for it. No entry is applied in part. */
MUST_CHECK bool store_freeze(struct store *store);

/* fetch.c: the entry fetched first is about to be applied; NULL never. Then it was. */
struct fetch_job *fetch_begin(struct store *store);
/* Its transactions, until fetch_end; entry is what was fetched. Errors as entry_decode. */
MUST_CHECK int fetch_txns(struct fetch_job *job, struct slice entry, const struct entry_txns **out);
void fetch_end(struct store *store, struct fetch_job *job);
void fetch_free_all(struct store *store);
uint64_t fetch_oldest(const struct store *store); /* Number of the first not applied; or max. */
bool fetch_waits(const struct store *store);      /* A worker reads for one. */
/* Every step before this one has its rows in memory. */
struct place fetch_ready(const struct fetch_job *job);
/* The step at this place reads rows that were not named: all from there on is named anew. */
void fetch_lacks(struct fetch_job *job, struct place at);
/* The records that are DEPENDENT on one that the entry erases or refers to. */
struct dependents {
    struct buf seqs; /* u64 seq and u16 kind of each: those in runs, as the fetch found them; */
    bool whole;      /* with those in tables, in order, each once, since dependents_find. */
    struct dependents_count before; /* The earlier ones, which `seqs` leaves out. */
};
enum { DEPENDENT_BYTES = 10 };
static inline void dependents_add(struct dependents *found, seq_t seq, uint16_t kind)
{
    buf_u64(&found->seqs, seq);
    buf_u16(&found->seqs, kind);
}
/* NULL: no step that is ready needs them. */
struct dependents *fetch_dependents(const struct fetch_job *job, struct slice stream, seq_t ref);

/* dependents.c: return the record's cached count, or zeros. */
struct dependents_count dependents_counted(struct store *store, struct slice stream, seq_t ref);
void dependents_forget(struct store *store); /* Free the cache. */

/* folder.c: read the manifest, or write the first one. On an error, *what names what failed. */
MUST_CHECK int folder_open(struct store *store, const struct store_config *config,
                           const char **what);
/* Delete the files that the manifest does not name. */
MUST_CHECK int folder_tidy(struct store *store);
/* The number and the key for a new file. It is in the ledger until the remover has deleted it. */
uint64_t folder_add(struct store *store, struct file_key *key);
/* A worker writes another manifest; then it is there, or NULL: the old one holds. */
void folder_write(struct store *store);
void folder_written(struct store *store, const struct manifest *manifest);

/* checkpoint.c */
void checkpoints_open(struct store *store); /* The store is what its manifest says. */

/* apply.c */
void applier_open(struct store *store);             /* The store is what its manifest says. */
struct place apply_next(const struct store *store); /* Of the entry that is applied in part. */
/* The records that the transaction there is to be compared with, since its number was used before;
 * 0, 0: none, or memory has them. */
struct seqs {
    seq_t first, last;
};
struct seqs apply_repeated(const struct store *store);
void applying_drop(struct store *store); /* No entry is any more: reads may go on. */

/* delta.c: give the pins of the last applied entry their rows. Call it before the next entry. */
void pins_capture(struct store *store);

/* compact.c */
void compaction_free(struct compaction *compaction); /* NULL is fine. Its steps have ended. */
void compaction_retry(struct store *store);          /* Without a pause after one that failed. */
/* None is under way afterwards, and none is due. False: a worker has a step of it. */
MUST_CHECK bool compaction_cancel(struct store *store);

/* erased.c */
uint64_t erased_age_ms(const struct store *store); /* As in struct store_stats. */
bool erased_due(const struct store *store);        /* It is time to search. */
bool erased_urgent(const struct store *store);     /* It has been due for hours. */
void erased_open(struct store *store);             /* The manifest was read. */
/* If the manifest's mark is not exact, schedule one search of all erasures ever made. */
void erased_upgrade(struct store *store);
/* A search begins: what it finds will be all up to there. */
void erased_searches(struct store *store, struct erased_mark up_to);
void erased_gone(struct store *store); /* All that the last search found was dealt with. */
/* Whether the run has erasures or trims that no search has covered yet. */
bool erased_is_new(const struct store *store, const struct run *run);
/* Rows come from a node that had applied as far as facts: they may bring back payloads of what was
 * erased later. */
void erased_returns(struct store *store, const struct store_facts *facts);
/* The time of a run's last entry when that of the next newer run is `newer_ms`. */
int64_t run_time_ms(const struct run *run, int64_t newer_ms);
/* Search the runs of the store's view, which is borrowed, for the payloads of newly erased records.
 * A sweep also finds overwritten attributes, in the runs of up to room_bytes. Call erased_searches
 * first. */
struct erased_search *erased_search_open(const struct store *store, uint64_t room_bytes);
void erased_search_close(struct erased_search *search);
/* Worker. Some bytes_max further; *over: that was all. ERR_CORRUPT, ERR_IO. */
MUST_CHECK int erased_search_step(struct erased_search *search, size_t bytes_max, bool *over);
/* Whether such a payload lies in run number `run` of the view. */
bool erased_search_found(const struct erased_search *search, unsigned run);

/* query.c */
void answers_init(struct store *store);
void answers_free(struct store *store);    /* Nobody is told. */
void answers_go_on(struct store *store);   /* After store_halt: an install replaced all. */
void answers_release(struct store *store); /* Ask what waited while an entry was applied in part. */
/* True: changed waits so, and is asked then. */
bool answers_hold(struct store *store, struct store_changed *changed);
void answers_add(struct store *store, struct store_changed *changed, int err); /* In this turn. */

#endif /* LOG_STORE_STORE_IMPL_H_ */
