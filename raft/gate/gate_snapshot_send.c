/* raft/gate/gate_snapshot_send.c -- sends a snapshot to peers whose next entry has been compacted.
 *
 * libraft requests a snapshot, the host creates it, and libraft sends it. The send request stays
 * open until the peer either has the snapshot or reports having lost it (rule F17 in gate_rules.h).
 *
 *     NONE -> ASKED -> NONE
 *               |
 *               +-> REFUSED -> NONE    the host failed; retry after the next tick
 *
 * Only a leader waits for snapshots. Pending requests are canceled when leadership is lost. */
#include <stdlib.h>

#include "raft/gate/gate_impl.h"

static void snapshot_move(struct gate *gate, enum gate_seed_state state)
{
    static const bool allowed[GATE_SEED_STATES][GATE_SEED_STATES] = {
        [GATE_SEED_NONE] = {[GATE_SEED_ASKED] = true},
        [GATE_SEED_ASKED] = {[GATE_SEED_NONE] = true, [GATE_SEED_REFUSED] = true},
        [GATE_SEED_REFUSED] = {[GATE_SEED_NONE] = true},
    };
    CHECK(allowed[gate->seed.state][state]);
    gate->seed.state = state;
}

/* ---- getting a snapshot from the host ---- */

void gate_seed_get(struct gate *gate, struct raft_io_snapshot_get *req)
{
    struct gate_seed *seed = &gate->seed;
    CHECK(gate->raft.state == RAFT_LEADER);
    /* libraft has at most one snapshot request pending per member. */
    CHECK(seed->gets_count < ARRAY_COUNT(seed->gets));
    seed->gets[seed->gets_count++] = req;
}

void gate_seed_ask(struct gate *gate)
{
    if (gate->seed.gets_count == 0 || gate->seed.state != GATE_SEED_NONE) return;
    snapshot_move(gate, GATE_SEED_ASKED);
    const struct gate_host *host = &gate->config.host;
    host->snapshot_get(host->arg, gate->raft.log.snapshot.last_index);
}

void gate_seed_tick(struct gate *gate)
{
    if (gate->seed.state == GATE_SEED_REFUSED) snapshot_move(gate, GATE_SEED_NONE);
}

struct raft_snapshot *gate_snapshot_copy(const struct gate_snapshot *from)
{
    struct raft_snapshot *s = gate_alloc(sizeof(*s));
    *s = (struct raft_snapshot){.index = from->index,
                                .term = from->term,
                                .configuration_index = from->configuration_index,
                                .n_bufs = 1};
    CHECK(gate_configuration_decode(from->configuration, &s->configuration) == 0);
    s->bufs = gate_alloc(sizeof(s->bufs[0]));
    s->bufs[0] = (struct raft_buffer){gate_copy(from->data.data, from->data.len), from->data.len};
    return s;
}

/* Complete all pending snapshot requests. Their callbacks may add new ones. */
static void complete_requests(struct gate *gate, const struct gate_snapshot *snapshot)
{
    struct gate_seed *seed = &gate->seed;
    struct raft_io_snapshot_get *gets[GATE_MEMBERS_MAX];
    size_t count = seed->gets_count;
    memcpy(gets, seed->gets, sizeof(gets));
    seed->gets_count = 0;
    for (size_t i = 0; i < count; i++)
        gets[i]->cb(gets[i], gate_snapshot_copy(snapshot), 0);
}

void gate_snapshot_ready(struct gate *gate, const struct gate_snapshot *snapshot)
{
    gate_enter(gate);
    if (snapshot != NULL && snapshot->index >= gate->raft.log.snapshot.last_index) {
        CHECK(snapshot->data.len <= GATE_SNAPSHOT_DATA_MAX);
        snapshot_move(gate, GATE_SEED_NONE);
        complete_requests(gate, snapshot);
    } else {
        snapshot_move(gate, GATE_SEED_REFUSED);
    }
    gate_after(gate);
}

/* ---- snapshots in flight ---- */

/* Keep the request open until the peer has the snapshot. Fail it if there is no link. */
void gate_seed_send(struct gate *gate, struct raft_io_send *req, uint64_t to)
{
    struct gate_seed *seed = &gate->seed;
    if (!gate_out_room(gate, to)) {
        gate_out_finish(gate, req, RAFT_NOCONNECTION);
        return;
    }
    seed->installs_count++;
    if (!gate_on(gate, GATE_F17)) {
        gate_out_finish(gate, req, 0);
        return;
    }
    struct gate_shipment *s = mem_alloc(sizeof(*s));
    *s = (struct gate_shipment){req, to, env_now_ms(gate->config.env), seed->shipments};
    seed->shipments = s;
}

