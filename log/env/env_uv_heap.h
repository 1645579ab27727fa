/* log/env/env_uv_heap.h -- when the process keeps freed memory, and when it returns it.
 *
 * A fresh page costs a fault and has to be zeroed, so freed memory stays in malloc's heap, where
 * memtables, caches and buffers can all reuse it. malloc itself returns only the end of the heap. A
 * daemon therefore runs a trimmer, which returns all free pages when the process outgrows its
 * memory limit, has much memory to spare, or has little to do. None of this affects a sanitizer's
 * allocator.
 *
 * Thread: the loop's. */
#ifndef LOG_ENV_ENV_UV_HEAP_H_
#define LOG_ENV_ENV_UV_HEAP_H_

#include "log/env/env.h"

void heap_configure(void); /* Tune malloc for the whole process. env_uv_create calls this. */
/* Keep enough free memory to serve many reads of 1 MiB at once, unless the limit is too small
 * for that: then large blocks return to the system when freed. Call this after env_uv_create. */
void heap_configure_bulk(size_t limit_bytes);

/* All fields are private. */
struct heap_trimmer {
    struct env *env;
    struct env_timer timer;
    size_t limit_bytes;
    size_t trimmed_bytes; /* Resident memory after the last trim. */
    size_t spare_bytes;   /* How much of that was not allocated. */
    uint64_t measure_us;  /* When unallocated memory may be measured again. */
    uint64_t cpu_us;      /* The process's CPU time at the last check. */
    uint64_t calm_ms;     /* How long the process has had little to do. */
};

/* `limit_bytes` applies to the resident memory of the process. `env` and `trimmer` are borrowed
 * until the env is destroyed. */
void heap_trimmer_start(struct heap_trimmer *trimmer, struct env *env, size_t limit_bytes);

#endif /* LOG_ENV_ENV_UV_HEAP_H_ */
