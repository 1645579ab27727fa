/* raft/node/node_map.c -- the cluster map as this node has it, and what follows from it.
 *
 * The map is in partition 0 (raft/wire/map_txn.h); before its first change it is that of forming.
 *
 * Happy path: partition 0 went on -> look for the attribute -> a worker writes a newer map to disk
 * -> links and clients go by it, and the other nodes are told. Failure modes: it cannot be written
 * (tried again, we go by the old one until then); partition 0 is not here or not up to date, or
 * cannot be reached by the addresses that we know: then a peer tells.
 *
 * Only partners (node_local.c) are sent the whole map. A distant node is sent its version, and
 * requests the map if it is behind. A new version is announced to the nodes 1, 2, 4, ... positions
 * further on in the map, so it reaches all in a few steps. Each node also announces its version to
 * one distant node after the other, which makes up for lost announcements and tests idle links. */
#include <stdio.h>

#include "log/base/level.h"
#include "log/base/mutant.h"
#include "raft/node/node_impl.h"
#include "raft/wire/map_txn.h"

enum {
    ANNOUNCE_MS = 500,   /* Between two routine announcements. */
    REQUEST_MS = 1000,   /* Until the same version is requested again. */
    LOOK_MS = 250,       /* Between two looks, while partition 0 goes on. */
    AGAIN_MS = 1000,     /* After the map could not be written. */
    TOLD_MS = 20 * 1000, /* For so long links go where an operator said: leaders are found within
                            seconds, and the map says it then. */
    ROWS_BYTES_MAX = IDENTITY_MAP_BYTES_MAX + 1024,
};

/* ---- the map in other forms ---- */

struct wire_map map_for_clients(const struct identity *map)
{
    struct wire_map out = {.cluster = map->cluster,
                           .version = map->version,
                           .parts_count = map->parts_count,
                           .nodes_count = map->nodes_count,
                           .level = map->level};
    for (unsigned i = 0; i < map->nodes_count; i++)
        out.nodes[i] = (struct wire_node){map->nodes[i].number, map->nodes[i].client};
    return out;
}

unsigned map_peers(const struct node *node, const struct identity *map,
                   struct links_peer out[NODES_MAX])
{
    unsigned count = 0;
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (map->nodes[i].number != map->node)
            out[count++] = (struct links_peer){.id = identity_id_of(&map->nodes[i]),
                                               .address = map->nodes[i].peer,
                                               !node->local.is_partner[map->nodes[i].number]};
    return count;
}

/* ---- revoked certificates ---- */

/* A revocation applies before its map is saved, because the disk may be full. */
static const struct identity *newest_map(const struct node *node)
{
    return node->map.heard.version > node->identity.version ? &node->map.heard : &node->identity;
}

bool map_refuses_peer(void *node, const X509 *x509)
{
    return denylist_covers(&newest_map(node)->revoked, denylist_entry_of(x509));
}

bool map_refuses_client(void *node, const X509 *x509)
{
    const struct identity *map = newest_map(node);
    unsigned number;
    bool removed = cert_role(x509, &number) == CERT_NODE && map->nodes_count > 0 &&
                   identity_find(map, (uint8_t)number) == NULL;
    return removed || map_refuses_peer(node, x509);
}

/* ---- a newer map ---- */

bool map_is_past(const struct node *node, char *why, size_t why_bytes)
{
    const struct identity *map = &node->identity;
    const struct identity_node *self = identity_find(map, map->node);
    if (self != NULL && self->incarnation <= map->incarnation) return false;
    if (self == NULL)
        snprintf(why, why_bytes,
                 "%s: node %u was removed from the cluster, so this directory can no longer be "
                 "used. Its data and this machine's keys stay until you delete them: do that once "
                 "the cluster is healthy and backed up. The machine can be added again with an "
                 "empty directory and a new certificate",
                 node->dir, (unsigned)map->node);
    else
        snprintf(
            why, why_bytes,
            "%s: node %u was replaced by incarnation %u, so this directory (incarnation %u) can no "
            "longer be used. Keep it if a recovery from it is unfinished or used --salvage. "
            "Otherwise, empty it, restart logd, then run `parley cluster replace %u`",
            node->dir, (unsigned)map->node, (unsigned)self->incarnation, (unsigned)map->incarnation,
            (unsigned)map->node);
    return true;
}

