/* admin/cli/survey.c -- the answers, and what follows from them; see survey.h. */
#include "admin/cli/survey.h"

#include <limits.h>
#include <stdlib.h>

#include "chatd/health/facts.h"
#include "raft/wire/supersedes.h"

uint64_t survey_number(const json_t *tree, const char *key)
{
    json_int_t value = json_integer_value(json_object_get(tree, key));
    return value < 0 ? 0 : (uint64_t)value;
}

uint64_t survey_version(const json_t *map)
{
    return health_map_version(map);
}

const json_t *survey_newest(const struct survey *survey)
{
    const json_t *newest = NULL;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *tree = survey->nodes[i].tree;
        if (json_object_get(tree, "nodes") == NULL) continue;
        if (newest == NULL || survey_version(json_object_get(tree, "map")) >
                                  survey_version(json_object_get(newest, "map")))
            newest = tree;
    }
    return newest;
}

void survey_free(struct survey *survey)
{
    for (unsigned i = 0; i < NODES_MAX; i++) {
        json_decref(survey->nodes[i].tree);
        json_decref(survey->nodes[i].mapped);
    }
}

static void map_note(struct survey *survey)
{
    char why[256], *text = json_dumps(json_object_get(survey_newest(survey), "map"), JSON_COMPACT);
    /* One of a later level leaves it empty: what the nodes say is shown all the same. */
    if (text != NULL) (void)!identity_parse_map(slice_str(text), &survey->map, why, sizeof(why));
    free(text);
}

bool survey_holds(const struct said *said, size_t part)
{
    const struct identity *map = &said->survey->map;
    return part >= map->parts_count ||
           replicas_stay(&map->placement.parts[part], (uint8_t)survey_number(said->tree, "node"));
}

bool survey_drained(const struct survey *survey, uint64_t number)
{
    return health_drained(&survey->map, number);
}

static void answer_index(struct survey *survey, const json_t *tree)
{
    uint8_t own = (uint8_t)survey_number(tree, "node");
    const json_t *item;
    size_t k;
    survey->answers[own] = true;
    json_array_foreach(json_object_get(tree, "nodes"), k, item)
    {
        uint8_t number = (uint8_t)survey_number(item, "node");
        if (number != own && json_is_true(json_object_get(item, "connected")))
            survey->connected[number] = true;
    }
    json_array_foreach(json_object_get(tree, "partitions"), k, item)
    {
        if (k < PARTITIONS_MAX && survey->leaders[k] == NULL &&
            json_is_true(json_object_get(item, "leads")))
            survey->leaders[k] = item;
    }
}

const json_t *survey_leader(const struct survey *survey, unsigned part)
{
    CHECK(part < PARTITIONS_MAX);
    return survey->leaders[part];
}

static void said_done(struct client_status *request, int err, struct slice text)
{
    struct said *said = CONTAINER_OF(request, struct said, request);
    struct survey *survey = said->survey;
    said->err = err;
    if (err == 0) said->tree = json_loadb(text.data, text.len, 0, NULL);
    if (said->tree != NULL) survey->answers_count++;
    const char *cluster = json_string_value(json_object_get(said->tree, "cluster"));
    if (cluster != NULL) said->cluster = strtoull(cluster, NULL, 16);
    if (--survey->pending_count > 0) return;
    survey->done = true;
    map_note(survey);
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        answer_index(survey, survey->nodes[i].tree);
    if (survey->answered != NULL) survey->answered(survey);
}

void survey_begin(struct survey *survey, struct cli *cli, struct client *client,
                  const unsigned places[], void (*answered)(struct survey *survey))
{
    *survey = (struct survey){.cli = cli, .answered = answered, .pending_count = cli->nodes_count};
    for (unsigned i = 0; i < cli->nodes_count; i++) {
        survey->nodes[i].survey = survey;
        survey->nodes[i].request = (struct client_status){
            .node = places[i], .deadline_ms = SURVEY_ASK_MS, .done = said_done};
        client_status(client, &survey->nodes[i].request);
    }
}

