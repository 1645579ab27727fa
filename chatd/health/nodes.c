/* chatd/health/nodes.c -- the functions of facts.h that combine the nodes' status. */
#include "chatd/health/facts.h"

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
