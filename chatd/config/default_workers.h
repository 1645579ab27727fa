/* chatd/config/default_workers.h -- how many workers a front-end runs if `workers` is not set. */
#ifndef CHATD_CONFIG_DEFAULT_WORKERS_H_
#define CHATD_CONFIG_DEFAULT_WORKERS_H_

#include "raft/program/resources.h"

/* Return one worker per core, as far as memory allows. `memory_bytes` is the `memory` setting. */
static inline uint64_t default_workers(struct resources available, uint64_t memory_bytes)
{
    enum {
        WORKER_BYTES = 256 << 20, /* A user's largest chats must fit into one worker's share. */
        ALWAYS_FIT = 2,           /* Even the smallest `memory` is enough for this many. */
        /* Each worker subscribes to its chats separately, which is work for the nodes. */
        WORKERS_MAX = 8,
    };
    if (available.memory_bytes < memory_bytes) memory_bytes = available.memory_bytes;
    uint64_t count = memory_bytes / WORKER_BYTES;
    if (count < ALWAYS_FIT) count = ALWAYS_FIT;
    if (count > WORKERS_MAX) count = WORKERS_MAX;
    return count < available.cores ? count : available.cores;
}

#endif /* CHATD_CONFIG_DEFAULT_WORKERS_H_ */
