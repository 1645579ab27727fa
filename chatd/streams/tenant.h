/* chatd/streams/tenant.h -- a tenant is one worker's state for a namespace that is in use.
 *
 * A session that authenticates with a namespace token has no user, and may run only OP_NAMESPACE
 * operations. `hello` checks the token against the namespace registry. The tenant then watches the
 * registry, and closes its sessions when the token changes.
 * Owns: a tenant is freed when no session, request or task has a reference to it.
 * Thread: the worker's. */
#ifndef CHATD_STREAMS_TENANT_H_
#define CHATD_STREAMS_TENANT_H_

#include "chatd/streams/usage.h"
#include "chatd/worker.h"

#define WHY_NAMESPACE_TOKEN "this namespace token is wrong, or has been revoked"

/* The cached state of a recently written stream. Only tenant_streams.c modifies it. */
struct tenant_stream {
    UT_hash_handle hh;
    /* Requests that wait for this stream's catalog lookup. The lookup is either in progress, or
     * queued in the tenant's `opening` list. */
    struct stream_use *waiting;
    struct tenant_stream *opening_prev, *opening_next, *dirty_prev, *dirty_next;
    unsigned uses_count;
    bool listed;              /* The stream is known to be in the catalog. */
    uint64_t listed_until_ms; /* After this time, `listed` must be checked again. */
    bool dirty;               /* The stream's size needs to be measured again. */
    struct usage_added added; /* What this worker has added since the last measurement. */
    char name[];
};

struct tenant {
    UT_hash_handle hh;
    struct worker *worker;
    unsigned refs, sessions_count;
    struct namespace namespace;
    struct slice name; /* Points into `namespace`. */
    /* The registry's version as read by the latest `hello`, and the newest version seen so far. */
    uint64_t read_version, seen_version;
    struct client_tail *tail; /* The subscription to the registry, open while there are sessions. */
    struct budget *budget;

    size_t appending_bytes;  /* The size of the appends in flight. Maintained by op_append.c. */
    unsigned follows_count;  /* Pending stream.follow requests. Maintained by op_read.c. */
    unsigned feeds_count;    /* The same for op_feed.c. */
    struct tenant_job *jobs; /* Maintained by tenant_jobs.c. */

    uint64_t used_bytes; /* The namespace's total usage, as last read from the catalog. */
    struct {             /* Only tenant_streams.c modifies these fields. */
        struct tenant_stream *by_name, *opening, *dirty;
        bool opener_running, meter_running;
        bool used_again; /* A stream has been used since the last round of measurements. */
        uint64_t next_sweep_ms;
        struct buf sweep_cursor, sweep_all_cursor;
    } streams;
};

/* Check a namespace's token, and accept the session if it is valid. `done` runs once, possibly
 * before this returns, unless the connection closes first. It must respond to `call`. Its `fault`
 * argument is NULL on success. */
typedef void (*tenant_hello_cb)(struct call *call, const struct fault *fault);
void tenant_hello(struct session *session, struct op_id id, struct slice token, struct slice device,
                  tenant_hello_cb done);

struct tenant *tenant_retain(struct tenant *tenant);
void tenant_release(void *tenant); /* Takes a void pointer so that task_defer can call it. */

#endif /* CHATD_STREAMS_TENANT_H_ */
