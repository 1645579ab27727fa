/* raft/node/node_member.c -- opens and closes a cluster member's state: the write-ahead log, the
 * partitions, their supporting modules, and the links to peers.
 *
 * The stores open first. Then the WAL is replayed into the partitions, the partitions start, and
 * the links open. During bootstrap, the links open later (node_bootstrap.c). On failure, `why` gets
 * a one-line message, and the caller closes whatever was opened. */
#include <stdio.h>
#include <stdlib.h>

#include "raft/node/node_impl.h"

enum { PATH_BYTES = 4096 };

void member_replayed(void *arg, const struct wal_record *record, batch_t batch)
{
    struct node *node = arg;
    if (node->member.replay_err != 0) return;
    CHECK(record->part < node->identity.parts_count);
    struct part *part = node->member.parts[record->part];
    if (part != NULL)
        node->member.replay_err = part_replayed(part, record, batch);
    else if (record->kind == WAL_ENTRY) /* The partition's directory is missing. */
        node->member.replay_err = ERR_CORRUPT;
    node->member.replay_part = record->part;
}

static int log_open(struct node *node, char *why, size_t why_bytes)
{
    char dir[PATH_BYTES];
    snprintf(dir, sizeof(dir), "%s/wal", node->dir);
    struct wal_config config = {.dir = dir,
                                .owner = node->identity.cluster ^ node->member.raft_id,
                                .parts_count = node->identity.parts_count,
                                .keys = &node->keys,
                                .file_bytes = node->config.wal_file_bytes};
    struct wal_handlers handlers = node_wal_handlers(node);
    int err = wal_open(node->env, &config, &handlers, &node->member.wal, why, why_bytes);
    if (err == 0) node->member.boot = wal_next(node->member.wal);
    if (err != 0 || node->member.replay_err == 0) return err;
    snprintf(why, why_bytes,
             "%s: partition %u: the log does not continue from where the manifest ends", dir,
             (unsigned)node->member.replay_part);
    return ERR_CORRUPT;
}

/* List the initial members of a new Raft group, in the same order on every node. There are none if
 * this node joins an existing cluster or group, or has no replica of the partition. */
static size_t first_members(const struct node *node, unsigned part,
                            struct gate_member out[GATE_MEMBERS_MAX])
{
    const struct identity *map = &node->identity;
    const struct replicas *row = &map->placement.parts[part];
    size_t count = 0;
    const struct placed *own = replicas_find(row, map->node);
    if (map->incarnation > 1 || own == NULL || own->generation > 0) return 0;
    for (unsigned i = 0; i < map->nodes_count; i++) {
        const struct placed *replica = replicas_find(row, map->nodes[i].number);
        if (replica == NULL) continue;
        uint64_t id = replica_id(identity_raft_id(1, replica->node), replica->generation);
        out[count++] = (struct gate_member){id, GATE_VOTER};
    }
    return count;
}

static int part_begin(struct node *node, unsigned number, bool blank)
{
    struct gate_member members[GATE_MEMBERS_MAX];
    struct part *part = node->member.parts[number];
    struct wal *wal = node->member.wal;
    if (part == NULL) {
        /* This node has no replica of the partition, but a new WAL still needs a vote record for
         * it. Otherwise a replica that is created later would appear to have lost its log. */
        struct wal_record vote = {.kind = WAL_VOTE, .part = (part_t)number, .term = 1};
        if (blank) node->member.formed_with = wal_append(wal, &vote);
        return 0;
    }
    /* Only an empty partition needs initial members. One that was restored from a backup already
     * has its configuration. */
    bool fresh = blank && store_manifest(part_store(part))->index == 0;
    int err = part_start(part, wal, members, fresh ? first_members(node, number, members) : 0);
    /* The new records become durable with the current WAL batch. */
    if (blank) node->member.formed_with = wal_next(wal);
    return err;
}

static int parts_start(struct node *node, char *why, size_t why_bytes)
{
    for (unsigned i = 0; i < node->identity.parts_count; i++) {
        const struct part *part = node->member.parts[i];
        bool blank =
            part != NULL ? part_blank(part) : wal_last_vote(node->member.wal, (part_t)i).term == 0;
        if (blank && node->identity.formed) {
            snprintf(why, why_bytes, "%s: partition %u has lost its log", node->dir, i);
            return ERR_CORRUPT;
        }
        int err = part_begin(node, i, blank);
        if (err == 0) continue;
        snprintf(why, why_bytes, "%s: partition %u: %s", node->dir, i, err_text(err));
        return err;
    }
    local_close_dormant(node);
    return 0;
}

static bool client_relayed(void *arg, struct env_conn *conn, const struct link_relay *relay)
{
    struct node *node = arg;
    return node->serve != NULL && serve_adopt(node->serve, conn, relay);
}

