/* raft/node/node.c -- the life of one node; see node.h.
 *
 * Happy path of a start: lock the folder -> identity -> what a member has (node_member.c) ->
 * clients, tick.
 *
 *     ALONE -> CHOSEN -> FORMING -> RUNNING -> LEAVING -> ENDING -> CLOSING -> gone, or ALONE
 *
 * A start goes on where the folder says: from ALONE to CHOSEN, FORMING or RUNNING. A stop goes to
 * LEAVING from anywhere before. A folder of the past (node_past.c) goes all the way to ALONE, and
 * so does a superseded node (node_fence.c).
 *
 * Failure modes: whatever is wrong with the folder ends node_create with one line. */
#include "raft/node/node.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/level.h"
#include "raft/node/node_impl.h"
#include "raft/node/status.h"
#include "raft/wire/supersedes.h"

void node_move(struct node *node, enum node_state state)
{
    static const bool allowed[NODE_STATES][NODE_STATES] = {
        [NODE_ALONE] = {[NODE_CHOSEN] = true,
                        [NODE_FORMING] = true,
                        [NODE_RUNNING] = true,
                        [NODE_LEAVING] = true},
        [NODE_CHOSEN] = {[NODE_FORMING] = true, [NODE_LEAVING] = true},
        [NODE_FORMING] = {[NODE_RUNNING] = true, [NODE_LEAVING] = true},
        [NODE_RUNNING] = {[NODE_LEAVING] = true},
        [NODE_LEAVING] = {[NODE_ENDING] = true},
        [NODE_ENDING] = {[NODE_CLOSING] = true},
        [NODE_CLOSING] = {[NODE_ALONE] = true},
    };
    CHECK(allowed[node->state][state]);
    node->state = state;
}

void node_identify(struct node *node, const struct identity *identity)
{
    CHECK(node->member.parts == NULL || identity->parts_count == node->identity.parts_count);
    node->identity = *identity;
    node->map.level_needed = identity_level_needed(identity);
    local_follow_map(node);
    local_list_parts(node);
}

/* ---- clients ---- */

void node_clients_join(struct node *node)
{
    struct wire_map map = map_for_clients(&node->identity);
    struct supersedes list = supersedes_of(&node->identity);
    serve_set_supersedes(node->serve, &list);
    serve_join(node->serve, &map, node->identity.node, node->member.parts);
}

static void serve_wants_status(void *arg, struct buf *json)
{
    struct node *node = arg;
    struct node_view view;
    node_view(node, &view);
    status_json(&view, json);
}

/* One that closes or belongs to no cluster answers nothing: it is asked again, or another one. */
static int serve_wants_rows(void *arg, uint64_t whom, struct slice ask)
{
    struct node *node = arg;
    struct reader r = reader_of(ask);
    uint8_t kind = read_u8(&r);
    if (r.failed || (kind != INSTALL_OPEN && kind != INSTALL_OPEN_PINNED && kind != INSTALL_READ))
        return ERR_CORRUPT;
    if (node->state != NODE_RUNNING) return 0;
    return install_receive(node->member.install, whom, kind, (struct slice){r.at, reader_left(&r)});
}

static int serve_wants_pins(void *arg, uint64_t whom, const struct cut_message *pins)
{
    const struct node *node = arg;
    return node->state == NODE_RUNNING ? install_pin(node->member.install, whom, pins) : ERR_BUSY;
}

static bool serve_wants_relay(void *arg, struct link_relay *relay, struct env_address *address)
{
    const struct node *node = arg;
    return node->member.links != NULL && links_relay(node->member.links, relay, address);
}

static int clients_open(struct node *node, char *why, size_t why_bytes)
{
    struct serve_config config = {.address = node->config.listen_client,
                                  .tails_limit = tails_limit(node->config.memory_bytes),
                                  .status = serve_wants_status,
                                  .form = form_asked,
                                  .rows = serve_wants_rows,
                                  .pin = serve_wants_pins,
                                  .seed = seed_asked,
                                  .raises_level = map_is_level_raise,
                                  .time_ms = node_clock_now,
                                  .relay = serve_wants_relay,
                                  .is_revoked = map_refuses_client,
                                  .diag = node->diag,
                                  .arg = node};
    int err = serve_create(node->env, &config, &node->serve);
    if (err != 0) {
        char text[IDENTITY_ADDRESS_BYTES];
        identity_address_text(&node->config.listen_client, text);
        snprintf(why, why_bytes, "client address %s: %s", text, err_text(err));
        return err;
    }
    if (node->state == NODE_RUNNING) node_clients_join(node);
    return 0;
}

/* ---- life ---- */