static void send_finish(struct gate *gate, struct gate_shipment **at, int status)
{
    struct gate_shipment *s = *at;
    *at = s->next;
    gate_out_finish(gate, s->req, status);
    free(s);
}

/* Whether libraft still believes that `to` is installing our snapshot. */
static bool is_installing(const struct gate *gate, uint64_t to)
{
    const struct raft *r = &gate->raft;
    unsigned at = gate_member_at(gate, to);
    return r->state == RAFT_LEADER && at < r->configuration.n &&
           r->leader_state.progress[at].state == PROGRESS_SNAPSHOT;
}

bool gate_seed_end(struct gate *gate)
{
    struct gate_seed *seed = &gate->seed;
    for (struct gate_shipment **at = &seed->shipments; *at != NULL; at = &(*at)->next) {
        if (is_installing(gate, (*at)->to)) continue;
        send_finish(gate, at, 0);
        return true;
    }
    /* Cancel pending requests once we no longer lead. Otherwise they would pile up from term to
     * term while the host cannot create a snapshot. */
    if (seed->gets_count == 0 || gate->raft.state == RAFT_LEADER) return false;
    struct raft_io_snapshot_get *get = seed->gets[--seed->gets_count];
    get->cb(get, NULL, RAFT_CANCELED);
    return true;
}

/* ---- peer responses ---- */

/* Rule F17: fail the send if the snapshot was lost, because libraft would wait hours for a timeout.
 * We assume a loss when the peer rejects our heartbeats and reports that it is not installing. */
static void detect_lost_snapshot(struct gate *gate, const struct gate_arrival *arrival)
{
    const struct raft_message *m = &arrival->message;
    uint64_t now = env_now_ms(gate->config.env);
    struct gate_shipment **at = &gate->seed.shipments;
    while (*at != NULL && (*at)->to != m->server_id)
        at = &(*at)->next;
    if (*at == NULL) return;
    if (arrival->installing) (*at)->seen_ms = now;
    bool lost = m->append_entries_result.rejected != 0 && !arrival->installing &&
                now - (*at)->seen_ms >= 2 * (uint64_t)gate->timing.election_ms;
    if (lost) send_finish(gate, at, RAFT_NOCONNECTION);
}

/* Rule F17: keep libraft from abandoning an install too early. libraft requests a new snapshot
 * whenever the peer rejects an append at the snapshot's last index. All of an idle leader's
 * heartbeats refer to that index, so dozens of requests would pile up while the host creates the
 * first snapshot. Only `detect_lost_snapshot` may abandon an install. */
static void keep_installing(const struct gate *gate, struct raft_message *m)
{
    if (!gate_on(gate, GATE_F17) || !is_installing(gate, m->server_id)) return;
    struct raft_append_entries_result *result = &m->append_entries_result;
    unsigned at = gate_member_at(gate, m->server_id);
    if (result->rejected != gate->raft.leader_state.progress[at].snapshot_index) return;
    /* Change the index, so that libraft ignores the rejection but still sees the peer as alive. */
    if (result->rejected != 0) result->rejected++;
}

void gate_seed_answered(struct gate *gate, struct gate_arrival *arrival)
{
    detect_lost_snapshot(gate, arrival);
    keep_installing(gate, &arrival->message);
}

/* ---- queries and shutdown ---- */

bool gate_seeding(const struct gate *gate)
{
    for (const struct gate_shipment *s = gate->seed.shipments; s != NULL; s = s->next)
        /* Ignore peers that are no longer reachable. */
        if (gate_out_room(gate, s->to)) return true;
    return gate->seed.gets_count > 0;
}

void gate_seed_close(struct gate *gate)
{
    struct gate_seed *seed = &gate->seed;
    while (seed->shipments != NULL) {
        struct gate_shipment *s = seed->shipments;
        seed->shipments = s->next;
        s->req->cb(s->req, RAFT_CANCELED);
        free(s);
    }
    for (size_t i = 0; i < seed->gets_count; i++)
        seed->gets[i]->cb(seed->gets[i], NULL, RAFT_CANCELED);
}
