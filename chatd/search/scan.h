/* chatd/search/scan.h -- the steps that copy one partition's chats into an index.
 *
 * Thread: the indexer's loop; one step at a time for each partition.
 * Errors: those of the log store, or of the engine if engine_failed is set. A step may be repeated.
 * Bounds: one batch. Tests: indexer_test. */
#ifndef CHATD_SEARCH_SCAN_H_
#define CHATD_SEARCH_SCAN_H_

#include "chatd/search/engine.h"
#include "log/env/diag.h"

/* A scan skips a chat if it cannot read the chat's cold history from S3. This struct schedules the
 * retry. */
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
    index_t cold_entry;     /* A retry of the skipped chats rescans from this log entry. */
    struct {
        unsigned round;
        struct buf after; /* The last stream that this round has finished. */
        bool unfinished;  /* Another round must follow. */
        /* `skipped` is set if a cold read failed in this round. `hot_only` is set if this round
         * found the S3 bucket down. */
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