uint64_t survey_cluster(const struct survey *survey)
{
    struct supersedes superseded = supersedes_of(&survey->map);
    uint64_t best = 0;
    unsigned best_count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        unsigned count = 0;
        for (unsigned k = 0; k < survey->cli->nodes_count; k++)
            count += survey->nodes[k].cluster == survey->nodes[i].cluster;
        if (survey->nodes[i].cluster == 0 || count <= best_count) continue;
        if (supersedes_has(&superseded, survey->nodes[i].cluster)) continue;
        best = survey->nodes[i].cluster;
        best_count = count;
    }
    return best;
}

bool survey_conflict(const struct survey *survey, char out[SURVEY_CONFLICT_BYTES])
{
    char address[IDENTITY_ADDRESS_BYTES], list[SURVEY_CONFLICT_BYTES - 400] = "";
    uint64_t most = survey_cluster(survey);
    bool several = false;
    unsigned most_count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        uint64_t cluster = survey->nodes[i].cluster;
        if (cluster == 0) continue;
        several |= cluster != most;
        if (cluster == most && ++most_count > LEGACY_NODES_MAX) continue; /* Keep the list short. */
        identity_address_text(&survey->cli->nodes[i], address);
        snprintf(list + strlen(list), sizeof(list) - strlen(list), "%s%s is in %016" PRIx64,
                 list[0] == '\0' ? "" : ", ", address, cluster);
    }
    if (several)
        snprintf(out, SURVEY_CONFLICT_BYTES,
                 "the nodes belong to different clusters: %s. After a restore or a recovery, keep "
                 "the cluster whose id that command printed, even if it has fewer nodes in this "
                 "list. Stop logd on the other nodes, and move their data directories aside. Until "
                 "then, select one cluster by listing only its nodes in --nodes",
                 list);
    return several;
}

bool survey_connected(const struct survey *survey, uint64_t number)
{
    return number <= IDENTITY_NODE_MAX && survey->connected[number];
}

bool survey_same(const json_t *a, const json_t *b, const char *key)
{
    return json_equal(json_object_get(a, key), json_object_get(b, key)) != 0;
}

/* A process knows its own addresses: so it is told from a copy of it. */
enum survey_place survey_place(const struct said *said)
{
    const json_t *own = said->tree, *there = said->mapped;
    if (!json_is_true(json_object_get(own, "moved"))) return PLACE_KNOWN;
    if (there == NULL || !survey_same(own, there, "node") || !survey_same(own, there, "cluster"))
        return PLACE_MOVED;
    if (!survey_same(own, there, "client") || !survey_same(own, there, "peer")) return PLACE_TWICE;
    return survey_connected(said->survey, survey_number(own, "node")) ? PLACE_KNOWN : PLACE_MOVED;
}

unsigned survey_node(const struct survey *survey, unsigned place)
{
    const struct env_address *at = &survey->cli->nodes[place];
    uint64_t own = survey_number(survey->nodes[place].tree, "node");
    for (unsigned i = 0; own == 0 && i < survey->cli->nodes_count; i++) {
        size_t k;
        json_t *node;
        json_array_foreach(json_object_get(survey->nodes[i].tree, "nodes"), k, node)
        {
            struct env_address address;
            const char *why, *text = json_string_value(json_object_get(node, "client"));
            if (text != NULL && option_address(text, &address, &why) == 0 &&
                address.port == at->port && strcmp(address.host, at->host) == 0)
                own = survey_number(node, "node");
        }
    }
    return (unsigned)own;
}

/* It never falls, so the highest is the newest. */
unsigned survey_level(const struct survey *survey)
{
    unsigned highest = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        uint64_t level = survey_number(survey->nodes[i].tree, "level");
        if (level > highest) highest = (unsigned)level;
    }
    return highest;
}

unsigned survey_all_know(const struct survey *survey)
{
    unsigned level = UINT_MAX;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        uint64_t own = survey_number(survey->nodes[i].tree, "level_max");
        if (own < level) level = (unsigned)own;
    }
    return level;
}
