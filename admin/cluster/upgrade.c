/* admin/cluster/upgrade.c -- parley cluster upgrade: raises the cluster level to LEVEL_MAX.
 *
 * Check that all daemons support the level -> prepare data from before LEVEL_FLOOR -> write the
 * level to the map -> wait until every node has saved it. Each step can be repeated, so running the
 * command again resumes it. */
#include "admin/cluster/upgrade.h"

#include "admin/check/checker.h"
#include "admin/cluster/conditions.h"
#include "admin/cluster/map.h"
#include "chatd/db/roster.h"
#include "chatd/health/upgrade.h"
#include "log/base/level.h"
#include "raft/program/cert.h"

/* Fail unless every daemon supports the new level. An old front-end would ignore its rules. */
static int check_daemons(struct cli *cli, const struct survey *survey)
{
    struct health_facts facts;
    struct buf *obstacles = task_buf(cli->link->task);
    conditions_of_survey(survey, &facts);
    conditions_read_stored(cli, cli->link, &facts);
    (void)upgrade_obstacles(&facts, obstacles);
    if (obstacles->len == 0) return 0;
    return cli_fail(EXIT_UNHEALTHY,
                    "cannot upgrade to cluster level %u until every node and front-end runs the "
                    "new version: %.*s",
                    (unsigned)LEVEL_MAX, (int)obstacles->len, (const char *)obstacles->data);
}

/* Older releases could leave a change half done after a crash. No front-end is serving yet, so a
 * difference need not last to be a problem. A check that fails must not keep the chat down. */
static void repair(struct task *task)
{
    struct check check = {.task = task, .options = &(struct check_options){.repair = true}};
    check_copies(&check);
    if (check.err != 0 || check.repaired_count < check.problems_count)
        fprintf(stderr, "parley: warning: %s: run `parley check --repair` after the upgrade\n",
                check.err != 0 ? "the data was not checked completely" : "some problems remain");
}

static int prepare_old_data(struct task *task, unsigned level)
{
    /* Encryption could lock the existing clients and bots out of a chat. */
    int err = level < LEVEL_ENCRYPTION ? encryption_turn_off(task) : 0;
    if (err != 0)
        return cli_fail(EXIT_UNHEALTHY, "cannot write the organization's settings: %s",
                        err_text(err));
    repair(task);
    return 0;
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
    cli->accepts_old_data = true;
    int rv = cli_connect(cli);
    if (rv == 0) rv = check_daemons(cli, survey);
    if (rv != 0) return rv;
    int err = map_read(cli->link, survey, &map);
    if (err != 0) return cli_fail(EXIT_UNHEALTHY, "cannot read the cluster map: %s", err_text(err));
    unsigned level = (unsigned)survey_number(map, "level");
    if (level_is_unfinished(level)) rv = prepare_old_data(cli->link->task, level);
    if (rv == 0 && level < LEVEL_MAX) {
        json_object_set_new(map, "level", json_integer(LEVEL_MAX));
        rv = map_write(cli, cli->link, map, "cluster.upgrade", "");
    }
    json_decref(map);
    return rv == 0 ? map_await(cli, survey_make, is_taken, "cluster level") : rv;
}

int upgrade_finish(struct cli *cli)
{
    struct survey survey;
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    rv = raise_level(cli, &survey);
    survey_free(&survey);
    return rv;
}

static void print_schedule(const struct health_facts *facts)
{
    struct buf obstacles = {0};
    char date[CERT_DATE_BYTES];
    bool old = upgrade_obstacles(facts, &obstacles);
    int64_t due_ms = old ? 0 : upgrade_due_ms(facts);
    if (due_ms != 0) {
        cert_date(due_ms, date);
        printf("; rises to %u on %s, after which you cannot roll back", (unsigned)LEVEL_MAX, date);
    }
    if (obstacles.len > 0) {
        printf("; cannot rise while ");
        output_escaped(buf_bytes(&obstacles));
    } else if (json_array_size(facts->front_ends) == 0) {
        printf("; cannot rise by itself without a front-end: run `parley cluster upgrade`");
    } else if (due_ms == 0) {
        printf("; will rise to %u by itself, and the date appears here in a minute or two",
               (unsigned)LEVEL_MAX);
    }
    buf_free(&obstacles);
}

void upgrade_print_level(const struct health_facts *facts, unsigned level)
{
    if (level == 0) return;
    printf("cluster level: %u", level);
    if (level < LEVEL_MAX && !level_is_unfinished(level)) print_schedule(facts);
    putchar('\n');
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
    .summary = "Finish an upgrade now",
    .details =
        "The command enables the new release's features at once, instead of after the waiting "
        "period. Every node and front-end must run that release. You cannot roll back afterward.",
    .example = "parley cluster upgrade",
    .shared = CLI_CLUSTER,
    .run = run,
};
