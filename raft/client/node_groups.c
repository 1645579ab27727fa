/* raft/client/node_groups.c -- see node_groups.h.
 *
 * 1. Choose just enough nodes to fill whole groups. Limit the nodes per machine and per zone, so
 *    that they can be spread over the groups.
 * 2. Assign the chosen nodes to groups, keeping their old groups where possible.
 * 3. Swap pairs of nodes between groups for as long as that lowers the total cost.
 *
 * If a group has two nodes from one machine, step 3 always separates them. With N groups, step 1
 * chose at most N nodes from that machine, so some other group has none of them. That group always
 * has a node that can be swapped without creating a new conflict. */
#include "raft/client/node_groups.h"

#include <stdlib.h>

/* The costs of putting two nodes into the same group. Each cost outweighs any sum of the smaller
 * ones. SHARED_PARTITION is negative, to keep nodes with the same data together. */
static const int64_t SAME_MACHINE = 1LL << 40, SAME_ZONE = 1LL << 20, SHARED_PARTITION = -1;

struct group_plan {
    struct spread *spread;
    unsigned size;            /* The number of nodes per group. */
    uint8_t order[NODES_MAX]; /* The indexes of the usable nodes, as sorted by order_find. */
    unsigned usable_count;    /* The length of `order`. */
    /* For each node, the index of the first node on its machine. */
    uint8_t machines[NODES_MAX];
    /* For each node, the index of the first node in its zone. */
    uint8_t zones[NODES_MAX];
    bool members[NODES_MAX]; /* Whether each node was chosen to be in a group. */
    /* The cost of putting nodes i and k into the same group. Symmetric, and 0 on the diagonal. */
    int64_t costs[NODES_MAX][NODES_MAX];
};

/* ---- the current layout ---- */

/* Return the zone of node i's machine. If the nodes on that machine have different zones, use the
 * first zone that is set. */
static const char *machine_zone(const struct spread *spread, unsigned i)
{
    for (unsigned k = 0; k < spread->nodes_count; k++)
        if (spread_same_machine(spread, i, k) && spread->nodes[k].zone[0] != '\0')
            return spread->nodes[k].zone;
    return "";
}

static void domains_find(struct group_plan *f)
{
    const char *names[NODES_MAX];
    for (unsigned i = 0; i < f->spread->nodes_count; i++) {
        uint8_t machine = 0, zone = 0;
        names[i] = machine_zone(f->spread, i);
        while (!spread_same_machine(f->spread, i, machine))
            machine++;
        while (strcmp(names[zone], names[i]) != 0)
            zone++;
        f->machines[i] = machine;
        f->zones[i] = names[i][0] != '\0' ? zone : machine;
    }
}

static void costs_find(struct group_plan *f, const struct placement *from)
{
    const struct spread *spread = f->spread;
    for (unsigned p = 0; p < spread->parts_count; p++) {
        uint64_t holders = spread_holders(spread, &from->parts[p], false);
        for (unsigned i = 0; i < spread->nodes_count; i++)
            for (unsigned k = 0; (holders >> i & 1) != 0 && k < spread->nodes_count; k++)
                if (k != i && (holders >> k & 1) != 0) f->costs[i][k] += SHARED_PARTITION;
    }
    for (unsigned i = 0; i < spread->nodes_count; i++)
        for (unsigned k = 0; k < spread->nodes_count; k++) {
            if (k != i && f->machines[i] == f->machines[k]) f->costs[i][k] += SAME_MACHINE;
            if (k != i && f->zones[i] == f->zones[k]) f->costs[i][k] += SAME_ZONE;
        }
}

/* Sort the usable nodes: members of intact groups first, then nodes with data, and spares last, so
 * that spares remain unused. */
static void order_find(struct group_plan *f, const struct placement *from)
{
    const struct spread *spread = f->spread;
    unsigned ranks[NODES_MAX] = {0};
    uint64_t holders = 0;
    for (unsigned p = 0; p < spread->parts_count; p++)
        holders |= spread_holders(spread, &from->parts[p], true);
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        const struct spread_node *node = &spread->nodes[i];
        if (!node->usable) continue;
        ranks[i] = holders >> i & 1;
        for (unsigned k = 0; k < spread->nodes_count && node->group != 0; k++)
            if (spread->nodes[k].usable && spread->nodes[k].group == node->group) ranks[i] += 2;
        unsigned at = f->usable_count++;
        for (; at > 0 && ranks[f->order[at - 1]] < ranks[i]; at--)
            f->order[at] = f->order[at - 1];
        f->order[at] = (uint8_t)i;
    }
}

