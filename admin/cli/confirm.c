/* admin/cli/confirm.c -- cli_acts: before a command changes a cluster, say which one that is. */
#include <stdio.h>

#include "admin/cli/audit.h"
#include "admin/cli/survey.h"
#include "log/base/bytes.h"

/* The nodes as any of them knows them; NULL: none belongs to a cluster, or answers. */
static const json_t *nodes_known(const struct survey *survey, const char **cluster)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *nodes = json_object_get(survey->nodes[i].tree, "nodes");
        *cluster = json_string_value(json_object_get(survey->nodes[i].tree, "cluster"));
        if (json_array_size(nodes) > 0 && *cluster != NULL) return nodes;
    }
    return NULL;
}

/* Those of `parley dev` are on this machine, all of them. */
static bool all_local(const json_t *nodes)
{
    size_t i;
    json_t *node;
    json_array_foreach(nodes, i, node)
    {
        const char *client = json_string_value(json_object_get(node, "client"));
        if (client == NULL || !starts_with(client, "127.0.0.1:")) return false;
    }
    return true;
}

static void say(const json_t *nodes, const char *cluster)
{
    size_t i;
    json_t *node;
    fprintf(stderr, "parley: using cluster %s at", cluster);
    json_array_foreach(nodes, i, node)
    {
        if (i == 3 && json_array_size(nodes) > REPLICAS_MAX) {
            fprintf(stderr, " and %zu more addresses", json_array_size(nodes) - i);
            break;
        }
        fprintf(stderr, "%s %s", i == 0 ? "" : ",",
                json_string_value(json_object_get(node, "client")));
    }
    fputc('\n', stderr);
}

int cli_acts(struct cli *cli)
{
    struct survey survey;
    const char *cluster;
    int rv = survey_one_cluster(cli, &survey);
    if (rv != 0) return rv;
    const json_t *nodes = nodes_known(&survey, &cluster);
    if (nodes != NULL && cli->guessed && !all_local(nodes))
        rv = cli_fail(EXIT_USAGE,
                      "no cluster was specified, and the one at %s was not started by `parley "
                      "dev`; specify it with --nodes, PARLEY_NODES or " CLI_FILE,
                      ADDRESS_TEXT(&cli->nodes[0]));
    else if (nodes != NULL && !output_is_json())
        say(nodes, cluster);
    survey_free(&survey);
    return rv;
}

int cli_connect_to_change(struct cli *cli)
{
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_connect(cli);
    if (rv == 0) record_changes(cli);
    return rv;
}
