/* chatd/health/site.h -- requests a page through the public name, as a browser would.
 *
 * The name is the first `origin`, if that uses HTTPS. Some networks do not let a machine reach its
 * own public address, so a failure counts as an outage only if that name has worked before.
 *
 * Thread: the worker's. Format: log/FORMAT.md, "Health". Tests: gaps_test. */
#ifndef CHATD_HEALTH_SITE_H_
#define CHATD_HEALTH_SITE_H_

#include <jansson.h>

#include "chatd/worker.h"

/* It starts as zeroes. */
struct site_probe {
    json_t *result; /* {origin, error}, where `error` is empty after a success; or NULL. Owned. */

    struct worker *worker; /* The fields from here on are private. */
    uint64_t due_ms;
    unsigned failures_count;
    bool running;
};

/* Start a request if one is due. Call this every few seconds. */
void site_probe_tick(struct site_probe *probe, struct worker *worker);

#endif /* CHATD_HEALTH_SITE_H_ */
