/* raft/client/resize_add.c -- validates new nodes and assigns their Raft ids.
 *
 * If a new node restarts before it has received the cluster map, it is added again with the next
 * incarnation number. */
#include "raft/client/resize_impl.h"
#include "raft/program/options.h"

static bool address_read(const json_t *response, const char *key, struct env_address *out)
{
    const char *allowed, *text = json_string_value(json_object_get(response, key));
    return text != NULL && option_address(text, out, &allowed) == 0;
}

/* Return whether at least one member responded, and every member that responded has a
 * certificate. */
static bool members_encrypt(const struct status_poll *polled)
{
    bool any = false;
    for (unsigned i = 0; i < polled->map.nodes_count; i++) {
        const json_t *response = status_poll_member(polled, &polled->map.nodes[i]);
        if (response != NULL && json_object_get(response, "cert_days") == NULL) return false;
        any = any || response != NULL;
    }
    return any;
}

static int uncertified_refuse(struct resize_step *step, const char *at)
{
    return resize_refuse(
        step, ERR_INVAL,
        "the logd at %s has no certificate, but the other nodes have certificates: create one with "
        "`parley cert new`, then set its cluster-cert and cluster-ca",
        at);
}

/* Identify the node at req->at[i] and check that it can be added. *out gets its map entry. */
static int new_node_read(const struct status_poll *polled, struct client_resize *req, unsigned i,
                         struct identity_node *out, struct resize_step *step)
{
    const struct identity *map = &polled->map;
    const json_t *response = polled->response[i];
    char at[IDENTITY_ADDRESS_BYTES];
    identity_address_text(&req->at[i], at);
    *out = (struct identity_node){.number = (uint8_t)status_poll_number(response, "node"),
                                  .folder = status_poll_hex(response, "folder")};
    if (polled->errs[i] == ERR_TLS_OFF && members_encrypt(polled))
        return uncertified_refuse(step, at);
    if (polled->errs[i] != 0)
        return resize_refuse(step, ERR_CONNECT, "no logd responds at client address %s: %s", at,
                             err_text(polled->errs[i]));
    if (out->number == 0 || !address_read(response, "client", &out->client) ||
        !address_read(response, "peer", &out->peer))
        return resize_refuse(step, ERR_CONNECT, "no logd responds at %s", at);
    if (memchr(req->numbers, out->number, i) != NULL)
        return resize_refuse(step, ERR_EXISTS,
                             "two of the new nodes have the number %u: give each a unique number",
                             (unsigned)out->number);
    req->numbers[i] = out->number;
    const struct identity_node *known = identity_find(map, out->number);
    if (known != NULL && status_poll_hex(response, "cluster") == map->cluster &&
        status_poll_number(response, "raft_id") == identity_id_of(known)) {
        *out = *known;
        return 0;
    }
    if (json_object_get(response, "superseded") != NULL)
        return resize_refuse(step, ERR_EXISTS,
                             "the data directory of %s belongs to a superseded cluster: stop logd, "
                             "move the directory aside and start it again",
                             at);
    if (status_poll_hex(response, "cluster") != 0 || status_poll_number(response, "past") != 0)
        return resize_refuse(step, ERR_EXISTS,
                             "the data directory of %s is not empty: if you do not need its data, "
                             "stop logd, empty the directory and start it again",
                             at);
    if (json_object_get(response, "cert_days") == NULL && members_encrypt(polled))
        return uncertified_refuse(step, at);
    if (status_poll_number(response, "level_max") < identity_level_needed(map))
        return resize_refuse(step, ERR_VERSION,
                             "the logd at %s does not support the current cluster level (%u): "
                             "install a newer version",
                             at, identity_level_needed(map));
    if (out->folder == 0)
        return resize_refuse(step, ERR_BUSY,
                             "node %u is still starting; if this persists, check its log",
                             (unsigned)out->number);
    if (known != NULL) out->group = known->group;
    /* Choose the node's incarnation. Keep the one in the map if the data directory's id (`folder`)
     * is unchanged. A node that restarts before it gets the map has a new random id, and so gets
     * the next incarnation.
     *
     * Never use incarnation 1, even if the map has it for this directory, because the node would
     * then bootstrap instead of joining. */
    if (known == NULL)
        out->incarnation = (map->retired > 0 ? map->retired : 1) + 1;
    else if (known->incarnation > 1 && known->folder == out->folder)
        out->incarnation = known->incarnation;
    else
        out->incarnation = known->incarnation + 1;
    return 0;
}

/* Check whether `node` may reuse the number of `known`, a node in the map with a different data
 * directory. That is allowed only if `known` has the same address, is not a voter in any partition,
 * and is not drained. */
static int number_check(const struct status_poll *polled, const struct identity_node *known,
                        const struct identity_node *node, struct resize_step *step)
{
    bool there = known->client.port == node->client.port &&
                 strcmp(known->client.host, node->client.host) == 0;
    bool votes = false;
    for (unsigned p = 0; p < polled->map.parts_count && there; p++) {
        const json_t *leader = status_poll_leader(polled, p);
        if (leader == NULL) return resize_refuse(step, ERR_BUSY, "partition %u has no leader", p);
        if (status_poll_listed(leader, "voters", node->number) != 0) votes = true;
    }
    if (there && !votes && !known->drained) return 0;
    return resize_refuse(step, ERR_EXISTS,
                         "the cluster already has a node %u: give the new node a different number, "
                         "or run `parley cluster replace %u` if it replaces a lost node",
                         (unsigned)node->number, (unsigned)node->number);
}

/* Insert or replace a node, keeping the map sorted by node number. */
static void map_set(struct identity *map, const struct identity_node *node)
{
    struct identity_node *place = identity_find(map, node->number);
    if (place == NULL) {
        CHECK(map->nodes_count < NODES_MAX);
        place = &map->nodes[map->nodes_count++];
        for (; place > map->nodes && place[-1].number > node->number; place--)
            *place = place[-1];
    }
    *place = *node;
}

static int new_node_admit(struct status_poll *polled, const struct identity_node *node,
                          struct resize_step *step, bool *fresh)
{
    const struct identity_node *known = identity_find(&polled->map, node->number);
    if (known != NULL && known->incarnation == node->incarnation) return 0;
    if (known == NULL && polled->map.nodes_count == NODES_MAX)
        return resize_refuse(step, ERR_INVAL, "a cluster can have at most %u nodes",
                             (unsigned)NODES_MAX);
    int err = known == NULL ? 0 : number_check(polled, known, node, step);
    if (err != 0) return err;
    if (known == NULL) *fresh = true;
    map_set(&polled->map, node);
    step->act = RESIZE_PUT_MAP;
    return 0;
}

int new_nodes_admit(struct status_poll *polled, struct client_resize *req, struct resize_step *step,
                    bool *fresh)
{
    struct identity_node nodes[NODES_MAX];
    int err = 0;
    for (unsigned i = 0; i < req->count && err == 0; i++)
        err = new_node_read(polled, req, i, &nodes[i], step);
    for (unsigned i = 0; i < req->count && err == 0; i++)
        err = new_node_admit(polled, &nodes[i], step, fresh);
    for (unsigned i = 0; i < req->count && step->act == RESIZE_WAIT; i++) {
        if (status_poll_hex(polled->response[i], "cluster") != 0) continue;
        step->act = RESIZE_SEND_MAP;
        step->to = i;
    }
    return err;
}
