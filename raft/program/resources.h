/* raft/program/resources.h -- how many cores and how much memory this process may use.
 *
 * libuv 1.44 knows neither CPU quotas nor cgroup v2.
 * Thread: any; reads a few small files. Errors: a missing or malformed file sets no limit. */
#ifndef RAFT_PROGRAM_RESOURCES_H_
#define RAFT_PROGRAM_RESOURCES_H_

#include <stdint.h>

struct resources {
    uint64_t cores; /* At least 1. A fractional CPU quota is rounded up. */
    uint64_t memory_bytes;
};

/* Return the CPU affinity and the machine's memory, as limited by the process's cgroups. */
struct resources resources_available(void);

/* Lower *resources to the limits of the cgroups (v1 or v2) that the file `membership` lists, and of
 * their ancestors. Except in tests, the paths are /proc/self/cgroup and /sys/fs/cgroup. */
void resources_apply_cgroups(struct resources *resources, const char *membership,
                             const char *mount);

#endif /* RAFT_PROGRAM_RESOURCES_H_ */
