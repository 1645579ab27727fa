/* admin/cluster/replace.h -- rebuilding a node that lost its disk.
 *
 * Thread: replace_node blocks, running the event loop of cli->link. */
#ifndef ADMIN_CLUSTER_REPLACE_H_
#define ADMIN_CLUSTER_REPLACE_H_

#include "admin/cli/cli.h"

/* Add the empty logd at address `at` to the cluster as the replacement for `node`, and wait until
 * it is a voter. If the port in `at` is 0, use the node's address from the cluster map. Sets
 * cli->link.
 *
 * On success, returns 0 and stores the --json output in `*result`, which the caller frees.
 * Otherwise prints an error and returns an exit code. */
MUST_CHECK int replace_node(struct cli *cli, uint8_t node, const struct env_address *at,
                            json_t **result);

#endif /* ADMIN_CLUSTER_REPLACE_H_ */
