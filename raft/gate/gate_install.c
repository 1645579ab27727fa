/* raft/gate/gate_install.c -- replaces our log with a leader's snapshot.
 *
 * A leader sends a snapshot when its log does not go back far enough for this node. Then:
 * 1. The host fetches the snapshot's data (host.install) and calls gate_install_ready.
 * 2. libraft gets the message, discards its log, and requests that the snapshot be persisted.
 * 3. The host replaces its state (host.install_commit) and calls gate_install_done.
 *
 *     NONE -> WANTED -> FETCHING -> FETCHED -> GIVEN -> TAKEN -> COMMITTING -> NONE
 *
 * If a newer snapshot arrives during the fetch, the state returns to WANTED. Before TAKEN, an
 * install ends without effect if the fetch fails, the message queue is full, or libraft ignores the
 * message. The leader then sends the snapshot again. From TAKEN on, our log is discarded, and only
 * a restart would bring it back. */
#include "raft/gate/gate_impl.h"

static void install_move(struct gate *gate, enum gate_install_state state)
{
    static const bool allowed[GATE_INSTALL_STATES][GATE_INSTALL_STATES] = {
        [GATE_INSTALL_NONE] = {[GATE_INSTALL_WANTED] = true},
        [GATE_INSTALL_WANTED] = {[GATE_INSTALL_WANTED] = true, [GATE_INSTALL_FETCHING] = true},
        [GATE_INSTALL_FETCHING] = {[GATE_INSTALL_NONE] = true,
                                   [GATE_INSTALL_WANTED] = true,
                                   [GATE_INSTALL_FETCHED] = true},
        [GATE_INSTALL_FETCHED] = {[GATE_INSTALL_NONE] = true, [GATE_INSTALL_GIVEN] = true},
        [GATE_INSTALL_GIVEN] = {[GATE_INSTALL_NONE] = true, [GATE_INSTALL_TAKEN] = true},
        [GATE_INSTALL_TAKEN] = {[GATE_INSTALL_COMMITTING] = true},
        [GATE_INSTALL_COMMITTING] = {[GATE_INSTALL_NONE] = true},
    };
    CHECK(allowed[gate->install.state][state]);
    gate->install.state = state;
}

/* Whether we hold a snapshot message whose data has not been fetched yet. */
static bool is_fetching(const struct gate *gate)
{
    enum gate_install_state state = gate->install.state;
    return state == GATE_INSTALL_WANTED || state == GATE_INSTALL_FETCHING;
}

/* ---- fetching the snapshot's data ---- */

bool gate_install_new(const struct gate *gate, const struct gate_arrival *arrival)
{
    const struct raft *r = &gate->raft;
    const struct raft_install_snapshot *s = &arrival->message.install_snapshot;
    if (arrival->message.type != RAFT_IO_INSTALL_SNAPSHOT || arrival->fetched) return false;
    if (s->term < r->current_term || s->last_index <= r->commit_index) return false;
    return gate_term_of(gate, s->last_index) < s->last_term &&
           !gate_in_contradicts(gate, &arrival->message);
}

bool gate_install_busy(const struct gate *gate)
{
    return gate->install.state >= GATE_INSTALL_FETCHED;
}

void gate_install_want(struct gate *gate, struct raft_message *message)
{
    struct raft_message *old = &gate->install.message;
    const struct raft_install_snapshot *a = &old->install_snapshot;
    const struct raft_install_snapshot *b = &message->install_snapshot;
    if (is_fetching(gate)) {
        if (old->server_id == message->server_id && a->term == b->term &&
            a->last_index == b->last_index) {
            gate_msg_free(message);
            return;
        }
        gate_msg_free(old);
    }
    install_move(gate, GATE_INSTALL_WANTED);
    *old = *message;
}

void gate_install_ask(struct gate *gate)
{
    if (gate->install.state != GATE_INSTALL_WANTED) return;
    install_move(gate, GATE_INSTALL_FETCHING);
    const struct raft_install_snapshot *s = &gate->install.message.install_snapshot;
    struct buf configuration = {0};
    gate_configuration_write(&configuration, &s->conf);
    struct gate_snapshot snapshot = {.index = s->last_index,
                                     .term = s->last_term,
                                     .configuration = buf_bytes(&configuration),
                                     .configuration_index = s->conf_index,
                                     .data = {s->data.base, s->data.len}};
    const struct gate_host *host = &gate->config.host;
    host->install(host->arg, gate->install.message.server_id, &snapshot);
    buf_free(&configuration);
}

