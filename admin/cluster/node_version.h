/* admin/cluster/node_version.h -- the version of Parley that a node runs. */
#ifndef ADMIN_CLUSTER_NODE_VERSION_H_
#define ADMIN_CLUSTER_NODE_VERSION_H_

#include "admin/cli/survey.h"

enum { NODE_VERSION_BYTES = 48 };

/* Returns the full version, borrowed from `said`, or NULL if the node did not report one. */
const char *node_version(const struct said *said);
/* Writes the release and the commit, as in "0.3.0 (2c63ba50)", or "-" if the version is unknown.
 * Returns `out`. */
const char *node_version_short(const struct said *said, char out[NODE_VERSION_BYTES]);

#endif /* ADMIN_CLUSTER_NODE_VERSION_H_ */
