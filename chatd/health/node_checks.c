/* chatd/health/node_checks.c -- the checks of nodes and partitions; see checks.h. */
#include "chatd/health/checks.h"
#include "chatd/health/partitions.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"

enum {
    /* A sync that takes longer than this means a hung disk. Syncs of up to 2 s are tolerated. */
    HUNG_US = 3000000,
    /* A sync that takes this long is reported as slow, because one write can wait for six syncs. */
    SLOW_US = 500000,
    CONNECT_MS = 10000, /* Nodes should be connected after this much uptime. */
};

#define JOIN_ADVICE "`parley-server join --replace %u`"
#define FOREIGN_ADVICE "Check `dir` in its logd.ini, and see `journalctl -u logd` on its machine"

/* ---- nodes that do not serve ---- */

static bool is_member(const struct health_node *node)
{
    return section(node, "partitions") != NULL;
}

/* Whether too many nodes were restored from older copies. Rebuilding them requires a majority of
 * intact replicas in every partition. Returns false if only one node was restored, because the poll
 * may have reached a stray copy instead of the cluster. */
static bool most_are_rolled_back(const struct health_facts *facts)
{
    unsigned count = 0;
    for (unsigned i = 0; i < facts->nodes_count; i++)
        count += health_number(facts->nodes[i].status, "past") != 0;
    for (unsigned p = 0; p < facts->map->parts_count; p++) {
        const struct replicas *row = &facts->map->placement.parts[p];
        unsigned replica_count = 0;
        for (unsigned i = 0; i < facts->nodes_count; i++)
            replica_count += replicas_stay(row, (uint8_t)facts->nodes[i].number) &&
                             health_number(facts->nodes[i].status, "past") != 0;
        if (replica_count > 1 && 2 * replica_count >= row->count) return true;
    }
    return count > 1 && 2 * count > facts->nodes_count;
}

/* Whether the node is being added or removed. */
static bool is_changing(const struct health_facts *facts, unsigned number)
{
    const struct identity_node *node = identity_find(facts->map, (uint8_t)number);
    for (unsigned p = 0; p < facts->map->parts_count; p++) {
        if (!replicas_stay(&facts->map->placement.parts[p], (uint8_t)number)) continue;
        struct part_view view = partitions_view(facts, p);
        bool votes = false;
        for (size_t k = 0; k < view.replicas; k++)
            votes |= health_number(json_array_get(view.voters, k), "node") == number;
        if (view.leader != 0 && !votes) return true;
    }
    return node != NULL && node->leaving;
}

static void describe_empty(const struct health_facts *facts, unsigned number, struct buf *text)
{
    unsigned members = 0, needed = 0;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        if (health_drained(facts->map, facts->nodes[i].number)) continue;
        members += is_member(&facts->nodes[i]);
        needed++;
    }
    buf_str(text, "has no data");
    if (facts->restoring || facts->lost_count > 0 || is_changing(facts, number)) return;
    if (members == 0)
        buf_printf(text,
                   ": run `parley cluster init` for a new cluster, or `parley cluster replace %u` "
                   "if it lost its disk",
                   number);
    else if (2 * members > needed)
        buf_printf(text,
                   ": run `parley cluster replace %u`" ADVICE "With parley-server, run " JOIN_ADVICE
                   " on its machine instead",
                   number, number);
    else
        buf_printf(text, ": if `parley %s` was interrupted, run it again",
                   facts->map->parts_count > 0 && identity_is_restored(facts->map->cluster)
                       ? "restore"
                       : "cluster init");
}

