/* log/store/split.h -- the rows of one walk, written as two runs for the same commit indexes: one
 * of bulk streams (log/base/bulk.h), one of all others. A run that would have no row is not made.
 *
 * Owns:   both files, until a manifest names them. Borrows: the store.
 * Thread: open and close are the loop's, the rest a worker's.
 * Errors: ERR_NO_SPACE, ERR_IO; then only split_close is left.
 * Tests: bulk_test. */
#ifndef LOG_STORE_SPLIT_H_
#define LOG_STORE_SPLIT_H_

#include "log/store/manifest.h"
#include "log/store/run.h"

enum { SPLIT_RUNS = 2 };

struct split_run {
    struct manifest_run named; /* How a manifest names it. */
    struct file_key key;
    struct run_writer *writer; /* NULL: no row came for it yet, or it is whole. */
    struct run *run;           /* Once it is whole. */
};

/* All zeroes: closed. */
struct split {
    struct store *store;
    struct split_run runs[SPLIT_RUNS]; /* Private, as all of it. */
};

/* For commit indexes (from, to]. */
void split_open(struct split *split, struct store *store, index_t from, index_t to);
MUST_CHECK int split_add(struct split *split, const struct row *row); /* As run_writer_add. */
MUST_CHECK int split_sync(struct split *split); /* What was added; as run_writer_sync. */
/* All rows were added; time_ms: of the entry `to`. The runs can be read from now on. */
MUST_CHECK int split_end(struct split *split, int64_t time_ms);
/* Which there are, after split_end; returns their count. runs: borrowed. */
unsigned split_runs(const struct split *split, struct manifest_run named[SPLIT_RUNS],
                    struct run *runs[SPLIT_RUNS]);
uint64_t split_bytes(const struct split *split); /* Of their files. */
void split_keep(struct split *split);            /* A manifest names them: their files stay. */
void split_close(struct split *split);           /* Files that were not kept are deleted. */

#endif /* LOG_STORE_SPLIT_H_ */
