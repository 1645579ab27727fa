/* admin/cluster/init.c -- parley cluster init: create a cluster from nodes whose data directories
 * are empty. */
#include "admin/cluster/init.h"

#include <strings.h>

#include "admin/cli/prompt.h"

static int set_replicas(void *field, const char *value, const char **why)
{
    int rv = option_number(value, 3, 5, field, why);
    *why = "expected 3 or 5";
    return rv == 0 && *(uint64_t *)field != 4 ? 0 : -1;
}

const struct command_option INIT_OPTIONS[] = {
    {"single-node", NULL, "Confirm a single-node cluster, which loses all data if its disk fails",
     OPTION_FLAG(init_options, alone)},
    {"partitions", "N",
     "Create N partitions; only a restore can raise the number later (default: 16, or 16 per node "
     "with more than 7 nodes)",
     OPTION_NUMBER(init_options, partitions, 1, PARTITIONS_MAX, "partitions", 0)},
    {"replicas", "3|5",
     "Store each partition on this many nodes (default: on every machine, or on 3 with more than 7 "
     "nodes)",
     OPTION_CUSTOM(init_options, replicas, set_replicas)},
    {0},
};

/* Whether this machine's settings list the node together with other nodes. */
static bool listed_with_others(const struct env_address *node)
{
    struct cli named = {0};
    bool among = false;
    if (cli_find_nodes(&named) != 0 || named.guessed) return false;
    for (unsigned i = 0; i < named.nodes_count; i++)
        among |=
            named.nodes[i].port == node->port && strcasecmp(named.nodes[i].host, node->host) == 0;
    return among && named.nodes_count > 1;
}

/* Guard against creating a single-node cluster by accident. Other commands need only one address,
 * so operators may pass just one here by mistake. Scripts are not prompted, so they can still
 * create a single node without --single-node. */
static int confirm_single_node(const struct cli *cli)
{
    static const char HOW[] =
        "list every node of the cluster in --nodes, or add --single-node for a single-node cluster";
    const struct env_address *node = &cli->nodes[0];
    if (listed_with_others(node))
        return cli_fail(EXIT_USAGE,
                        "%s is one of several nodes listed in PARLEY_NODES or " CLI_FILE ": %s",
                        ADDRESS_TEXT(node), HOW);
    if (output_is_json()) return 0;
    fprintf(stderr,
            "parley: a single node has no redundancy: if its disk fails, all data is lost. ");
    if (!prompt_possible()) {
        fprintf(stderr, "You can add nodes later with `parley cluster add`.\n");
        return 0;
    }
    if (prompt_continue(NULL)) return 0;
    return cli_fail(EXIT_USAGE, "no cluster was created: %s", HOW);
}

struct form_shape init_shape(const struct cli *cli, const struct init_options *options)
{
    struct form_shape shape = {(unsigned)options->partitions, (unsigned)options->replicas};
    if (shape.partitions == 0)
        shape.partitions =
            PARTITIONS_DEFAULT * (cli->nodes_count > REPLICAS_MAX ? cli->nodes_count : 1);
    return shape;
}

static int run(struct cli *cli)
{
    const struct init_options *options = cli->options;
    struct cli_link link;
    char cluster[17];
    int rv = form_check_nodes(cli);
    if (rv == 0 && cli->nodes_count > 1 && options->alone)
        return cli_fail(EXIT_USAGE, "--single-node requires exactly one node, but --nodes lists %u",
                        cli->nodes_count);
    if (rv == 0 && cli->nodes_count == 1 && !options->alone) rv = confirm_single_node(cli);
    if (rv == 0) rv = cli_open(cli, &link, false);
    if (rv != 0) return rv;
    const struct form_shape shape = init_shape(cli, options);
    rv = form_cluster(cli, &link, &shape, false, cluster);
    if (rv == 0) rv = form_wait_leaders(&link, NULL, NULL);
    cli_close(&link);
    if (rv != 0) return rv;
    return output_result(json_pack("{s:s, s:i}", "cluster", cluster, "nodes", cli->nodes_count),
                         "cluster %s created with %" PRIu64 " node%s\n", cluster,
                         PLURAL(cli->nodes_count));
}

const struct command COMMAND_CLUSTER_INIT = {
    .name = "cluster init",
    .summary = "Form a new cluster from nodes that have no data yet",
    .details =
        "--nodes must list every node. Up to seven nodes must be on an odd number of machines. "
        "More than seven form node groups. If the command is interrupted, run it again.",
    .example = "parley cluster init --nodes 10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(init_options, INIT_OPTIONS),
    .run = run,
};
