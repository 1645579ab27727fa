/* raft/node/node_turn.c -- what a running node does: the tick, items from the links, and what
 * partitions, confirmation, installs and the write-ahead log ask of it. */
#include "log/env/timer_grid.h"
#include "raft/node/node_impl.h"

enum { CATCH_UP_BYTES = 16 * 1024 }; /* A smaller message adds little to what has to be applied. */

/* ---- for partitions ---- */

static void part_wants_send(void *arg, part_t part, uint64_t to, struct slice message,
                            enum gate_priority priority)
{
    struct node *node = arg;
    struct links *links = node->member.links;
    if (links == NULL) return;
    to = replica_node_id(to);
    bool patient = priority == GATE_ORDERED || priority == GATE_DEFERRED;
    size_t room = patient ? links_patient_room(links, to) : links_room(links, to, LINK_MESSAGES);
    if (room < message.len + sizeof(uint16_t)) return;
    struct buf *buf;
    if (priority == GATE_ORDERED)
        buf = links_patient_begin(links, to, part, NODE_ITEM_RAFT);
    else if (priority == GATE_DEFERRED)
        buf = links_deferred_begin(links, to, part, NODE_ITEM_RAFT);
    else if (priority == GATE_LAZY)
        buf = links_lazy_begin(links, to, NODE_ITEM_RAFT);
    else
        buf = links_begin(links, to, LINK_MESSAGES, NODE_ITEM_RAFT);
    if (buf == NULL) return;
    buf_u16(buf, part);
    buf_put(buf, message.data, message.len);
    links_end(links);
}

static size_t part_wants_room(void *arg, uint64_t to)
{
    struct node *node = arg;
    if (node->member.links == NULL) return 0;
    size_t room = links_patient_room(node->member.links, replica_node_id(to));
    return room > sizeof(uint16_t) ? room - sizeof(uint16_t) : 0;
}

static bool part_wants_clogged(void *arg, uint64_t to)
{
    const struct node *node = arg;
    return node->member.links != NULL && links_clogged(node->member.links, replica_node_id(to));
}

static bool part_wants_heard(void *arg, uint64_t id, int64_t *wall_ms, uint8_t *flags)
{
    struct node *node = arg;
    id = replica_node_id(id);
    if (id != node->member.raft_id)
        return node->member.links != NULL && links_heard(node->member.links, id, wall_ms, flags);
    *wall_ms = env_wall_ms(node->env);
    *flags = node_flags(node);
    return true;
}

static void part_wants_ask(void *arg, part_t part)
{
    struct node *node = arg;
    confirm_ask(node->member.confirm, part);
}

static void part_wants_forget(void *arg, part_t part)
{
    struct node *node = arg;
    confirm_forget(node->member.confirm, part);
}

static void part_wants_fetch(void *arg, part_t part, uint64_t from, index_t index)
{
    struct node *node = arg;
    if (node->member.install == NULL) return; /* The node is closing. */
    if (from == 0)
        install_cancel(node->member.install, part);
    else
        install_fetch(node->member.install, part, replica_node_id(from), index);
}

static void part_wants_tell(void *arg, part_t part, index_t index, uint64_t history)
{
    struct node *node = arg;
    for (unsigned i = 0; node->member.links != NULL && i < node->local.partners_count; i++) {
        uint64_t to = links_peer_id(node->member.links, node->local.partners[i]);
        struct buf *buf =
            to == 0 ? NULL : links_begin(node->member.links, to, LINK_MESSAGES, NODE_ITEM_TELL);
        if (buf == NULL) continue;
        buf_u16(buf, part);
        buf_u64(buf, index);
        buf_u64(buf, history);
        links_end(node->member.links);
    }
}

struct part_host node_part_host(struct node *node)
{
    return (struct part_host){.send = part_wants_send,
                              .clogged = part_wants_clogged,
                              .room = part_wants_room,
                              .heard = part_wants_heard,
                              .ask = part_wants_ask,
                              .forget = part_wants_forget,
                              .fetch = part_wants_fetch,
                              .tell = part_wants_tell,
                              .dropped = past_dropped,
                              .arg = node};
}

