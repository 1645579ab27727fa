/* jepsen/load/health.h -- records once a second what an operator would see: the result of `parley
 * status`, /readyz of each front-end, and the alerts. jepsen/check/check_health.c compares these
 * samples with what clients saw.
 *
 * Thread: the env's loop. Errors: a missing response is recorded as bad health. */
#ifndef JEPSEN_LOAD_HEALTH_H_
#define JEPSEN_LOAD_HEALTH_H_

#include "jepsen/load/load.h"

struct health_probes;

/* Start probing. The client's node list must contain all nodes_count nodes. `prometheus` is copied;
 * if it is NULL, alerts are not sampled. */
struct health_probes *health_open(struct load *load, unsigned nodes_count,
                                  const struct env_address *prometheus);
/* Stop recording. The probes close asynchronously, and then decrement load->devices_open. */
void health_close(struct health_probes *probes);

#endif /* JEPSEN_LOAD_HEALTH_H_ */
