/* admin/cluster/gaps.h -- what a cluster without errors still lacks. The last line of `parley
 * status` names these gaps, and says plain `healthy` only if there are none.
 *
 * Thread: any. Tests: gaps_test. */
#ifndef ADMIN_CLUSTER_GAPS_H_
#define ADMIN_CLUSTER_GAPS_H_

#include "chatd/health/facts.h"

/* Return an array of {name, summary, advice}, which the caller frees. `backups` comes from
 * backup_report_read, and may be NULL. */
json_t *gaps_find(const struct health_facts *facts, const json_t *backups);
/* Print the advice for each gap, and then the line that starts with "healthy". */
void gaps_print(const json_t *gaps);

#endif /* ADMIN_CLUSTER_GAPS_H_ */
