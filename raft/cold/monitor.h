/* raft/cold/monitor.h -- tracks the health of the bucket that stores cold history.
 *
 * The monitor wraps the configured bucket, so it sees every request that the node makes. It probes
 * the bucket at startup and after a failure, and rereads lost pieces, so that error reports clear
 * automatically.
 *
 * Borrows: `env`, `diag` and the bucket, which must outlive the monitor.
 * Thread:  the event loop's, but the wrapper may be called on any thread. Tests: grid_cold_test. */
#ifndef RAFT_COLD_MONITOR_H_
#define RAFT_COLD_MONITOR_H_

#include "log/cold/bucket.h"
#include "log/env/diag.h"

#define COLD_NO_BUCKET "cold-bucket is not set on this node"

struct cold_monitor;

/* If `bucket` is NULL, every request fails with the message COLD_NO_BUCKET. */
struct cold_monitor *monitor_create(struct env *env, struct diag *diag, struct cold_bucket *bucket);
void monitor_stop(struct cold_monitor *monitor); /* Cancel the running probe and stop probing. */
/* Call this before monitor_destroy if the env has already been destroyed. */
void monitor_abandon(struct cold_monitor *monitor);
void monitor_destroy(struct cold_monitor *monitor); /* The wrapper must no longer be in use. */
void monitor_tick(struct cold_monitor *monitor);

/* Return the wrapper through which the node makes all its bucket requests. A put request must
 * supply a `why` buffer. After a failure, that buffer always contains the reason. */
struct cold_bucket *monitor_bucket(struct cold_monitor *monitor);
bool monitor_has_bucket(const struct cold_monitor *monitor);

/* monitor_check reads a piece in the background, to detect and report its loss. `stream` and
 * `piece` are copied. Call it only if monitor_can_check returns true, which means that no check is
 * running and the bucket is not failing. */
bool monitor_can_check(const struct cold_monitor *monitor);
void monitor_check(struct cold_monitor *monitor, struct slice stream,
                   const struct cold_piece *piece);

/* The bucket's health as of the last monitor_tick. */
struct cold_health {
    char error[COLD_WHY_BYTES];   /* Why reads fail; empty if they work. */
    uint64_t failing_since_ms;    /* When reads began to fail, on the env_now_ms clock. */
    unsigned lost_count;          /* Pieces that were found missing or damaged, and still are. */
    struct cold_name lost_object; /* The object that holds one of the lost pieces. */
    uint64_t requests_count, failures_count; /* Probes are not counted. */
};
const struct cold_health *monitor_health(const struct cold_monitor *monitor);

#endif /* RAFT_COLD_MONITOR_H_ */
