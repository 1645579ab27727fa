/* log/store/run_stream.h -- validates a run as its bytes arrive, without a file.
 *
 * Checks each frame's checksum and that the run is complete. Only run_verify checks row order.
 *
 * Owns:   the incomplete frame. Thread: any, one at a time. Errors: ERR_CORRUPT, ERR_VERSION.
 * Format: log/FORMAT.md, chapter Run. */
#ifndef LOG_STORE_RUN_STREAM_H_
#define LOG_STORE_RUN_STREAM_H_

#include "log/store/run_block.h"

/* To start, zero the struct and set `bytes`. */
struct run_stream {
    uint64_t bytes; /* Total length of the run; set by the caller. */
    /* An optional callback that receives each row in order. The row is valid only for the call. */
    void (*each)(void *arg, const struct row *row);
    void *arg;
    /* Input that is not validated yet. This and the following fields are private. */
    struct buf pending;
    uint64_t offset; /* Offset of `pending` in the run. */
    uint64_t id, footer_at;
    struct run_footer footer; /* footer.top is always empty. */
    bool ended;
};
/* Feed the next bytes, which are copied. */
MUST_CHECK int run_stream_put(struct run_stream *stream, struct slice bytes);
/* Call this at the end of the input, to check that the run is complete and to get its footer.
 * footer->top is left empty. */
MUST_CHECK int run_stream_end(const struct run_stream *stream, struct run_footer *footer);
void run_stream_free(struct run_stream *stream);

#endif /* LOG_STORE_RUN_STREAM_H_ */
