/* admin/cluster/move.c -- parley cluster move: nodes have other addresses than before, and their
 * data.
 *
 * Each node knows its own addresses, from its configuration: those that are named are asked, and
 * the cluster map gets what they say.
 * Happy path: partition 0 has a leader -> the map is changed there -> wait until the nodes have it.
 * When too many moved there is no leader, for nobody finds the others: then each is told where they
 * are, for as long as it has the old map, and the rest goes as before. */

#include "admin/cluster/bootstrap.h"
#include "admin/cluster/map.h"

enum { DEADLINE_MS = 5000 };

/* All that are named must say that they belong to one cluster. 0, or an exit code. */
static int members_check(const struct survey *survey)
{
    const json_t *cluster = NULL;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct env_address *at = &survey->cli->nodes[i];
        const struct said *said = &survey->nodes[i];
        const json_t *its = json_object_get(said->tree, "cluster");
        if (said->tree == NULL)
            return cli_fail(EXIT_NO_NODE, "the node at %s is not responding: %s", ADDRESS_TEXT(at),
                            err_text(said->err));
        if (!json_is_string(its) || (cluster != NULL && json_equal(its, cluster) == 0))
            return cli_fail(EXIT_FAILED, "the node at %s belongs to %s cluster", ADDRESS_TEXT(at),
                            json_is_string(its) ? "another" : "no");
        if (survey_place(said) == PLACE_TWICE)
            return cli_fail(
                EXIT_FAILED,
                "two processes run as the same node, at %s and at %s (the address in the "
                "cluster map); stop the one that uses a copy of the other's data directory",
                ADDRESS_TEXT(at), json_string_value(json_object_get(said->mapped, "client")));
        cluster = its;
    }
    return 0;
}

/* Put what the nodes say of themselves into map; how many had other addresses there. */
static unsigned map_correct(const struct survey *survey, json_t *map)
{
    static const char *const keys[] = {"client", "peer"};
    unsigned moved = 0;
    size_t k;
    json_t *node;
    json_array_foreach(json_object_get(map, "nodes"), k, node)
    {
        for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
            const json_t *tree = survey->nodes[i].tree;
            bool other = false;
            if (survey_number(tree, "node") != survey_number(node, "node")) continue;
            for (unsigned n = 0; n < ARRAY_COUNT(keys); n++) {
                json_t *own = json_object_get(tree, keys[n]);
                other = other || json_equal(own, json_object_get(node, keys[n])) == 0;
                json_object_set(node, keys[n], own);
            }
            moved += other;
        }
    }
    return moved;
}

/* The node at place i gets its own map, with the addresses that count now: also when they are those
 * of its map, for it may have been told others before. Then it does not matter if it refuses. */
static int node_tell(const struct survey *survey, struct cli_link *link, unsigned i)
{
    json_t *map = json_deep_copy(json_object_get(survey->nodes[i].tree, "map"));
    bool moved = map_correct(survey, map) > 0;
    json_object_set_new(map, "formed", json_true()); /* For a member: no empty folder takes it. */
    const char *answer;
    int err = form_send(link, i, map, DEADLINE_MS, &answer);
    json_decref(map);
    return moved ? err : 0;
}

static int nodes_tell(const struct survey *survey, struct cli_link *link)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        /* Where nobody moved, another reason is told below. */
        int err = node_tell(survey, link, i);
        if (err != 0)
            return cli_fail(EXIT_FAILED, "cannot send the new addresses to the node at %s: %s",
                            ADDRESS_TEXT(&survey->cli->nodes[i]), err_text(err));
    }
    return form_wait_leaders(link, NULL, NULL);
}

/* Who was down while others moved looks for them where they were, and believes nobody else. It may
 * have heard by now, and refuse: moved_wait sees what became of it. */
static void late_tell(const struct survey *survey, struct cli_link *link, const json_t *map)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *own = json_object_get(survey->nodes[i].tree, "map");
        if (own != NULL && survey_version(own) < survey_version(map))
            (void)!node_tell(survey, link, i);
    }
}

static bool map_is_led(const struct survey *survey)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *parts = json_object_get(survey->nodes[i].tree, "partitions");
        if (survey_number(json_array_get(parts, 0), "leader") != 0) return true;
    }
    return false;
}

static int map_move(const struct survey *survey, struct cli_link *link, unsigned *moved)
{
    json_t *map = NULL;
    int err = map_is_led(survey) ? map_read(link, survey, &map) : ERR_NO_LEADER;
    if (err != 0) {
        int rv = nodes_tell(survey, link);
        if (rv != 0) return rv;
        err = map_read(link, survey, &map);
    }
    if (err != 0) return cli_fail(EXIT_UNHEALTHY, "cannot read the cluster map: %s", err_text(err));
    late_tell(survey, link, map);
    *moved = map_correct(survey, map);
    int rv = *moved > 0 ? map_write(survey->cli, link, map, "cluster.move", "") : 0;
    json_decref(map);
    return rv;
}

/* Whether each node knows that the others look for it where it is. */
static bool is_taken(const struct survey *survey)
{
    bool taken = true;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        json_t *map = json_deep_copy(json_object_get(survey->nodes[i].tree, "map"));
        taken = taken && map != NULL && map_correct(survey, map) == 0;
        json_decref(map);
    }
    return taken;
}

static int run(struct cli *cli)
{
    struct survey survey;
    unsigned moved = 0;
    if (cli->nodes_count == 0)
        return cli_fail(
            EXIT_USAGE,
            "--nodes HOST:PORT,... is required: list the nodes at their current addresses");
    int rv = cli_acts(cli);
    if (rv == 0) rv = survey_ask(cli, &survey);
    if (rv != 0) return rv;
    rv = survey_ask_mapped(&survey);
    if (rv == 0) rv = members_check(&survey);
    cli->accepts_old_data = true;
    if (rv == 0) rv = cli_connect(cli);
    if (rv == 0) rv = map_move(&survey, cli->link, &moved);
    survey_free(&survey);
    if (rv == 0) rv = map_await(cli, survey_ask, is_taken, "cluster map");
    if (rv != 0) return rv;
    json_t *json = json_pack("{s:i}", "moved", moved);
    if (moved == 0) return output_result(json, "the cluster map already has these addresses\n");
    return output_result(json, "updated the addresses of %u %s\n", moved,
                         moved == 1 ? "node" : "nodes");
}

const struct command COMMAND_CLUSTER_MOVE = {
    .name = "cluster move",
    .summary = "Update the cluster map after nodes changed their addresses",
    .details =
        "Restart the nodes with their new settings first, then list their current addresses in "
        "--nodes.",
    .example = "parley cluster move --nodes 10.0.1.1:7001,10.0.1.2:7001,10.0.1.3:7001",
    .shared = CLI_NODES,
    .run = run,
};
