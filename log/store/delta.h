/* log/store/delta.h -- a delta that needs no disk space, for backing up a node whose disk is full.
 *
 * Thread, errors: as for store_delta_make. Tests: store_steps_test, series_test. */
#ifndef LOG_STORE_DELTA_H_
#define LOG_STORE_DELTA_H_

#include "log/store/store.h"

enum { DELTA_WINDOW_BYTES = 8 * 1024 * 1024 };

/* Like store_delta_make, but writes no file. The delta includes the last applied entry even without
 * a checkpoint. It is generated twice: once to find its size, and again while it is read. Therefore
 * only one read may be pending at a time. Each read must start within DELTA_WINDOW_BYTES of the
 * furthest position read so far, or it fails with ERR_INVAL. The store's current runs and memtables
 * are kept until the delta is released. */
MUST_CHECK int store_delta_stream(struct store *store, index_t from, const bool *unwanted,
                                  void (*done)(void *arg, int err, struct store_delta *delta),
                                  void *arg);

#endif /* LOG_STORE_DELTA_H_ */
