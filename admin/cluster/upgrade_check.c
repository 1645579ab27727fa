/* admin/cluster/upgrade_check.c -- parley upgrade-check: check that it is safe to stop one node
 * now.
 *
 * A cluster counts as healthy as soon as a restarted node responds. This check is stricter: the
 * node must be connected, caught up and leading its partitions again. Stopping the next node then
 * leaves a majority, and another node can take over as leader. The command checks only once, so run
 * it in a loop to wait. */

#include "admin/cluster/change.h"
#include "admin/cluster/health.h"

/* The tolerated lag, in Raft entries. Under load, a follower is always slightly behind. */
enum { LAG_MAX = 32 };

static bool is_unconnected(const struct survey *survey, unsigned place, char why[STATUS_WHY_BYTES])
{
    const json_t *said = survey->nodes[place].tree, *node;
    size_t k;
    json_array_foreach(json_object_get(said, "nodes"), k, node)
    {
        if (!json_is_false(json_object_get(node, "connected"))) continue;
        if (survey_drained(survey, survey_number(node, "node"))) continue;
        snprintf(why, STATUS_WHY_BYTES, "node %u has no connection to node %u",
                 (unsigned)survey_number(said, "node"), (unsigned)survey_number(node, "node"));
        return true;
    }
    return false;
}

/* Look for a lagging node in the replica status `part`. Returns the node's number, or 0. The leader
 * omits "lag" for a voter that has not responded yet. Such a voter counts as lagging. */
static uint64_t node_lagging(const json_t *said, const json_t *part)
{
    const json_t *voter;
    size_t k;
    uint64_t own = survey_number(said, "node");
    if (survey_number(part, "applied") + LAG_MAX < survey_number(part, "commit")) return own;
    if (!json_is_true(json_object_get(part, "leads"))) return 0;
    /* Allow extra lag for entries that are in flight to a distant voter. There is at most one per
     * millisecond of round-trip time. */
    uint64_t lag_max = LAG_MAX + survey_number(said, "round_trip_ms");
    json_array_foreach(json_object_get(part, "voters"), k, voter)
    {
        uint64_t node = survey_number(voter, "node");
        bool known = json_object_get(voter, "lag") != NULL;
        if (node != own && (!known || survey_number(voter, "lag") > lag_max)) return node;
    }
    return 0;
}

static bool is_unsettled(const struct survey *survey, unsigned place, char why[STATUS_WHY_BYTES])
{
    const json_t *said = survey->nodes[place].tree, *part;
    size_t p;
    json_array_foreach(json_object_get(said, "partitions"), p, part)
    {
        unsigned lagging = (unsigned)node_lagging(said, part);
        bool home = p < survey->map.parts_count &&
                    identity_home(&survey->map, (unsigned)p) == survey_number(said, "node");
        if (lagging != 0)
            snprintf(why, STATUS_WHY_BYTES, "node %u is lagging in partition %zu", lagging, p);
        else if (home && !json_is_true(json_object_get(part, "leads")))
            snprintf(why, STATUS_WHY_BYTES, "node %u has not resumed leading partition %zu",
                     (unsigned)survey_number(said, "node"), p);
        else
            continue;
        return true;
    }
    return false;
}

static bool must_wait(const struct survey *survey, char why[STATUS_WHY_BYTES])
{
    if (status_is_unhealthy(survey, why)) return true;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (change_describe(&survey->nodes[i], why) || is_unconnected(survey, i, why)) return true;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (is_unsettled(survey, i, why)) return true;
    return change_moves(survey, why);
}

static int run(struct cli *cli)
{
    struct survey survey;
    char why[STATUS_WHY_BYTES];
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    bool waits = must_wait(&survey, why);
    survey_free(&survey);
    if (waits) return cli_fail(EXIT_UNHEALTHY, "not ready: %s", why);
    if (cli->nodes_count < 3)
        return cli_fail(
            EXIT_FAILED,
            "the cluster has fewer than three nodes, so stopping one interrupts service");
    return output_result(json_pack("{s:b}", "ready", true),
                         "it is now safe to stop any one node\n");
}

const struct command COMMAND_UPGRADE_CHECK = {
    .name = "upgrade-check",
    .summary = "Check whether the next node can be stopped safely",
    .details =
        "During a rolling upgrade, run this command before you stop each node. The command "
        "succeeds when every node is connected, has caught up and leads its partitions again. "
        "Until then, it exits with code 10.",
    .example = "until parley upgrade-check; do sleep 1; done",
    .shared = CLI_CLUSTER,
    .run = run,
};
