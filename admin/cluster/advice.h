/* admin/cluster/advice.h -- advice for the operator when a cluster cannot heal by itself. There are
 * three cases: a lost majority, an unfinished restore, and two clusters that share addresses. The
 * commands `status`, `init` and `replace` all print this advice.
 *
 * Tests: recover_test follows the printed instructions literally. */
#ifndef ADMIN_CLUSTER_ADVICE_H_
#define ADMIN_CLUSTER_ADVICE_H_

#include "admin/cli/survey.h"

#define ADVICE_RESTORE                                                                            \
    "a restore is unfinished, so front-ends cannot serve users. If `parley restore` (or `parley " \
    "cluster recover`) is no longer running, run the same command again"

enum { ADVICE_BYTES = SURVEY_CONFLICT_BYTES + NODES_MAX * IDENTITY_ADDRESS_BYTES };

/* See partitions_were_used in chatd/health/partitions.h. */
bool advice_was_in_use(const struct survey *survey);
/* Whether the cluster has been in use and now has a partition that cannot elect a leader, because
 * too few of its voters respond. */
bool advice_majority_lost(const struct survey *survey);
/* Write the advice to `out` as one line, or "" if the cluster needs none. Returns `out`. */
const char *advice_text(const struct survey *survey, char out[ADVICE_BYTES]);

#endif /* ADMIN_CLUSTER_ADVICE_H_ */