static void node_free(struct node *node)
{
    env_timer_stop(node->env, &node->tick);
    seed_close(node);
    member_shut(node);
    fence_abandon(node);
    past_free(node);
    buf_free(&node->map.query.rows);
    if (node->lock != NULL) env_file_close(node->env, node->lock);
    data_keys_wipe(&node->keys);
    free(node->dir);
    free(node);
}

/* Links begin to listen when a cluster is formed: too late to say that the port is taken. */
static int peer_probe(struct node *node, char *why, size_t why_bytes)
{
    struct env_listener *listener;
    int err = env_listen(node->env, &node->config.listen_peer, NULL, NULL, &listener);
    if (err == 0) {
        env_listener_close(node->env, listener); /* Before a turn of the loop: none is accepted. */
        return 0;
    }
    char text[IDENTITY_ADDRESS_BYTES];
    identity_address_text(&node->config.listen_peer, text);
    snprintf(why, why_bytes, "peer address %s: %s", text, err_text(err));
    return err;
}

static bool has_only_replica(const struct identity *map)
{
    for (unsigned i = 0; i < map->parts_count; i++) {
        const struct replicas *row = &map->placement.parts[i];
        if (row->count == 1 && row->at[0].node == map->node) return true;
    }
    return false;
}

/* What is damaged may have been promised to others: this folder must not vote any more. The advice
 * never deletes what may be the last copy. */
static void say_way_out(const struct node *node, char *why, size_t why_bytes)
{
    char address[IDENTITY_ADDRESS_BYTES];
    size_t len = strlen(why);
    identity_address_text(&node->config.client, address);
    if (node->identity.parts_count == 0)
        snprintf(
            why + len, why_bytes - len,
            "; keep the directory unless other nodes are healthy, and see \"A disk is damaged\" "
            "in the troubleshooting guide");
    else if (has_only_replica(&node->identity))
        snprintf(why + len, why_bytes - len,
                 "; this is the only copy, so keep it: move the directory aside, restart logd, "
                 "then run `parley cluster recover OLD-FOLDER --salvage --nodes %s`, with --backup "
                 "FOLDER if you have a backup",
                 address);
    else
        snprintf(
            why + len, why_bytes - len,
            "; the other nodes have its data: if they are healthy, empty the directory, restart "
            "logd, then run `parley cluster replace %u`",
            (unsigned)node->config.node);
}

int node_check_level(const char *dir, const struct identity *identity, bool upgrade_data, char *why,
                     size_t why_bytes)
{
    if (!level_is_unfinished(identity->level) || identity->upgrade_to != 0 || upgrade_data)
        return 0;
    snprintf(why, why_bytes,
             "%s: the data is at cluster level %u, but a rolling upgrade needs level %u; nothing "
             "was changed. Either install version 0.5 and run `parley cluster upgrade`, or stop "
             "all nodes and start each one with `upgrade-data = yes`, which cannot be undone",
             dir, identity->level, (unsigned)LEVEL_FLOOR);
    return ERR_VERSION;
}

/* Make older releases refuse the directory, before anything is written in a newer format. */
static int upgrade_begin(struct node *node, char *why, size_t why_bytes)
{
    if (!level_is_unfinished(node->identity.level)) return 0;
    int err =
        node_check_level(node->dir, &node->identity, node->config.upgrade_data, why, why_bytes);
    if (err != 0) return err;
    err = identity_save(node->env, node->dir, &node->identity);
    if (err != 0)
        snprintf(why, why_bytes, "%s: %s", node->dir, err_text(err));
    else
        diag_warn(node->diag, "node",
                  "the upgrade is unfinished: start all nodes, then run `parley cluster upgrade`");
    return err;
}

static int folder_take(struct node *node, char *why, size_t why_bytes)
{
    /* The folder of another node gets no lock; what else is wrong is told under the lock. */
    int err =
        identity_load(node->env, node->dir, node->config.node, &node->identity, why, why_bytes);
    if (err == ERR_FOREIGN) return err;
    err = env_dir_make(node->env, node->dir);
    if (err == 0) err = env_dir_lock(node->env, node->dir, &node->lock);
    if (err != 0) {
        snprintf(why, why_bytes, "%s: %s", node->dir, err_text(err));
        return err;
    }
    err = identity_load(node->env, node->dir, node->config.node, &node->identity, why, why_bytes);
    if (err == ERR_NOT_FOUND) return peer_probe(node, why, why_bytes);
    if (err == 0 && map_is_past(node, why, why_bytes)) return ERR_FOREIGN;
    if (err == 0) err = folder_keys_check(node->env, node->dir, &node->keys, why, why_bytes);
    if (err == 0) err = upgrade_begin(node, why, why_bytes);
    if (err == 0) err = past_load(node, why, why_bytes);
    if (err == 0 && fence_successor(node) != 0) return fence_open(node, why, why_bytes);
    if (err == 0 && past_is(node)) {
        /* It was not replaced yet; or it crashed meanwhile, and goes on. */
        if (!node->identity.formed) node_move(node, NODE_CHOSEN);
        past_say(node, why, why_bytes);
        diag_error(node->diag, "node", "%s", why);
        return 0;
    }
    if (err == 0) err = member_open(node, why, why_bytes);
    if (err == ERR_CORRUPT) say_way_out(node, why, why_bytes);
    return err;
}

