/* admin/cluster/cold_nodes.c -- see cold_nodes.h. */
#include "admin/cluster/cold_nodes.h"

#include "chatd/proto/json.h"

enum { SETTLE_MS = 30 * 1000, POLL_MS = 100 };

static const json_t *cold_of(const struct survey *survey, unsigned place)
{
    return json_object_get(survey->nodes[place].tree, "cold");
}

static const char *text_of(const struct survey *survey, unsigned place, const char *key)
{
    return json_string_value(json_object_get(cold_of(survey, place), key));
}

const char *cold_nodes_setting(const struct survey *survey, const char *key)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (text_of(survey, i, "bucket") != NULL) return text_of(survey, i, key);
    return NULL;
}

/* ---- problems ---- */

const char *cold_nodes_cause(enum condition_id id)
{
    static const char *const CAUSES[CONDITIONS_COUNT] = {[CONDITION_BUCKET_DIFFERS] = "settings",
                                                         [CONDITION_BUCKET_DOWN] = "bucket",
                                                         [CONDITION_BUCKET_LOST] = "lost",
                                                         [CONDITION_BUCKET_OVERDUE] = "overdue"};
    return CAUSES[id];
}

static void problem_add(void *problems, const struct finding *finding)
{
    const char *cause = cold_nodes_cause(finding->id);
    if (cause != NULL)
        json_array_append_new(problems, json_pack("{s:i, s:s, s:s}", "node", finding->node, "cause",
                                                  cause, "text", finding->text));
}

json_t *cold_nodes_problems(const struct survey *survey)
{
    struct health_facts facts;
    json_t *problems = json_array();
    conditions_of_survey(survey, &facts);
    conditions_check(&facts, problem_add, problems);
    return problems;
}

bool cold_nodes_healthy(const struct survey *survey)
{
    json_t *problems = cold_nodes_problems(survey);
    bool healthy = json_array_size(problems) == 0;
    json_decref(problems);
    return healthy;
}

void cold_nodes_print(const struct survey *survey)
{
    const char *bucket = cold_nodes_setting(survey, "bucket");
    json_t *problems = cold_nodes_problems(survey), *problem;
    size_t i;
    if (bucket != NULL || json_array_size(problems) > 0) {
        output_text("cold history bucket: ");
        output_escaped(slice_str(bucket != NULL ? bucket : "none"));
        output_text("\n");
    }
    json_array_foreach(problems, i, problem)
    {
        output_text("  node %" PRIu64 " ", survey_number(problem, "node"));
        /* Escape the text, because it may quote a response from the S3 server. */
        output_escaped(json_member_slice(problem, "text"));
        output_text("\n");
    }
    json_decref(problems);
}

/* ---- preconditions ---- */

/* Whether the node is down and drained. Such a node can be ignored, because a drained node is never
 * a leader. */
static bool may_be_down(const struct survey *survey, unsigned place)
{
    return survey->nodes[place].tree == NULL && survey_drained(survey, survey_node(survey, place));
}

int cold_nodes_require(const struct survey *survey)
{
    if (cold_nodes_setting(survey, "bucket") == NULL)
        return cli_fail(EXIT_FAILED,
                        "no node has a bucket: set cold-bucket with `parley config set` or in each "
                        "logd.ini, and "
                        "restart the nodes one at a time");
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        unsigned node = survey_node(survey, i);
        if (may_be_down(survey, i)) continue;
        if (cold_of(survey, i) == NULL)
            return cli_fail(EXIT_UNHEALTHY,
                            "cannot check the bucket of node %u, which is down or has no data: see "
                            "`parley status`",
                            node);
    }
    json_t *problems = cold_nodes_problems(survey), *first = json_array_get(problems, 0);
    int rv = !json_is_text(json_object_get(first, "cause"), "settings")
                 ? 0
                 : cli_fail(EXIT_FAILED, "node %" PRIu64 " %s", survey_number(first, "node"),
                            json_member_text(first, "text"));
    json_decref(problems);
    return rv;
}

/* The nodes need not all be idle at the same time. A node reports "sweeping" until its upload's
 * transactions have committed or failed. So one idle report proves that the node's earlier uploads
 * are finished. */
int cold_nodes_settle(struct cli *cli, unsigned *node)
{
    bool idle[NODES_MAX] = {false};
    for (uint64_t until_ms = env_now_ms(cli->link->env) + SETTLE_MS;;) {
        struct survey survey;
        bool settled = true;
        *node = 0;
        if (survey_ask(cli, &survey) != 0) return ERR_TIMEOUT;
        for (unsigned i = 0; i < cli->nodes_count; i++) {
            idle[i] |= may_be_down(&survey, i) ||
                       json_is_false(json_object_get(cold_of(&survey, i), "sweeping"));
            if (!idle[i]) *node = survey_node(&survey, i);
            settled &= idle[i];
        }
        survey_free(&survey);
        if (settled) return 0;
        cli_sleep(cli->link, POLL_MS);
        if (env_now_ms(cli->link->env) > until_ms) return ERR_TIMEOUT;
    }
}
