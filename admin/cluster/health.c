/* admin/cluster/health.c -- see health.h. */
#include "admin/cluster/health.h"

#include "admin/cluster/advice.h"
#include "admin/cluster/change.h"
#include "chatd/health/conditions.h"

enum {
    /* A commit that takes longer than this counts as stalled. The limit allows for two slow
     * syncs. */
    STALLED_MS = 5000,
    /* A sync that takes longer than this means a hung disk. Syncs of up to 2 s are tolerated. */
    HUNG_US = 3000000,
    /* A sync that takes this long is reported as slow, because one write can wait for six syncs. */
    SLOW_US = 500000,
    CONNECT_MS = 10000, /* Nodes should be connected after this much uptime. */
};

static void part_add(struct part_view *view, const json_t *part)
{
    uint64_t applied = survey_number(part, "applied"), term = survey_number(part, "term");
    if (!view->known || applied < view->applied_min) view->applied_min = applied;
    if (applied > view->applied_max) view->applied_max = applied;
    if (survey_number(part, "commit") > view->commit) view->commit = survey_number(part, "commit");
    view->known = true;
    if (!json_is_null(json_object_get(part, "stopped"))) view->stopped++;
    if (term < view->term) return;
    if (term > view->term) view->leader = view->followed = 0;
    view->term = term;
    if (view->followed == 0) view->followed = (unsigned)survey_number(part, "leader");
    if (json_is_true(json_object_get(part, "leads")))
        view->leader = (unsigned)survey_number(part, "leader");
    else if (view->leader != 0)
        return;
    view->stalled = survey_number(part, "commit_wait_ms") > STALLED_MS;
    view->voters = json_object_get(part, "voters");
}

/* Count the voters that responded. Match them by Raft id rather than by node number, because a
 * replacement node responds before it has its data and becomes a voter. */
static unsigned voters_up(const struct survey *survey, const json_t *voters)
{
    unsigned up = 0;
    size_t k;
    json_t *voter;
    json_array_foreach(voters, k, voter)
    {
        for (unsigned i = 0; i < survey->cli->nodes_count; i++)
            if (survey_number(survey->nodes[i].tree, "raft_id") ==
                replica_node_id(survey_number(voter, "id")))
                up++;
    }
    return up;
}

static bool has_majority(const struct survey *survey, const struct part_view *view)
{
    unsigned count = view->up;
    for (size_t k = 0; k < view->replicas; k++)
        count += survey_blocked(survey, survey_number(json_array_get(view->voters, k), "node"));
    return 2 * count > view->replicas;
}

unsigned health_of_partitions(const struct survey *survey, struct part_view views[PARTITIONS_MAX])
{
    unsigned count = 0;
    memset(views, 0, PARTITIONS_MAX * sizeof(views[0]));
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *parts = json_object_get(survey->nodes[i].tree, "partitions");
        size_t k;
        json_t *part;
        json_array_foreach(parts, k, part)
        {
            uint64_t number = survey_number(part, "part");
            if (number >= PARTITIONS_MAX) continue;
            if (number >= count) count = (unsigned)number + 1;
            if (survey_holds(&survey->nodes[i], number) ||
                json_is_true(json_object_get(part, "leads")))
                part_add(&views[number], part);
        }
    }
    for (unsigned p = 0; p < count; p++) {
        struct part_view *view = &views[p];
        view->row = survey->map.placement.parts[p];
        view->replicas = (unsigned)json_array_size(view->voters);
        view->up = voters_up(survey, view->voters);
        if (view->leader == 0 && survey_blocked(survey, view->followed))
            view->leader = view->followed;
        if (view->leader == 0)
            snprintf(view->words, sizeof(view->words), "no leader");
        else if (view->stopped > 0)
            snprintf(view->words, sizeof(view->words), "%" PRIu64 " replica%s stopped",
                     PLURAL(view->stopped));
        else if (view->up < view->replicas)
            snprintf(view->words, sizeof(view->words), "%u of %u replicas%s", view->up,
                     view->replicas, has_majority(survey, view) ? "" : ", no majority");
        else if (view->stalled)
            snprintf(view->words, sizeof(view->words), "writes are stalled");
    }
    return count;
}

/* Count the nodes that responded as cluster members, excluding drained ones. */
static unsigned members_count(const struct survey *survey)
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += json_object_get(survey->nodes[i].tree, "partitions") != NULL &&
                 !survey_drained(survey, survey_node(survey, i));
    return count;
}

