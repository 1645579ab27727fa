/* admin/cluster/upgrade.h -- raising the cluster level, and reporting when that will happen.
 *
 * Thread: the command's. Tests: upgrade_test. */
#ifndef ADMIN_CLUSTER_UPGRADE_H_
#define ADMIN_CLUSTER_UPGRADE_H_

#include "admin/cli/cli.h"
#include "chatd/health/facts.h"

/* Raise the level, as `parley cluster upgrade` does.
 * Returns 0, or an exit code after its message. It leaves cli->link open. */
MUST_CHECK int upgrade_finish(struct cli *cli);

/* Print the line of `parley status` about the level. */
void upgrade_print_level(const struct health_facts *facts, unsigned level);

#endif /* ADMIN_CLUSTER_UPGRADE_H_ */
