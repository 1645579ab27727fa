/* raft/client/client_replace.c -- a node that lost its disk gets its place back, as a new
 * incarnation.
 *
 * Happy path: a member says the cluster map -> the node says that its folder is empty, and a number
 * that it drew for it -> a transaction on sys/cluster puts the node's next incarnation, with that
 * number and its addresses, into the map -> the node is given the map and takes its place. Later
 * calls find it there and count the partitions in which it votes.
 * Failure modes: the map changed meanwhile (the transaction checks its version), a message or a
 * process is lost: the next call sees what there is and goes on. An incarnation goes to one folder
 * alone: one that was emptied again has another number, and gets another incarnation. While the
 * node still runs elsewhere it keeps its place: it would lose its vote long before the new one has
 * one. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/mutant.h"
#include "raft/client/client_impl.h"
#include "raft/client/layout.h"
#include "raft/program/options.h"
#include "raft/wire/identity.h"
#include "raft/wire/map_txn.h"

struct replacing {
    struct client *client;
    struct client_replace *req;
    struct client_status status;
    struct client_form form;
    struct client_txn txn;
    struct client_node *node; /* Where the node to replace answers, once a member was asked. */
    struct identity map;
    bool runs; /* The member that was asked is connected to it: the old one lives. */
    char why[256];
};

/* Ends it; why: words, "" for those of err. */
static void end(struct replacing *r, int err, const char *why)
{
    struct client_replace *req = r->req;
    char text[sizeof(r->why)];
    if (err == 0) {
        req->incarnation = identity_find(&r->map, req->node)->incarnation;
        req->partitions_count = 0;
        /* A replica that is leaving counts too: the lost disk is a voter until it has left. */
        for (unsigned p = 0; p < r->map.parts_count; p++)
            req->partitions_count += replicas_find(&r->map.placement.parts[p], req->node) != NULL;
    }
    snprintf(text, sizeof(text), "%s", why[0] != '\0' ? why : err_text(err));
    free(r);
    req->done(req, err, text);
}

static void say(struct replacing *r, int err, const char *what)
{
    snprintf(r->why, sizeof(r->why), "%s: %s", what, err_text(err));
    end(r, err, r->why);
}

/* ---- the node gets the map ---- */

static void form_told(struct client_form *form, int err, struct slice text)
{
    struct replacing *r = CONTAINER_OF(form, struct replacing, form);
    snprintf(r->why, sizeof(r->why), "%.*s", (int)text.len, (const char *)text.data);
    /* It had it before, or is another one by now: the next call sees. */
    end(r, err == ERR_EXISTS ? ERR_BUSY : err, err == 0 ? "" : r->why);
}

static void map_give(struct replacing *r)
{
    struct buf text = {0};
    identity_put_map(&r->map, &text);
    r->form = (struct client_form){.done = form_told};
    client_ask(r->client, WIRE_FORM, r->node, buf_bytes(&text), r->req->deadline_ms, &r->form,
               &r->form.impl);
    buf_free(&text);
}

/* ---- the map gets the node ---- */

static void txn_told(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct replacing *r = CONTAINER_OF(txn, struct replacing, txn);
    (void)after_ms;
    if (err != 0)
        say(r, err, "cannot update the cluster map");
    else if (outcome->status != 0)
        end(r, ERR_BUSY, "another command changed the cluster map at the same time");
    else
        map_give(r);
}

void client_map_put(struct client *client, struct slice map, uint64_t version,
                    struct client_txn *req)
{
    struct map_txn txn;
    map_txn_init(&txn, map, version);
    req->txn = &txn.txn;
    client_txn(client, req);
}

static void map_change(struct replacing *r)
{
    struct buf map = {0};
    r->map.version++;
    identity_put_map(&r->map, &map);
    r->txn = (struct client_txn){.deadline_ms = r->req->deadline_ms, .done = txn_told};
    client_map_put(r->client, buf_bytes(&map), r->map.version, &r->txn);
    buf_free(&map);
}

/* ---- what the node says ---- */

static bool address_parse(const json_t *said, const char *key, struct env_address *out)
{
    const char *allowed, *text = json_string_value(json_object_get(said, key));
    return text != NULL && option_address(text, out, &allowed) == 0;
}

static bool address_equal(const struct env_address *a, const struct env_address *b)
{
    return a->port == b->port && strcmp(a->host, b->host) == 0;
}

/* A partition of the node that has no leader without it may need its old folder, which never counts
 * again once it is replaced. True: there is none; otherwise r->why names one. */
