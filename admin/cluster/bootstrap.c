/* admin/cluster/bootstrap.c -- see bootstrap.h. */
#include "admin/cluster/bootstrap.h"

#include <stdlib.h>

#include "admin/cluster/advice.h"
#include "log/base/level.h"

enum {
    ASK_MS = 3000,
    FORM_MS = 30000,
    LEADERS_MS = 60000, /* Each node writes 64 MiB first: 20 s on a disk that others keep busy. */
    LOOK_MS = 20,
};

struct sending {
    struct client_form request;
    struct task *task;
    struct slice answer;
};

static void form_done(struct client_form *request, int err, struct slice text)
{
    struct sending *sending = CONTAINER_OF(request, struct sending, request);
    sending->answer = task_copy(sending->task, text);
    task_wake(sending->task, err);
}

int form_send(struct cli_link *link, unsigned place, const json_t *map, uint32_t deadline_ms,
              const char **answer)
{
    char *text = json_dumps(map, JSON_COMPACT);
    CHECK(text != NULL);
    struct sending sending = {
        {.node = place, .map = slice_str(text), .deadline_ms = deadline_ms, .done = form_done},
        .task = link->task};
    client_form(link->client, &sending.request);
    int err = task_wait(link->task);
    free(text);
    *answer = sending.answer.data;
    return err;
}

int form_check_nodes(const struct cli *cli)
{
    if (cli->nodes_count == 0)
        return cli_fail(
            EXIT_USAGE,
            "--nodes HOST:PORT,... is required, and must list every node of the new cluster");
    if (cli->nodes_count % 2 == 1) return 0;
    return cli_fail(EXIT_USAGE, "--nodes lists %u nodes, but a cluster needs an odd number",
                    cli->nodes_count);
}

/* What each node says, in the order of cli->nodes. */
struct fresh {
    struct survey survey;
    unsigned formed_count; /* Of a cluster already. */
    const json_t *member;  /* One of those; NULL: none. */
};

static const json_t *said_by(const struct fresh *fresh, unsigned place)
{
    return fresh->survey.nodes[place].tree;
}

static bool is_member(const json_t *said)
{
    return json_is_string(json_object_get(said, "cluster"));
}

static int fresh_ask(struct cli *cli, struct cli_link *link, struct fresh *fresh)
{
    *fresh = (struct fresh){.survey.cli = cli};
    for (unsigned i = 0; i < cli->nodes_count; i++) {
        int err;
        fresh->survey.nodes[i].tree = survey_ask_node(link, i, ASK_MS, &err);
        if (said_by(fresh, i) == NULL)
            return cli_fail(EXIT_NO_NODE, "the node at %s:%u is not responding: %s",
                            cli->nodes[i].host, cli->nodes[i].port, err_text(err));
        if (!is_member(said_by(fresh, i))) continue;
        fresh->formed_count++;
        fresh->member = said_by(fresh, i);
    }
    return 0;
}

static int number_of(const json_t *said)
{
    return (int)json_integer_value(json_object_get(said, "node"));
}

/* Settings are copied from machine to machine, and the number with them. */
static int numbers_check(const struct cli *cli, const struct fresh *fresh)
{
    for (unsigned i = 1; i < cli->nodes_count; i++) {
        for (unsigned k = 0; k < i; k++) {
            if (number_of(said_by(fresh, i)) != number_of(said_by(fresh, k))) continue;
            return cli_fail(EXIT_FAILED,
                            "%s:%u and %s:%u are both node %d: give each node a unique number",
                            cli->nodes[k].host, cli->nodes[k].port, cli->nodes[i].host,
                            cli->nodes[i].port, number_of(said_by(fresh, i)));
        }
    }
    return 0;
}

/* The newest level that every node and this program know. */
static unsigned level_common(const struct fresh *fresh)
{
    unsigned level = survey_all_know(&fresh->survey);
    return level < LEVEL_MAX ? level : LEVEL_MAX;
}

/* The map has them in the order of their numbers. */
static void node_put(json_t *nodes, const json_t *said)
{
    size_t place = 0;
    while (place < json_array_size(nodes) &&
           number_of(json_array_get(nodes, place)) < number_of(said))
        place++;
    json_array_insert_new(
        nodes, place,
        json_pack("{s:O, s:O, s:O}", "node", json_object_get(said, "node"), "client",
                  json_object_get(said, "client"), "peer", json_object_get(said, "peer")));
}