static void describe_silent(const struct health_facts *facts, const struct health_node *node,
                            struct buf *text)
{
    if (node->err == ERR_FOREIGN && node->cluster != 0 && node->cluster != facts->map->cluster) {
        buf_printf(text, "down: it belongs to another cluster, %016" PRIx64 ADVICE FOREIGN_ADVICE,
                   node->cluster);
    } else if (node->err == ERR_FOREIGN) {
        buf_str(text,
                "down: its data directory belongs to another cluster; start logd with the "
                "right directory, or with an empty one" ADVICE FOREIGN_ADVICE);
    } else if (node->err != 0 && facts->connected[(uint8_t)node->number]) {
        buf_printf(text,
                   "down: %s, but other nodes can reach it. Open its client port in the firewall, "
                   "or, if its address changed, run `parley cluster move`. If it has only just "
                   "failed, check again in a minute",
                   err_text(node->err));
    } else {
        buf_printf(text, "down: %s" ADVICE "Run `systemctl start logd` on its machine",
                   node->err == 0 ? "invalid response" : err_text(node->err));
        if (facts->lost_count == 0 && !facts->restoring && partitions_were_used(facts))
            buf_printf(text,
                       ". If the machine is lost, get a token from `parley-server token` and "
                       "run " JOIN_ADVICE
                       " on a new one, or without parley-server, `parley cluster replace %u`",
                       node->number, node->number);
    }
}

static bool is_missing(const struct health_facts *facts, const struct health_node *node)
{
    return node->status == NULL ? !health_drained(facts->map, node->number)
                                : !is_member(node) || health_number(node->status, "past") != 0;
}

void check_node_down(const struct health_facts *facts, const struct health_node *node,
                     struct buf *text)
{
    if (!is_missing(facts, node)) return;
    if (node->status == NULL)
        describe_silent(facts, node, text);
    else if (section(node, "superseded") != NULL)
        buf_str(text, json_member_text(section(node, "superseded"), "text"));
    else if (health_number(node->status, "past") == 0)
        describe_empty(facts, node->number, text);
    else if (most_are_rolled_back(facts))
        buf_str(
            text,
            "was restored from an older copy, as were most replicas of a partition: stop all "
            "nodes, delete `peers` in each data directory, and start them in the order given in "
            "admin/docs/troubleshooting.md (in /usr/share/doc/parley)");
    else
        buf_printf(text, "was restored from an older copy: run `parley cluster replace %u`",
                   node->number);
}

void check_node_duplicate(const struct health_facts *facts, const struct health_node *node,
                          struct buf *text)
{
    (void)facts;
    if (node->twin != NULL)
        buf_printf(text, "is also running at %s: stop the one that is a copy", node->twin);
}

/* ---- disks ---- */

void check_replica_stopped(const struct health_facts *facts, const struct health_node *node,
                           struct buf *text)
{
    (void)facts;
    for (size_t i = 0; health_partition(node, i) != NULL && text->len == 0; i++)
        if (json_is_string(json_object_get(health_partition(node, i), "stopped")))
            buf_printf(text, "has stopped its replica of partition %" PRId64,
                       health_number(health_partition(node, i), "part"));
}

void check_possible_loss(const struct health_facts *facts, const struct health_node *node,
                         struct buf *text)
{
    int64_t count = health_number(node->status, "overwritten");
    (void)facts;
    if (health_flag(node->status, "possible_loss"))
        buf_printf(text,
                   "reports a possible loss of acknowledged writes: inspect the file `overwritten` "
                   "in its data directory (%" PRId64
                   " %s) with `parley log dump`, then delete the file",
                   count, count == 1 ? "entry" : "entries");
}

void check_data_leftover(const struct health_facts *facts, const struct health_node *node,
                         struct buf *text)
{
    const json_t *paths = json_object_get(node->status, "set_aside");
    (void)facts;
    for (size_t i = 0; i < json_array_size(paths); i++) {
        buf_str(text, i == 0 ? "has old data that deletions do not reach, in " : ", ");
        buf_append(text, json_slice(json_array_get(paths, i)));
    }
}

void check_disk_low(const struct health_facts *facts, const struct health_node *node,
                    struct buf *text)
{
    (void)facts;
    if (health_flag(node->status, "disk_scarce") && !health_flag(node->status, "disk_tight"))
        buf_str(text,
                "is low on disk space, so it rejects uploads and stream appends: free up space");
}

