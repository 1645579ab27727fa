/* raft/node/balance.c -- see balance.h. */
#include "raft/node/balance.h"

#include "raft/node/node_impl.h"

/* A node is not healthy while its disk is full, stalled or slow, or it has yet to apply its log. */
static bool is_healthy(const struct node *node, uint8_t number)
{
    uint64_t id = links_peer_id(node->member.links, number);
    int64_t wall_ms;
    uint8_t flags = 0;
    return id != 0 && links_heard(node->member.links, id, &wall_ms, &flags) &&
           (flags & ~LINK_STATES_BUDGET) == 0;
}

/* Without preferred zones only the first replica counts: the second would get all partitions of a
 * node that is down. A replica that is still catching up is passed over. */
static bool hand_over(struct node *node, unsigned p)
{
    const struct identity *map = &node->identity;
    const struct replicas *row = &map->placement.parts[p];
    unsigned count = map->lead_zones_count > 0 ? row->count : 1;
    for (unsigned i = 0; i < count && row->at[i].node != map->node; i++) {
        if (row->at[i].leaving || !is_healthy(node, row->at[i].node)) continue;
        uint64_t id = identity_replica_id(map, p, row->at[i].node);
        if (part_hand_to(node->member.parts[p], id, BALANCE_CALM_MS, BALANCE_LAG_MAX)) return true;
    }
    return false;
}

void balance_tick(struct node *node)
{
    struct balance *balance = &node->balance;
    uint64_t now_ms = env_now_ms(node->env);
    if (node->state != NODE_RUNNING || now_ms < balance->next_ms) return;
    balance->next_ms = now_ms + BALANCE_EVERY_MS;
    unsigned left_count = 1;
    if (node->identity.lead_zones_count > 0)
        left_count = (node->local.parts_count + BALANCE_STEPS - 1) / BALANCE_STEPS;
    for (unsigned i = 0; i < node->local.parts_count && left_count > 0; i++) {
        unsigned p = part_number(node->local.parts[balance->cursor++ % node->local.parts_count]);
        if (now_ms < balance->again_ms[p] || !hand_over(node, p)) continue;
        balance->again_ms[p] = now_ms + BALANCE_AGAIN_MS;
        left_count--;
    }
}

/* The first replica campaigns last, because it is usually the leader that failed. */
unsigned balance_turn(const struct identity *map, unsigned part)
{
    const struct replicas *row = &map->placement.parts[part];
    unsigned place = 0, count = 0;
    if (map->lead_zones_count == 0) return 0;
    for (unsigned i = 0; i < row->count; i++) {
        if (row->at[i].node == map->node) place = count;
        count += !row->at[i].leaving;
    }
    return place == 0 ? count : place;
}
