/* admin/cluster/commands.c -- the option setters of commands.h. */
#include "admin/cli/cli.h"

int cluster_set_at(void *cli, const char *value, const char **why)
{
    return option_address(value, &((struct cli *)cli)->cluster.at, why);
}

int cluster_set_alone(void *cli, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct cli *)cli)->cluster.alone = true;
    return 0;
}

int cluster_set_plan(void *cli, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct cli *)cli)->cluster.plan = true;
    return 0;
}

int cluster_set_partitions(void *cli, const char *value, const char **why)
{
    int rv = option_number(value, 1, PARTITIONS_MAX, &((struct cli *)cli)->partitions, why);
    *why = "1 to 256 partitions";
    return rv;
}
