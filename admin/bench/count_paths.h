/* admin/bench/count_paths.h -- the paths of `parley bench count`, as they run below the profiler.
 *
 * Three nodes, a front-end and the load are in this process, in lockstep (log/env/lockstep.h).
 * Tests: count_test. */
#ifndef ADMIN_BENCH_COUNT_PATHS_H_
#define ADMIN_BENCH_COUNT_PATHS_H_

#include "admin/cli/cli.h"

/* Run each path once between lockstep_count_begin and _end, with data in dir, and print a line
 * for it: its name, operations, bytes written, works, turns. Nothing is closed or freed afterwards:
 * the process is to end. 0, or an exit code after its message. */
MUST_CHECK int count_paths(const char *dir);

#endif /* ADMIN_BENCH_COUNT_PATHS_H_ */