static bool others_lead(struct replacing *r)
{
    for (unsigned p = 0; p < r->map.parts_count; p++) {
        const struct route *route = &r->client->routes.all[p];
        if (replicas_find(&r->map.placement.parts[p], r->req->node) == NULL) continue;
        if (route->leader != r->req->node && route_node(route) != NULL) continue;
        snprintf(r->why, sizeof(r->why),
                 "partition %u has no leader without this node: bring the partition's other nodes "
                 "back first",
                 p);
        return false;
    }
    return true;
}

/* Whether the new host would put two replicas of a partition on one machine; then r->why says so. A
 * node that shared a machine before may go on doing so. */
static bool shares_machine(struct replacing *r, const struct identity_node *node, const char *host)
{
    unsigned other = layout_clash(&r->map, node->number, host);
    if (other == 0 || layout_clash(&r->map, node->number, node->peer.host) != 0) return false;
    snprintf(r->why, sizeof(r->why),
             "the new logd is on the machine of node %u, which holds the same partitions: start it "
             "on another machine",
             other);
    return true;
}

/* Its folder is empty: put it into the map, unless it is there already. */
static void node_admit(struct replacing *r, const json_t *said)
{
    struct identity_node *node = identity_find(&r->map, r->req->node);
    struct env_address client, peer;
    const char *text = json_string_value(json_object_get(said, "folder"));
    uint64_t folder = text == NULL ? 0 : strtoull(text, NULL, 16);
    if (folder == 0 || !address_parse(said, "client", &client) ||
        !address_parse(said, "peer", &peer)) {
        end(r, ERR_BUSY, "the new logd is still starting; if this persists, check its log");
        return;
    }
    if (json_integer_value(json_object_get(said, "level_max")) < identity_level_needed(&r->map)) {
        snprintf(r->why, sizeof(r->why),
                 "the new logd is too old: it does not support the current cluster level (%u): "
                 "install a newer version",
                 identity_level_needed(&r->map));
        end(r, ERR_VERSION, r->why);
        return;
    }
    /* Incarnation 1 would create the partitions, which only the first map can describe. */
    if (node->incarnation > 1 && node->folder == folder && address_equal(&node->client, &client) &&
        address_equal(&node->peer, &peer)) {
        map_give(r);
        return;
    }
    if (r->runs) { /* Who died without a word is missed a few seconds later. */
        end(r, ERR_BUSY,
            "the old logd is still running as a member at another address: stop it first");
        return;
    }
    if (shares_machine(r, node, peer.host)) {
        end(r, ERR_EXISTS, r->why);
        return;
    }
    if (!others_lead(r)) {
        client_seek(r->client);
        end(r, ERR_NO_LEADER, r->why);
        return;
    }
    *node = (struct identity_node){
        .number = node->number,
        .client = client,
        .peer = peer,
        .incarnation = node->incarnation + (MUTANT(incarnation_reused) ? 0 : 1),
        .folder = folder,
        .drained = node->drained,
        .group = node->group};
    map_change(r);
}

/* Whether the node votes in this partition, and no past of it. */
static bool part_has(const json_t *part, json_int_t raft_id)
{
    const json_t *voter;
    size_t i;
    bool votes = false;
    if (!json_is_false(json_object_get(part, "changing"))) return false;
    json_array_foreach(json_object_get(part, "voters"), i, voter)
    {
        json_int_t id = json_integer_value(json_object_get(voter, "id"));
        if (id == raft_id)
            votes = true;
        else if ((id & 0xff) == (raft_id & 0xff))
            return false;
    }
    return votes;
}

static void node_count(struct replacing *r, const json_t *said)
{
    const json_t *part;
    size_t i;
    json_array_foreach(json_object_get(said, "partitions"), i, part)
    {
        if (json_is_string(json_object_get(part, "stopped"))) {
            end(r, ERR_EXISTS,
                "one of its replicas has stopped: if the other nodes are healthy, stop logd, empty "
                "its data directory and start it again");
            return;
        }
        if (i < r->map.parts_count && replicas_stay(&r->map.placement.parts[i], r->req->node) &&
            part_has(part, (json_int_t)identity_replica_id(&r->map, (unsigned)i, r->req->node)))
            r->req->voting_count++;
    }
    end(r, 0, "");
}

