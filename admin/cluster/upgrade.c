/* admin/cluster/upgrade.c -- parley cluster upgrade: the cluster's level rises to what this build
 * knows.
 *
 * Every node says what it is -> the map gets the level -> wait until every node goes by it. Run
 * again, it goes on where it was. */

#include "admin/cluster/map.h"
#include "chatd/db/roster.h"
#include "chatd/health/front_end.h"
#include "chatd/proto/json.h"
#include "log/base/level.h"

enum { LISTEN_MS = 1500 }; /* Three heartbeats of each front-end. */

/* Fail with every node that keeps the cluster from the new level, if there is any. */
static int check_nodes(const struct survey *survey)
{
    struct buf why = {0};
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        unsigned node = survey_node(survey, i);
        if (said->tree == NULL)
            buf_printf(&why, "; node %u is not responding (%s)", node, err_text(said->err));
        else if (survey_knows(said) < LEVEL_MAX)
            buf_printf(&why,
                       "; node %u supports only cluster level %u: install a newer version on it",
                       node, survey_knows(said));
        else if (json_object_get(said->tree, "partitions") == NULL)
            buf_printf(&why,
                       "; node %u is not serving any partition: run `parley status` to see why",
                       node);
    }
    if (why.len == 0) return 0;
    cli_fail(EXIT_UNHEALTHY, "cannot upgrade to cluster level %u until every node is ready: %.*s",
             (unsigned)LEVEL_MAX, (int)why.len - 2, (const char *)why.data + 2);
    buf_free(&why);
    return EXIT_UNHEALTHY;
}

/* Fail if a running front-end is too old, because it would ignore the rules of the new level. */
static int check_front_ends(struct cli_link *link)
{
    const json_t *sessions;
    struct stream_head head;
    struct assignment *members = assignment_open(link->client, slice_str(JOBS_STREAM));
    assignment_leave(members); /* This prompts the others' heartbeats, but takes no work. */
    int err = db_head(link->task, slice_str(JOBS_STREAM), &head);
    cli_sleep(link, LISTEN_MS);
    unsigned count = front_ends_below(link->task, members, LEVEL_MAX, &sessions);
    assignment_close(members);
    if (err != 0 || sessions == NULL)
        return cli_fail(EXIT_UNHEALTHY, "cannot list the front-ends: run `parley status`");
    if (count == 0) return 0;
    struct buf *names = task_buf(link->task);
    unsigned named = 0;
    for (size_t i = 0; i < json_array_size(sessions); i++) {
        const json_t *front = json_array_get(sessions, i);
        if (health_number(front, "level") >= LEVEL_MAX) continue;
        buf_printf(names, "; %s runs %s", json_member_text(front, "name"), health_version(front));
        named++;
    }
    if (named < count)
        buf_printf(names, "; %u of them run%s 0.3", count - named, count - named == 1 ? "s" : "");
    return cli_fail(EXIT_UNHEALTHY,
                    "cannot upgrade to cluster level %u until every front-end is upgraded or "
                    "stopped: %.*s. Check `chatd --version` on each machine",
                    (unsigned)LEVEL_MAX, (int)names->len - 2, (const char *)names->data + 2);
}

/* Whether every node has the level on its disk. */
static bool is_taken(const struct survey *survey)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (survey_number(survey->nodes[i].tree, "level") != LEVEL_MAX) return false;
    return true;
}

static int raise_level(struct cli *cli, const struct survey *survey)
{
    json_t *map;
    int rv = check_nodes(survey);
    if (rv == 0) rv = cli_connect(cli);
    if (rv == 0) rv = check_front_ends(cli->link);
    if (rv != 0) return rv;
    int err = map_read(cli->link, survey, &map);
    if (err != 0) return cli_fail(EXIT_UNHEALTHY, "cannot read the cluster map: %s", err_text(err));
    /* Encryption could lock the existing clients and bots out of a chat. */
    if (survey_number(map, "level") < LEVEL_ENCRYPTION) err = encryption_turn_off(cli->link->task);
    if (err != 0) {
        rv =
            cli_fail(EXIT_UNHEALTHY, "cannot write the organization's settings: %s", err_text(err));
    } else if (survey_number(map, "level") < LEVEL_MAX) {
        json_object_set_new(map, "level", json_integer(LEVEL_MAX));
        rv = map_write(cli, cli->link, map, "cluster.upgrade");
    }
    json_decref(map);
    return rv == 0 ? map_await(cli, survey_make, is_taken, "cluster level") : rv;
}

static int run(struct cli *cli)
{
    struct survey survey;
    int rv = cli_acts(cli);
    if (rv == 0) rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    unsigned level = survey_level(&survey);
    if (level < LEVEL_MAX) {
        rv = raise_level(cli, &survey);
        level = LEVEL_MAX;
    }
    survey_free(&survey);
    return rv != 0 ? rv
                   : output_result(json_pack("{s:i}", "level", level), "the cluster level is %u\n",
                                   level);
}

const struct command COMMAND_CLUSTER_UPGRADE = {
    .name = "cluster upgrade",
    .summary = "Finish a rolling upgrade by raising the cluster level",
    .details =
        "Run this command when every node and front-end has the new release. The command enables "
        "that release's features. It cannot be undone: older releases no longer start on the "
        "cluster's data directories.",
    .example = "parley cluster upgrade",
    .shared = CLI_CLUSTER,
    .run = run,
};
