/* chatd/streams/lease.h -- the lease of one instance of a shared consumer.
 *
 * A lease is an attribute. Its holder rewrites it with every commit, on the condition that it is
 * still there, and that is what fences the commits. It stores no time: it expires when a front-end
 * has seen it unchanged for its duration. So neither a wrong clock nor an outage ends a lease
 * early. Errors: those of chatd/db/db.h. Tests: stream_follow_test. */
#ifndef CHATD_STREAMS_LEASE_H_
#define CHATD_STREAMS_LEASE_H_

#include "chatd/streams/app_stream.h"
#include "chatd/streams/consumer_owner.h"

enum {
    LEASE_MS = 3000, /* The default and the minimum. */
    LEASE_MS_MAX = 600 * 1000,
    LEASE_RENEW_MS = 1000,
    LEASE_CHECK_MS = 250,
};

/* What an instance asks of its consumer: to commit, to renew its lease, and perhaps more. */
struct lease_request {
    struct app_stream target; /* Its name is a prefix, unless `one_stream` is set. */
    bool one_stream;
    struct slice consumer, instance;
    struct consumer_caller caller;
    uint64_t lease_ms; /* 0 means LEASE_MS. */
    /* With `one_stream`, for an instance that joins: a new consumer's first record, or 0 for the
     * oldest, and whether to end another instance's lease. */
    seq_t from;
    bool take_over;
    enum { LEASE_RENEW, LEASE_REBALANCE, LEASE_LEAVE } action;
    /* The lease's number, or 0 to join. Only LEASE_REBALANCE changes it. */
    uint64_t lease;
    /* The text of the position to commit, or empty. LEASE_REBALANCE sets it to the stored one. */
    struct slice position;
    bool rebalance_due; /* Output: streams are waiting to be handed over or taken. */
    bool alone;         /* Output: no other instance has a lease. */
};

struct lease {
    uint64_t number, epoch, duration_ms;
    struct slice instance;
};
struct lease lease_decode(struct slice value);
/* Whether the request's instance holds the lease that is stored as `value`. */
bool lease_is_held(struct task *task, const struct lease_request *request, struct slice value);
/* Renew or end the lease under `key`, provided that it still has `version`. */
void lease_write(struct db_txn *txn, struct slice key, uint64_t version,
                 const struct lease_request *request);

/* Watches the attributes of `stream` that start with `prefix`. */
struct lease_monitor {
    struct slice stream, prefix;
    struct buf *seen; /* The caller provides an empty buffer. */
    uint64_t checked_ms;
};
/* End the leases that have expired. Call this about every LEASE_CHECK_MS. */
void lease_monitor_check(struct task *task, struct lease_monitor *monitor);

#endif /* CHATD_STREAMS_LEASE_H_ */
