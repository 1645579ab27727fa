/* admin/cluster/region_report.h -- which zones the leaders are in, for `parley cluster regions`,
 * `parley status` and plans.
 *
 * Borrows: all arguments, until return. Thread: any. */
#ifndef ADMIN_CLUSTER_REGION_REPORT_H_
#define ADMIN_CLUSTER_REGION_REPORT_H_

#include "admin/cli/survey.h"
#include "raft/client/resize.h"

/* The node's zone, borrowed from its answer; "": it has none, or did not answer. */
const char *region_of(const struct said *said);

/* Print a row for each zone and the settings, or with --json the same as an object. */
void region_report_table(const struct survey *survey);

/* These two print nothing unless the cluster has preferred zones. */
void region_report_status(const struct survey *survey);
void region_report_plan(const struct resize_plan *plan);

#endif /* ADMIN_CLUSTER_REGION_REPORT_H_ */