/* ---- for confirmation ---- */

static bool confirm_wants_claim(void *arg, part_t part, struct confirm_claim *out)
{
    struct node *node = arg;
    return part_claim(node->member.parts[part], out);
}

static void confirm_wants_confirmed(void *arg, part_t part)
{
    struct node *node = arg;
    part_confirmed(node->member.parts[part]);
}

static bool confirm_wants_term(void *arg, part_t part, term_t *term)
{
    struct node *node = arg;
    const struct part *replica = local_part(node, part);
    if (replica != NULL) return part_vouch(replica, term);
    *term = 0; /* No leader has this term, so the answer does not count. */
    return true;
}

static void confirm_wants_send(void *arg, uint64_t to, bool question, struct slice bytes)
{
    struct node *node = arg;
    if (node->member.links == NULL) return;
    /* A lost question is asked again by confirm_tick. */
    (void)links_send(node->member.links, to, LINK_MESSAGES,
                     question ? NODE_ITEM_ASK : NODE_ITEM_ANSWER, bytes);
}

struct confirm_host node_confirm_host(struct node *node)
{
    return (struct confirm_host){.claim = confirm_wants_claim,
                                 .confirmed = confirm_wants_confirmed,
                                 .term = confirm_wants_term,
                                 .send = confirm_wants_send,
                                 .arg = node};
}

/* ---- for installs ---- */

static void install_wants_send(void *arg, uint64_t to, enum install_item kind, struct slice bytes)
{
    struct node *node = arg;
    if (install_is_program(to)) {
        serve_rows(node->serve, to, (uint8_t)kind, bytes);
        return;
    }
    if (node->member.links == NULL) return;
    /* A lost request is said again by install_tick. */
    (void)links_send(node->member.links, to, LINK_BULK, (uint8_t)kind, bytes);
}

static struct store *install_wants_store(void *arg, part_t part)
{
    struct node *node = arg;
    struct part *replica = node->state == NODE_RUNNING ? local_part(node, part) : NULL;
    return replica != NULL ? part_store(replica) : NULL;
}

static void install_meets_damage(void *arg, part_t part)
{
    struct node *node = arg;
    (void)part_hand_over(node->member.parts[part]); /* They are whole elsewhere. */
}

static bool install_wants_take(void *arg, part_t part, struct store_install *staged, index_t index)
{
    struct node *node = arg;
    return part_take(node->member.parts[part], staged, index);
}

static void install_wants_checkpoint(void *arg, part_t part)
{
    struct node *node = arg;
    part_checkpoint(node->member.parts[part]);
}

static void install_wants_done(void *arg, part_t part, struct store_install *staged, index_t index)
{
    struct node *node = arg;
    part_staged(node->member.parts[part], staged, index);
}

struct install_host node_install_host(struct node *node)
{
    return (struct install_host){.send = install_wants_send,
                                 .store = install_wants_store,
                                 .room = node_disk_room,
                                 .damaged = install_meets_damage,
                                 .done = install_wants_done,
                                 .take = install_wants_take,
                                 .checkpoint = install_wants_checkpoint,
                                 .budget = &node->budget,
                                 .disk_low = &node->disk.low,
                                 .arg = node};
}

/* ---- for the write-ahead log ---- */

static void wal_durable_up_to(void *arg, batch_t durable)
{
    struct node *node = arg;
    if (node->member.links != NULL) links_set_durable(node->member.links, durable);
    timing_written(node);
    for (unsigned i = 0; i < node->local.parts_count; i++)
        part_durable(node->local.parts[i], durable);
    confirm_settled(node->member.confirm);
}

struct wal_handlers node_wal_handlers(struct node *node)
{
    return (struct wal_handlers){.replayed = member_replayed,
                                 .durable = wal_durable_up_to,
                                 .space = node_disk_space,
                                 .arg = node};
}

/* ---- from the links ---- */

