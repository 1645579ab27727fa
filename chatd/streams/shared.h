/* chatd/streams/shared.h -- a consumer of a prefix, whose instances divide the partitions among
 * themselves.
 *
 * Each instance has a slot with its lease and its position. A partition's cursor is in exactly one
 * place: in a slot, or among the unassigned ones. Nobody takes a partition from an instance that
 * has a lease. Instead, each one gives up what exceeds its share when it has finished a page.
 * Errors: those of catalog.h. Format: log/FORMAT.md, chapter "Application streams". Tests:
 * stream_follow_test. */
#ifndef CHATD_STREAMS_SHARED_H_
#define CHATD_STREAMS_SHARED_H_

#include "chatd/streams/lease.h"
#include "chatd/streams/prefix_read.h"

enum { SHARED_CONSUMERS_MAX = 64, SHARED_INSTANCES_MAX = 64 };

struct shared_state {
    struct slice stream, consumer;
    uint64_t stream_version;
    /* The version of the attribute with `prefix` and `unassigned`, or 0 if there is no such
     * consumer. Every change of the assignment rewrites it. */
    uint64_t version;
    struct slice prefix, unassigned;
    struct consumer_owner owner;
    struct shared_slot {
        struct item_view lease;
        struct slice position; /* It outlives the lease until another instance collects it. */
    } slots[SHARED_INSTANCES_MAX];
};
MUST_CHECK int shared_read(struct task *task, struct slice namespace, struct slice consumer,
                           struct shared_state **out);
/* Add the cursors of a stored position, which may be empty, to `position`. */
MUST_CHECK int shared_collect(struct task *task, struct slice stored,
                              struct prefix_position *position);

/* One attempt at follower_sync. */
MUST_CHECK int shared_try_sync(struct task *task, struct lease_request *request);
struct lease_monitor shared_monitor(struct task *task, struct slice namespace,
                                    struct slice consumer);

struct shared_reset {
    struct app_stream prefix;
    bool any_prefix; /* The consumer keeps its own, so a new one is ERR_NOT_FOUND. */
    struct slice consumer;
    struct consumer_caller caller;
    struct slice position; /* For prefix_seek. With ERR_VERSION, it is where the histories part. */
    bool remove;
};
/* Create, move or remove a consumer, and end its leases. Errors: those of follower.h. */
MUST_CHECK int shared_reset(struct task *task, struct shared_reset *reset);

#endif /* CHATD_STREAMS_SHARED_H_ */
