/* chatd/streams/tenant_streams.h -- adds a stream to the catalog before a write, and measures its
 * size afterwards.
 *
 * Both steps are batched, so a write to a stream that the worker has cached costs one transaction.
 * Thread: the worker's. Bounds: two tasks and TENANT_STREAMS_MAX streams for each tenant. */
#ifndef CHATD_STREAMS_TENANT_STREAMS_H_
#define CHATD_STREAMS_TENANT_STREAMS_H_

#include "chatd/streams/tenant.h"

enum {
    TENANT_STREAMS_MAX = 32 * 1024,
    TENANT_LISTED_MS = 60 * 1000, /* How long a worker assumes that a stream is not deleted. */
};

/* One request's use of a stream. It holds a reference to the tenant. */
struct stream_use {
    /* Called when the request may proceed. If `err` is 0, the stream is in the catalog, with one
     * exception: a new stream is not added while the namespace is over its quota. */
    void (*ready)(struct stream_use *use, int err);
    struct tenant *tenant;
    struct tenant_stream *stream; /* Valid once `ready` has reported success. */
    /* The caller sets this if a rejected append used a new idempotency key or producer name. The
     * store keeps that key or name anyway, so it counts toward the quota. */
    bool name_rejected;
    /* If the caller sets wants_deleted, deleted_last is the stream's last seq at its latest
     * deletion, or 0, when `ready` runs. This costs a read. */
    bool wants_deleted;
    seq_t deleted_last;
    struct stream_use *prev, *next; /* Private. */
};

/* Prepare a stream for a write, and call use->ready exactly once, possibly before returning. Uses
 * of the same stream become ready in the order they began. */
void stream_use_begin(struct stream_use *use, struct tenant *tenant, struct slice name);
/* End the use. Call this after `ready`, even if it reported an error. `appended` is the range of
 * new records, or all zeroes. */
void stream_use_end(struct stream_use *use, struct usage_range appended);
/* Schedule a measurement of a stream that is in the catalog. */
void tenant_measure_later(struct tenant *tenant, struct slice name);
/* Make the stream's next use read the catalog again. */
void tenant_recheck_stream(struct tenant *tenant, struct slice name);

static inline bool tenant_full(const struct tenant *tenant)
{
    return tenant->used_bytes >= tenant->namespace.quota;
}

#endif /* CHATD_STREAMS_TENANT_STREAMS_H_ */
