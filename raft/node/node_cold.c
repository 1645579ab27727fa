/* raft/node/node_cold.c -- connects the mover of cold history (raft/cold/mover.h) to its node. */
#include "raft/node/node_impl.h"

static void mover_wants_send(void *arg, uint8_t to, struct slice message)
{
    struct node *node = arg;
    uint64_t id = node->member.links == NULL ? 0 : links_peer_id(node->member.links, to);
    if (id != 0) (void)links_send(node->member.links, id, LINK_MESSAGES, NODE_ITEM_COLD, message);
}

void node_cold_open(struct node *node)
{
    node->member.mover =
        mover_create(&(struct mover_config){.env = node->env,
                                            .diag = node->diag,
                                            .identity = &node->identity,
                                            .is_partner = node->local.is_partner,
                                            .monitor = node->member.monitor,
                                            .disk_scarce = &node->disk.scarce,
                                            .memory_bytes = node->config.memory_bytes,
                                            .send = mover_wants_send,
                                            .arg = node});
    for (unsigned i = 0; i < node->local.parts_count; i++)
        mover_add_part(node->member.mover, node->local.parts[i]);
    if (monitor_has_bucket(node->member.monitor))
        node->member.scrub = cold_scrub_create(node->env, node->member.monitor);
}

void node_cold_tick(struct node *node)
{
    if (node->state >= NODE_LEAVING) {
        monitor_stop(node->member.monitor);
        mover_stop(node->member.mover);
    }
    monitor_tick(node->member.monitor);
    mover_tick(node->member.mover);
    if (node->member.scrub != NULL && node->state == NODE_RUNNING)
        cold_scrub_tick(node->member.scrub, node->member.parts, node->identity.parts_count);
}

struct cold_status node_cold_status(const struct node *node)
{
    if (node->member.mover == NULL) return (struct cold_status){0};
    struct cold_status status = {.health = monitor_health(node->member.monitor)};
    uint64_t now_ms = env_now_ms(node->env), since_ms = now_ms;
    mover_stats(node->member.mover, &status.mover);
    if (status.mover.error != NULL) {
        status.error = status.mover.error;
        since_ms = status.mover.failing_since_ms;
    }
    if (status.health->error[0] != '\0') {
        status.error = status.health->error;
        if (status.health->failing_since_ms < since_ms) since_ms = status.health->failing_since_ms;
    }
    status.failing_ms = now_ms - since_ms;
    return status;
}
