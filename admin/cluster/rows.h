/* admin/cluster/rows.h -- the rows of commands.h in the table of admin/parley.c, which alone
 * includes this. */
#ifndef ADMIN_CLUSTER_ROWS_H_
#define ADMIN_CLUSTER_ROWS_H_

#include "admin/cli/cli.h"

static const struct option NAMED[] = {CLI_CLUSTER_OPTIONS};
/* admin/parley.c defines these, for several commands. */
static int set_since(void *arg, const char *value, const char **why);
static int set_until(void *arg, const char *value, const char **why);

static const struct option TOP[] = {
    CLI_CLUSTER_OPTIONS,
    {"since", "TIME", "count who sent most since then: 12h, or '2026-12-24 18:30' in UTC",
     set_since},
    {"until", "TIME", "stop counting at that time (default: now)", set_until},
};
static const struct option INIT[] = {
    {"nodes", "HOST:PORT,...", "client addresses of all its nodes, none of a cluster yet",
     cli_set_nodes},
    CLI_TLS_OPTIONS,
    {"alone", NULL, "a cluster of one node is meant: nothing outlives its disk", cluster_set_alone},
    {"partitions", "N", "fixed for ever (16)", cluster_set_partitions},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option MOVE[] = {
    {"nodes", "HOST:PORT,...", "client addresses of nodes as they are now", cli_set_nodes},
    CLI_TLS_OPTIONS,
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option RESIZE[] = {
    CLI_CLUSTER_OPTIONS,
    {"plan", NULL, "print the plan, and change nothing", cluster_set_plan},
};
static const struct option REPLACE[] = {
    CLI_CLUSTER_OPTIONS,
    {"at", "HOST:PORT", "client address of the new logd, when it is not the old one's",
     cluster_set_at},
};

/* clang-format off */
#define CLUSTER_CHANGE_COMMANDS                                                                    \
    {"cluster init", "", 0, 0, command_init, "make a cluster of fresh nodes", OPTIONS_OF(INIT)},   \
    {"cluster add", "HOST:PORT ...", 1, NODES_MAX - 1, command_add,                                \
     "add nodes: the client addresses of logd on empty folders", OPTIONS_OF(RESIZE)},              \
    {"cluster remove", "NODE ...", 1, NODES_MAX - 1, command_remove,                               \
     "take nodes out of the cluster for good", OPTIONS_OF(RESIZE)},                                \
    {"cluster replicas", "3|5|all", 1, 1, command_replicas,                                        \
     "keep each partition on that many nodes", OPTIONS_OF(RESIZE)},                                \
    {"cluster balance", "", 0, 0, command_balance, "even out data and load, and spread zones",     \
     OPTIONS_OF(RESIZE)},                                                                          \
    {"cluster drain", "NODE ...", 1, NODES_MAX - 1, command_drain,                                 \
     "move all partitions away from nodes", OPTIONS_OF(RESIZE)},                                   \
    {"cluster undrain", "NODE ...", 1, NODES_MAX - 1, command_undrain,                             \
     "give drained nodes partitions again", OPTIONS_OF(RESIZE)},                                   \
    {"cluster replace", "NODE", 1, 1, command_replace, "bring back a node that lost its disk",     \
     OPTIONS_OF(REPLACE)},                                                                         \
    {"cluster move", "", 0, 0, command_move, "tell the cluster where its nodes are now",           \
     OPTIONS_OF(MOVE)},                                                                            \
    {"cluster upgrade", "", 0, 0, command_upgrade,                                                 \
     "keep a newer build: older ones no longer start on its folders", OPTIONS_OF(NAMED)}

#define CLUSTER_LOOK_COMMANDS                                                                      \
    {"status", "", 0, 0, command_status, "how the cluster is", OPTIONS_OF(NAMED)},                 \
    {"top", "", 0, 0, command_top, "what each node does now, what is slow, who sends most",        \
     OPTIONS_OF(TOP)},                                                                             \
    {"upgrade-check", "", 0, 0, command_upgrade_check, "whether the next node may be stopped",     \
     OPTIONS_OF(NAMED)},                                                                           \
    {"partitions", "", 0, 0, command_partitions, "where each partition is", OPTIONS_OF(NAMED)}
/* clang-format on */

#endif /* ADMIN_CLUSTER_ROWS_H_ */
