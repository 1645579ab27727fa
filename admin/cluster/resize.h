/* admin/cluster/resize.h -- plans a change to the cluster, prints the plan, and carries it out.
 *
 * Thread: resize_run blocks, running the event loop of cli->link. */
#ifndef ADMIN_CLUSTER_RESIZE_H_
#define ADMIN_CLUSTER_RESIZE_H_

#include "admin/cli/cli.h"
#include "raft/client/resize.h"

/* Plan and run the change. Call cli_acts first. `request` is copied. Returns 0, or prints an error
 * and returns an exit code. */
MUST_CHECK int resize_run(struct cli *cli, const struct client_resize *request, bool dry_run);

#endif /* ADMIN_CLUSTER_RESIZE_H_ */