/* The number of polled nodes, excluding drained ones. */
static unsigned needed_count(const struct survey *survey)
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += !survey_drained(survey, survey_node(survey, i));
    return count;
}

/* Whether too many nodes were restored from older copies. Rebuilding them requires a majority of
 * intact replicas in every partition. Returns false if only one node was restored, because the poll
 * may have reached a stray copy instead of the cluster. */
static bool most_are_rolled_back(const struct survey *survey)
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += survey_number(survey->nodes[i].tree, "past") != 0;
    for (unsigned p = 0; p < survey->map.parts_count; p++) {
        unsigned replica_count = 0;
        for (unsigned i = 0; i < survey->cli->nodes_count; i++)
            replica_count += survey_number(survey->nodes[i].tree, "past") != 0 &&
                             survey_holds(&survey->nodes[i], p);
        if (replica_count > 1 && 2 * replica_count >= survey->map.placement.parts[p].count)
            return true;
    }
    return count > 1 && 2 * count > survey->cli->nodes_count;
}

/* Describe a node that did not respond, or that belongs to another cluster. */
static void describe_down_node(const struct said *said, char out[HEALTH_TEXT_BYTES])
{
    unsigned number = survey_node(said->survey, (unsigned)(said - said->survey->nodes));
    if (said->err == ERR_FOREIGN && said->cluster != 0 &&
        said->cluster != said->survey->map.cluster)
        snprintf(out, HEALTH_TEXT_BYTES, "down: it belongs to another cluster, %016llx",
                 (unsigned long long)said->cluster);
    else if (said->err == ERR_FOREIGN)
        snprintf(out, HEALTH_TEXT_BYTES,
                 "down: its data directory belongs to another cluster; start logd with the right "
                 "directory, or with an empty one");
    else if (said->err != 0 && survey_connected(said->survey, number))
        snprintf(out, HEALTH_TEXT_BYTES,
                 "down: %s, but other nodes can reach it. Open its client port in the firewall, "
                 "or, if its address changed, run `parley cluster move`",
                 err_text(said->err));
    else
        snprintf(out, HEALTH_TEXT_BYTES, "down: %s",
                 said->err == 0 ? "invalid response" : err_text(said->err));
}

/* Whether the store of any partition on the node has this flag set. */
static bool any_store(const json_t *tree, const char *flag)
{
    size_t i;
    json_t *part;
    json_array_foreach(json_object_get(tree, "partitions"), i, part)
    {
        if (json_is_true(json_object_get(json_object_get(part, "store"), flag))) return true;
    }
    return false;
}

/* Describe the health condition `id`, which must depend only on this node's status. Returns false
 * if the node does not have the condition. */
static bool describe_condition(const struct said *said, enum condition_id id,
                               char out[HEALTH_TEXT_BYTES])
{
    struct buf text = {0};
    CONDITIONS[id].of_node(NULL, &(struct health_node){.status = said->tree}, &text);
    bool holds = text.len > 0;
    if (holds) snprintf(out, HEALTH_TEXT_BYTES, "%.*s", (int)text.len, (const char *)text.data);
    buf_free(&text);
    return holds;
}

/* Whether the node is a member and has been up long enough to connect to the others. */
static bool is_past_startup(const json_t *tree)
{
    return json_object_get(tree, "partitions") != NULL &&
           survey_number(tree, "uptime_ms") > CONNECT_MS;
}

/* Find a peer that responded to the poll but is not connected to the node `said`. Returns the
 * peer's node number, or 0 if there is none. */
static uint64_t unconnected_peer(const struct said *said)
{
    size_t k;
    const json_t *node;
    json_array_foreach(json_object_get(said->tree, "nodes"), k, node)
    {
        if (!json_is_false(json_object_get(node, "connected")) || !is_past_startup(said->tree))
            continue;
        for (unsigned i = 0; i < said->survey->cli->nodes_count; i++) {
            const json_t *other = said->survey->nodes[i].tree;
            if (is_past_startup(other) &&
                survey_number(other, "node") == survey_number(node, "node"))
                return survey_number(node, "node");
        }
    }
    return 0;
}

/* Whether several nodes fail to connect to this node and none succeeds. */
static bool is_unreachable(const struct said *said)
{
    uint64_t number = survey_number(said->tree, "node");
    unsigned count = 0;
    for (unsigned i = 0; i < said->survey->cli->nodes_count; i++)
        count += unconnected_peer(&said->survey->nodes[i]) == number;
    return count > 1 && !survey_connected(said->survey, number);
}

