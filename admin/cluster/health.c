/* admin/cluster/health.c -- see health.h. */
#include "admin/cluster/health.h"

void health_of_survey(const struct survey *survey, struct health_facts *out)
{
    *out = (struct health_facts){.nodes_count = survey->cli->nodes_count,
                                 .map = &survey->map,
                                 .restoring = survey->restoring};
    for (unsigned i = 0; i < out->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        const json_t *twin = survey_place(said) == PLACE_TWICE ? said->mapped : NULL;
        out->nodes[i] =
            (struct health_node){.number = survey_node(survey, i),
                                 .status = said->tree,
                                 .err = said->err,
                                 .cluster = said->cluster,
                                 .moved = survey_place(said) == PLACE_MOVED,
                                 .twin = json_string_value(json_object_get(twin, "client"))};
    }
    health_index_nodes(out);
}

unsigned health_of_partitions(const struct survey *survey, struct part_view views[PARTITIONS_MAX])
{
    struct health_facts facts;
    health_of_survey(survey, &facts);
    unsigned count = partitions_count(&facts);
    for (unsigned p = 0; p < count; p++)
        views[p] = partitions_view(&facts, p);
    return count;
}

static void copy_text(void *out, const struct finding *finding)
{
    snprintf(out, HEALTH_TEXT_BYTES, "%s", finding->text);
}

const char *health_of_node(const struct health_facts *facts, unsigned place,
                           char out[HEALTH_TEXT_BYTES])
{
    const struct health_node *node = &facts->nodes[place];
    out[0] = '\0';
    for (enum condition_id id = 0; id < CONDITIONS_COUNT && out[0] == '\0'; id++)
        if (CONDITIONS[id].flags & CONDITION_CORE)
            condition_check_node(facts, id, node, copy_text, out);
    if (out[0] == '\0' && node->status == NULL) /* It is drained, so this is not a finding. */
        snprintf(out, HEALTH_TEXT_BYTES, "down: %s",
                 node->err == 0 ? "invalid response" : err_text(node->err));
    return out;
}

static void copy_first(void *arg, const struct finding *finding)
{
    char *why = arg;
    if (why[0] != '\0') return;
    if (CONDITIONS[finding->id].of_node != NULL)
        snprintf(why, STATUS_WHY_BYTES, "node %u: %s", finding->node, finding->text);
    else
        snprintf(why, STATUS_WHY_BYTES, "%s", finding->text);
}

bool status_is_unhealthy(const struct survey *survey, char why[STATUS_WHY_BYTES])
{
    struct health_facts facts;
    health_of_survey(survey, &facts);
    why[0] = '\0';
    for (enum condition_id id = 0; id < CONDITIONS_COUNT && why[0] == '\0'; id++)
        if (CONDITIONS[id].flags & CONDITION_CORE) condition_check(&facts, id, copy_first, why);
    return why[0] != '\0';
}

static json_t *row_json(const struct replicas *row)
{
    json_t *nodes = json_array();
    for (unsigned i = 0; i < row->count; i++)
        if (!row->at[i].leaving) json_array_append_new(nodes, json_integer(row->at[i].node));
    return nodes;
}

json_t *health_json(const struct part_view *views, unsigned count)
{
    json_t *array = json_array();
    for (unsigned p = 0; p < count; p++) {
        const struct part_view *v = &views[p];
        json_array_append_new(
            array,
            json_pack("{s:i, s:i, s:I, s:i, s:i, s:I, s:I, s:I, s:s, s:o}", "part", (int)p,
                      "leader", (int)v->leader, "term", (json_int_t)v->term, "replicas",
                      (int)v->replicas, "up", (int)v->up, "commit", (json_int_t)v->commit,
                      "applied_min", (json_int_t)v->applied_min, "applied_max",
                      (json_int_t)v->applied_max, "problem", v->words, "nodes", row_json(&v->row)));
    }
    return array;
}
