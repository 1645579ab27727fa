/* chatd/search/engine.h -- the interface between the indexer and an index: SQLite or OpenSearch.
 *
 * An index stores its own progress, so indexing resumes correctly even from an older copy of the
 * index. For the interface that searches use, see search.h.
 *
 * Thread: the indexer's loop. Each partition makes one call at a time.
 * Errors: ERR_CORRUPT means that the index must be rebuilt. ERR_RESET means that another front-end
 * took the partition, or that the index reverted to an older state. After any error, the indexer
 * calls `acquire` again. */
#ifndef CHATD_SEARCH_ENGINE_H_
#define CHATD_SEARCH_ENGINE_H_

#include <stdatomic.h>

#include "chatd/search/batch.h"
#include "chatd/task/task.h"

enum { ENGINE_ERROR_BYTES = 640 };

struct engine {
    /* Become the only writer of a partition, and read its progress. */
    int (*acquire)(struct engine *engine, struct task *task, part_t part,
                   struct index_progress *out);
    /* Read the progress of some of the partition's chats. count may be 0. */
    int (*lookup)(struct engine *engine, struct task *task, part_t part, const struct slice names[],
                  unsigned count, struct index_chat out[]);
    /* Write a batch. Progress must never be stored before the messages that it covers. */
    int (*write)(struct engine *engine, struct task *task, struct index_batch *batch);

    const char *name;   /* The engine's name in log messages. */
    size_t batch_bytes; /* The batch size that this engine writes most efficiently. */
    uint64_t backoff_ms_max;
    /* The engine can apply an edit only if the batch also contains the original message. */
    bool needs_originals;
    char error[ENGINE_ERROR_BYTES]; /* The reason for the most recent failure. */
};

/* Totals since the start, for metrics. Any thread may read them. */
struct index_counters {
    atomic_ullong bytes, failures;
};

/* Instructions from index.c to an engine's background job. They may change at any time. */
struct engine_plan {
    enum {
        ENGINE_UNDECIDED, /* Do nothing yet. */
        ENGINE_CHOSEN,
        ENGINE_OUTGOING, /* Keep an existing index up to date until the other engine is ready. */
        ENGINE_UNUSED,   /* Delete the index. */
    } role;
    int request; /* The number of the latest rebuild request; -1 until it has been read. */
    bool cancel; /* The latest request is to cancel the rebuild and keep the current index. */
};

/* What an engine's job reports. */
struct engine_status {
    bool exists;   /* There is an index to search. */
    bool building; /* A first build or a rebuild is running. */
    /* The build's progress in events, counting only this front-end's partitions. */
    uint64_t indexed, total;
    int request;       /* The number of the rebuild request that produced the current index. */
    const char *error; /* NULL if nothing fails. Valid until the caller returns to the loop. */
};

#endif /* CHATD_SEARCH_ENGINE_H_ */
