/* admin/cluster/region_report.h -- prints which zones the leaders are in. Used by `parley cluster
 * regions`, by `parley status`, and when printing the plan for a cluster change.
 *
 * Borrows: all arguments, until return. Thread: any. */
#ifndef ADMIN_CLUSTER_REGION_REPORT_H_
#define ADMIN_CLUSTER_REGION_REPORT_H_

#include "admin/cli/survey.h"
#include "raft/client/resize.h"

/* Return the node's zone, borrowed from `said`, or "" if the node has no zone or did not
 * respond. */
const char *region_of(const struct said *said);

/* Print a table of the zones, followed by the region settings. With --json, print one JSON object
 * instead. */
void region_report_table(const struct survey *survey);

/* Print how many leaders are in the preferred zones, either now or after `plan` is carried out.
 * Both functions print nothing if the cluster has no preferred zones. */
void region_report_status(const struct survey *survey);
void region_report_plan(const struct resize_plan *plan);

#endif /* ADMIN_CLUSTER_REGION_REPORT_H_ */
