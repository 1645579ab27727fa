/* raft/node/node_fence.c -- stops the nodes of a cluster that a recovery has superseded.
 *
 * 1. An old node connects to a peer's address, and reaches a node of the new cluster.
 * 2. That node finds the old cluster in its map (raft/wire/supersedes.h), and says so in its
 *    refusal.
 * 3. The old node drops its links, records the news in `peers`, and closes its partitions. From
 *    then on it only reports its status, and refuses its own peers with the same news.
 *
 * The old cluster's backup service can bring the same news from the repository (fence_take_notice).
 *
 * A starting node waits LINK_MEET_MS for all its peers, so it normally stops before it votes. The
 * new cluster never connects to the old one: a trial recovery from a copied directory must not stop
 * production. If `peers` cannot be written, the node still stops, and is told again after a
 * restart.
 *
 * Invariant: nothing deletes the data of a superseded node. */
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "raft/node/node_impl.h"
#include "raft/wire/supersedes.h"

uint64_t fence_successor(const struct node *node)
{
    if (node->past.seen == NULL) return 0;
    struct seen_fence fence = seen_fence(node->past.seen);
    return fence.reinstated ? 0 : fence.successor;
}

void node_fence_describe(const struct node *node, char *out, size_t out_bytes)
{
    snprintf(out, out_bytes,
             "has stopped, because its cluster %016" PRIx64 " was superseded by %016" PRIx64
             ": stop logd, move its data directory aside, start logd, and run `parley cluster "
             "replace %u` or `parley cluster add`. That directory may have writes that the new "
             "cluster lacks",
             node->identity.cluster, fence_successor(node), (unsigned)node->identity.node);
}

static void log_stop(const struct node *node)
{
    char text[NODE_FENCE_TEXT_BYTES];
    node_fence_describe(node, text, sizeof(text));
    diag_error(node->diag, "node", "this node %s", text);
}

struct link_successor fence_check_caller(void *arg, const struct link_hello *hello)
{
    struct node *node = arg;
    if (hello->cluster == node->identity.cluster)
        return (struct link_successor){fence_successor(node), .forwarded = true};
    struct supersedes list = supersedes_of(&node->identity);
    if (!supersedes_has(&list, hello->cluster)) return (struct link_successor){0};
    return (struct link_successor){.cluster = node->identity.cluster};
}

void fence_told(void *arg, struct link_successor successor)
{
    struct node *node = arg;
    struct seen_fence known = seen_fence(node->past.seen);
    /* Nodes are reinstated one at a time, so the others still repeat the old news. */
    if (known.reinstated && successor.forwarded && known.successor == successor.cluster) return;
    CHECK(node->past.fence.links == NULL);
    node->past.fence.links = node->member.links;
    node->member.links = NULL;
    links_fence(node->past.fence.links);
    if (node->state < NODE_LEAVING) node_leave(node);
    int err = seen_set_fence(node->past.seen, (struct seen_fence){.successor = successor.cluster});
    if (err != 0) diag_warn(node->diag, "node", "cannot write the `peers` file: %s", err_text(err));
    log_stop(node);
}

static uint64_t cluster_in(const json_t *notice, const char *key)
{
    const char *hex = json_string_value(json_object_get(notice, key));
    return hex != NULL ? strtoull(hex, NULL, 16) : 0;
}

bool fence_take_notice(struct node *node, struct slice text)
{
    json_t *notice = json_loadb(text.data, text.len, 0, NULL);
    uint64_t successor = cluster_in(notice, "by");
    bool applies = node->state == NODE_RUNNING && node->member.links != NULL && successor != 0 &&
                   cluster_in(notice, "superseded") == node->identity.cluster;
    json_decref(notice);
    if (applies) fence_told(node, (struct link_successor){successor, .forwarded = true});
    return applies;
}

int fence_open(struct node *node, char *why, size_t why_bytes)
{
    log_stop(node);
    return member_links_create(node, &node->past.fence.links, why, why_bytes);
}

void fence_view(const struct node *node, struct node_view *out)
{
    out->successor = fence_successor(node);
    if (out->successor != 0) {
        out->past_of = node->identity.cluster;
        out->folder = 0; /* Commands must not take the directory for an empty one. */
    }
}

void fence_tick(struct node *node)
{
    if (node->past.fence.links != NULL && !node->past.fence.closing)
        links_tick(node->past.fence.links);
}

static void links_closed(void *arg)
{
    ((struct node *)arg)->past.fence.links = NULL;
}

bool fence_close(struct node *node)
{
    if (node->past.fence.links == NULL) return true;
    if (!node->past.fence.closing) links_close(node->past.fence.links, links_closed, node);
    node->past.fence.closing = true;
    return false;
}

void fence_abandon(struct node *node)
{
    if (node->past.fence.links != NULL) links_abandon(node->past.fence.links);
}