static json_t *map_make(const struct cli *cli, const struct cli_link *link,
                        const struct fresh *fresh, unsigned partitions)
{
    char cluster[17];
    json_t *nodes = json_array();
    for (unsigned i = 0; i < cli->nodes_count; i++)
        node_put(nodes, said_by(fresh, i));
    snprintf(cluster, 17, "%016llx", (unsigned long long)(env_random(link->env) | 1));
    return json_pack("{s:s, s:i, s:i, s:o}", "cluster", cluster, "level", level_common(fresh),
                     "partitions", partitions, "nodes", nodes);
}

/* Whether the member's cluster is the one that is to be made: of these nodes, and no others. */
static bool is_ours(const struct cli *cli, const struct fresh *fresh)
{
    const json_t *map = json_object_get(fresh->member, "map"), *node;
    unsigned found = 0;
    size_t k;
    json_array_foreach(json_object_get(map, "nodes"), k, node)
    {
        for (unsigned i = 0; i < cli->nodes_count; i++)
            found += survey_same(node, said_by(fresh, i), "node") &&
                     survey_same(node, said_by(fresh, i), "client") &&
                     survey_same(node, said_by(fresh, i), "peer");
    }
    for (unsigned i = 0; i < cli->nodes_count; i++)
        if (is_member(said_by(fresh, i)) &&
            !survey_same(said_by(fresh, i), fresh->member, "cluster"))
            return false;
    return found == cli->nodes_count && k == cli->nodes_count;
}

/* Send the map to every node that belongs to no cluster. */
static int form_nodes(struct cli *cli, struct cli_link *link, const struct fresh *fresh,
                      const json_t *map)
{
    for (unsigned i = 0; i < cli->nodes_count; i++) {
        const char *answer;
        if (is_member(said_by(fresh, i))) continue;
        int err = form_send(link, i, map, FORM_MS, &answer);
        if (err != 0)
            return cli_fail(EXIT_FAILED, "the node at %s:%u refused to join the cluster: %s%s%s",
                            cli->nodes[i].host, cli->nodes[i].port, err_text(err),
                            answer[0] == '\0' ? "" : ": ", answer);
    }
    return 0;
}

/* Ask the nodes, and fail with the advice if there is any. */
static int advice_refuse(const struct cli *cli)
{
    char text[ADVICE_BYTES];
    struct cli all = *cli;
    struct survey survey;
    int rv = survey_make(&all, &survey);
    if (rv != 0) return rv;
    advice_text(&survey, text);
    survey_free(&survey);
    return text[0] == '\0' ? 0 : cli_fail(EXIT_FAILED, "%s", text);
}

/* Some belong to a cluster, and some to none: 0 when forming was interrupted, and can go on. */
static int form_check(const struct cli *cli, const struct fresh *fresh)
{
    const char *cluster = json_string_value(json_object_get(fresh->member, "cluster"));
    int rv = fresh->formed_count < cli->nodes_count ? advice_refuse(cli) : 0;
    if (rv != 0) return rv;
    if (!is_ours(cli, fresh))
        return cli_fail(
            EXIT_FAILED,
            "node %d already belongs to cluster %s, which has a different set of nodes; if that is "
            "a mistake, stop the node, empty its data directory and start it again",
            number_of(fresh->member), cluster);
    /* Once it was in use, a node without data may have voted too, and has forgotten that. */
    if (fresh->formed_count == cli->nodes_count || !advice_was_in_use(&fresh->survey)) return 0;
    unsigned i = 0; /* The first that has no data. */
    while (is_member(said_by(fresh, i)))
        i++;
    return cli_fail(EXIT_FAILED,
                    "%u of %u nodes already belong to cluster %s, which has been in use; make sure "
                    "that a majority of its nodes are running, then use `parley cluster replace "
                    "%d` to bring in node %d",
                    fresh->formed_count, cli->nodes_count, cluster, number_of(said_by(fresh, i)),
                    number_of(said_by(fresh, i)));
}

