/* admin/cli/survey_ask.c -- the blocking functions of survey.h. They request the nodes' status, and
 * run an event loop until the nodes have responded. */
#include "admin/cli/survey.h"
#include "raft/client/choice.h"
#include "raft/client/restored.h"
#include "raft/wire/supersedes.h"

struct pending {
    struct client_status request;
    struct task *task;
    json_t *tree;
};

static void node_answered(struct client_status *request, int err, struct slice text)
{
    struct pending *pending = CONTAINER_OF(request, struct pending, request);
    if (err == 0) pending->tree = json_loadb(text.data, text.len, 0, NULL);
    task_wake(pending->task, err);
}

json_t *survey_ask_node(struct cli_link *link, unsigned place, uint32_t deadline_ms, int *err)
{
    struct pending pending = {{.node = place, .deadline_ms = deadline_ms, .done = node_answered},
                              .task = link->task};
    client_status(link->client, &pending.request);
    *err = task_wait(link->task);
    return pending.tree;
}

int survey_ask(struct cli *cli, struct survey *survey)
{
    struct cli_link link;
    *survey = (struct survey){.cli = cli};
    int rv = cli_open(cli, &link, false);
    if (rv != 0) return rv;
    unsigned places[NODES_MAX];
    for (unsigned i = 0; i < NODES_MAX; i++)
        places[i] = i;
    survey_begin(survey, cli, link.client, places, NULL);
    CHECK(cli_run(&link, &survey->done, 10 * SURVEY_ASK_MS));
    for (unsigned i = 0; i < cli->nodes_count; i++)
        if (survey->nodes[i].tree == NULL)
            survey->nodes[i].cluster = client_superseded_at(link.client, i);
    cli_close(&link);
    return 0;
}

/* Poll all nodes. A client can talk to only one cluster, so nodes of other clusters are polled
 * again with separate clients. */
static int ask_with_foreign(struct cli *cli, struct survey *survey)
{
    int rv = survey_ask(cli, survey);
    for (unsigned i = 0; rv == 0 && i < cli->nodes_count; i++) {
        if (survey->nodes[i].err != ERR_FOREIGN || survey->nodes[i].cluster != 0) continue;
        struct cli alone = *cli;
        struct survey answer;
        alone.nodes[0] = cli->nodes[i];
        alone.nodes_count = 1;
        alone.pinned = 0;
        rv = survey_ask(&alone, &answer);
        survey->nodes[i].cluster = answer.nodes[0].cluster;
        survey_free(&answer);
        if (rv != 0) survey_free(survey);
    }
    return rv;
}

/* Remove superseded nodes from cli->nodes, so that they do not block their successor's backups and
 * repairs. Returns whether there were any. */
static bool drop_superseded(const struct survey *survey)
{
    struct supersedes superseded = supersedes_of(&survey->map);
    struct cli *cli = survey->cli;
    unsigned count = cli->nodes_count;
    cli->nodes_count = 0;
    for (unsigned i = 0; i < count; i++)
        if (!supersedes_has(&superseded, survey->nodes[i].cluster))
            cli->nodes[cli->nodes_count++] = cli->nodes[i];
    return cli->nodes_count < count;
}

int survey_one_cluster(struct cli *cli, struct survey *survey)
{
    char conflict[SURVEY_CONFLICT_BYTES];
    int rv = ask_with_foreign(cli, survey);
    if (rv == 0 && drop_superseded(survey)) {
        survey_free(survey);
        rv = ask_with_foreign(cli, survey);
    }
    if (rv != 0) return rv;
    if (survey_conflict(survey, conflict)) {
        survey_free(survey);
        return cli_fail(EXIT_UNHEALTHY, "nothing was done: %s", conflict);
    }
    if (cli->pinned == 0) cli->pinned = survey_cluster(survey);
    return 0;
}

/* Return the address at which node `number` responded, or NULL. It may differ from the address in
 * the cluster map. If two processes responded with that number, prefer the one that is a member of
 * the cluster. */
static const struct env_address *answered_at(const struct survey *survey, uint64_t number)
{
    const struct env_address *found = NULL;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *tree = survey->nodes[i].tree;
        if (survey_number(tree, "node") != number) continue;
        if (json_is_string(json_object_get(tree, "cluster"))) return &survey->cli->nodes[i];
        found = &survey->cli->nodes[i];
    }
    return found;
}