void check_damage(const struct health_facts *facts, const struct health_node *node,
                  struct buf *text)
{
    (void)facts;
    for (size_t i = 0; health_partition(node, i) != NULL && text->len == 0; i++) {
        const json_t *part = health_partition(node, i);
        if (health_number(json_object_get(part, "store"), "damaged_runs") == 0) continue;
        buf_printf(text, "has a damaged file in part-%03" PRId64 ", ", health_number(part, "part"));
        if (json_array_size(json_object_get(part, "voters")) > 1)
            buf_str(text, "which it repairs from another node: check its disk");
        else
            buf_printf(text,
                       "and no other copy: stop logd, move its directory aside, start it, then run "
                       "`parley cluster recover OLD-FOLDER --salvage --backup FOLDER --nodes %s`",
                       json_member_text(node->status, "client"));
    }
}

void check_node_key(const struct health_facts *facts, const struct health_node *node,
                    struct buf *text)
{
    (void)facts;
    if (json_object_get(section(node, "data_keys"), "reload_error") != NULL)
        buf_str(text,
                "rejected its data-key file, so it cannot restart: fix the file, and reload logd");
}

void check_disk_full(const struct health_facts *facts, const struct health_node *node,
                     struct buf *text)
{
    (void)facts;
    if (health_flag(node->status, "disk_low"))
        buf_str(text, "disk full");
    else if (health_flag(node->status, "disk_tight"))
        buf_str(text, "disk nearly full");
}

void check_disk_slow(const struct health_facts *facts, const struct health_node *node,
                     struct buf *text)
{
    int64_t stall_us = health_number(section(node, "wal"), "stall_us");
    int64_t sync_us = health_number(section(node, "wal"), "sync_us_last");
    (void)facts;
    /* A full disk also stalls the WAL, and an idle disk's last sync may be long past. */
    if (health_flag(node->status, "disk_low") || stall_us == 0) return;
    if (stall_us > HUNG_US)
        buf_printf(text, "its disk has not responded for %" PRId64 " s", stall_us / 1000000);
    else if (sync_us >= SLOW_US)
        buf_printf(text, "its disk takes %.1f s per write", (double)sync_us / 1e6);
}

/* Whether the store of any partition on the node has this flag set. */
static bool any_store(const struct health_node *node, const char *flag)
{
    for (size_t i = 0; health_partition(node, i) != NULL; i++)
        if (health_flag(json_object_get(health_partition(node, i), "store"), flag)) return true;
    return false;
}

void check_compaction(const struct health_facts *facts, const struct health_node *node,
                      struct buf *text)
{
    (void)facts;
    if (any_store(node, "no_room"))
        buf_str(text,
                "not enough disk space for compaction, so erased messages may remain on disk");
    else if (any_store(node, "slowed"))
        buf_str(text, "compaction is falling behind, so writes are throttled" ADVICE
                      "Find the bottleneck with `parley top`");
}

/* ---- connections ---- */

/* Whether the node is a member and has been up long enough to connect to the others. */
static bool is_past_startup(const json_t *status)
{
    return json_object_get(status, "partitions") != NULL &&
           health_number(status, "uptime_ms") > CONNECT_MS;
}

/* Return a peer that responded to the poll but is not connected to this node, or 0. */
static unsigned unconnected_peer(const struct health_facts *facts, const struct health_node *node)
{
    const json_t *peers = is_past_startup(node->status) ? section(node, "nodes") : NULL, *peer;
    size_t k;
    json_array_foreach(peers, k, peer)
    {
        uint8_t number = (uint8_t)health_number(peer, "node");
        if (json_is_false(json_object_get(peer, "connected")) &&
            is_past_startup(facts->by_number[number]))
            return number;
    }
    return 0;
}

