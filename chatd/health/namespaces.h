/* chatd/health/namespaces.h -- the quota use and consumer lag of namespaces.
 *
 * Quota use is read directly, from the same number that makes front-ends refuse appends. Lag is
 * expensive to measure (chatd/streams/lag.h), so only one front-end does it. That front-end
 * publishes each result as a session, which needs no disk write, and disappears with the front-end.
 *
 * Format: a session's payload is {name, ms, records, missed}, where `name` is the namespace. Each
 * other member is {value, consumer, stream}, as in struct lag_worst.
 * Thread: the task's. Tests: namespaces_test. */
#ifndef CHATD_HEALTH_NAMESPACES_H_
#define CHATD_HEALTH_NAMESPACES_H_

#include "chatd/db/cluster.h"

/* Return an object that maps the name of each namespace to {quota, used, lag_warning_ms, lag}, or
 * NULL on error. `lag` is a session's payload. It and `used` are absent if they are unknown.
 * The result is in the task's memory. */
json_t *health_namespaces(struct task *task);
/* Append the metrics for a result of health_namespaces to `text`. */
void health_namespaces_metrics(json_t *namespaces, struct buf *text);

/* One front-end's lag scans. To initialize, zero it. */
struct lag_monitor {
    struct watched *by_name; /* Private. */
};
/* Measure and publish the lag of `namespaces`, a result of health_namespaces. If `measures` is
 * false, only remember the published streams, so that this front-end can take over without losing
 * sight of them. Calls must not overlap. */
void lag_monitor_run(struct task *task, struct lag_monitor *monitor, json_t *namespaces,
                     bool measures);
void lag_monitor_close(struct lag_monitor *monitor); /* Frees its memory. */

#endif /* CHATD_HEALTH_NAMESPACES_H_ */
