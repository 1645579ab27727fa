/* admin/cluster/change.c -- see change.h. */
#include "admin/cluster/change.h"

#include <stdio.h>

static const json_t *node_in(const json_t *list, unsigned number)
{
    const json_t *node;
    size_t k;
    json_array_foreach(list, k, node)
    {
        if (survey_number(node, "node") == number) return node;
    }
    return NULL;
}

static void votes_count(const struct survey *survey, struct change *change)
{
    for (unsigned p = 0; p < survey->map.parts_count; p++) {
        const json_t *part = survey_leader(survey, p);
        bool stays = replicas_stay(&survey->map.placement.parts[p], (uint8_t)change->node);
        if (part == NULL || (!stays && change->kind != CHANGE_LEAVING)) continue;
        change->partitions_count++;
        if (node_in(json_object_get(part, "voters"), change->node) != NULL) change->voting_count++;
    }
}

struct change change_of(const struct said *said)
{
    const struct survey *survey = said->survey;
    struct change change = {.node = survey_node(survey, (unsigned)(said - survey->nodes))};
    const struct identity_node *node = identity_find(&survey->map, (uint8_t)change.node);
    if (node != NULL && node->leaving) change.kind = CHANGE_LEAVING;
    votes_count(survey, &change);
    if (change.kind == CHANGE_NONE && change.voting_count < change.partitions_count)
        change.kind = CHANGE_JOINING;
    return change;
}

bool change_describe(const struct said *said, char out[CHANGE_TEXT_BYTES])
{
    struct change change = change_of(said);
    char next[64] = "";
    if (change.kind == CHANGE_NONE) return false;
    if (change.kind == CHANGE_LEAVING)
        snprintf(next, sizeof(next), "; run `parley cluster remove %u` to finish", change.node);
    else if (said->tree != NULL && json_object_get(said->tree, "partitions") == NULL)
        snprintf(next, sizeof(next), "; run `parley cluster add` again");
    snprintf(out, CHANGE_TEXT_BYTES,
             "node %u is %s: it is a voter in %u of %" PRIu64 " partition%s%s", change.node,
             change.kind == CHANGE_LEAVING ? "leaving" : "joining", change.voting_count,
             PLURAL(change.partitions_count), next);
    return true;
}

bool change_moves(const struct survey *survey, char out[CHANGE_TEXT_BYTES])
{
    unsigned count = 0;
    for (unsigned p = 0; p < survey->map.parts_count; p++)
        count += replicas_any_leaving(&survey->map.placement.parts[p]);
    if (count == 0) return false;
    snprintf(out, CHANGE_TEXT_BYTES, "replicas of %u partition%s are moving to other nodes", count,
             count == 1 ? "" : "s");
    return true;
}

json_t *change_json(const struct said *said)
{
    struct change change = change_of(said);
    if (change.kind == CHANGE_NONE) return json_null();
    return json_pack("{s:s, s:i}", "kind", change.kind == CHANGE_LEAVING ? "leaving" : "joining",
                     "votes", (int)change.voting_count);
}
