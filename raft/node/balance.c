/* raft/node/balance.c -- see balance.h. */
#include "raft/node/balance.h"

#include "raft/node/node_impl.h"

/* Where partition p belongs: a raft id; 0 when that is here, or while that node is not heard, its
 * disk is full, stalled or slow, or it has yet to apply its log. */
static uint64_t home_of(const struct node *node, unsigned p)
{
    uint8_t number = identity_home(&node->identity, p);
    uint64_t id = links_peer_id(node->member.links, number);
    int64_t wall_ms;
    uint8_t flags = 0;
    bool heard = id != 0 && links_heard(node->member.links, id, &wall_ms, &flags);
    return heard && flags == 0 ? identity_replica_id(&node->identity, p, number) : 0;
}

void balance_tick(struct node *node)
{
    struct balance *balance = &node->balance;
    uint64_t now_ms = env_now_ms(node->env);
    if (node->state != NODE_RUNNING || now_ms < balance->next_ms) return;
    balance->next_ms = now_ms + BALANCE_EVERY_MS;
    for (unsigned i = 0; i < node->identity.parts_count; i++) {
        unsigned p = balance->cursor++ % node->identity.parts_count;
        uint64_t home = home_of(node, p);
        if (home == 0 || now_ms < balance->again_ms[p]) continue;
        if (!part_hand_to(node->member.parts[p], home, BALANCE_CALM_MS, BALANCE_LAG_MAX)) continue;
        balance->again_ms[p] = now_ms + BALANCE_AGAIN_MS;
        return;
    }
}
