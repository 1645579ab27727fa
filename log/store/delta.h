/* log/store/delta.h -- deltas for backups, which need no checkpoint and no disk space.
 *
 * Thread, errors: as for store_delta_make. Tests: store_steps_test, series_test, grid_cut_test. */
#ifndef LOG_STORE_DELTA_H_
#define LOG_STORE_DELTA_H_

#include "log/store/store.h"

enum { DELTA_WINDOW_BYTES = 8 * 1024 * 1024 };

/* Like store_delta_make, but writes no file. The delta includes the last applied entry even without
 * a checkpoint. A large one is generated twice: once to find its size, and again while it is read.
 * Therefore only one read may be pending at a time. Each read must start within DELTA_WINDOW_BYTES
 * of the furthest position read so far, or it fails with ERR_INVAL. The store's current runs and
 * memtables are kept until the delta is released. */
MUST_CHECK int store_delta_stream(struct store *store, index_t from, const bool *unwanted,
                                  void (*done)(void *arg, int err, struct store_delta *delta),
                                  void *arg);

/* Reserve a streamed delta that ends exactly at the entry (index, term), which may not be applied
 * yet. `from` must be below `index`. The rows are captured just before the next entry is applied,
 * or by store_delta_start if that comes first. Release the delta before closing the store. */
struct store_delta *store_delta_pin(struct store *store, index_t from, index_t index, term_t term);
/* Generate a pinned delta, like store_delta_stream. `delta` is taken on success, and `done` either
 * returns it or has released it. ERR_BUSY: the entry is not applied yet. ERR_NOT_FOUND: the store
 * has passed that index without that entry. */
MUST_CHECK int store_delta_start(struct store *store, struct store_delta *delta,
                                 const bool *unwanted,
                                 void (*done)(void *arg, int err, struct store_delta *delta),
                                 void *arg);

struct delta_retained {
    uint64_t memory_bytes, disk_bytes;
};
/* Add to *sum what a streamed delta keeps alive although the store no longer needs it. */
void store_delta_retained(const struct store *store, const struct store_delta *delta,
                          struct delta_retained *sum);

#endif /* LOG_STORE_DELTA_H_ */
