/* log/wal/wal_pages.h -- private to log/wal*.c: bytes appended to a file past the page cache.
 *
 * Whole pages go out (ENV_DIRECT), so the last one is kept, and written again with what follows;
 * zeroes fill it up, as they did before.
 *
 * Owns:   its buffer, of at most WAL_SMALL_BYTES. Thread: the lane that writes. */
#ifndef LOG_WAL_WAL_PAGES_H_
#define LOG_WAL_WAL_PAGES_H_

#include "log/env/env.h"

struct wal_pages {
    uint8_t *bytes;  /* Aligned; begins with the page that the last write ended in. */
    size_t capacity; /* Whole pages. */
    size_t end;      /* Within that page: the last write's; 0: at a page's beginning. */
};

/* Write bytes at offset: a page's beginning, or where the last write to the same file ended.
 * The same write adds padding_bytes of zeros, a whole number of pages, after the last page.
 * Errors: as env_file_write. */
MUST_CHECK int wal_pages_write(struct wal_pages *pages, struct env *env, struct env_file *file,
                               struct slice bytes, uint64_t offset, size_t padding_bytes);
void wal_pages_free(struct wal_pages *pages);

#endif /* LOG_WAL_WAL_PAGES_H_ */
