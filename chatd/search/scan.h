/* chatd/search/scan.h -- the steps that copy one partition's chats into an index.
 *
 * Thread: the indexer's loop; one step at a time for each partition.
 * Errors: those of the log store, or of the engine if engine_failed is set. A step may be repeated.
 * Bounds: one batch. Tests: indexer_test. */
#ifndef CHATD_SEARCH_SCAN_H_
#define CHATD_SEARCH_SCAN_H_

#include "chatd/search/engine.h"
#include "log/env/diag.h"

/* When to read from the bucket again, after a chat was skipped. */
struct cold_retry {
    uint64_t backoff_ms; /* 0 if no chat was skipped. */
    uint64_t retry_ms;
    /* After this time, lost pieces of cold history are skipped. 0 if none has been lost. */
    uint64_t give_up_ms;
};

/* The caller sets the first group of fields, zeroes the rest, and frees history.after. */
struct scanner {
    struct engine *engine;
    struct diag *diag;
    struct index_counters *counters;
    const bool *stopping; /* Once *stopping is true, a step ends with ERR_CANCELED. */
    size_t batch_bytes;
    part_t part;

    struct index_progress progress; /* May be ahead of the progress that the index has stored. */
    bool engine_failed;
    bool behind;            /* scan_changes has left some events for its next call. */
    struct cold_retry cold; /* The retry state of scan_changes. */
    index_t cold_entry;     /* The log entry from which to rescan when skipped chats are retried. */
    struct {
        unsigned round;
        struct buf after; /* The last stream that this round has finished. */
        bool unfinished;  /* Another round must follow. */
        /* For this round: `skipped` if a cold read failed, `hot_only` if the bucket is down. */
        bool skipped, hot_only;
        struct cold_retry cold;
        uint64_t indexed, total; /* Progress in events. The first round computes the total. */
    } history;
};

/* Take over the partition, and continue from the progress that the index has stored. */
MUST_CHECK int scan_acquire(struct task *task, struct scanner *scanner);
/* Index the events that were appended since the last call. */
MUST_CHECK int scan_changes(struct task *task, struct scanner *scanner);
/* Index about one batch of older events. Call it until progress.complete is set, but not before
 * history.cold.retry_ms. */
MUST_CHECK int scan_history(struct task *task, struct scanner *scanner);

#endif /* CHATD_SEARCH_SCAN_H_ */
