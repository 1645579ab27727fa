/* admin/cluster/commands.h -- the commands that look at a cluster's nodes and change them, and
 * their own options. admin/legacy.c has their rows. */
#ifndef ADMIN_CLUSTER_COMMANDS_H_
#define ADMIN_CLUSTER_COMMANDS_H_

#include "log/env/env.h"

struct cli;

struct cluster_options {
    struct env_address at; /* Port 0: not given. */
    bool alone;            /* A cluster of one node is meant. */
    bool plan;             /* Tell what would be done, and do nothing. */
};

/* Option setters (arg is the struct cli). */
int cluster_set_at(void *cli, const char *value, const char **why);
int cluster_set_alone(void *cli, const char *value, const char **why);
int cluster_set_plan(void *cli, const char *value, const char **why);
int cluster_set_partitions(void *cli, const char *value, const char **why);

/* An exit code, after a message when it is not 0. cli: borrowed until return. */
int command_init(struct cli *cli);
int command_add(struct cli *cli);
int command_remove(struct cli *cli);
int command_drain(struct cli *cli);
int command_undrain(struct cli *cli);
int command_replicas(struct cli *cli);
int command_balance(struct cli *cli);
int command_replace(struct cli *cli);
int command_move(struct cli *cli);
int command_upgrade(struct cli *cli);
int command_upgrade_check(struct cli *cli);
int command_status(struct cli *cli);
int command_top(struct cli *cli);
int command_partitions(struct cli *cli);

#endif /* ADMIN_CLUSTER_COMMANDS_H_ */