/* ---- choosing the nodes that will be in groups ---- */

/* Choose nodes for `groups_count` groups. Each group may have up to `per_zone` nodes from one zone.
 * Returns false if there are not enough suitable nodes. */
static bool members_choose(struct group_plan *f, unsigned groups_count, unsigned per_zone)
{
    unsigned on_machine[NODES_MAX] = {0}, in_zone[NODES_MAX] = {0};
    unsigned missing = groups_count * f->size;
    for (unsigned at = 0; at < f->usable_count; at++) {
        unsigned i = f->order[at];
        f->members[i] = missing > 0 && on_machine[f->machines[i]] < groups_count &&
                        in_zone[f->zones[i]] < groups_count * per_zone;
        if (!f->members[i]) continue;
        on_machine[f->machines[i]]++;
        in_zone[f->zones[i]]++;
        missing--;
    }
    return missing == 0;
}

/* Choose the nodes that will be in groups, and return the number of groups. Spreading each group
 * over zones matters more than using every node. The placement of individual replicas follows the
 * same rule. */
static unsigned members_find(struct group_plan *f)
{
    unsigned per_zone = 1, count = f->usable_count / f->size;
    while (!members_choose(f, 1, per_zone)) {
        CHECK(per_zone < f->size);
        per_zone++;
    }
    if (count > f->spread->parts_count) count = f->spread->parts_count;
    while (!members_choose(f, count, per_zone))
        count--;
    return count;
}

/* ---- assigning members to groups ---- */

static void members_assign(struct group_plan *f, unsigned groups_count)
{
    struct spread_node *nodes = f->spread->nodes;
    uint8_t free_slots[UINT8_MAX + 1] = {0}, groups[NODES_MAX] = {0};
    bool exists[UINT8_MAX + 1] = {false};
    for (unsigned at = 0; at < f->usable_count; at++) {
        unsigned i = f->order[at], old = nodes[i].group;
        if (!f->members[i] || old == 0) continue;
        if (!exists[old] && groups_count > 0) {
            exists[old] = true;
            free_slots[old] = (uint8_t)f->size;
            groups_count--;
        }
        if (free_slots[old] == 0) continue;
        free_slots[old]--;
        groups[i] = (uint8_t)old;
    }
    for (unsigned group = 1; groups_count > 0; group++) {
        if (exists[group]) continue;
        free_slots[group] = (uint8_t)f->size;
        groups_count--;
    }
    for (unsigned at = 0, group = 1; at < f->usable_count; at++) {
        unsigned i = f->order[at];
        if (!f->members[i] || groups[i] != 0) continue;
        while (free_slots[group] == 0)
            group++;
        free_slots[group]--;
        groups[i] = (uint8_t)group;
    }
    for (unsigned i = 0; i < f->spread->nodes_count; i++)
        nodes[i].group = groups[i];
}

/* Return the added cost if node `in` replaces node `out` in its group. */
static int64_t replacement_cost(const struct group_plan *f, unsigned out, unsigned in)
{
    const struct spread_node *nodes = f->spread->nodes;
    int64_t cost = 0;
    for (unsigned k = 0; k < f->spread->nodes_count && nodes[out].group != 0; k++)
        if (k != out && nodes[k].group == nodes[out].group)
            cost += f->costs[in][k] - f->costs[out][k];
    return cost;
}

/* Swap the pair of nodes that lowers the total cost the most. Returns false if no swap lowers
 * it. */
static bool swap_best(struct group_plan *f)
{
    struct spread_node *nodes = f->spread->nodes;
    int64_t best = 0;
    unsigned first = 0, second = 0;
    for (unsigned a = 0; a < f->usable_count; a++)
        for (unsigned b = a + 1; b < f->usable_count; b++) {
            unsigned i = f->order[a], k = f->order[b];
            if (nodes[i].group == nodes[k].group) continue;
            int64_t cost = replacement_cost(f, i, k) + replacement_cost(f, k, i);
            if (cost >= best) continue;
            best = cost;
            first = i;
            second = k;
        }
    uint8_t group = nodes[first].group;
    nodes[first].group = nodes[second].group;
    nodes[second].group = group;
    return best < 0;
}

void node_groups_form(struct spread *spread, const struct placement *from)
{
    struct group_plan *f = mem_zero(sizeof(*f));
    f->spread = spread;
    f->size = spread->replicas_count;
    domains_find(f);
    costs_find(f, from);
    order_find(f, from);
    members_assign(f, members_find(f));
    while (swap_best(f))
        continue; /* Each swap lowers the total cost, so this ends. */
    free(f);
}
