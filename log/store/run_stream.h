/* log/store/run_stream.h -- checks a run while its bytes come, without a file of its own.
 *
 * Every frame is checked by its checksum, and that the run is whole; not the order of rows, which
 * run_verify looks at.
 *
 * Owns:   the frame that is not whole yet. Thread: any, one at a time. Errors: ERR_CORRUPT,
 *         ERR_VERSION. Format: log/FORMAT.md, chapter Run. */
#ifndef LOG_STORE_RUN_STREAM_H_
#define LOG_STORE_RUN_STREAM_H_

#include "log/store/run_block.h"

/* All zeroes but for bytes is one that begins. */
struct run_stream {
    uint64_t bytes; /* Of the whole run: set by the caller. */
    /* Optional, and set by the caller: gets each row in order. The row is borrowed until return. */
    void (*each)(void *arg, const struct row *row);
    void *arg;
    struct buf pending; /* Private, as the rest: came, and is not checked. */
    uint64_t offset;    /* Of its first byte. */
    uint64_t id, footer_at;
    struct run_footer footer; /* top: empty. */
    bool ended;
};
/* The next bytes; copied. */
MUST_CHECK int run_stream_put(struct run_stream *stream, struct slice bytes);
/* That was all. *footer: what the run says it has; top: empty. */
MUST_CHECK int run_stream_end(const struct run_stream *stream, struct run_footer *footer);
void run_stream_free(struct run_stream *stream);

#endif /* LOG_STORE_RUN_STREAM_H_ */