/* Whether another node has a newer cluster map than this node. */
static bool has_stale_map(const struct said *said)
{
    const json_t *own = json_object_get(said->tree, "map");
    for (unsigned i = 0; i < said->survey->cli->nodes_count; i++) {
        const json_t *map = json_object_get(said->survey->nodes[i].tree, "map");
        if (own != NULL && map != NULL && survey_version(map) > survey_version(own)) return true;
    }
    return false;
}

bool health_needs_move(const struct said *said)
{
    return survey_place(said) == PLACE_MOVED ||
           (unconnected_peer(said) != 0 && has_stale_map(said));
}

const char *health_of_node(const struct said *said, char out[HEALTH_TEXT_BYTES])
{
    unsigned members = members_count(said->survey);
    uint64_t stall_us = survey_number(json_object_get(said->tree, "wal"), "stall_us");
    uint64_t sync_us = survey_number(json_object_get(said->tree, "wal"), "sync_us_last");
    const json_t *clients = json_object_get(said->tree, "clients");
    const char *relayed_from = json_string_value(json_object_get(clients, "relayed_from"));
    const json_t *fence = json_object_get(said->tree, "superseded");
    if (fence == NULL) fence = json_object_get(said->tree, "superseded_running");
    const char *fence_text = json_string_value(json_object_get(fence, "text"));
    if (said->tree == NULL)
        describe_down_node(said, out);
    else if (fence_text != NULL)
        snprintf(out, HEALTH_TEXT_BYTES, "%s", fence_text);
    else if (survey_number(said->tree, "past") != 0 && most_are_rolled_back(said->survey))
        snprintf(
            out, HEALTH_TEXT_BYTES,
            "was restored from an older copy, as were most replicas of a partition: stop all "
            "nodes, delete `peers` in each data directory, and start them in the order given in "
            "admin/docs/troubleshooting.md (in /usr/share/doc/parley)");
    else if (survey_number(said->tree, "past") != 0)
        snprintf(out, HEALTH_TEXT_BYTES,
                 "was restored from an older copy: run `parley cluster replace %llu`",
                 (unsigned long long)survey_number(said->tree, "node"));
    else if (json_object_get(said->tree, "partitions") == NULL &&
             (change_of(said).kind != CHANGE_NONE || said->survey->restoring ||
              advice_majority_lost(said->survey)))
        snprintf(out, HEALTH_TEXT_BYTES, "has no data");
    else if (json_object_get(said->tree, "partitions") == NULL && members == 0)
        snprintf(out, HEALTH_TEXT_BYTES,
                 "has no data: run `parley cluster init` for a new cluster, or `parley cluster "
                 "replace %llu` if it lost its disk",
                 (unsigned long long)survey_number(said->tree, "node"));
    else if (json_object_get(said->tree, "partitions") == NULL &&
             2 * members > needed_count(said->survey))
        snprintf(out, HEALTH_TEXT_BYTES, "has no data: run `parley cluster replace %llu`",
                 (unsigned long long)survey_number(said->tree, "node"));
    else if (json_object_get(said->tree, "partitions") == NULL)
        snprintf(
            out, HEALTH_TEXT_BYTES, "has no data: if `parley %s` was interrupted, run it again",
            said->survey->map.parts_count > 0 && identity_is_restored(said->survey->map.cluster)
                ? "restore"
                : "cluster init");
    else if (survey_place(said) == PLACE_TWICE)
        snprintf(out, HEALTH_TEXT_BYTES, "is also running at %s: stop the one that is a copy",
                 json_string_value(json_object_get(said->mapped, "client")));
    else if (describe_condition(said, CONDITION_POSSIBLE_LOSS, out))
        return out;
    /* Check for a full disk before a hung disk, because a full disk also stalls the WAL. */
    else if (json_is_true(json_object_get(said->tree, "disk_low")))
        snprintf(out, HEALTH_TEXT_BYTES, "disk full");
    else if (stall_us > HUNG_US)
        snprintf(out, HEALTH_TEXT_BYTES, "its disk has not responded for %llu s",
                 (unsigned long long)stall_us / 1000000);
    else if (describe_condition(said, CONDITION_DAMAGE, out))
        return out;
    /* Report a slow disk only while it is busy, because an idle disk's last sync may be long
     * past. */
    else if (stall_us > 0 && sync_us >= SLOW_US)
        snprintf(out, HEALTH_TEXT_BYTES, "its disk takes %.1f s per write", (double)sync_us / 1e6);
    else if (json_is_true(json_object_get(said->tree, "disk_tight")))
        snprintf(out, HEALTH_TEXT_BYTES, "disk nearly full");
    else if (survey_place(said) == PLACE_MOVED)
        snprintf(out, HEALTH_TEXT_BYTES,
                 "its address differs from the cluster map: run `parley cluster move`");
    else if (survey_number(said->tree, "copy_awaits") != 0)
        snprintf(
            out, HEALTH_TEXT_BYTES,
            "its data directory is a copy, so it is waiting for node %llu: start that node. Or, if "
            "the copy is up to date, stop logd, delete `peers` in the copy and start logd again",
            (unsigned long long)survey_number(said->tree, "copy_awaits"));
    else if (unconnected_peer(said) != 0 && has_stale_map(said))
        snprintf(out, HEALTH_TEXT_BYTES,
                 "has outdated addresses for other nodes: run `parley cluster move`");
    else if (is_unreachable(said))
        snprintf(out, HEALTH_TEXT_BYTES,
                 "other nodes cannot connect to %s: open that port in the firewall",
                 json_string_value(json_object_get(said->tree, "peer")));
    else if (unconnected_peer(said) != 0)
        snprintf(out, HEALTH_TEXT_BYTES, "has no connection to node %llu",
                 (unsigned long long)unconnected_peer(said));
    /* Report clients that reach this node only through another node. That is normal for a while
     * after the node restarts. */
    else if (relayed_from != NULL && is_past_startup(said->tree))
        snprintf(out, HEALTH_TEXT_BYTES,
                 "%s can reach it only through another node: open its client port in the firewall",
                 relayed_from);
    else if (json_is_true(json_object_get(clients, "full")))
        snprintf(out, HEALTH_TEXT_BYTES,
                 "is rejecting subscriptions or presence updates (limit: %llu subscriptions), so "
                 "logins fail: raise `memory`, or add nodes",
                 (unsigned long long)survey_number(clients, "tails_limit"));
    else if (describe_condition(said, CONDITION_KEY_REJECTED, out))
        return out;
    else if (any_store(said->tree, "no_room"))
        snprintf(out, HEALTH_TEXT_BYTES,
                 "not enough disk space for compaction, so erased messages may remain on disk");
    else if (any_store(said->tree, "slowed"))
        snprintf(out, HEALTH_TEXT_BYTES, "compaction is falling behind, so writes are throttled");
    else
        out[0] = '\0';
    return out;
}

