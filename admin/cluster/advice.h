/* admin/cluster/advice.h -- what to do about a cluster that cannot heal by itself: its majority is
 * lost, its restore is unfinished, or it shares its addresses with another cluster. `status`,
 * `init` and `replace` all give this same advice.
 *
 * Tests: recover_test follows it literally. */
#ifndef ADMIN_CLUSTER_ADVICE_H_
#define ADMIN_CLUSTER_ADVICE_H_

#include "admin/cli/survey.h"

#define ADVICE_RESTORE                                                                            \
    "a restore is unfinished, so front-ends cannot serve users. If `parley restore` (or `parley " \
    "cluster recover`) is no longer running, run the same command again"

enum { ADVICE_BYTES = SURVEY_CONFLICT_BYTES + NODES_MAX * IDENTITY_ADDRESS_BYTES };

/* Whether any log has more than the one entry that an interrupted `parley cluster init` leaves. */
bool advice_was_in_use(const struct survey *survey);
/* Whether the cluster has been in use, and too few voters of some partition answer to elect a
 * leader. */
bool advice_majority_lost(const struct survey *survey);
/* The advice as one line; empty if none of these cases applies. Returns out. */
const char *advice_text(const struct survey *survey, char out[ADVICE_BYTES]);

#endif /* ADMIN_CLUSTER_ADVICE_H_ */
