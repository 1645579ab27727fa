/* admin/cluster/status.h -- the verdict of `parley status`, for other commands. */
#ifndef ADMIN_CLUSTER_STATUS_H_
#define ADMIN_CLUSTER_STATUS_H_

#include "admin/cli/survey.h"

enum { STATUS_WHY_BYTES = 256 };

/* Whether the cluster is not healthy; then why has the first thing that is wrong. */
bool status_is_unhealthy(const struct survey *survey, char why[STATUS_WHY_BYTES]);

#endif /* ADMIN_CLUSTER_STATUS_H_ */
