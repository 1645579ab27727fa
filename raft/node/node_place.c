/* raft/node/node_place.c -- applies the cluster map's replica placement (raft/wire/placement.h) to
 * this node's replicas, and to the Raft groups that this node leads.
 *
 * When the map marks a replica as leaving:
 * 1. The partition's leader removes the replica from the Raft group.
 * 2. The leader reports to the nodes of partition 0 that the group matches that map version.
 * 3. The leader of partition 0 writes a map without the replica.
 * 4. The replica's node deletes the data.
 *
 * These steps run automatically, because a replica left outside its group would miss erasures and
 * pin the WAL. The partition's leader repeats step 2, in case the report was lost or the map's
 * version has changed. */
#include "raft/node/node_impl.h"
#include "raft/wire/map_txn.h"

/* How often finished moves are reported and written to the cluster map. They are batched because
 * each new map costs a disk write on every node. */
enum { REPORT_MS = 250 };

static struct part_members members_of(const struct identity *map, unsigned part)
{
    const struct replicas *row = &map->placement.parts[part];
    struct part_members members = {.version = map->version};
    for (unsigned i = 0; i < row->count; i++)
        if (!row->at[i].leaving)
            members.staying[members.staying_count++] =
                identity_replica_id(map, part, row->at[i].node);
    return members;
}

uint64_t place_self(const struct node *node, unsigned part)
{
    const struct identity *map = &node->identity;
    const struct placed *replica = replicas_find(&map->placement.parts[part], map->node);
    return replica_id(node->member.raft_id, replica != NULL ? replica->generation : REPLICA_VACANT);
}

/* ---- groups that have removed their leaving replicas ---- */

static void removal_record(struct node *node, uint64_t version, part_t part)
{
    struct node_place *place = &node->place;
    if (version != node->identity.version) return;
    if (place->version != version) memset(place->left, 0, sizeof(place->left));
    place->version = version;
    place->left[part] = true;
}

int place_receive(struct node *node, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    part_t part = read_u16(&r);
    uint64_t version = read_u64(&r);
    if (!reader_done(&r) || part >= node->identity.parts_count) return ERR_CORRUPT;
    removal_record(node, version, part);
    return 0;
}

/* Report that the leaving replicas have left this partition's group. The report goes to every
 * replica of partition 0, since this node may not know the leader. */
static void removal_report(struct node *node, part_t part)
{
    const struct identity *map = &node->identity;
    struct buf item = {0};
    buf_u16(&item, part);
    buf_u64(&item, map->version);
    const struct replicas *row = &map->placement.parts[0];
    for (unsigned i = 0; i < row->count; i++)
        (void)links_send(node->member.links, identity_id_of(identity_find(map, row->at[i].node)),
                         LINK_MESSAGES, NODE_ITEM_LEFT, buf_bytes(&item));
    buf_free(&item);
    removal_record(node, map->version, part);
}

static void put_done(struct part_txn *req, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)err; /* On failure, the leaders repeat their reports, which causes a retry. */
    (void)outcome;
    (void)after_ms;
    CONTAINER_OF(req, struct node, place.txn)->place.putting = false;
}

static void removals_commit(struct node *node)
{
    struct node_place *place = &node->place;
    if (place->version != node->identity.version || place->putting) return;
    if (local_part(node, 0) == NULL || !part_leads(node->member.parts[0])) return;
    struct identity next = node->identity;
    struct buf encoded = {0};
    for (unsigned p = 0; p < next.parts_count; p++)
        if (place->left[p]) replicas_drop_leaving(&next.placement.parts[p]);
    next.placement.listed = true;
    next.version++;
    CHECK(map_txn_encode(&next, &encoded) == 0); /* The map did not grow, so it fits. */
    place->version = 0;
    place->putting = true;
    place->txn = (struct part_txn){.txn = buf_bytes(&encoded), .done = put_done};
    part_txn(node->member.parts[0], &place->txn);
    buf_free(&encoded);
}

/* ---- periodic work ---- */

/* Rotate the WAL once the node is drained. A drained node writes nothing more and may be stopped
 * soon, so its current WAL file would retain data that users erase later. */
static void rotate_drained_wal(struct node *node)
{
    bool empty = true;
    for (unsigned p = 0; p < node->local.parts_count && empty; p++)
        empty = part_vacant(node->local.parts[p]);
    node->place.turned = empty && (node->place.turned || wal_turn(node->member.wal));
}

void place_tick(struct node *node)
{
    const struct identity *map = &node->identity;
    uint64_t now_ms = env_now_ms(node->env);
    /* Wait for the newest map. With a stale map, a leader could re-add a leaving replica. */
    if (node->state != NODE_RUNNING || !map_is_newest(node)) return;
    bool report_due = now_ms >= node->place.tell_ms;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct part *part = node->local.parts[i];
        part_t p = part_number(part);
        part_become(part, place_self(node, p));
        if (!part_leads(part)) continue;
        struct part_members members = members_of(map, p);
        part_set_members(part, &members);
        if (report_due && replicas_any_leaving(&map->placement.parts[p]) &&
            part_has_members(part, &members))
            removal_report(node, p);
    }
    rotate_drained_wal(node);
    if (!report_due) return;
    node->place.tell_ms = now_ms + REPORT_MS;
    removals_commit(node);
}
