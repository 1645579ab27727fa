/* raft/cold/monitor.h -- tracks whether the bucket of cold history works, and why not.
 *
 * It wraps the configured bucket, so it sees every request of the node. It probes the bucket at the
 * start and after a failure, and reads lost pieces again, so that its reports clear by themselves.
 *
 * Borrows: env, diag and the bucket, which outlive it.
 * Thread:  the loop's. The wrapper may be called on any. Tests: grid_cold_test. */
#ifndef RAFT_COLD_MONITOR_H_
#define RAFT_COLD_MONITOR_H_

#include "log/cold/bucket.h"
#include "log/env/diag.h"

#define COLD_NO_BUCKET "cold-bucket is not set on this node"

struct cold_monitor;

/* bucket may be NULL: every request then fails with COLD_NO_BUCKET. */
struct cold_monitor *monitor_create(struct env *env, struct diag *diag, struct cold_bucket *bucket);
void monitor_stop(struct cold_monitor *monitor);    /* Cancel the probe, and start no other. */
void monitor_abandon(struct cold_monitor *monitor); /* env is gone; monitor_destroy follows. */
void monitor_destroy(struct cold_monitor *monitor); /* Nothing uses the wrapper any more. */
void monitor_tick(struct cold_monitor *monitor);

/* The wrapper, for all of the node's requests. A put must provide `why`. It is always set after a
 * failure. */
struct cold_bucket *monitor_bucket(struct cold_monitor *monitor);
bool monitor_has_bucket(const struct cold_monitor *monitor);

/* Read a piece in the background, and report it if it is lost. Both arguments are copied. The
 * monitor can check one at a time, and none while the bucket is failing. */
bool monitor_can_check(const struct cold_monitor *monitor);
void monitor_check(struct cold_monitor *monitor, struct slice stream,
                   const struct cold_piece *piece);

/* As of the last tick. */
struct cold_health {
    char error[COLD_WHY_BYTES];   /* Why reads fail; empty if they work. */
    uint64_t failing_since_ms;    /* By env_now_ms. */
    unsigned lost_count;          /* Pieces that were found missing or damaged, and still are. */
    struct cold_name lost_object; /* The object of one of them. */
    uint64_t requests_count, failures_count; /* Without probes. */
};
const struct cold_health *monitor_health(const struct cold_monitor *monitor);

#endif /* RAFT_COLD_MONITOR_H_ */