static int item_raft(struct node *node, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    part_t part = read_u16(&r);
    if (r.failed || part >= node->identity.parts_count) return ERR_CORRUPT;
    struct slice message = {r.at, reader_left(&r)};
    struct part *replica = local_part(node, part);
    if (replica == NULL) return 0; /* The sender's map is newer or older than ours. */
    part_receive(replica, message, !map_awaits_level(node));
    if (message.len > CATCH_UP_BYTES) timing_entries_received(node, replica);
    return 0;
}

static int item_tell(struct node *node, uint64_t from, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    part_t part = read_u16(&r);
    index_t index = read_u64(&r);
    uint64_t history = read_u64(&r);
    if (!reader_done(&r) || part >= node->identity.parts_count) return ERR_CORRUPT;
    struct part *replica = local_part(node, part);
    if (replica != NULL) part_heard(replica, from, index, history);
    return 0;
}

static int item_receive(struct node *node, uint64_t from, uint8_t kind, struct slice bytes)
{
    switch (kind) {
        case NODE_ITEM_RAFT:
            return item_raft(node, bytes);
        case NODE_ITEM_ASK:
            return confirm_receive(node->member.confirm, from, true, bytes);
        case NODE_ITEM_ANSWER:
            return confirm_receive(node->member.confirm, from, false, bytes);
        case NODE_ITEM_TELL:
            return item_tell(node, from, bytes);
        case NODE_ITEM_MAP:
            return map_receive(node, bytes);
        case NODE_ITEM_MAP_VERSION:
            return map_version_received(node, from, bytes);
        case NODE_ITEM_MAP_REQUEST:
            map_send(node, from);
            return 0;
        case NODE_ITEM_LEFT:
            return place_receive(node, bytes);
        case NODE_ITEM_VOTED:
            return past_receive(node, bytes);
        case NODE_ITEM_TIME:
            return node_clock_receive(node, bytes);
        case NODE_ITEM_COLD:
            return mover_receive(node->member.mover, identity_node_of(from), bytes);
        case NODE_ITEM_PING:
            return timing_ping_received(node, from, bytes);
        case NODE_ITEM_PONG:
            return timing_pong_received(node, from, bytes);
        default:
            return ERR_CORRUPT;
    }
}

static void links_received(void *arg, uint64_t from, enum link_class class, uint8_t kind,
                           struct slice bytes)
{
    struct node *node = arg;
    if (class == LINK_BULK && map_awaits_level(node)) return; /* Installs ask again. */
    int err = class == LINK_BULK ? install_receive(node->member.install, from, kind, bytes)
                                 : item_receive(node, from, kind, bytes);
    /* The frame's checksum held, so this is a bug of the other side, not damage. */
    if (err != 0)
        diag_error(node->diag, "node", "invalid message from=%u kind=%u",
                   (unsigned)identity_node_of(from), (unsigned)kind);
}

static void links_up(void *arg, uint64_t to, enum link_class class, bool up)
{
    struct node *node = arg;
    /* libraft, confirm and install repeat what was lost. */
    if (!up || class != LINK_MESSAGES) return;
    map_say(node, to);
    if (!node->member.clock.guessed)
        node_clock_tell(node, to); /* The peer's time must arrive first. */
}

static void links_replaced(void *arg, uint64_t by)
{
    map_replaced(arg, by);
}

static void links_forgotten(void *arg, uint8_t by, batch_t batch)
{
    past_told(arg, by, batch);
}

static void links_want_map(void *arg, struct buf *out)
{
    identity_put_map(&((struct node *)arg)->identity, out);
}

static void links_heard_map(void *arg, struct slice map)
{
    (void)!map_receive(arg, map); /* It logs why. */
}

