/* admin/bench/count_paths.h -- the code paths that `parley bench count` profiles.
 *
 * Three nodes, a front-end and the load generator run in this process, in lockstep
 * (log/env/lockstep.h). Tests: count_test. */
#ifndef ADMIN_BENCH_COUNT_PATHS_H_
#define ADMIN_BENCH_COUNT_PATHS_H_

#include "admin/cli/cli.h"

/* Run each code path once, between lockstep_count_begin and lockstep_count_end. The nodes store
 * their data in `dir`. Prints one line per path, with its name and its numbers of operations, bytes
 * written, work items and loop iterations. Nothing is freed, so the process should exit afterward.
 * Returns 0, or prints an error and returns an exit code. */
MUST_CHECK int count_paths(const char *dir);

#endif /* ADMIN_BENCH_COUNT_PATHS_H_ */
