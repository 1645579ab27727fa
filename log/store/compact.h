/* log/store/compact.h -- the pace and the limits of compaction. store.h declares the calls that
 * start it.
 *
 * Thread: the loop's. Tests: compact_test, grid_merge_test. */
#ifndef LOG_STORE_COMPACT_H_
#define LOG_STORE_COMPACT_H_

#include "log/store/store.h"

/* Runs of large appended records are merged only in a store that has more runs than this. */
enum { COMPACT_RUNS_TOLERATED = 48 };

/* Let the compaction that is under way process about this many more bytes, at most 32 MiB, before
 * it waits for the next store_compact. Call this only after store_compact or store_merge has
 * returned 1. Allowances do not add up. */
void store_compact_allow(struct store *store, uint64_t bytes);

#endif /* LOG_STORE_COMPACT_H_ */
