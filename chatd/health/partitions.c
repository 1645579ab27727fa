/* chatd/health/partitions.c -- see partitions.h. */
#include "chatd/health/partitions.h"

#include <stdio.h>

/* A commit that takes longer than this counts as stalled. The limit allows for two slow syncs. */
enum { STALLED_MS = 5000 };

static uint64_t number_of(const json_t *object, const char *key)
{
    return (uint64_t)health_number(object, key);
}

/* Whether the node did not answer, although another node is connected to it. */
static bool is_blocked(const struct health_facts *facts, uint64_t number)
{
    return number <= IDENTITY_NODE_MAX && facts->connected[number] &&
           facts->by_number[number] == NULL;
}

static void add_replica(struct part_view *view, const json_t *part)
{
    uint64_t applied = number_of(part, "applied"), term = number_of(part, "term");
    if (!view->known || applied < view->applied_min) view->applied_min = applied;
    if (applied > view->applied_max) view->applied_max = applied;
    if (number_of(part, "commit") > view->commit) view->commit = number_of(part, "commit");
    view->known = true;
    view->stopped += json_is_string(json_object_get(part, "stopped"));
    if (term < view->term) return;
    if (term > view->term) view->leader = view->followed = 0;
    view->term = term;
    if (view->followed == 0) view->followed = (unsigned)number_of(part, "leader");
    if (health_flag(part, "leads"))
        view->leader = (unsigned)number_of(part, "leader");
    else if (view->leader != 0)
        return;
    view->stalled = number_of(part, "commit_wait_ms") > STALLED_MS;
    view->voters = json_object_get(part, "voters");
}

static const json_t *status_of(const struct health_facts *facts, const json_t *voter)
{
    return facts->by_number[(uint8_t)number_of(voter, "node")];
}

/* Compare the Raft id too, because a replacement node responds before it has its data and becomes a
 * voter. */
static bool voter_is_up(const struct health_facts *facts, const json_t *voter)
{
    return number_of(status_of(facts, voter), "raft_id") == replica_node_id(number_of(voter, "id"));
}

unsigned partitions_count(const struct health_facts *facts)
{
    size_t most = 0;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        size_t count = json_array_size(json_object_get(facts->nodes[i].status, "partitions"));
        if (count > most) most = count;
    }
    return most < PARTITIONS_MAX ? (unsigned)most : PARTITIONS_MAX;
}

struct part_view partitions_view(const struct health_facts *facts, unsigned number)
{
    struct part_view view = {.row = facts->map->placement.parts[number]};
    unsigned blocked = 0;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        const json_t *part = health_partition(&facts->nodes[i], number);
        if (json_is_object(part) &&
            (number >= facts->map->parts_count || health_flag(part, "leads") ||
             replicas_stay(&view.row, (uint8_t)facts->nodes[i].number)))
            add_replica(&view, part);
    }
    view.replicas = (unsigned)json_array_size(view.voters);
    for (size_t k = 0; k < view.replicas; k++) {
        view.up += voter_is_up(facts, json_array_get(view.voters, k));
        blocked += is_blocked(facts, number_of(json_array_get(view.voters, k), "node"));
    }
    bool majority = 2 * (view.up + blocked) > view.replicas;
    if (view.leader == 0 && is_blocked(facts, view.followed)) view.leader = view.followed;
    view.writable = view.leader != 0 && majority && !view.stalled;
    if (view.leader == 0)
        snprintf(view.words, sizeof(view.words), "no leader");
    else if (view.stopped > 0)
        snprintf(view.words, sizeof(view.words), "%u replica%s stopped", view.stopped,
                 view.stopped == 1 ? "" : "s");
    else if (view.up < view.replicas)
        snprintf(view.words, sizeof(view.words), "%u of %u replicas%s", view.up, view.replicas,
                 majority ? "" : ", no majority");
    else if (view.stalled)
        snprintf(view.words, sizeof(view.words), "writes are stalled");
    return view;
}

/* Whether a partition has lost its majority. Use the voters that a replica reports, because the map
 * can include learners. Fall back to the map only if no replica of the partition responds. */
static bool is_lost(const struct health_facts *facts, unsigned number)
{
    const struct replicas *row = &facts->map->placement.parts[number];
    unsigned placed_count = 0;
    bool listed = false;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        const struct health_node *node = &facts->nodes[i];
        const json_t *voters = json_object_get(health_partition(node, number), "voters"), *voter;
        size_t k, up_count = 0;
        json_array_foreach(voters, k, voter)
        {
            up_count += number_of(status_of(facts, voter), "past") != 0 ||
                        voter_is_up(facts, voter) || is_blocked(facts, number_of(voter, "node"));
        }
        if (2 * up_count > json_array_size(voters)) return false;
        listed |= json_array_size(voters) > 0;
        placed_count +=
            replicas_find(row, (uint8_t)node->number) != NULL && health_has_data(node->status);
    }
    return listed || 2 * placed_count <= row->count;
}

bool partitions_were_used(const struct health_facts *facts)
{
    for (unsigned i = 0; i < facts->nodes_count; i++)
        for (size_t k = 0; health_partition(&facts->nodes[i], k) != NULL; k++)
            if (number_of(health_partition(&facts->nodes[i], k), "last") > 1) return true;
    return false;
}

unsigned partitions_lost(const struct health_facts *facts)
{
    unsigned count = 0;
    bool missing = false;
    for (unsigned i = 0; i < facts->nodes_count; i++)
        missing |= !health_has_data(facts->nodes[i].status);
    if (!missing || !partitions_were_used(facts)) return 0;
    for (unsigned i = 0; i < facts->map->parts_count; i++)
        count += is_lost(facts, i);
    return count;
}
