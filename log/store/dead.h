/* log/store/dead.h -- finds the rows of a run that newer runs have replaced or trimmed.
 *
 * After many records have been deleted, a survey samples each run, and compact.c rewrites those
 * that are at least a third dead. Private to the store.
 * Thread: the filter is a worker's, and the survey the loop's.
 * Errors: ERR_CORRUPT, ERR_IO. Tests: compact_test, cold_test. */
#ifndef LOG_STORE_DEAD_H_
#define LOG_STORE_DEAD_H_

#include "log/store/merge.h"
#include "log/store/trim.h"

struct store;

/* Reads the live rows of one run. The caller sets the first three fields, and zeroes the rest. */
struct dead_filter {
    struct run *run;
    struct merge *newer;
    struct trim_walk *trim;
    struct run_iter iter;
    struct row_key head; /* That of the current stream. */
    bool open;
};
/* Estimate the dead share of the run's bytes, in percent. */
MUST_CHECK int dead_sample(struct dead_filter *filter, unsigned *percent);
/* Look at the next row. Returns 1 with *live set, or 0 at the end. `row` is borrowed until the next
 * call. Trimmed records after a dead one are passed over without reading them. */
MUST_CHECK int dead_next(struct dead_filter *filter, struct row *row, bool *live);
void dead_close(struct dead_filter *filter);

struct dead_survey {
    uint64_t dropped_count; /* Records deleted or moved to the bucket, since `due` was last set. */
    bool due, running;
    index_t due_index; /* The survey needs a checkpoint with this entry, */
    uint64_t after_ms; /* and waits until this time. */
    uint64_t done_id;  /* While it runs: the runs up to this one have had their turn. */
};
void dead_note(struct store *store, index_t index, uint64_t records_count);
void dead_unknown(struct store *store); /* Any number of rows may be dead. */
bool dead_is_due(const struct store *store);
/* Return the place of the next run to sample in the store's view, or -1. */
int dead_next_run(struct store *store);

#endif /* LOG_STORE_DEAD_H_ */