int node_create(struct env *env, const struct node_config *config, struct diag *diag,
                struct node **out, char *why, size_t why_bytes)
{
    struct node *node = mem_zero(sizeof(*node));
    *node = (struct node){.env = env,
                          .diag = diag,
                          .config = *config,
                          .dir = mem_string(slice_str(config->dir)),
                          .budget = {.limit_bytes = config->memory_bytes / 2},
                          .map = {.folder = env_random(env) | 1}, /* 0 is none. */
                          .started_ms = env_now_ms(env)};
    node->config.dir = node->dir;
    if (config->listen_client.port == 0) node->config.listen_client = config->client;
    if (config->listen_peer.port == 0) node->config.listen_peer = config->peer;
    if (config->data_keys != NULL) node->keys = *config->data_keys;
    node->config.data_keys = &node->keys;
    env_timer_init(&node->tick, node_tick);
    node_disk_begin(node);
    int err = folder_take(node, why, why_bytes);
    if (err == 0) err = clients_open(node, why, why_bytes);
    if (err != 0) {
        node_free(node);
        return err;
    }
    if (node->state == NODE_ALONE && !past_is(node) && fence_successor(node) == 0)
        diag_info(diag, "node", "started node=%u, waiting to join a cluster",
                  (unsigned)node->config.node);
    env_timer_start(env, &node->tick, NODE_HEARTBEAT_MS);
    *out = node;
    return 0;
}

void node_abandon(struct node *node)
{
    struct serve *serve = node->serve;
    member_abandon(node);
    past_abandon(node);
    node_free(node);
    if (serve != NULL) serve_abandon(serve); /* Partitions hold its requests: after them. */
}

/* Everything is closed, but not for node_stop: the folder is outdated or superseded. */
static void node_go_on_alone(struct node *node)
{
    char why[512];
    node_move(node, NODE_ALONE);
    node_disk_begin(node);
    int err = clients_open(node, why, sizeof(why));
    if (err != 0 && node->config.replaced != NULL) node->config.replaced(node->config.arg, why);
}

void node_closed(struct node *node)
{
    void (*stopped)(void *) = node->ending.stopped;
    void *arg = node->ending.stopped_arg;
    CHECK(node->state == NODE_CLOSING);
    member_shut(node); /* Tails may still read from the stores. */
    if (node->serve != NULL) serve_destroy(node->serve);
    node->serve = NULL;
    if (stopped == NULL) {
        node_go_on_alone(node);
        return;
    }
    diag_info(node->diag, "node", "stopped");
    node_free(node);
    stopped(arg);
}

void node_view(struct node *node, struct node_view *out)
{
    bool member =
        node->state >= NODE_FORMING && node->member.parts != NULL && fence_successor(node) == 0;
    bool alone = node->state == NODE_ALONE;
    *out = (struct node_view){.serve = node->serve,
                              .node = node,
                              .config = &node->config,
                              .folder = alone ? node->map.folder : 0,
                              .past = node->past.seen == NULL ? 0 : seen_condemned(node->past.seen),
                              .past_of = past_is(node) ? node->identity.cluster : 0,
                              .started_ms = node->started_ms,
                              .budget = &node->budget,
                              .low = (node_flags(node) & LINK_STATE_LOW) != 0,
                              .scarce = node->disk.scarce,
                              .clock.expiry_ms = node->member.clock.times.expiry_ms,
                              .clock.trusted_ms = node->member.clock.trusted.ms,
                              .clock.held_ms = node->member.clock.held_ms,
                              .backup_ms = node->map.backup_ms,
                              .restoring = node->state < NODE_RUNNING && node->seeding.cluster != 0,
                              .env = node->env};
    if (node->past.overwritten != NULL)
        out->possible_loss = overwritten_reports(node->past.overwritten, &out->overwritten_count);
    fence_view(node, out);
    if (!member) return;
    out->identity = &node->identity;
    out->raft_id = node->member.raft_id;
    out->parts = node->member.parts;
    out->wal = node->member.wal;
    out->links = node->member.links;
    out->seen = node->past.seen;
    out->round_trip_ms = timing_measured_ms(&node->timing);
}
