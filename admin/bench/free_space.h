/* admin/bench/free_space.h -- finds how much disk space a cluster has left.
 *
 * Thread: blocks, and runs the task's event loop. */
#ifndef ADMIN_BENCH_FREE_SPACE_H_
#define ADMIN_BENCH_FREE_SPACE_H_

#include "chatd/task/task.h"

/* Return the free bytes of the node that has the fewest, or UINT64_MAX if no node reports them.
 * Nodes on the same disk get equal shares of it. */
uint64_t free_space_per_node(struct task *task);

#endif /* ADMIN_BENCH_FREE_SPACE_H_ */