int form_cluster(struct cli *cli, struct cli_link *link, unsigned partitions, bool may_exist,
                 char cluster[17])
{
    struct fresh fresh;
    json_t *map = NULL;
    int rv = fresh_ask(cli, link, &fresh);
    if (rv == 0) rv = numbers_check(cli, &fresh);
    bool all = rv == 0 && fresh.formed_count == cli->nodes_count;
    if (rv == 0 && fresh.member != NULL && !(all && may_exist)) rv = form_check(cli, &fresh);
    if (rv == 0)
        map = fresh.member == NULL ? map_make(cli, link, &fresh, partitions)
                                   : json_incref(json_object_get(fresh.member, "map"));
    if (rv == 0) snprintf(cluster, 17, "%s", json_string_value(json_object_get(map, "cluster")));
    if (rv == 0) rv = form_nodes(cli, link, &fresh, map);
    json_decref(map);
    survey_free(&fresh.survey);
    return rv;
}

/* ---- with the data of a backup ---- */

static int filled_check(const struct fresh *fresh, unsigned level)
{
    if (fresh->member != NULL)
        return cli_fail(EXIT_FAILED,
                        "node %d already belongs to cluster %s. A restore needs empty data "
                        "directories: use other "
                        "nodes, or stop that cluster's nodes and move their data directories aside",
                        number_of(fresh->member),
                        json_string_value(json_object_get(fresh->member, "cluster")));
    if (!json_is_integer(json_object_get(said_by(fresh, 0), "backup")) ||
        level_common(fresh) < level)
        return cli_fail(EXIT_FAILED,
                        "the backup needs a newer version of Parley than some of these nodes run: "
                        "upgrade them first");
    return 0;
}

/* The first node alone has data. The others come as those that lost theirs. */
static void map_fill(json_t *map, const struct fresh *fresh, uint64_t cluster)
{
    json_t *node;
    size_t k;
    json_object_set_new(map, "cluster", json_sprintf("%016llx", (unsigned long long)cluster));
    json_array_foreach(json_object_get(map, "nodes"), k, node)
    {
        const json_t *said = NULL;
        for (unsigned i = 1; i < NODES_MAX; i++)
            if (said_by(fresh, i) != NULL && number_of(said_by(fresh, i)) == number_of(node))
                said = said_by(fresh, i);
        if (said == NULL) continue;
        json_object_set_new(node, "incarnation", json_integer(2));
        json_object_set(node, "folder", json_object_get(said, "folder"));
    }
}

int form_filled(struct cli *cli, struct cli_link *link, unsigned level, unsigned partitions,
                int (*fill)(void *arg, uint64_t cluster, unsigned level), void *arg)
{
    struct fresh fresh;
    json_t *map = NULL;
    /* Even: clients learn from it that it is another one (raft/client/client.h, client_epoch). */
    const uint64_t number = (env_random(link->env) | 1ull << 63) & ~1ull;
    int rv = fresh_ask(cli, link, &fresh);
    if (rv == 0) rv = numbers_check(cli, &fresh);
    if (rv == 0) rv = filled_check(&fresh, level);
    if (rv == 0) {
        map = map_make(cli, link, &fresh, partitions);
        map_fill(map, &fresh, number);

        rv = fill(arg, number, level_common(&fresh));
    }
    if (rv == 0) rv = form_nodes(cli, link, &fresh, map);
    json_decref(map);
    survey_free(&fresh.survey);
    return rv;
}

int form_wait_leaders(struct cli_link *link, int (*failed)(const void *arg), const void *arg)
{
    uint64_t until = env_now_ms(link->env) + LEADERS_MS;
    for (;;) {
        unsigned partitions = client_partitions(link->client);
        unsigned led = client_leaders_known(link->client);
        if (partitions > 0 && led == partitions) return 0;
        int rv = failed == NULL ? 0 : failed(arg);
        if (rv != 0) return rv;
        if (env_now_ms(link->env) > until)
            return cli_fail(EXIT_FAILED,
                            "timed out waiting for leaders: only %u of %" PRIu64
                            " partition%s %s one; see "
                            "`parley status`",
                            led, PLURAL(partitions), led == 1 ? "has" : "have");
        cli_sleep(link, LOOK_MS);
    }
}
