/* admin/cluster/health.h -- applies the core health conditions (chatd/health/conditions.h) to a
 * survey. They need only the nodes' status, so the simulator can check them too. */
#ifndef ADMIN_CLUSTER_HEALTH_H_
#define ADMIN_CLUSTER_HEALTH_H_

#include "admin/cli/survey.h"
#include "chatd/health/conditions.h"
#include "chatd/health/partitions.h"

enum { STATUS_WHY_BYTES = 288, HEALTH_TEXT_BYTES = 512 };

/* Whether the cluster is unhealthy. If so, `why` describes the first problem. */
bool status_is_unhealthy(const struct survey *survey, char why[STATUS_WHY_BYTES]);

/* Initialize `out` with the nodes' status, which it borrows from `survey`. */
void health_of_survey(const struct survey *survey, struct health_facts *out);
/* Write the first problem of facts->nodes[place] to `out`, or "" if it has none. Returns `out`. */
const char *health_of_node(const struct health_facts *facts, unsigned place,
                           char out[HEALTH_TEXT_BYTES]);

/* Fill in one element of `views` per partition, and return the number of partitions. The views
 * borrow from `survey`. */
unsigned health_of_partitions(const struct survey *survey, struct part_view views[PARTITIONS_MAX]);
json_t *health_json(const struct part_view *views, unsigned count);

#endif /* ADMIN_CLUSTER_HEALTH_H_ */
