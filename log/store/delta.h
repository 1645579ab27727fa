/* log/store/delta.h -- a delta that needs no disk space, for backing up a node whose disk is full.
 *
 * Thread, errors: as for store_delta_make. Tests: store_steps_test, series_test. */
#ifndef LOG_STORE_DELTA_H_
#define LOG_STORE_DELTA_H_

#include "log/store/store.h"

enum { DELTA_WINDOW_BYTES = 8 * 1024 * 1024 };

/* Like store_delta_make, but the delta reaches the last applied entry without a checkpoint, and has
 * no file. Its rows are merged twice: first to find its size, and again while it is read. So reads
 * must not overlap in time, and fail with ERR_INVAL if they start more than DELTA_WINDOW_BYTES from
 * the furthest one so far. The store's current runs and memtables are kept until it is released. */
MUST_CHECK int store_delta_stream(struct store *store, index_t from, const bool *unwanted,
                                  void (*done)(void *arg, int err, struct store_delta *delta),
                                  void *arg);

#endif /* LOG_STORE_DELTA_H_ */
