/* log/wal/wal_pages.c -- see wal_pages.h. */
#include "log/wal/wal_pages.h"

#include "log/base/aligned.h"

#include "log/base/mutant.h"

enum { KEEP_BYTES = 1024 * 1024 }; /* A buffer beyond this is for bursts. */

/* Room for `bytes`, the first page kept. */
static void pages_fit(struct wal_pages *pages, size_t bytes)
{
    bool burst_over = pages->capacity > KEEP_BYTES && bytes <= KEEP_BYTES;
    if (bytes <= pages->capacity && !burst_over) return;
    size_t capacity = ENV_DIRECT_BYTES;
    while (capacity < bytes)
        capacity *= 2;
    uint8_t *more = aligned_create(ENV_DIRECT_BYTES, capacity);
    if (pages->end > 0) memcpy(more, pages->bytes, pages->end);
    aligned_destroy(pages->bytes);
    pages->bytes = more;
    pages->capacity = capacity;
}

int wal_pages_write(struct wal_pages *pages, struct env *env, struct env_file *file,
                    struct slice bytes, uint64_t offset, size_t padding_bytes)
{
    size_t before = (size_t)(offset % ENV_DIRECT_BYTES);
    CHECK(before == 0 || before == pages->end);
    size_t end = before + bytes.len;
    size_t whole = (end + ENV_DIRECT_BYTES - 1) / ENV_DIRECT_BYTES * ENV_DIRECT_BYTES;
    pages->end = before;
    pages_fit(pages, whole + padding_bytes);
    memcpy(pages->bytes + before, bytes.data, bytes.len);
    memset(pages->bytes + end, 0, whole + padding_bytes - end);
    if (padding_bytes > 0 && MUTANT(wal_padding_early)) memset(pages->bytes + end - 16, 0, 16);
    int err = env_file_write(env, file, pages->bytes, whole + padding_bytes, offset - before);
    pages->end = end % ENV_DIRECT_BYTES;
    if (pages->end > 0) memmove(pages->bytes, pages->bytes + whole - ENV_DIRECT_BYTES, pages->end);
    return err;
}

void wal_pages_free(struct wal_pages *pages)
{
    aligned_destroy(pages->bytes);
    *pages = (struct wal_pages){0};
}