/* A replica that has no entry does not know who votes: whoever the map lists may. */
static bool links_want_votes(void *arg, uint8_t number)
{
    const struct node *node = arg;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct gate_member members[GATE_MEMBERS_MAX];
        const struct gate *gate = part_gate(node->local.parts[i]);
        const struct replicas *row =
            &node->identity.placement.parts[part_number(node->local.parts[i])];
        size_t count = gate == NULL ? 0 : gate_members(gate, members);
        if (count == 0 && replicas_find(row, number) != NULL) return true;
        for (size_t k = 0; k < count; k++)
            if (members[k].role == GATE_VOTER && identity_node_of(members[k].id) == number)
                return true;
    }
    return false;
}

struct links_handlers node_links_handlers(struct node *node)
{
    return (struct links_handlers){.received = links_received,
                                   .up = links_up,
                                   .replaced = links_replaced,
                                   .forgotten = links_forgotten,
                                   .forgetful_voted = past_voted,
                                   .successor_of = fence_check_caller,
                                   .superseded = fence_told,
                                   .map_put = links_want_map,
                                   .map_heard = links_heard_map,
                                   .votes = links_want_votes,
                                   .is_revoked = map_refuses_peer,
                                   .arg = node};
}

/* ---- memory ---- */

/* Each partition may have as much of a budget as all of them leave free: one that is busy alone
 * gets half, and n of them a part in n + 1 each. What idle ones hold leaves the others little, but
 * never less than half of an equal part. */
static size_t share_of(const struct node *node, unsigned share, size_t used_bytes)
{
    size_t bytes = node->config.memory_bytes / share;
    size_t least_bytes = bytes / (node->local.parts_count > 0 ? node->local.parts_count : 1) / 2;
    size_t free_bytes = used_bytes < bytes ? bytes - used_bytes : 0;
    return free_bytes > least_bytes ? free_bytes : least_bytes;
}

static void share_tick(struct node *node)
{
    size_t log_bytes = 0, queued_bytes = 0, held_bytes = 0, bulk_count = 0;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct part_stats stats;
        part_stats(node->local.parts[i], &stats);
        log_bytes += stats.log_bytes;
        queued_bytes += stats.queued_bytes;
        held_bytes += stats.held_bytes;
        bulk_count += stats.bulk;
    }
    size_t bulk_bytes = node->disk.scarce ? 0 : PART_BULK_BYTES;
    node->share =
        (struct part_share){.log_bytes = share_of(node, NODE_LOGS_SHARE, log_bytes),
                            .queue_bytes = share_of(node, NODE_QUEUES_SHARE, queued_bytes),
                            .held_bytes = share_of(node, NODE_HELD_SHARE, held_bytes),
                            .bulk_bytes = bulk_bytes / (bulk_count == 0 ? 1 : bulk_count)};
    for (unsigned i = 0; i < node->local.parts_count; i++)
        part_share(node->local.parts[i], &node->share);
}

/* ---- the tick ---- */

void node_tick(struct env_timer *timer)
{
    struct node *node = CONTAINER_OF(timer, struct node, tick);
    /* libuv counts in whole milliseconds, and would wake up twice for any other time. */
    env_timer_start_aligned(node->env, timer, NODE_HEARTBEAT_MS, 1);
    form_tick(node);
    fence_tick(node);
    if (node->state >= NODE_RUNNING && node->member.parts != NULL) {
        local_tick(node);
        share_tick(node);
        timing_tick(node);
        node_clock_tick(node);
        election_log_tick(&node->election_log);
        /* All partitions in one turn: their messages share frames. */
        for (unsigned i = 0; i < node->local.parts_count; i++)
            part_tick(node->local.parts[i]);
        confirm_tick(node->member.confirm);
        if (node->state < NODE_CLOSING) {
            install_tick(node->member.install);
            if (node->member.links != NULL)
                links_tick(node->member.links); /* None if it stops while forming. */
        }
        seen_tick(node->past.seen);
        overwritten_tick(node->past.overwritten);
        node_disk_tick(node);
        node_cold_tick(node);
        balance_tick(node);
        map_tick(node);
        place_tick(node);
        if (timing_calm(node)) env_timer_start_aligned(node->env, timer, NODE_CALM_TICK_MS, 1);
    }
    node_stop_tick(node); /* Last: it may free the node. */
}
