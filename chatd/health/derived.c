/* chatd/health/derived.c -- the functions of facts.h that need no requests. */
#include <stdlib.h>

#include "chatd/health/partitions.h"
#include "chatd/proto/json.h"

void health_index_nodes(struct health_facts *facts)
{
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        const struct health_node *node = &facts->nodes[i];
        const json_t *peers = json_object_get(node->status, "nodes");
        if (!health_has_data(facts->by_number[(uint8_t)node->number]))
            facts->by_number[(uint8_t)node->number] = node->status;
        for (size_t k = 0; k < json_array_size(peers); k++) {
            uint8_t number = (uint8_t)health_number(json_array_get(peers, k), "node");
            if (number != node->number && health_flag(json_array_get(peers, k), "connected"))
                facts->connected[number] = true;
        }
    }
    facts->lost_count = partitions_lost(facts);
}

uint64_t health_map_version(const json_t *map)
{
    const char *text = json_string_value(json_object_get(map, "version"));
    return text != NULL ? strtoull(text, NULL, 10) : (uint64_t)health_number(map, "version");
}

bool health_drained(const struct identity *map, uint64_t number)
{
    const struct identity_node *node = identity_find(map, (uint8_t)number);
    if (node == NULL || !node->drained) return false;
    for (unsigned p = 0; p < map->parts_count; p++)
        if (replicas_find(&map->placement.parts[p], (uint8_t)number) != NULL) return false;
    return true;
}

bool health_any(const json_t *array, const char *key, const char *value)
{
    for (size_t i = 0; i < json_array_size(array); i++)
        if (json_is_text(json_object_get(json_array_get(array, i), key), value)) return true;
    return false;
}

bool health_lacks_ldap(const struct health_facts *facts)
{
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++)
        if (!json_is_false(json_object_get(json_array_get(facts->front_ends, i), "ldap")))
            return false;
    return json_array_size(facts->front_ends) > 0;
}

bool health_is_complete(const struct health_facts *facts)
{
    return facts->reports != NULL && facts->front_ends != NULL && facts->search != NULL &&
           facts->index_keys != NULL && facts->namespaces != NULL && facts->jobs != NULL &&
           facts->known_front_ends != NULL && facts->buckets != NULL && facts->indexes != NULL &&
           facts->outbox != NULL;
}

int64_t health_clock_ms(const struct health_facts *facts)
{
    int64_t sorted[NODES_MAX];
    unsigned count = 0;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        int64_t wall_ms =
            health_number(json_object_get(facts->nodes[i].status, "clock"), "wall_ms");
        if (wall_ms == 0) continue;
        unsigned k = count++;
        for (; k > 0 && sorted[k - 1] > wall_ms; k--)
            sorted[k] = sorted[k - 1];
        sorted[k] = wall_ms;
    }
    return count > 0 ? sorted[count / 2] : facts->now_ms;
}
