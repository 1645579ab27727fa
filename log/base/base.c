/* log/base/base.c -- see base.h. */
#include "log/base/base.h"

#include <stdio.h>
#include <stdlib.h>

void check_failed(const char *cond, const char *file, int line, const char *func)
{
    fprintf(stderr, "%s:%d: %s: CHECK(%s) failed\n", file, line, func, cond);
    fflush(stderr);
    abort();
}

int slice_compare(struct slice a, struct slice b)
{
    size_t common = a.len < b.len ? a.len : b.len;
    COST(1);
    int order = common == 0 ? 0 : memcmp(a.data, b.data, common);
    if (order != 0) return order;
    return a.len < b.len ? -1 : a.len > b.len;
}

void *mem_alloc(size_t bytes)
{
    void *memory = malloc(bytes == 0 ? 1 : bytes);
    COST(1);
    COST_BYTES(bytes);
    CHECK(memory != NULL);
    return memory;
}

void *mem_zero(size_t bytes)
{
    /* calloc passes by the thread's cache of small blocks, and takes three times as long. The
     * compiler would turn malloc and memset into it. */
    bool small = bytes <= 1024;
    void *memory = small ? malloc(bytes == 0 ? 1 : bytes) : calloc(1, bytes);
    COST(COST_OF_BYTES(bytes));
    COST_BYTES(bytes);
    CHECK(memory != NULL);
    if (small) explicit_bzero(memory, bytes);
    return memory;
}

void *mem_aligned(size_t align, size_t bytes)
{
    void *memory = aligned_alloc(align, bytes);
    CHECK(memory != NULL);
    return memory;
}

void *mem_resize(void *old, size_t bytes)
{
    void *memory = realloc(old, bytes == 0 ? 1 : bytes);
    COST(COST_OF_BYTES(bytes));
    COST_BYTES(bytes);
    CHECK(memory != NULL);
    return memory;
}

void *mem_copy(const void *data, size_t bytes)
{
    void *memory = mem_alloc(bytes);
    if (bytes > 0) memcpy(memory, data, bytes);
    return memory;
}

char *mem_string(struct slice text)
{
    char *copy = mem_alloc(text.len + 1);
    if (text.len > 0) memcpy(copy, text.data, text.len);
    copy[text.len] = '\0';
    return copy;
}
