/* admin/cluster/bootstrap.c -- see bootstrap.h. */
#include "admin/cluster/bootstrap.h"

#include <stdlib.h>

#include "admin/cluster/advice.h"
#include "admin/cluster/certs/revoke.h"
#include "admin/cluster/group_report.h"
#include "log/base/level.h"
#include "raft/client/layout.h"
#include "raft/program/drill.h"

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

unsigned form_machines_count(const struct cli *cli)
{
    unsigned count = 0;
    for (unsigned i = 0; i < cli->nodes_count; i++) {
        unsigned first = 0;
        while (first < i && !layout_same_machine(cli->nodes[first].host, cli->nodes[i].host))
            first++;
        count += first == i;
    }
    return count;
}

/* Unless there are node groups, every machine votes in every partition. */
int form_check_nodes(const struct cli *cli)
{
    if (cli->nodes_count == 0)
        return cli_fail(
            EXIT_USAGE,
            "--nodes HOST:PORT,... is required, and must list every node of the new cluster");
    if (cli->nodes_count % 2 == 1 || cli->nodes_count > REPLICAS_MAX) return 0;
    if (form_machines_count(cli) >= 3 && form_machines_count(cli) % 2 == 1) return 0;
    return cli_fail(EXIT_USAGE,
                    "--nodes lists %u nodes, but a cluster needs an odd number at first; "
                    "`parley cluster add` can add one more later",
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
            return cli_fail(EXIT_NO_NODE, "the node at %s is not responding: %s",
                            ADDRESS_TEXT(&cli->nodes[i]), err_text(err));
        if (json_object_get(said_by(fresh, i), "superseded") != NULL)
            return cli_fail(EXIT_FAILED,
                            "the node at %s has the data of a superseded cluster: stop logd, move "
                            "its data directory aside and start it again",
                            ADDRESS_TEXT(&cli->nodes[i]));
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
                            "%s and %s are both node %d: give each node a unique number",
                            ADDRESS_TEXT(&cli->nodes[k]), ADDRESS_TEXT(&cli->nodes[i]),
                            number_of(said_by(fresh, i)));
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

/* ---- the first map ---- */

/* The index in cli->nodes of the node with this number, which must be listed. */
static unsigned place_of(const struct fresh *fresh, uint8_t number)
{
    unsigned place = 0;
    while (number_of(said_by(fresh, place)) != number)
        place++;
    return place;
}

static bool address_read(const json_t *said, const char *key, struct env_address *out)
{
    const char *allowed, *text = json_string_value(json_object_get(said, key));
    return text != NULL && option_address(text, out, &allowed) == 0;
}

/* The map has the nodes in the order of their numbers. */
static int nodes_list(const struct cli *cli, const struct fresh *fresh, struct identity *map)
{
    for (unsigned i = 0; i < cli->nodes_count; i++) {
        const json_t *said = said_by(fresh, i);
        struct identity_node node = {.number = (uint8_t)number_of(said), .incarnation = 1};
        if (!address_read(said, "client", &node.client) || !address_read(said, "peer", &node.peer))
            return cli_fail(EXIT_FAILED, "the node at %s did not report its addresses",
                            ADDRESS_TEXT(&cli->nodes[i]));
        unsigned at = map->nodes_count++;
        for (; at > 0 && map->nodes[at - 1].number > node.number; at--)
            map->nodes[at] = map->nodes[at - 1];
        map->nodes[at] = node;
    }
    return 0;
}

/* Complete a map that has its id and its numbers of partitions and replicas. */
static int map_make(const struct cli *cli, const struct fresh *fresh, struct identity *map)
{
    const char *zones[NODES_MAX];
    char why[STATUS_POLL_WHY_BYTES];
    map->version = 1;
    map->level = level_common(fresh);
    int rv = nodes_list(cli, fresh, map);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < map->nodes_count; i++) {
        const json_t *said = said_by(fresh, place_of(fresh, map->nodes[i].number));
        zones[i] = json_string_value(json_object_get(said, "zone"));
    }
    if (layout_new_cluster(map, zones, why) != 0)
        return cli_fail(EXIT_FAILED, "no cluster was created: %s", why);
    return 0;
}