static void end_when_past(struct node *node)
{
    char why[1024];
    if (node->map.replaced || !map_is_past(node, why, sizeof(why))) return;
    node->map.replaced = true;
    diag_error(node->diag, "node", "%s", why);
    if (node->config.replaced != NULL) node->config.replaced(node->config.arg, why);
}

void map_send(struct node *node, uint64_t to)
{
    struct buf text = {0};
    identity_put_map(&node->identity, &text);
    /* A lost one is said again when the link is up again. */
    (void)links_send(node->member.links, to, LINK_MESSAGES, NODE_ITEM_MAP, buf_bytes(&text));
    buf_free(&text);
}

void map_say(struct node *node, uint64_t to)
{
    uint8_t version[8];
    if (to == 0 || node->member.links == NULL) return;
    if (node->local.is_partner[identity_node_of(to)]) {
        if (node->identity.version > 1) map_send(node, to); /* Every node has version 1. */
        return;
    }
    put_u64(version, node->identity.version);
    (void)links_send(node->member.links, to, LINK_MESSAGES, NODE_ITEM_MAP_VERSION,
                     (struct slice){version, sizeof(version)});
}

int map_version_received(struct node *node, uint64_t from, struct slice bytes)
{
    struct node_map *map = &node->map;
    struct reader r = reader_of(bytes);
    uint64_t version = read_u64(&r), now_ms = env_now_ms(node->env);
    if (r.failed) return ERR_CORRUPT;
    if (version <= node->identity.version || version <= map->heard.version) return 0;
    if (version <= map->requested && now_ms - map->requested_ms < REQUEST_MS) return 0;
    if (!links_send(node->member.links, from, LINK_MESSAGES, NODE_ITEM_MAP_REQUEST,
                    (struct slice){NULL, 0}))
        return 0;
    map->requested = version;
    map->requested_ms = now_ms;
    return 0;
}

static void map_spread(struct node *node)
{
    const struct identity *map = &node->identity;
    const struct identity_node *self = identity_find(map, map->node);
    unsigned count = map->nodes_count, own = self == NULL ? 0 : (unsigned)(self - map->nodes);
    for (unsigned i = 0; i < count; i++) {
        uint8_t number = map->nodes[i].number;
        unsigned distance = (i + count - own) % count;
        if (node->local.is_partner[number] || (distance & (distance - 1)) == 0)
            map_say(node, links_peer_id(node->member.links, number));
    }
}

/* Nodes start at their own positions, so that they do not all announce to the same one. */
static void announce_tick(struct node *node)
{
    const struct identity *map = &node->identity;
    uint64_t now_ms = env_now_ms(node->env);
    if (now_ms < node->map.announce_ms) return;
    node->map.announce_ms = now_ms + ANNOUNCE_MS;
    for (unsigned i = 0; i < map->nodes_count; i++) {
        uint8_t number =
            map->nodes[(map->node + node->map.announce_at++) % map->nodes_count].number;
        uint64_t id =
            node->local.is_partner[number] ? 0 : links_peer_id(node->member.links, number);
        if (id == 0) continue;
        map_say(node, id);
        return;
    }
}

/* Go by a newer map, which is on disk. */
static void map_adopt(struct node *node, const struct identity *next)
{
    node_identify(node, next);
    diag_info(node->diag, "node", "cluster map version=%llu level=%u",
              (unsigned long long)next->version, next->level);
    struct links_peer peers[NODES_MAX];
    unsigned count = map_peers(node, next, peers);
    links_set_peers(node->member.links, peers, count);
    node->map.told_ms = node->map.again_ms = 0;
    struct wire_map map = map_for_clients(next);
    serve_map_changed(node->serve, &map);
    map_spread(node);
}

/* Record in map that a later incarnation took our place. False: none did, or map knows it. */
static bool replacement_note(const struct node *node, struct identity *map)
{
    struct identity_node *self = identity_find(map, map->node);
    if (self == NULL || self->incarnation >= node->map.replaced_by) return false;
    self->incarnation = node->map.replaced_by;
    return true;
}

struct map_save {
    struct job job;
    struct node *node; /* The worker reads only its env and dir, which never change. */
    struct identity map;
    int err;
};

static void save_run(struct job *job) /* On a worker. */
{
    struct map_save *save = CONTAINER_OF(job, struct map_save, job);
    save->err = identity_save(save->node->env, save->node->dir, &save->map);
}

