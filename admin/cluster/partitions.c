/* admin/cluster/partitions.c -- parley partitions: the leader and the replicas of each partition.
 */
#include "admin/cluster/health.h"

static bool parts_healthy(const struct part_view *views, unsigned count)
{
    for (unsigned p = 0; p < count; p++)
        if (views[p].words[0] != '\0') return false;
    return count > 0;
}

/* Format the partition's nodes, as in "; on nodes 1 4 2". Returns "" if every node has a replica
 * and no replica is moving. */
static const char *replica_nodes_text(const struct replicas *row, unsigned nodes_count,
                                      char out[HEALTH_TEXT_BYTES])
{
    int len = snprintf(out, HEALTH_TEXT_BYTES, "; on nodes");
    for (unsigned i = 0; i < row->count; i++)
        len += snprintf(out + len, HEALTH_TEXT_BYTES - (size_t)len, " %u%s",
                        (unsigned)row->at[i].node, row->at[i].leaving ? " (leaving)" : "");
    return row->count == 0 || (row->count == nodes_count && !replicas_any_leaving(row)) ? "" : out;
}

static int run(struct cli *cli)
{
    struct survey survey;
    struct part_view views[PARTITIONS_MAX];
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    unsigned count = health_of_partitions(&survey, views);
    bool healthy = parts_healthy(views, count);
    survey_free(&survey);
    if (output_is_json()) {
        output_json(health_json(views, count));
        return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
    }
    if (count == 0)
        return cli_fail(EXIT_UNHEALTHY,
                        "no node is serving any partition: run `parley status` to see why");
    printf("%-5s %-7s %-6s %-10s %-10s %-6s %s\n", "PART", "LEADER", "TERM", "COMMIT", "REPLICAS",
           "LAG", "STATE");
    for (unsigned p = 0; p < count; p++) {
        const struct part_view *v = &views[p];
        char leader[16], replicas[24], nodes[HEALTH_TEXT_BYTES];
        snprintf(leader, sizeof(leader), v->leader == 0 ? "-" : "%u", v->leader);
        snprintf(replicas, sizeof(replicas), "%u/%u", v->up, v->replicas);
        printf("%-5u %-7s %-6llu %-10llu %-10s %-6llu %s%s\n", p, leader,
               (unsigned long long)v->term, (unsigned long long)v->commit, replicas,
               (unsigned long long)(v->applied_max - v->applied_min),
               v->words[0] == '\0' ? "ok" : v->words,
               replica_nodes_text(&v->row, cli->nodes_count, nodes));
    }
    return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
}

const struct command COMMAND_PARTITIONS = {
    .name = "partitions",
    .summary = "Show the leader, replicas and lag of each partition",
    .details = "The exit code is 10 if a partition has a problem.",
    .example = "parley partitions",
    .shared = CLI_CLUSTER,
    .run = run,
};
