/* admin/cluster/init.c -- parley cluster init: form a cluster from nodes on empty folders. */
#include <strings.h>
#include <unistd.h>

#include "admin/cluster/bootstrap.h"

struct init_options {
    bool alone;
    uint64_t partitions;
};

static const struct command_option OPTIONS[] = {
    {"single-node", NULL, "Confirm a single-node cluster, which loses all data if its disk fails",
     OPTION_FLAG(init_options, alone), .alias = "alone"},
    {"partitions", "N", "Create N partitions; this cannot be changed later",
     OPTION_NUMBER(init_options, partitions, 1, PARTITIONS_MAX, "partitions", PARTITIONS_DEFAULT)},
    {0},
};

/* Whether the settings of this machine name the node as one of several. */
static bool named_with_others(const struct env_address *node)
{
    struct cli named = {0};
    bool among = false;
    if (cli_find_nodes(&named) != 0 || named.guessed) return false;
    for (unsigned i = 0; i < named.nodes_count; i++)
        among |=
            named.nodes[i].port == node->port && strcasecmp(named.nodes[i].host, node->host) == 0;
    return among && named.nodes_count > 1;
}

/* Other commands need only one address of a cluster, so people give one here, too. Scripts that
 * make a cluster of one without --single-node go on working. */
static int lone_check(const struct cli *cli)
{
    static const char HOW[] =
        "list every node of the cluster in --nodes, or add --single-node for a single-node cluster";
    const struct env_address *node = &cli->nodes[0];
    char answer[16] = "";
    if (named_with_others(node))
        return cli_fail(EXIT_USAGE,
                        "%s:%u is one of several nodes listed in PARLEY_NODES or " CLI_FILE ": %s",
                        node->host, node->port, HOW);
    if (output_is_json()) return 0;
    fprintf(stderr,
            "parley: a single node has no redundancy: if its disk fails, all data is lost. ");
    if (!isatty(STDIN_FILENO) || !isatty(STDERR_FILENO) || tcgetpgrp(STDIN_FILENO) != getpgrp()) {
        fprintf(stderr, "You can add nodes later with `parley cluster add`.\n");
        return 0;
    }
    fprintf(stderr, "Continue? [y/N] ");
    if (fgets(answer, sizeof(answer), stdin) != NULL &&
        strncasecmp(answer + strspn(answer, " "), "y", 1) == 0)
        return 0;
    return cli_fail(EXIT_USAGE, "no cluster was created: %s", HOW);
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
    if (rv == 0 && cli->nodes_count == 1 && !options->alone) rv = lone_check(cli);
    if (rv == 0) rv = cli_open(cli, &link, false);
    if (rv != 0) return rv;
    rv = form_cluster(cli, &link, (unsigned)options->partitions, false, cluster);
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
        "--nodes must list every node, and the number of nodes must be odd. If the command is "
        "interrupted, run it again.",
    .example = "parley cluster init --nodes 10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(init_options, OPTIONS),
    .run = run,
};