static void save_done(struct job *job)
{
    struct map_save *save = CONTAINER_OF(job, struct map_save, job);
    struct node *node = save->node;
    if (node->state != NODE_RUNNING) return;
    if (save->err == 0 && save->map.version > node->identity.version) map_adopt(node, &save->map);
    if (save->err != 0) {
        node->map.again_ms = env_now_ms(node->env) + AGAIN_MS;
        diag_error(node->diag, "node", "cannot save the cluster map, retrying: %s",
                   err_text(save->err));
    }
    /* If the file does not record the replacement, the next start is told again. */
    save->map = node->identity;
    if (replacement_note(node, &save->map)) node_identify(node, &save->map);
    end_when_past(node);
}

static void save_release(struct job *job)
{
    (void)job;
}

/* Write the newest map that was heard of, unless one is being written. */
static void map_keep(struct node *node)
{
    static const struct job_kind kind = {save_run, save_done, save_release, ENV_CLASS_LONG};
    bool newer = node->map.heard.version > node->identity.version;
    if (node->state != NODE_RUNNING || node->map.saving.first != NULL || node->map.replaced) return;
    if ((!newer && node->map.replaced_by == 0) || env_now_ms(node->env) < node->map.again_ms)
        return;
    struct map_save *save = mem_zero(sizeof(*save));
    save->node = node;
    save->map = newer ? node->map.heard : node->identity;
    save->map.node = node->identity.node;
    save->map.incarnation = node->identity.incarnation;
    save->map.formed = node->identity.formed;
    (void)replacement_note(node, &save->map);
    if (MUTANT(map_saved_on_loop)) save_run(&save->job);
    job_start(node->env, &node->map.saving, &kind, &save->job);
}

void map_replaced(struct node *node, uint64_t by)
{
    node->map.replaced_by = (uint32_t)(by >> 8);
    map_keep(node);
}

/* After a failed write, entries are taken anyway: the disk may be full, and a majority may need it.
 */
bool map_awaits_level(const struct node *node)
{
    return node->map.heard.level > node->identity.level && node->map.again_ms == 0;
}

bool map_is_level_raise(void *arg, struct slice txn)
{
    const struct node *node = arg;
    struct identity next = node->identity;
    if (node->state != NODE_RUNNING || next.level >= LEVEL_MAX || level_is_unfinished(next.level))
        return false;
    for (unsigned i = 0; i < next.nodes_count; i++) {
        struct link_alive peer;
        if (links_said(node->member.links, next.nodes[i].number, &peer) && peer.level < LEVEL_MAX)
            return false;
    }
    struct buf raise = {0};
    next.level = LEVEL_MAX;
    next.version++;
    bool same = map_txn_encode(&next, &raise) == 0 && slice_equal(buf_bytes(&raise), txn);
    buf_free(&raise);
    return same;
}

void map_close(struct node *node)
{
    jobs_close(node->env, &node->map.saving);
    node->map.replaced_by = 0;
}

void map_abandon(struct node *node)
{
    jobs_abandon(&node->map.saving);
}

/* Take note of a newer map, and close the connections that it refuses. Checking them all is slow,
 * so skip that for the frequent maps that only move replicas. */
static void map_note(struct node *node, const struct identity *map)
{
    const struct identity *old = newest_map(node);
    bool revokes = false;
    for (unsigned i = 0; i < map->revoked.count; i++)
        revokes |= !denylist_covers(&old->revoked, map->revoked.entries[i]);
    for (unsigned i = 0; i < old->nodes_count; i++)
        revokes |= identity_find(map, old->nodes[i].number) == NULL;
    node->map.heard = *map;
    if (revokes && node->serve != NULL) serve_drop_revoked(node->serve);
    if (revokes && node->member.links != NULL) links_drop_revoked(node->member.links);
}

static void map_hear(struct node *node, const struct identity *map)
{
    if (map->version <= node->identity.version || map->version <= node->map.heard.version) return;
    if (identity_follows(map, &node->identity))
        map_note(node, map);
    else
        diag_error(
            node->diag, "node",
            "rejected a cluster map that is not a valid successor of the current one version=%llu",
            (unsigned long long)map->version);
    if (map_awaits_level(node)) map_keep(node); /* Other maps can wait for the tick. */
}

int map_receive(struct node *node, struct slice bytes)
{
    char why[256];
    struct identity map;
    int err = identity_parse_map(bytes, &map, why, sizeof(why));
    if (err == 0)
        map_hear(node, &map);
    else
        diag_error(node->diag, "node", "invalid cluster map: %s", why);
    return err;
}

