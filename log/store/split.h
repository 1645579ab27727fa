/* log/store/split.h -- writes rows into a pair of runs: one for bulk streams (log/base/bulk.h), and
 * one for all other streams. Both cover the same range of commit indexes. A run that would be empty
 * is not created.
 *
 * Owns:   both files, until a manifest lists them. Borrows: the store.
 * Thread: split_open and split_close run on the loop, and the other functions on a worker thread.
 * Errors: ERR_NO_SPACE and ERR_IO. After an error, only split_close may be called.
 * Tests: bulk_test. */
#ifndef LOG_STORE_SPLIT_H_
#define LOG_STORE_SPLIT_H_

#include "log/store/manifest.h"
#include "log/store/run.h"

enum { SPLIT_RUNS = 2 };

struct split_run {
    struct manifest_run named; /* The run's manifest entry. */
    struct file_key key;
    struct run_writer *writer; /* NULL before the first row, and again after split_end. */
    struct run *run;           /* Set by split_end, unless the run is empty. */
};

/* A zeroed struct counts as closed, and is safe to pass to split_close. */
struct split {
    struct store *store;
    struct split_run runs[SPLIT_RUNS]; /* All fields are private. */
};

/* Start a pair of runs that cover the commit indexes (from, to]. */
void split_open(struct split *split, struct store *store, index_t from, index_t to);
/* Add a row to the run for its kind of stream. See run_writer_add. */
MUST_CHECK int split_add(struct split *split, const struct row *row);
MUST_CHECK int split_sync(struct split *split); /* Call run_writer_sync on both runs. */
/* Finish the runs and open them for reading. time_ms is the time of entry `to`. */
MUST_CHECK int split_end(struct split *split, int64_t time_ms);
/* After split_end, get the runs (borrowed) and return their count. */
unsigned split_runs(const struct split *split, struct manifest_run named[SPLIT_RUNS],
                    struct run *runs[SPLIT_RUNS]);
uint64_t split_bytes(const struct split *split); /* Total file size. */
void split_keep(struct split *split);            /* Call this once a manifest lists the files. */
void split_close(struct split *split); /* Deletes the files, unless split_keep was called. */

#endif /* LOG_STORE_SPLIT_H_ */