int member_links_create(struct node *node, struct links **out, char *why, size_t why_bytes)
{
    struct links_peer peers[NODES_MAX];
    unsigned count = map_peers(node, &node->identity, peers);
    node->map.level_needed = identity_level_needed(&node->identity);
    struct links_config config = {
        .cluster = node->identity.cluster,
        .self = identity_raft_id(node->identity.incarnation, node->identity.node),
        .boot = node->member.boot,
        .level = &node->map.level_needed,
        .listen = node->config.listen_peer,
        .peers = peers,
        .peers_count = count,
        .diag = node->diag,
        .seen = node->past.seen,
        .fenced = fence_successor(node) != 0,
        .handlers = node_links_handlers(node)};
    config.handlers.relayed = client_relayed;
    int err = links_create(node->env, &config, out);
    if (err == 0) return 0;
    char text[IDENTITY_ADDRESS_BYTES];
    identity_address_text(&node->config.listen_peer, text);
    snprintf(why, why_bytes, "peer address %s: %s", text, err_text(err));
    return err;
}

int member_connect(struct node *node, char *why, size_t why_bytes)
{
    int err = member_links_create(node, &node->member.links, why, why_bytes);
    if (err != 0) return err;
    links_set_durable(node->member.links, wal_durable(node->member.wal));
    timing_tick(node);
    return 0;
}

int member_open(struct node *node, char *why, size_t why_bytes)
{
    CHECK(node->member.parts == NULL);
    CHECK(node->member.wal == NULL);
    node->member.raft_id = identity_raft_id(node->identity.incarnation, node->identity.node);
    node->timing = (struct timing){0};
    part_scheduler_init(&node->member.scheduler, node->env);
    local_follow_map(node);
    node->election_log = (struct election_log){.env = node->env, .diag = node->diag};
    struct confirm_host confirm_host = node_confirm_host(node);
    struct install_host install_host = node_install_host(node);
    node->member.confirm = confirm_create(node->env, node->identity.parts_count, &confirm_host);
    node->member.install =
        install_create(node->env, node->identity.parts_count, node->diag, &install_host);
    node->member.monitor = monitor_create(node->env, node->diag, node->config.cold_bucket);
    int err = 0;
    if (node->past.seen == NULL) err = past_load(node, why, why_bytes);
    if (err == 0) err = local_open_parts(node, why, why_bytes);
    if (err == 0) node_clock_open(node); /* It needs the partitions' newest timestamp. */
    if (err == 0) err = log_open(node, why, why_bytes);
    if (err == 0) err = parts_start(node, why, why_bytes);
    if (err == 0) node_cold_open(node);
    if (err == 0 && node->identity.formed) err = member_connect(node, why, why_bytes);
    if (err != 0) return err;
    node_move(node, node->identity.formed ? NODE_RUNNING : NODE_FORMING);
    diag_info(node->diag, "node", "started node=%u cluster=%016llx partitions=%u",
              (unsigned)node->identity.node, (unsigned long long)node->identity.cluster,
              node->identity.parts_count);
    return 0;
}

void member_shut(struct node *node)
{
    struct member *member = &node->member;
    struct mover *mover = member->mover;
    /* Clear the pointer first: the simulator calls node_view whenever a step below blocks. */
    member->mover = NULL;
    map_close(node);
    local_close(node);
    if (member->links != NULL) links_abandon(member->links);
    for (unsigned i = 0; member->parts != NULL && i < node->identity.parts_count; i++)
        if (member->parts[i] != NULL) part_close(member->parts[i]);
    part_scheduler_close(&member->scheduler);
    if (mover != NULL) mover_destroy(mover);
    cold_scrub_destroy(member->scrub);
    if (member->monitor != NULL) monitor_destroy(member->monitor);
    if (member->wal != NULL) wal_close(member->wal);
    if (member->confirm != NULL) confirm_destroy(member->confirm);
    if (member->install != NULL) install_abandon(member->install);
    free(member->parts);
    *member = (struct member){0};
}

void member_abandon(struct node *node)
{
    struct member *member = &node->member;
    map_abandon(node);
    local_abandon(node);
    if (member->links != NULL) links_abandon(member->links);
    if (member->install != NULL) install_abandon(member->install);
    if (member->mover != NULL) mover_abandon(member->mover);
    if (member->monitor != NULL) monitor_abandon(member->monitor);
    member->links = NULL;
    member->install = NULL;
    for (unsigned i = 0; member->parts != NULL && i < node->identity.parts_count; i++) {
        if (member->parts[i] != NULL) part_abandon(member->parts[i]);
        member->parts[i] = NULL;
    }
}

static void links_gone(void *arg)
{
    struct node *node = arg;
    node->member.links = NULL;
    CHECK(node->member.closing_count > 0);
    node->member.closing_count--;
}

static void install_gone(void *arg)
{
    struct node *node = arg;
    node->member.install = NULL;
    CHECK(node->member.closing_count > 0);
    node->member.closing_count--;
}

void member_close(struct node *node)
{
    struct member *member = &node->member;
    member->closing_count = (member->links != NULL ? 1u : 0u) + (member->install != NULL ? 1u : 0u);
    if (member->links != NULL) links_close(member->links, links_gone, node);
    if (member->install != NULL) install_close(member->install, install_gone, node);
}

bool member_closed(const struct node *node)
{
    return node->member.closing_count == 0;
}