/* Whether any node has another peer address there. */
static bool map_moves(const struct identity *map, const struct identity *old)
{
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (map->nodes[i].peer.port != old->nodes[i].peer.port ||
            strcmp(map->nodes[i].peer.host, old->nodes[i].peer.host) != 0)
            return true;
    return false;
}

bool map_redirect(struct node *node, struct slice bytes)
{
    char why[256];
    struct identity map;
    if (identity_parse_map(bytes, &map, why, sizeof(why)) != 0) return false;
    if (map.version != node->identity.version || !identity_follows(&map, &node->identity) ||
        !identity_follows(&node->identity, &map))
        return false;
    /* Without `formed` it may be a cluster that is made once more. With it links may go elsewhere
     * than our map says, and be told to go back there. */
    if (!map.formed && !map_moves(&map, &node->identity)) return false;
    map.node = node->identity.node;
    struct links_peer peers[NODES_MAX];
    unsigned count = map_peers(node, &map, peers);
    links_set_peers(node->member.links, peers, count);
    node->map.told_ms = env_now_ms(node->env);
    diag_info(node->diag, "node", "received new addresses for the other nodes");
    return true;
}

/* The move may have been taken back, and nobody tells us then. */
static void redirect_end(struct node *node)
{
    struct links_peer peers[NODES_MAX];
    if (node->map.told_ms == 0 || env_now_ms(node->env) - node->map.told_ms < TOLD_MS) return;
    node->map.told_ms = 0;
    links_set_peers(node->member.links, peers, map_peers(node, &node->identity, peers));
}

/* The others look for us where the map says. */
static void map_compare(struct node *node)
{
    const struct node_config *config = &node->config;
    char client[IDENTITY_ADDRESS_BYTES], peer[IDENTITY_ADDRESS_BYTES];
    if (node->map.compared == node->identity.version || node->map.replaced) return;
    node->map.compared = node->identity.version;
    if (identity_is_at(&node->identity, &config->client, &config->peer)) return;
    identity_address_text(&config->client, client);
    identity_address_text(&config->peer, peer);
    diag_warn(node->diag, "node",
              "this node's addresses differ from the cluster map client=%s peer=%s: run `parley "
              "cluster move` to update the map",
              client, peer);
}

/* ---- partition 0 ---- */

static void look_done(struct store_query *query, int err)
{
    struct node *node = CONTAINER_OF(query, struct node, map.query);
    node->map.querying = false;
    struct reader r = reader_of(buf_bytes(&query->rows));
    for (uint32_t i = 0; err == 0 && i < query->rows_count; i++) {
        struct item_view item = {0};
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, slice_str("backup")) && item.value.len == sizeof(uint64_t))
            node->map.backup_ms = get_u64(item.value.data);
    }
    struct buf map = {0};
    uint64_t version =
        err == 0 ? map_pieces_join(buf_bytes(&query->rows), query->rows_count, &map) : 0;
    if (version > node->map.seen) {
        node->map.seen = version;
        (void)!map_receive(node, buf_bytes(&map)); /* It logs any error. */
    }
    buf_free(&map);
    buf_free(&query->rows);
}

static void map_look(struct node *node)
{
    if (local_part(node, 0) == NULL) return;
    struct store *store = part_store(node->member.parts[0]);
    index_t index = store_facts(store)->index;
    uint64_t now_ms = env_now_ms(node->env);
    if (node->map.querying || index == node->map.looked_index) return;
    if (now_ms - node->map.looked_ms < LOOK_MS) return;
    node->map.looked_index = index;
    node->map.looked_ms = now_ms;
    node->map.querying = true;
    node->map.query = (struct store_query){.kind = STORE_ATTRIBUTES,
                                           .stream = slice_str("sys/cluster"),
                                           .limit_count = 1 + MAP_PIECES_MAX, /* With "backup". */
                                           .limit_bytes = ROWS_BYTES_MAX,
                                           .done = look_done};
    store_query(store, &node->map.query);
}

bool map_is_newest(const struct node *node)
{
    return node->map.heard.version <= node->identity.version && !node->map.replaced &&
           node->map.replaced_by == 0;
}

void map_tick(struct node *node)
{
    if (node->state != NODE_RUNNING) return;
    map_look(node);
    map_keep(node);
    announce_tick(node);
    map_compare(node);
    redirect_end(node);
}