/* The host may fetch a newer snapshot than the message announced. Update the message to describe
 * that snapshot, `later`. Otherwise this node would still need the entries between the two
 * snapshots. If all copies of those entries were lost, this node could never catch up, and a new
 * leader could not commit. */
static void update_snapshot(struct raft_message *message, const struct gate_snapshot *later)
{
    struct raft_install_snapshot *m = &message->install_snapshot;
    struct raft_snapshot *s = gate_snapshot_copy(later);
    CHECK(s->index >= m->last_index);
    gate_msg_free(message);
    m->last_index = s->index;
    m->last_term = s->term;
    m->conf = s->configuration;
    m->conf_index = s->configuration_index;
    m->data = s->bufs[0];
    raft_free(s->bufs);
    raft_free(s);
}

void gate_install_ready(struct gate *gate, bool ok, const struct gate_snapshot *later)
{
    struct raft_message *message = &gate->install.message;
    gate_enter(gate);
    if (ok) {
        install_move(gate, GATE_INSTALL_FETCHED);
        if (later != NULL) update_snapshot(message, later);
        struct gate_arrival arrival = {.message = *message, .fetched = true};
        arrival.bytes = sizeof(arrival) + message->install_snapshot.data.len;
        gate_in_take(gate, &arrival);
    } else {
        install_move(gate, GATE_INSTALL_NONE);
        gate_msg_free(message);
    }
    gate_after(gate);
}

void gate_install_drop(struct gate *gate)
{
    install_move(gate, GATE_INSTALL_NONE);
}

/* ---- handing the snapshot to libraft ---- */

void gate_install_give(struct gate *gate)
{
    install_move(gate, GATE_INSTALL_GIVEN);
    /* The snapshot will discard our uncommitted entries. Pass them to host.dropped now, because
     * libraft frees its log before it calls us again. */
    gate_log_dropping(gate, gate_commit(gate) + 1);
}

void gate_install_given(struct gate *gate)
{
    if (gate->install.state == GATE_INSTALL_GIVEN) install_move(gate, GATE_INSTALL_NONE);
}

/* Accept libraft's request to persist a snapshot. The data must have been fetched already, or else
 * the host could not commit the snapshot. */
void gate_install_put(struct gate *gate, struct raft_io_snapshot_put *req,
                      const struct raft_snapshot *snapshot)
{
    install_move(gate, GATE_INSTALL_TAKEN);
    gate->install.req = req;
    gate->install.snapshot = snapshot;
    gate_log_replaced(gate, snapshot->index);
    gate_follow_installed(gate, snapshot->index);
}

bool gate_install_commit(struct gate *gate)
{
    if (gate->install.state != GATE_INSTALL_TAKEN) return false;
    install_move(gate, GATE_INSTALL_COMMITTING);
    gate_notify_installed(gate, gate->install.snapshot);
    return true;
}

void gate_install_done(struct gate *gate)
{
    struct raft_io_snapshot_put *req = gate->install.req;
    gate_enter(gate);
    install_move(gate, GATE_INSTALL_NONE);
    gate_log_installed(gate, gate->told.committed);
    gate_members_installed(gate);
    req->cb(req, 0);
    gate_after(gate);
}

/* ---- queries and shutdown ---- */

bool gate_installing(const struct gate *gate)
{
    return gate->install.state != GATE_INSTALL_NONE && gate->install.state != GATE_INSTALL_GIVEN;
}

bool gate_install_replaces(const struct gate *gate)
{
    return gate->install.state >= GATE_INSTALL_TAKEN;
}

/* Return whether to tell peer `to` that an install is in progress. Returns false while we are
 * fetching from a different node. That node may be dead, so `to` must be free to send its own
 * snapshot. */
bool gate_install_from(const struct gate *gate, uint64_t to)
{
    return gate_installing(gate) && !(is_fetching(gate) && gate->install.message.server_id != to);
}

void gate_install_close(struct gate *gate)
{
    struct gate_install *in = &gate->install;
    if (is_fetching(gate)) gate_msg_free(&in->message);
    if (!gate_install_replaces(gate)) return;
    struct raft_buffer *bufs = in->snapshot->bufs; /* libraft leaks these on cancellation. */
    in->req->cb(in->req, RAFT_CANCELED);
    raft_free(bufs);
}