static void node_said(struct replacing *r, const json_t *said)
{
    const struct identity_node *node = identity_find(&r->map, r->req->node);
    const char *cluster = json_string_value(json_object_get(said, "cluster"));
    const char *past_of = json_string_value(json_object_get(said, "past_of"));
    const char *owner = cluster != NULL ? cluster : past_of;
    json_int_t number = json_integer_value(json_object_get(said, "node"));
    json_int_t incarnation = json_integer_value(json_object_get(said, "incarnation"));
    if (number != r->req->node) {
        snprintf(r->why, sizeof(r->why), "the logd at that address is node %d", (int)number);
        end(r, ERR_EXISTS, r->why);
    } else if (json_object_get(said, "superseded") != NULL) {
        end(r, ERR_EXISTS,
            "its data directory belongs to a superseded cluster: stop logd, move the directory "
            "aside and start it again");
    } else if (owner != NULL && strtoull(owner, NULL, 16) != r->map.cluster) {
        snprintf(r->why, sizeof(r->why), "its data directory belongs to another cluster, %s",
                 owner);
        end(r, ERR_EXISTS, r->why);
    } else if (cluster == NULL) {
        node_admit(r, said);
    } else if (json_is_integer(json_object_get(said, "past"))) { /* Voter lists still name it. */
        end(r, ERR_BUSY, "its data directory was restored from an older copy and is being closed");
    } else if (incarnation < node->incarnation) {
        end(r, ERR_EXISTS,
            "its data directory has already been replaced: stop logd, empty the directory and "
            "start it again");
    } else if (incarnation > node->incarnation) {
        end(r, ERR_BUSY, "the cluster map is being changed");
    } else if (json_is_true(json_object_get(said, "moved"))) {
        end(r, ERR_EXISTS,
            "it still has its data, but at a different address: run `parley cluster move`");
    } else {
        node_count(r, said);
    }
}

static void no_answer(struct replacing *r, int err)
{
    char address[IDENTITY_ADDRESS_BYTES] = "";
    if (r->node != NULL) identity_address_text(&r->node->address, address);
    snprintf(r->why, sizeof(r->why), "no logd with an empty data directory responds at %s: %s",
             address, err_text(err));
    end(r, err == 0 ? ERR_CORRUPT : err, r->why);
}

static void node_told(struct client_status *status, int err, struct slice text)
{
    struct replacing *r = CONTAINER_OF(status, struct replacing, status);
    json_t *said = err == 0 ? json_loadb(text.data, text.len, 0, NULL) : NULL;
    if (said != NULL)
        node_said(r, said);
    else
        no_answer(r, err);
    json_decref(said);
}

/* ---- what a member says ---- */

static int map_read(struct replacing *r, struct slice text)
{
    json_t *said = json_loadb(text.data, text.len, 0, NULL);
    char *map = json_dumps(json_object_get(said, "map"), JSON_COMPACT);
    const json_t *node;
    size_t i;
    json_array_foreach(json_object_get(said, "nodes"), i, node)
    {
        if (json_integer_value(json_object_get(node, "node")) == r->req->node)
            r->runs = json_is_true(json_object_get(node, "connected"));
    }
    json_decref(said);
    int err = map == NULL ? ERR_NOT_FORMED
                          : identity_parse_map(slice_str(map), &r->map, r->why, sizeof(r->why));
    free(map);
    return err;
}

static struct client_node *node_find(struct replacing *r)
{
    const struct identity_node *node = identity_find(&r->map, r->req->node);
    const struct env_address *address = r->req->at.port != 0 ? &r->req->at : &node->client;
    struct client_node *found = client_node_at(r->client, address);
    return found != NULL ? found : client_node_create(r->client, address);
}

static void member_told(struct client_status *status, int err, struct slice text)
{
    struct replacing *r = CONTAINER_OF(status, struct replacing, status);
    if (err == 0) err = map_read(r, text);
    if (err == ERR_VERSION) {
        end(r, err, r->why);
        return;
    }
    if (err != 0) {
        say(r, err, "no member of the cluster responds");
        return;
    }
    const struct identity_node *node = identity_find(&r->map, r->req->node);
    if (node == NULL || node->leaving) {
        end(r, ERR_NOT_FOUND,
            node == NULL ? "the cluster has no node with this number"
                         : "this node is being removed, and the removal does not need its data");
        return;
    }
    r->node = node_find(r);
    r->status = (struct client_status){.done = node_told};
    client_ask(r->client, WIRE_STATUS, r->node, (struct slice){NULL, 0}, r->req->deadline_ms,
               &r->status, &r->status.impl);
}

/* Somebody else of the cluster if possible. */
static struct client_node *member_of(const struct client *client, uint8_t but)
{
    struct client_node *found = client->nodes.all[0];
    for (unsigned i = 0; i < client->nodes.count; i++) {
        struct client_node *node = client->nodes.all[i];
        if (node->state != NODE_UP || node->number == 0) continue;
        found = node;
        if (node->number != but) break;
    }
    return found;
}

void client_replace(struct client *client, struct client_replace *req)
{
    struct replacing *r = mem_zero(sizeof(*r));
    *r = (struct replacing){.client = client, .req = req, .status = {.done = member_told}};
    req->impl = r;
    req->voting_count = 0;
    client_ask(client, WIRE_STATUS, member_of(client, req->node), (struct slice){NULL, 0},
               req->deadline_ms, &r->status, &r->status.impl);
}
