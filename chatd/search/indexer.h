/* chatd/search/indexer.h -- keeps one index up to date, with a task for each partition.
 *
 * Thread: the loop's. Errors: all are retried, and engine errors with exponential backoff.
 * Bounds: one batch and one read for each partition. Tests: indexer_test. */
#ifndef CHATD_SEARCH_INDEXER_H_
#define CHATD_SEARCH_INDEXER_H_

#include "chatd/search/engine.h"
#include "log/env/diag.h"

struct indexer;

/* All pointers are borrowed. */
struct indexer_config {
    struct engine *engine;
    struct diag *diag;
    struct index_counters *counters;
    size_t memory_bytes; /* The memory budget for the batches of all partitions together. */
    /* Returns whether this front-end should index the partition now. NULL unless the index is
     * shared. */
    bool (*is_assigned)(void *arg, part_t part);
    /* Called when a local index becomes complete or incomplete. May be NULL. */
    void (*set_whole)(void *arg, bool whole);
    void *arg;
};

/* Start indexing. The scheduler's client must know the cluster map. */
struct indexer *indexer_create(struct scheduler *scheduler, const struct indexer_config *config);
/* Wait for the indexer's tasks to end, free it, and set *indexer to NULL. *indexer may be NULL. */
void indexer_destroy(struct task *task, struct indexer **indexer);

/* Whether the indexer has stopped because the index must be rebuilt. */
bool indexer_damaged(const struct indexer *indexer);
/* Whether a scan in the last few seconds found this partition to be fully indexed. */
bool indexer_is_current(const struct indexer *indexer, part_t part);
/* Write the indexer's progress, and its error if any, to `status`. `indexer` may be NULL. */
void indexer_report(const struct indexer *indexer, struct engine_status *status);

#endif /* CHATD_SEARCH_INDEXER_H_ */
