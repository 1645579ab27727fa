/* admin/bench/floor.h -- the least work that a replicated append can take, as a baseline.
 *
 * Three processes pass the records over loopback TCP, checksum them, and sync them to a file each.
 * They have no consensus, index or merges.
 * Thread: the main one, before any other has started, because it forks. */
#ifndef ADMIN_BENCH_FLOOR_H_
#define ADMIN_BENCH_FLOOR_H_

#include "admin/bench/bench.h"

/* Run the workload of `bench append` with temporary files in `dir`, and print the result. Returns
 * 0, or an exit code after printing an error. */
int floor_measure(const struct bench_options *options, const char *dir);

#endif /* ADMIN_BENCH_FLOOR_H_ */