bool status_is_unhealthy(const struct survey *survey, char why[STATUS_WHY_BYTES])
{
    char words[HEALTH_TEXT_BYTES];
    struct part_view views[PARTITIONS_MAX];
    snprintf(why, STATUS_WHY_BYTES, "a restore is unfinished");
    if (survey->restoring) return true;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        if (survey->nodes[i].tree == NULL && survey_drained(survey, survey_node(survey, i)))
            continue;
        if (health_of_node(&survey->nodes[i], words)[0] == '\0') continue;
        snprintf(why, STATUS_WHY_BYTES, "node %u: %s", survey_node(survey, i), words);
        return true;
    }
    unsigned count = health_of_partitions(survey, views);
    for (unsigned p = 0; p < count; p++) {
        if (views[p].words[0] == '\0') continue;
        snprintf(why, STATUS_WHY_BYTES, "partition %u: %.63s", p, views[p].words);
        return true;
    }
    snprintf(why, STATUS_WHY_BYTES, "no node is serving any partition");
    return count == 0;
}

static json_t *row_json(const struct replicas *row)
{
    json_t *nodes = json_array();
    for (unsigned i = 0; i < row->count; i++)
        if (!row->at[i].leaving) json_array_append_new(nodes, json_integer(row->at[i].node));
    return nodes;
}

json_t *health_json(const struct part_view *views, unsigned count)
{
    json_t *array = json_array();
    for (unsigned p = 0; p < count; p++) {
        const struct part_view *v = &views[p];
        json_array_append_new(
            array,
            json_pack("{s:i, s:i, s:I, s:i, s:i, s:I, s:I, s:I, s:s, s:o}", "part", (int)p,
                      "leader", (int)v->leader, "term", (json_int_t)v->term, "replicas",
                      (int)v->replicas, "up", (int)v->up, "commit", (json_int_t)v->commit,
                      "applied_min", (json_int_t)v->applied_min, "applied_max",
                      (json_int_t)v->applied_max, "problem", v->words, "nodes", row_json(&v->row)));
    }
    return array;
}
