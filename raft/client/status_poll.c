/* raft/client/status_poll.c -- see status_poll.h. */
#include "raft/client/status_poll.h"

#include <stdio.h>
#include <stdlib.h>

uint64_t roll_number(const json_t *said, const char *key)
{
    json_int_t value = json_integer_value(json_object_get(said, key));
    return value < 0 ? 0 : (uint64_t)value;
}

uint64_t roll_hex(const json_t *said, const char *key)
{
    const char *text = json_string_value(json_object_get(said, key));
    return text == NULL ? 0 : strtoull(text, NULL, 16);
}

/* ---- the cluster map ---- */

/* Return the version of the map in a node's status. It is a JSON number at cluster level 1, and a
 * string at higher levels. */
static uint64_t map_version(const json_t *said)
{
    const json_t *map = json_object_get(said, "map");
    const char *text = json_string_value(json_object_get(map, "version"));
    return text != NULL ? strtoull(text, NULL, 10) : roll_number(map, "version");
}

/* Find the first response from the cluster member with this Raft id. */
static const json_t *member_find(const struct roll *roll, uint64_t raft_id)
{
    for (unsigned i = 0; i < roll->count; i++) {
        const json_t *said = roll->said[i];
        if (roll_number(said, "raft_id") == raft_id &&
            roll_hex(said, "cluster") == roll->map.cluster && roll_number(said, "past") == 0)
            return said;
    }
    return NULL;
}

/* Record the partitions that this node reports leading. An isolated node may not know yet that it
 * was replaced, so the report with the highest term wins. */
static void leaders_note(struct roll *roll, const json_t *said)
{
    for (unsigned p = 0; p < roll->map.parts_count; p++) {
        const json_t *replica = roll_replica(said, p);
        if (json_is_true(json_object_get(replica, "leads")) &&
            roll_number(replica, "term") > roll_number(roll->leaders[p], "term"))
            roll->leaders[p] = replica;
    }
}

static void answers_index(struct roll *roll)
{
    memset(roll->members, 0, sizeof(roll->members));
    memset(roll->leaders, 0, sizeof(roll->leaders));
    for (unsigned i = 0; i < roll->map.nodes_count; i++) {
        struct roll_member *member = &roll->members[roll->map.nodes[i].number];
        member->raft_id = identity_id_of(&roll->map.nodes[i]);
        member->said = member_find(roll, member->raft_id);
        leaders_note(roll, member->said);
    }
}

int roll_read_map(struct roll *roll, uint64_t cluster, char why[ROLL_WHY_BYTES])
{
    const json_t *newest = NULL;
    for (unsigned i = 0; i < roll->count; i++) {
        const json_t *said = roll->said[i];
        if (roll_hex(said, "cluster") == cluster && map_version(said) > map_version(newest))
            newest = said;
    }
    snprintf(why, ROLL_WHY_BYTES, "no member of the cluster responds");
    char *text = json_dumps(json_object_get(newest, "map"), JSON_COMPACT);
    if (text == NULL) return ERR_NOT_FORMED;
    int err = identity_parse_map(slice_str(text), &roll->map, why, ROLL_WHY_BYTES);
    free(text);
    if (err == 0) answers_index(roll);
    return err;
}

/* ---- nodes and partitions ---- */

const json_t *roll_member(const struct roll *roll, const struct identity_node *node)
{
    const struct roll_member *member = &roll->members[node->number];
    return member->raft_id == identity_id_of(node) ? member->said : NULL;
}

const json_t *roll_replica(const json_t *said, unsigned part)
{
    return json_array_get(json_object_get(said, "partitions"), part);
}

const json_t *roll_leader(const struct roll *roll, unsigned part)
{
    return roll->leaders[part];
}

uint64_t roll_listed(const json_t *replica, const char *list, uint8_t number)
{
    const json_t *member;
    size_t i;
    json_array_foreach(json_object_get(replica, list), i, member)
    {
        if (roll_number(member, "node") == number) return roll_number(member, "id");
    }
    return 0;
}

bool roll_votes(const struct roll *roll, const struct identity_node *node, unsigned part)
{
    const json_t *leader = roll_leader(roll, part);
    return json_is_false(json_object_get(leader, "changing")) &&
           roll_listed(leader, "voters", node->number) ==
               identity_replica_id(&roll->map, part, node->number);
}

/* ---- node health ---- */

/* Return the number of an active node that the node with status `said` is not connected to, or
 * 0. */
static unsigned node_missed(const struct roll *roll, const json_t *said)
{
    const json_t *other;
    size_t i;
    json_array_foreach(json_object_get(said, "nodes"), i, other)
    {
        const struct identity_node *node =
            identity_find(&roll->map, (uint8_t)roll_number(other, "node"));
        /* Also skip a peer that did not respond to the poll. Reporting that peer as down is more
         * useful than reporting a missing connection to it. */
        if (node == NULL || node->leaving || node->drained || roll_member(roll, node) == NULL)
            continue;
        if (!json_is_true(json_object_get(other, "connected"))) return node->number;
    }
    return 0;
}

static bool any_stopped(const struct roll *roll, const json_t *said)
{
    for (unsigned p = 0; p < roll->map.parts_count; p++)
        if (json_is_string(json_object_get(roll_replica(said, p), "stopped"))) return true;
    return false;
}

bool roll_unhealthy(const struct roll *roll, const struct identity_node *node,
                    char why[ROLL_WHY_BYTES])
{
    const json_t *said = roll_member(roll, node);
    unsigned number = node->number, missed = node_missed(roll, said);
    if (said == NULL)
        snprintf(why, ROLL_WHY_BYTES, "node %u is down or has no data", number);
    else if (json_is_true(json_object_get(said, "disk_low")))
        snprintf(why, ROLL_WHY_BYTES, "the disk of node %u is full", number);
    else if (map_version(said) < roll->map.version)
        snprintf(why, ROLL_WHY_BYTES, "node %u does not have the newest cluster map", number);
    else if (missed != 0)
        snprintf(why, ROLL_WHY_BYTES, "node %u has no connection to node %u", number, missed);
    else if (any_stopped(roll, said))
        snprintf(why, ROLL_WHY_BYTES, "a replica of node %u has stopped", number);
    else
        return false;
    return true;
}
