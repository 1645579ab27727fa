/* jepsen/sim/health.h -- samples the health of a simulated cluster for jepsen/check/check_health.c.
 *
 * Once a second, this module records the result of `parley status`. It also treats each client as a
 * front-end, and records whether that front-end would report ready. Very large clusters are polled
 * less often, so their samples cannot show whether `parley status` notices outages.
 *
 * Borrows: all arguments. The `struct sim_health` must outlive grid->client. Thread: one. */
#ifndef JEPSEN_SIM_HEALTH_H_
#define JEPSEN_SIM_HEALTH_H_

#include "jepsen/check/status_probe.h"
#include "jepsen/sim/load.h"

enum { HEALTH_WHY_BYTES = 256 };

/* Allocated and zeroed by the caller. */
struct sim_health {
    bool healthy;               /* The latest verdict of `parley status`. */
    char why[HEALTH_WHY_BYTES]; /* The problem that `parley status` last reported. */
    /* Private. */
    struct status_probe probe;
    struct grid *grid;
    struct history *history;
    struct trace *trace;
    uint64_t due_us, status_due_us;
};

/* Take any samples that are due. Call this frequently. */
void health_sample(struct sim_health *health, struct grid *grid, struct load *load,
                   struct history *history);

#endif /* JEPSEN_SIM_HEALTH_H_ */
