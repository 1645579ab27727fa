/* raft/client/status_poll.c -- see status_poll.h. */
#include "raft/client/status_poll.h"

#include <stdio.h>
#include <stdlib.h>

uint64_t status_poll_number(const json_t *response, const char *key)
{
    json_int_t value = json_integer_value(json_object_get(response, key));
    return value < 0 ? 0 : (uint64_t)value;
}

uint64_t status_poll_hex(const json_t *response, const char *key)
{
    const char *text = json_string_value(json_object_get(response, key));
    return text == NULL ? 0 : strtoull(text, NULL, 16);
}

/* ---- the cluster map ---- */

/* Return the version of the map in a node's status. */
static uint64_t map_version(const json_t *response)
{
    const json_t *map = json_object_get(response, "map");
    const char *text = json_string_value(json_object_get(map, "version"));
    return text != NULL ? strtoull(text, NULL, 10) : 0;
}

/* Find the first response from the cluster member with this Raft id. */
static const json_t *member_find(const struct status_poll *polled, uint64_t raft_id)
{
    for (unsigned i = 0; i < polled->count; i++) {
        const json_t *response = polled->response[i];
        if (status_poll_number(response, "raft_id") == raft_id &&
            status_poll_hex(response, "cluster") == polled->map.cluster &&
            status_poll_number(response, "past") == 0)
            return response;
    }
    return NULL;
}

/* Record which partitions this node claims to lead. An isolated leader may not know yet that it was
 * replaced, so the claim with the highest term wins. */
static void leaders_note(struct status_poll *polled, const json_t *response)
{
    for (unsigned p = 0; p < polled->map.parts_count; p++) {
        const json_t *replica = status_poll_replica(response, p);
        if (json_is_true(json_object_get(replica, "leads")) &&
            status_poll_number(replica, "term") > status_poll_number(polled->leaders[p], "term"))
            polled->leaders[p] = replica;
    }
}

static void answers_index(struct status_poll *polled)
{
    memset(polled->members, 0, sizeof(polled->members));
    memset(polled->leaders, 0, sizeof(polled->leaders));
    for (unsigned i = 0; i < polled->map.nodes_count; i++) {
        struct status_poll_member *member = &polled->members[polled->map.nodes[i].number];
        member->raft_id = identity_id_of(&polled->map.nodes[i]);
        member->response = member_find(polled, member->raft_id);
        leaders_note(polled, member->response);
    }
}

int status_poll_read_map(struct status_poll *polled, uint64_t cluster,
                         char why[STATUS_POLL_WHY_BYTES])
{
    const json_t *newest = NULL;
    for (unsigned i = 0; i < polled->count; i++) {
        const json_t *response = polled->response[i];
        if (status_poll_hex(response, "cluster") == cluster &&
            map_version(response) > map_version(newest))
            newest = response;
    }
    snprintf(why, STATUS_POLL_WHY_BYTES, "no member of the cluster responds");
    char *text = json_dumps(json_object_get(newest, "map"), JSON_COMPACT);
    if (text == NULL) return ERR_NOT_FORMED;
    int err = identity_parse_map(slice_str(text), &polled->map, why, STATUS_POLL_WHY_BYTES);
    free(text);
    if (err == 0) answers_index(polled);
    return err;
}

/* ---- nodes and partitions ---- */

const json_t *status_poll_member(const struct status_poll *polled, const struct identity_node *node)
{
    const struct status_poll_member *member = &polled->members[node->number];
    return member->raft_id == identity_id_of(node) ? member->response : NULL;
}

const json_t *status_poll_replica(const json_t *response, unsigned part)
{
    return json_array_get(json_object_get(response, "partitions"), part);
}

const json_t *status_poll_leader(const struct status_poll *polled, unsigned part)
{
    return polled->leaders[part];
}

uint64_t status_poll_listed(const json_t *replica, const char *list, uint8_t number)
{
    const json_t *member;
    size_t i;
    json_array_foreach(json_object_get(replica, list), i, member)
    {
        if (status_poll_number(member, "node") == number) return status_poll_number(member, "id");
    }
    return 0;
}

bool status_poll_votes(const struct status_poll *polled, const struct identity_node *node,
                       unsigned part)
{
    const json_t *leader = status_poll_leader(polled, part);
    return json_is_false(json_object_get(leader, "changing")) &&
           status_poll_listed(leader, "voters", node->number) ==
               identity_replica_id(&polled->map, part, node->number);
}

/* ---- node health ---- */

/* `response` is one node's status. If that node has no connection to some active peer, return the
 * peer's node number. Otherwise return 0. */
static unsigned disconnected_peer(const struct status_poll *polled, const json_t *response)
{
    const json_t *other;
    size_t i;
    json_array_foreach(json_object_get(response, "nodes"), i, other)
    {
        const struct identity_node *node =
            identity_find(&polled->map, (uint8_t)status_poll_number(other, "node"));
        /* Also skip a peer that did not respond to the poll. Reporting that peer as down is more
         * useful than reporting a missing connection to it. */
        if (node == NULL || node->leaving || node->drained ||
            status_poll_member(polled, node) == NULL)
            continue;
        if (!json_is_true(json_object_get(other, "connected"))) return node->number;
    }
    return 0;
}

static bool any_stopped(const struct status_poll *polled, const json_t *response)
{
    for (unsigned p = 0; p < polled->map.parts_count; p++)
        if (json_is_string(json_object_get(status_poll_replica(response, p), "stopped")))
            return true;
    return false;
}

bool status_poll_unhealthy(const struct status_poll *polled, const struct identity_node *node,
                           char why[STATUS_POLL_WHY_BYTES])
{
    const json_t *response = status_poll_member(polled, node);
    unsigned number = node->number, missed = disconnected_peer(polled, response);
    if (response == NULL)
        snprintf(why, STATUS_POLL_WHY_BYTES, "node %u is down or has no data", number);
    else if (json_is_true(json_object_get(response, "disk_low")))
        snprintf(why, STATUS_POLL_WHY_BYTES, "the disk of node %u is full", number);
    else if (map_version(response) < polled->map.version)
        snprintf(why, STATUS_POLL_WHY_BYTES, "node %u does not have the newest cluster map",
                 number);
    else if (missed != 0)
        snprintf(why, STATUS_POLL_WHY_BYTES, "node %u has no connection to node %u", number,
                 missed);
    else if (any_stopped(polled, response))
        snprintf(why, STATUS_POLL_WHY_BYTES, "a replica of node %u has stopped", number);
    else
        return false;
    return true;
}
