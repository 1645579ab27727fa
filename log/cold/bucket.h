/* log/cold/bucket.h -- the log store's interface to the object store that holds cold history.
 *
 * Thread: `put` and `get` block. They run concurrently on the ENV_CLASS_REMOTE worker threads.
 * Queries use at most COLD_REQUESTS_MAX of these threads, which leaves the rest free for uploads.
 * Errors: ERR_NOT_FOUND means that the object does not exist. Any other error is temporary. */
#ifndef LOG_COLD_BUCKET_H_
#define LOG_COLD_BUCKET_H_

#include "log/stream/piece.h"

enum {
    /* The limit on concurrent reads, across all stores that share a `struct store_budget`. */
    COLD_REQUESTS_MAX = 8,
    /* The timeout for one query, including the wait for a worker thread. */
    COLD_DEADLINE_MS = 3500,
    COLD_WHY_BYTES = 320,
};

/* Everything is borrowed until the call returns. */
struct cold_request {
    struct cold_name object;
    uint64_t timeout_ms;
    /* An optional flag. Once it is set, the call must return within about 100 ms, because closing
     * the store waits for the call. */
    const _Atomic bool *canceled;
    char *why; /* An optional buffer of COLD_WHY_BYTES for an error message. */
};

/* Implementations embed this struct. */
struct cold_bucket {
    /* Store a new object. After an error, the object may or may not exist. */
    int (*put)(struct cold_bucket *bucket, const struct cold_request *request, struct slice bytes);
    /* Append the requested range to `out`. The result is shorter only if the object ends first.
     * After an error, the contents of `out` are undefined. */
    int (*get)(struct cold_bucket *bucket, const struct cold_request *request, uint64_t offset,
               size_t bytes, struct buf *out);
    /* An optional callback, run on the event loop when a piece is missing or corrupt. */
    void (*lost)(struct cold_bucket *bucket, struct slice stream, const struct cold_piece *piece);
    const char *url, *region; /* Only for display to operators. Both may be NULL. */
};

#endif /* LOG_COLD_BUCKET_H_ */