static json_t *map_json(const struct identity *map)
{
    struct buf text = {0};
    identity_put_map(map, &text);
    json_t *tree = json_loadb((const char *)text.data, text.len, 0, NULL);
    buf_free(&text);
    CHECK(tree != NULL);
    return tree;
}

/* ---- forming ---- */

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

static int form_node(struct cli *cli, struct cli_link *link, unsigned place, const json_t *map)
{
    const char *answer;
    int err = form_send(link, place, map, FORM_MS, &answer);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "the node at %s refused to join the cluster: %s%s%s",
                    ADDRESS_TEXT(&cli->nodes[place]), err_text(err), answer[0] == '\0' ? "" : ": ",
                    answer);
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
            "node %d already belongs to cluster %s, which has a different set of nodes. To grow "
            "that cluster, use `parley cluster add`. If you do not need its data, stop the node, "
            "empty its data directory and start it again",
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

static int map_new(const struct cli *cli, const struct cli_link *link, const struct fresh *fresh,
                   const struct form_shape *shape, json_t **out)
{
    if (drill_is_active())
        return cli_fail(EXIT_FAILED, "this drill has no data: run `parley restore --drill` again");
    struct identity *map = mem_zero(sizeof(*map));
    map->cluster = env_random(link->env) | 1;
    map->parts_count = shape->partitions;
    map->replicas_count = shape->replicas;
    int rv = map_make(cli, fresh, map);
    if (rv == 0) *out = map_json(map);
    if (rv == 0 && !output_is_json()) group_report_print_map(map);
    fflush(stdout);
    free(map);
    return rv;
}

int form_first_map(const struct cli_link *link, const struct survey *survey,
                   const struct form_shape *shape, json_t **out)
{
    const struct fresh fresh = {.survey = *survey};
    return map_new(survey->cli, link, &fresh, shape, out);
}

void form_bind(json_t *map, const struct survey *survey)
{
    json_t *node;
    size_t k;
    json_array_foreach(json_object_get(map, "nodes"), k, node)
    {
        for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
            json_t *said = survey->nodes[i].tree, *folder = json_object_get(said, "folder");
            if (json_is_string(folder) && survey_same(node, said, "node") &&
                survey_number(node, "incarnation") <= 1)
                json_object_set(node, "folder", folder);
        }
    }
}

int form_cluster(struct cli *cli, struct cli_link *link, const struct form_shape *shape,
                 bool may_exist, char cluster[17])
{
    struct fresh fresh;
    int rv = fresh_ask(cli, link, &fresh);
    json_t *map = json_incref(json_object_get(fresh.member, "map"));
    if (rv == 0) rv = numbers_check(cli, &fresh);
    bool all = rv == 0 && fresh.formed_count == cli->nodes_count;
    if (rv == 0 && fresh.member != NULL && !(all && may_exist)) rv = form_check(cli, &fresh);
    if (rv == 0 && fresh.member == NULL) rv = map_new(cli, link, &fresh, shape, &map);
    if (rv == 0) form_bind(map, &fresh.survey);
    if (rv == 0) snprintf(cluster, 17, "%s", json_string_value(json_object_get(map, "cluster")));
    for (unsigned i = 0; i < cli->nodes_count && rv == 0; i++)
        if (!is_member(said_by(&fresh, i))) rv = form_node(cli, link, i, map);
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
    if (level_common(fresh) < level)
        return cli_fail(EXIT_FAILED,
                        "the backup needs a newer version of Parley than some of these nodes run: "
                        "upgrade them first");
    return 0;
}

int form_check_empty(struct cli *cli, struct cli_link *link)
{
    struct fresh fresh;
    int rv = fresh_ask(cli, link, &fresh);
    if (rv == 0) rv = numbers_check(cli, &fresh);
    if (rv == 0) rv = filled_check(&fresh, 0);
    survey_free(&fresh.survey);
    return rv;
}

/* Which nodes get the data, by their places in cli->nodes. */
struct seeding {
    uint8_t places[PARTITIONS_MAX];
    bool seeded[NODES_MAX];
};

/* Only the replica that gets the data may start a partition's Raft group. Nodes without any data
 * join as if they had lost their disks, and the other replicas as if they had been moved there. */
