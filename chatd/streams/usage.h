/* chatd/streams/usage.h -- measures the space that streams use, and stores it in the catalog.
 *
 * The log store does not track a stream's size, so each measurement reads the records appended
 * since the previous measurement. A front-end that appended all of them itself skips that read.
 * Measurements may run concurrently. If one fails, the next one covers its records too.
 * Errors: those of catalog.h. */
#ifndef CHATD_STREAMS_USAGE_H_
#define CHATD_STREAMS_USAGE_H_

#include "chatd/streams/app_stream.h"
#include "chatd/streams/catalog.h"

/* Overheads that count toward the quota in addition to payloads. They approximate the log store's
 * actual costs. */
enum {
    USAGE_RECORD_BYTES = 64,
    USAGE_NAME_BYTES = 128, /* Per producer, idempotency key or consumer. */
    USAGE_STREAM_BYTES = 1024,
};

/* A range of records whose total size the caller knows. All zeroes means an empty range. */
struct usage_range {
    seq_t first, last;
    uint64_t bytes; /* Includes USAGE_RECORD_BYTES per record. */
};

/* What one writer has added to a stream since that writer's last measurement. */
struct usage_added {
    struct usage_range records;
    /* The number of idempotency keys and producers whose first append was rejected. They take up
     * space, but have no record in the stream. If this count is lost, a later measurement cannot
     * recover it. */
    uint64_t rejected_count;
    /* The stream was deleted, so its earlier rejected keys do not keep it in the catalog. */
    bool deleted;
};

/* Measure the batch's streams, and update batch->used_bytes. `added` is NULL, or has one item per
 * stream. errs[i] is set to an error if stream i was skipped and must be measured again. A deleted
 * stream leaves the catalog, and returns once it is used again. */
MUST_CHECK int usage_measure(struct task *task, struct catalog_batch *batch,
                             const struct usage_added added[], int errs[]);
MUST_CHECK int usage_measure_stream(struct task *task, struct app_stream stream);
MUST_CHECK int usage_measure_added(struct task *task, struct app_stream stream,
                                   struct usage_added added);

/* Fill an empty batch with the next DB_PARALLEL_MAX streams that have an attribute under `prefix`,
 * and set `entries` to those attributes. `cursor` starts empty, and is empty again at the end. */
MUST_CHECK int usage_page(struct task *task, struct catalog_batch *batch, const char *prefix,
                          struct buf *cursor);
/* Measure the next page of the streams that the catalog lists under `prefix`, which is
 * CATALOG_SHRINKS or CATALOG_ENTRY. `cursor` starts empty, and is empty again after the last page.
 * *used_bytes is set to the namespace's total. */
MUST_CHECK int usage_sweep(struct task *task, struct slice namespace, const char *prefix,
                           struct buf *cursor, uint64_t *used_bytes);
MUST_CHECK int usage_total(struct task *task, struct slice namespace, uint64_t *used_bytes);

#endif /* CHATD_STREAMS_USAGE_H_ */
