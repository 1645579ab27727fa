/* raft/node/node_stop.c -- graceful shutdown, driven by the node's tick.
 *
 * The node hands over its leaderships (LEAVING), ends pending requests (ENDING), closes links and
 * snapshot transfers (CLOSING), and then calls node_closed. It stops even if no other node takes
 * over within NODE_HAND_OVER_MS. */
#include "raft/node/node_impl.h"

void node_stop(struct node *node, void (*stopped)(void *arg), void *arg)
{
    CHECK(node->ending.stopped == NULL);
    node->ending.stopped = stopped;
    node->ending.stopped_arg = arg;
    diag_info(node->diag, "node", "stopping");
    if (node->state < NODE_LEAVING) node_leave(node);
}

void node_leave(struct node *node)
{
    node->ending.since_ms = env_now_ms(node->env);
    node_move(node, NODE_LEAVING);
}

static bool peers_connected(const struct node *node)
{
    for (unsigned i = 0; node->member.links != NULL && i < node->local.partners_count; i++)
        if (links_peer_id(node->member.links, node->local.partners[i]) != 0) return true;
    return false;
}

/* Start handing over the partitions that this node leads. Returns true while shutdown should keep
 * waiting for the handovers. */
static bool hand_over_leaderships(struct node *node)
{
    bool leads = false;
    if (!peers_connected(node) || env_now_ms(node->env) - node->ending.since_ms > NODE_HAND_OVER_MS)
        return false;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        leads |= part_awaits_successor(node->local.parts[i]);
        if (part_role(node->local.parts[i]) != PART_LEADER) continue;
        leads = true;
        /* If the handover cannot start, the next tick retries. */
        (void)part_hand_over_planned(node->local.parts[i]);
    }
    return leads;
}

static bool parts_idle(const struct node *node)
{
    for (unsigned i = 0; i < node->local.parts_count; i++)
        if (!part_idle(node->local.parts[i])) return false;
    return true;
}

static void node_end(struct node *node)
{
    node_move(node, NODE_ENDING);
    if (node->serve != NULL) serve_close(node->serve);
    for (unsigned i = 0; i < node->local.parts_count; i++)
        part_end(node->local.parts[i]);
}

void node_stop_tick(struct node *node)
{
    switch (node->state) {
        case NODE_LEAVING:
            if (node->member.parts == NULL || past_is(node) || !hand_over_leaderships(node))
                node_end(node);
            return;
        case NODE_ENDING:
            if (!parts_idle(node)) return;
            node_move(node, NODE_CLOSING);
            member_close(node);
            return;
        case NODE_CLOSING:
            if (node->ending.stopped != NULL && !fence_close(node)) return;
            if (member_closed(node)) node_closed(node);
            return;
        default:
            return;
    }
}