static void joiners_mark(const struct fresh *fresh, struct identity *map, struct seeding *out)
{
    for (unsigned p = 0; p < map->parts_count; p++)
        out->seeded[out->places[p]] = true;
    for (unsigned p = 0; p < map->parts_count; p++) {
        struct replicas *row = &map->placement.parts[p];
        for (unsigned i = 0; i < row->count; i++) {
            unsigned place = place_of(fresh, row->at[i].node);
            if (out->seeded[place] && place != out->places[p]) row->at[i].generation = 1;
        }
    }
    for (unsigned i = 0; i < map->nodes_count; i++) {
        unsigned place = place_of(fresh, map->nodes[i].number);
        if (!out->seeded[place]) map->nodes[i].incarnation = 2;
        /* A restarted logd refuses the map. It may have lost its data, and would start empty. */
        map->nodes[i].folder = status_poll_hex(said_by(fresh, place), "folder");
    }
}

/* Notice such a restart before any node has joined, so that the command can simply be repeated. */
static int seeded_check(struct cli *cli, struct cli_link *link, const struct fresh *before,
                        const struct seeding *seeding)
{
    for (unsigned i = 0; i < cli->nodes_count; i++) {
        int err;
        if (!seeding->seeded[i]) continue;
        json_t *status = survey_ask_node(link, i, FORM_MS, &err);
        bool same = survey_same(status, said_by(before, i), "folder");
        json_decref(status);
        if (!same)
            return cli_fail(EXIT_FAILED,
                            "the node at %s stopped or restarted while it received its data: run "
                            "the same command again",
                            ADDRESS_TEXT(&cli->nodes[i]));
    }
    return 0;
}

/* The first node joins after the others with data, so a rerun needs to check only that one. */
static int seeded_form(struct cli *cli, struct cli_link *link, const struct identity *map,
                       const struct seeding *seeding)
{
    json_t *tree = map_json(map);
    int rv = 0;
    for (unsigned i = cli->nodes_count; i-- > 0 && rv == 0;)
        if (seeding->seeded[i]) rv = form_node(cli, link, i, tree);
    for (unsigned i = 0; i < cli->nodes_count && rv == 0; i++)
        if (!seeding->seeded[i]) rv = form_node(cli, link, i, tree);
    json_decref(tree);
    return rv;
}

int form_filled(struct cli *cli, struct cli_link *link, const struct form_data *data)
{
    struct fresh fresh;
    struct seeding seeding = {0};
    struct identity *map = &fresh.survey.map;
    int rv = fresh_ask(cli, link, &fresh);
    /* Even: clients learn from it that it is another one (raft/client/client.h, client_epoch). */
    map->cluster = (env_random(link->env) | 1ull << 63) & ~1ull;
    if (drill_is_active()) map->cluster = drill_cluster_id(map->cluster);
    map->parts_count = data->shape.partitions;
    map->replicas_count = data->shape.replicas;
    map->round_trip_ms = data->regions.round_trip_ms;
    map->lead_zones_count = data->regions.lead_zones_count;
    memcpy(map->lead_zones, data->regions.lead_zones, sizeof(map->lead_zones));
    if (rv == 0) rv = numbers_check(cli, &fresh);
    if (rv == 0) rv = filled_check(&fresh, data->level);
    if (rv == 0) rv = map_make(cli, &fresh, map);
    supersedes_store(&data->supersedes, map);
    if (map->level >= DENYLIST_LEVEL) map->revoked = data->revoked;
    if (rv == 0) rv = revoke_check_own(cli, &map->revoked);
    for (unsigned i = 0; rv == 0 && i < cli->nodes_count; i++)
        rv = revoke_check_node(said_by(&fresh, i), &map->revoked);
    if (rv == 0) rv = data->choose(data->arg, &fresh.survey, seeding.places);
    if (rv == 0 && data->fill != NULL) {
        joiners_mark(&fresh, map, &seeding);
        rv = data->fill(data->arg, map->cluster, map->level, seeding.places);
        if (rv == 0) rv = seeded_check(cli, link, &fresh, &seeding);
        if (rv == 0) rv = seeded_form(cli, link, map, &seeding);
    }
    survey_free(&fresh.survey);
    return rv;
}

int form_wait_leaders(struct cli_link *link, int (*failed)(const void *arg), const void *arg)
{
    cli_sleep(link, 0); /* The link's clock stands still while its loop is idle, as in a restore. */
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