/* Whether several nodes fail to connect to this node and none succeeds. */
static bool is_unreachable(const struct health_facts *facts, const struct health_node *node)
{
    unsigned count = 0;
    if (facts->connected[(uint8_t)node->number]) return false;
    for (unsigned i = 0; i < facts->nodes_count; i++)
        count += unconnected_peer(facts, &facts->nodes[i]) == node->number;
    return count > 1;
}

bool conditions_need_move(const struct health_facts *facts, const struct health_node *node)
{
    if (node->moved) return true;
    if (section(node, "map") == NULL || unconnected_peer(facts, node) == 0) return false;
    for (unsigned i = 0; i < facts->nodes_count; i++)
        if (health_map_version(section(&facts->nodes[i], "map")) >
            health_map_version(section(node, "map")))
            return true;
    return false;
}

void check_node_connection(const struct health_facts *facts, const struct health_node *node,
                           struct buf *text)
{
    const char *relayed_from = json_member_text(section(node, "clients"), "relayed_from");
    if (!is_member(node) || node->twin != NULL) return;
    if (node->moved)
        buf_str(text, "its address differs from the cluster map: run `parley cluster move`");
    else if (health_number(node->status, "copy_awaits") != 0)
        buf_printf(text,
                   "its data directory is a copy, so it is waiting for node %" PRId64
                   ": start that node. Or, if the copy is up to date, stop logd, delete `peers` in "
                   "the copy and start logd again",
                   health_number(node->status, "copy_awaits"));
    else if (conditions_need_move(facts, node))
        buf_str(text, "has outdated addresses for other nodes: run `parley cluster move`");
    else if (is_unreachable(facts, node))
        buf_printf(text, "other nodes cannot connect to %s: open that port in the firewall",
                   json_member_text(node->status, "peer"));
    else if (unconnected_peer(facts, node) != 0)
        buf_printf(text, "has no connection to node %u", unconnected_peer(facts, node));
    /* Relayed clients are normal for a while after the node restarts. */
    else if (relayed_from[0] != '\0' && is_past_startup(node->status))
        buf_printf(
            text, "%s can reach it only through another node: open its client port in the firewall",
            relayed_from);
}

void check_subscriptions(const struct health_facts *facts, const struct health_node *node,
                         struct buf *text)
{
    (void)facts;
    if (health_flag(section(node, "clients"), "full"))
        buf_printf(text,
                   "is rejecting subscriptions or presence updates (limit: %" PRId64
                   " subscriptions), so logins fail: raise `memory`, or add nodes",
                   health_number(section(node, "clients"), "tails_limit"));
}

/* ---- partitions ---- */

void check_restore(const struct health_facts *facts, struct buf *lines)
{
    if (facts->restoring) buf_str(lines, "a restore is unfinished");
}

/* Describe the troubled partitions that are writable, or those that are not. */
static void describe_partitions(const struct health_facts *facts, bool writable, struct buf *lines)
{
    unsigned count = partitions_count(facts), found = 0;
    for (unsigned p = 0; p < count; p++) {
        struct part_view view = partitions_view(facts, p);
        if (view.words[0] != '\0' && view.writable == writable && found++ == 0)
            buf_printf(lines, "partition %u: %s", p, view.words);
    }
    if (found > 1) buf_printf(lines, " (%u of %u partitions are affected)", found, count);
}

void check_partitions(const struct health_facts *facts, struct buf *lines)
{
    if (facts->restoring) return;
    if (partitions_count(facts) == 0) buf_str(lines, "no node is serving any partition");
    describe_partitions(facts, false, lines);
    if (lines->len > 0 && facts->lost_count > 0)
        buf_str(lines, ADVICE
                "Start the missing nodes. If they are lost, run `parley-server setup "
                "--recover`, or without parley-server, follow `parley status`");
}

void check_replication(const struct health_facts *facts, struct buf *lines)
{
    for (unsigned i = 0; i < facts->nodes_count; i++)
        if (is_missing(facts, &facts->nodes[i])) return; /* That is reported already. */
    describe_partitions(facts, true, lines);
}