/* Replace cli->nodes with the nodes in the newest cluster map that any node reported. Returns
 * whether the list changed. */
static bool update_node_list(struct survey *survey)
{
    const json_t *map = json_object_get(survey_newest(survey), "nodes");
    struct cli *cli = survey->cli;
    size_t count = json_array_size(map);
    if (count == 0 || count > NODES_MAX) return false;
    struct env_address nodes[NODES_MAX];
    bool same = count == cli->nodes_count;
    for (size_t i = 0; i < count; i++) {
        const json_t *node = json_array_get(map, i);
        const char *why, *text = json_string_value(json_object_get(node, "client"));
        const struct env_address *at = answered_at(survey, survey_number(node, "node"));
        if (text == NULL || option_address(text, &nodes[i], &why) != 0) return false;
        if (at != NULL) nodes[i] = *at;
        same = same && i < cli->nodes_count && nodes[i].port == cli->nodes[i].port &&
               strcmp(nodes[i].host, cli->nodes[i].host) == 0;
    }
    memcpy(cli->nodes, nodes, count * sizeof(nodes[0]));
    cli->nodes_count = (unsigned)count;
    return !same;
}

/* Find a node's client address in the cluster map that the node itself reported in `tree`. */
static bool mapped_at(const json_t *tree, struct env_address *out)
{
    size_t k;
    const json_t *node;
    json_array_foreach(json_object_get(tree, "nodes"), k, node)
    {
        const char *why, *text = json_string_value(json_object_get(node, "client"));
        if (survey_number(node, "node") == survey_number(tree, "node"))
            return text != NULL && option_address(text, out, &why) == 0;
    }
    return false;
}

int survey_ask_mapped(struct survey *survey)
{
    struct cli there = *survey->cli;
    struct survey answers;
    struct said *moved[NODES_MAX];
    there.nodes_count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        struct said *said = &survey->nodes[i];
        if (!json_is_true(json_object_get(said->tree, "moved"))) continue;
        if (!mapped_at(said->tree, &there.nodes[there.nodes_count])) continue;
        moved[there.nodes_count++] = said;
    }
    if (there.nodes_count == 0) return 0;
    int rv = survey_ask(&there, &answers);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < there.nodes_count; i++)
        moved[i]->mapped = json_incref(answers.nodes[i].tree);
    survey_free(&answers);
    return 0;
}

/* Detect an unfinished restore. Early in a restore, the first node reports `restoring` in its
 * status. Later on, the only sign is that the attribute RESTORE_DONE is not set yet. Front-ends
 * wait for the same attribute. */
static int detect_restore(struct survey *survey)
{
    struct cli_link link;
    uint8_t cluster[8];
    bool formed = survey->map.parts_count > 0;
    if (formed && !identity_is_restored(survey->map.cluster)) return 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        survey->restoring |= json_is_true(json_object_get(survey->nodes[i].tree, "restoring"));
    if (!formed || survey->restoring) return 0;
    int rv = cli_open(survey->cli, &link, false);
    if (rv != 0) return rv;
    put_u64(cluster, survey->map.cluster);
    const struct txn_check done = {
        .kind = TXN_IF_EQUALS, .key = slice_str(RESTORE_DONE), .value = {cluster, sizeof(cluster)}};
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = slice_str(RESTORE_STREAM),
                                .checks = &done,
                                .checks_count = 1};
    link.task->deadline_ms = SURVEY_ASK_MS;
    int err = db_query(link.task, &query);
    cli_close(&link);
    survey->restoring = err == ERR_REJECTED || err == ERR_NO_STREAM;
    return 0;
}

int survey_make(struct cli *cli, struct survey *survey)
{
    char conflict[SURVEY_CONFLICT_BYTES];
    int rv = ask_with_foreign(cli, survey);
    if (rv != 0) return rv;
    bool ambiguous = survey_conflict(survey, conflict);
    if (cli->pinned == 0) cli->pinned = survey_cluster(survey);
    if (ambiguous || update_node_list(survey)) {
        survey_free(survey);
        rv = ask_with_foreign(cli, survey);
    }
    if (rv != 0) return rv;
    survey->ambiguous = ambiguous;
    if (survey->answers_count > 0) {
        rv = survey_ask_mapped(survey);
        if (rv == 0) rv = detect_restore(survey);
        if (rv != 0) survey_free(survey);
        return rv;
    }
    survey_free(survey);
    return cli_no_node(cli, survey->nodes[0].err);
}
