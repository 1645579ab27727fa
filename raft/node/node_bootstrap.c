/* raft/node/node_bootstrap.c -- joins a new cluster, or replaces a lost node.
 *
 * 1. A client sends the cluster map, and the node saves its identity with formed = false.
 * 2. The next tick opens the WAL and the partitions, and writes each partition's first record.
 * 3. Once those records are durable, the node saves its identity with formed = true.
 * 4. The node connects to its peers and starts serving clients.
 *
 * Failures are retried after NODE_FORM_AGAIN_MS. After a crash, the next start resumes the
 * process. */
#include <stdio.h>

#include "raft/node/node_impl.h"

/* Check that this node matches its entry in the map. */
static int validate_map(const struct node *node, struct identity *map, char *why, size_t why_bytes)
{
    const struct identity_node *self = identity_find(map, node->config.node);
    const struct identity *past = past_is(node) ? &node->identity : NULL;
    if (self == NULL) {
        snprintf(why, why_bytes, "this node (%u) is not in the cluster map",
                 (unsigned)node->config.node);
        return ERR_INVAL;
    }
    /* Check that the map was made for this data directory. An incarnation is tied to one directory,
     * and ours may have been wiped again since the map was made. */
    if ((self->incarnation > 1 || self->folder != 0) && self->folder != node->map.folder) {
        snprintf(why, why_bytes, "the cluster map expects a different data directory on this node");
        return ERR_INVAL;
    }
    if (past != NULL && past->cluster != map->cluster) { /* Never delete another cluster's files. */
        snprintf(why, why_bytes,
                 "%s: belongs to another cluster, %016llx: if you do not need its data, stop logd, "
                 "empty the directory and start it again",
                 node->dir, (unsigned long long)past->cluster);
        return ERR_EXISTS;
    }
    if (past != NULL && past->incarnation >= self->incarnation) {
        past_say(node, why, why_bytes);
        return ERR_EXISTS;
    }
    map->node = node->config.node;
    map->incarnation = self->incarnation;
    return 0;
}

/* Handle a request from `parley cluster` to bootstrap or replace this node. Fails if the node has
 * data. */
int form_asked(void *arg, struct slice map, struct buf *text)
{
    struct node *node = arg;
    char why[512];
    struct identity identity;
    if (fence_take_notice(node, map)) return 0;
    if (node->state == NODE_RUNNING && map_redirect(node, map)) return 0;
    int err = node->state == NODE_ALONE && fence_successor(node) == 0 ? 0 : ERR_EXISTS;
    snprintf(why, sizeof(why), "this node already belongs to cluster %016llx",
             (unsigned long long)node->identity.cluster);
    if (err == 0) err = identity_parse_map(map, &identity, why, sizeof(why));
    if (err == 0 && identity.formed) {
        err = ERR_NOT_FORMED;
        snprintf(why, sizeof(why), "%s", err_text(err));
    }
    if (err == 0) err = validate_map(node, &identity, why, sizeof(why));
    if (err == 0) {
        err = seed_clear(node, identity.cluster);
        snprintf(why, sizeof(why), "%s: %s", node->dir,
                 err == ERR_LOCKED ? "another restore has replaced this one, so let that one finish"
                                   : err_text(err));
    }
    if (err == 0) {
        err = identity_save(node->env, node->dir, &identity);
        snprintf(why, sizeof(why), "%s: %s", node->dir, err_text(err));
    }
    if (err != 0) {
        buf_put(text, why, strlen(why));
        return err;
    }
    /* The next tick opens the WAL and the partitions. */
    node_identify(node, &identity);
    node_move(node, NODE_CHOSEN);
    return 0;
}

/* Log the failure and schedule a retry, since the cause may be transient or fixed by an
 * operator. */
static void bootstrap_retry(struct node *node, const char *why)
{
    form_after(node, NODE_FORM_AGAIN_MS);
    diag_error(node->diag, "node", "cannot join the cluster yet, retrying: %s", why);
}

/* Finish joining, now that the first records are durable. The peer links must not open earlier,
 * because a crash could then undo a promise made to a peer. */
static void bootstrap_finish(struct node *node)
{
    char why[512];
    struct identity formed = node->identity;
    CHECK(!formed.formed);
    formed.formed = true;
    int err = identity_save(node->env, node->dir, &formed);
    snprintf(why, sizeof(why), "%s: %s", node->dir, err_text(err));
    if (err == 0) err = member_connect(node, why, sizeof(why));
    if (err != 0) {
        bootstrap_retry(node, why);
        return;
    }
    node_identify(node, &formed);
    node_move(node, NODE_RUNNING);
    node_clients_join(node);
    diag_info(node->diag, "node", "joined the cluster");
}

void form_after(struct node *node, uint32_t ms)
{
    node->forming.again_ms = env_now_ms(node->env) + ms;
}

void form_tick(struct node *node)
{
    char why[1024];
    if (env_now_ms(node->env) < node->forming.again_ms) return;
    if (node->state == NODE_FORMING && wal_durable(node->member.wal) >= node->member.formed_with)
        bootstrap_finish(node);
    if (node->state != NODE_CHOSEN || !past_clear(node)) return;
    if (member_open(node, why, sizeof(why)) == 0) return;
    member_shut(node);
    bootstrap_retry(node, why);
}
