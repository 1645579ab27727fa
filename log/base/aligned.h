/* log/base/aligned.h -- aligned buffers that are allocated and freed repeatedly.
 *
 * Use these instead of mem_aligned. In glibc 2.36, aligned_alloc splits small fragments off both
 * ends of a block, which keep the freed block from merging with its neighbors. The hole is then too
 * small for the same request, and the heap keeps growing. Thread: any. */
#ifndef LOG_BASE_ALIGNED_H_
#define LOG_BASE_ALIGNED_H_

#include <stdlib.h>

#include "log/base/base.h"

/* Allocate `bytes` at a multiple of `align`, a power of two. Free them with aligned_destroy. */
static inline void *aligned_create(size_t align, size_t bytes)
{
    char *block = mem_alloc(sizeof(block) + align - 1 + bytes);
    char *start = block + sizeof(block);
    start += -(uintptr_t)start % align;
    memcpy(start - sizeof(block), &block, sizeof(block));
    return start;
}

/* Does nothing if `start` is NULL. */
static inline void aligned_destroy(void *start)
{
    if (start != NULL) free(((void **)start)[-1]);
}

#endif /* LOG_BASE_ALIGNED_H_ */
