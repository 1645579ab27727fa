/* raft/gate/gate_lead.c -- the leader side: the first entry, commits, proposals, transfers.
 *
 * libraft appends no entry at the start of a term, so we append a barrier (rule F1 in
 * gate_rules.h). Once that commits, the leader accepts proposals, transfers and membership changes.
 *
 *     NONE -> OPENING -> READY <-> TRIMMING
 *
 * OPENING falls back to NONE when leadership is lost first. Each new term of leadership starts over
 * at OPENING. */
#include <stdlib.h>

#include "raft/gate/gate_impl.h"

static void lead_move(struct gate *gate, enum gate_lead_state state)
{
    static const bool allowed[GATE_LEAD_STATES][GATE_LEAD_STATES] = {
        [GATE_LEAD_NONE] = {[GATE_LEAD_OPENING] = true},
        [GATE_LEAD_OPENING] = {[GATE_LEAD_NONE] = true, [GATE_LEAD_READY] = true},
        [GATE_LEAD_READY] = {[GATE_LEAD_OPENING] = true, [GATE_LEAD_TRIMMING] = true},
        [GATE_LEAD_TRIMMING] = {[GATE_LEAD_READY] = true},
    };
    CHECK(allowed[gate->lead.state][state]);
    gate->lead.state = state;
}

/* Whether libraft is using our only barrier request. */
static bool barrier_busy(const struct gate *gate)
{
    return gate->lead.state == GATE_LEAD_OPENING || gate->lead.state == GATE_LEAD_TRIMMING;
}

/* ---- barriers ---- */

/* Called from inside libraft, possibly while it is stepping down as leader. */
static void barrier_done(struct raft_barrier *barrier, int status)
{
    struct gate *gate = barrier->data;
    bool opened = status == 0 || gate->lead.state == GATE_LEAD_TRIMMING;
    lead_move(gate, opened ? GATE_LEAD_READY : GATE_LEAD_NONE);
}

static void barrier_append(struct gate *gate, enum gate_lead_state state)
{
    CHECK(!barrier_busy(gate));
    lead_move(gate, state);
    gate->lead.barrier.data = gate;
    CHECK(raft_barrier(&gate->raft, &gate->lead.barrier, barrier_done) == 0);
}

/* Rule F1: detect a won election and append the barrier. libraft has no callback for becoming
 * leader. */
bool gate_lead_begin(struct gate *gate)
{
    const struct raft *r = &gate->raft;
    if (r->state != RAFT_LEADER || gate->lead.term == r->current_term) return false;
    if (barrier_busy(gate) || r->transfer != NULL) return false;
    CHECK(r->current_term > gate->lead.term);
    gate->lead.term = r->current_term;
    gate->lead.elected_ms = env_now_ms(gate->config.env);
    memset(gate->lead.answers, 0, sizeof(gate->lead.answers));
    gate_defer_stop(gate);
    barrier_append(gate, GATE_LEAD_OPENING);
    return true;
}

void gate_lead_barrier(struct gate *gate)
{
    const struct raft *r = &gate->raft;
    if (!gate_ready(gate) || barrier_busy(gate) || r->transfer != NULL) return;
    if (r->last_applied == gate_last_index(gate)) barrier_append(gate, GATE_LEAD_TRIMMING);
}

/* ---- timers ---- */

/* Postpone the leader's timeouts by the expected sync time. libraft allows only one election
 * timeout for each step below, although each step waits for a disk. */
void gate_lead_tick(struct gate *gate)
{
    struct raft *r = &gate->raft;
    if (r->state != RAFT_LEADER) return;
    uint64_t now_ms = env_now_ms(gate->config.env);
    unsigned own_ms = gate_durable_ms(gate->timing.own_sync_ms);
    unsigned peer_ms = gate_durable_ms(gate->timing.peer_sync_ms);
    /* Do not step down while our term's first entry is being synced. Rule F1 holds back the
     * followers' responses during that time, so libraft cannot see that we have a quorum. */
    bool opening = gate_term_of(gate, r->last_stored) != r->current_term;
    if (opening && now_ms - gate->lead.elected_ms < own_ms) r->election_timer_start = now_ms;
    /* Extend a leadership transfer, because the target campaigns only once its log is durable (rule
     * F4). */
    if (r->transfer != NULL && now_ms - gate->lead.transfer_ms < peer_ms)
        r->transfer->start = now_ms;
    /* Extend a promotion, because the standby must sync and acknowledge a round of entries before
     * it becomes a voter. */
    if (r->leader_state.promotee_id != 0 && now_ms - gate->change.begun_ms < peer_ms)
        r->leader_state.round_start = now_ms;
}

/* ---- responses from followers ---- */

/* Rule F5: libraft checks for a quorum only at its last stored index, so it never commits while
 * appends are constantly in flight. So we wait until a quorum has an append's last entry, and only
 * then report the append as stored. This rule starts to apply once an entry of our own term is
 * stored. Before that, rule F1 holds back all acknowledgments. */
bool gate_lead_quorum(const struct gate *gate, index_t end)
{
    const struct raft *r = &gate->raft;
    if (!gate_on(gate, GATE_F5) || r->state != RAFT_LEADER) return true;
    if (gate_term_of(gate, r->last_stored) != r->current_term) return true;
    unsigned voters = 0, have = 0;
    for (unsigned i = 0; i < r->configuration.n; i++) {
        const struct raft_server *server = &r->configuration.servers[i];
        if (server->role != RAFT_VOTER) continue;
        voters++;
        if (server->id == r->id || r->leader_state.progress[i].match_index >= end) have++;
    }
    return have > voters / 2;
}

static bool answered_after(const struct gate *gate, unsigned at, uint64_t ms)
{
    const struct gate_answer *answer = &gate->lead.answers[at];
    return answer->id == gate->raft.configuration.servers[at].id && answer->ms > ms;
}

static void quorum_note(struct gate *gate, unsigned at)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    struct gate_lead *lead = &gate->lead;
    unsigned voters = 0, heard = 0;
    lead->answers[at] = (struct gate_answer){c->servers[at].id, env_now_ms(gate->config.env)};
    for (unsigned i = 0; i < c->n; i++) {
        if (c->servers[i].role != RAFT_VOTER) continue;
        voters++;
        heard += c->servers[i].id == gate->raft.id || answered_after(gate, i, lead->quorum_ms);
    }
    if (heard > voters / 2) lead->quorum_ms = lead->answers[at].ms;
}

uint64_t gate_quorum_ms(const struct gate *gate)
{
    return gate->lead.quorum_ms;
}

/* Rule F6: after a rejection, let libraft probe again immediately instead of at the next
 * heartbeat. */
void gate_lead_answered(struct gate *gate, const struct raft_message *message)
{
    struct raft *r = &gate->raft;
    unsigned at = gate_member_at(gate, message->server_id);
    if (r->state != RAFT_LEADER || at == r->configuration.n) return;
    if (message->append_entries_result.term == r->current_term) quorum_note(gate, at);
    if (!gate_on(gate, GATE_F6) || message->append_entries_result.rejected == 0) return;
    r->leader_state.progress[at].last_send = 0;
}

/* ---- host API ---- */

static void apply_done(struct raft_apply *req, int status, void *result)
{
    (void)status; /* The host learns the outcome through committed(). */
    (void)result;
    free(req);
}

int gate_propose(struct gate *gate, struct slice data, index_t *index)
{
    struct raft *r = &gate->raft;
    CHECK(data.len >= 1 && data.len <= ENTRY_BYTES_MAX);
    if (r->state != RAFT_LEADER) return ERR_NOT_LEADER;
    if (!gate_ready(gate) || r->transfer != NULL) return ERR_BUSY;
    gate_enter(gate);
    struct raft_apply *req = mem_zero(sizeof(*req));
    struct raft_buffer buffer = {gate_copy(data.data, data.len), data.len};
    *index = gate_last_index(gate) + 1;
    gate_defer_propose(gate, data.len);
    CHECK(raft_apply(r, req, &buffer, 1, apply_done) == 0);
    gate_defer_proposed(gate);
    CHECK(gate_last_index(gate) == *index); /* The entry got the index that we return. */
    gate_after(gate);
    return 0;
}

int gate_transfer(struct gate *gate, uint64_t to)
{
    struct raft *r = &gate->raft;
    if (r->state != RAFT_LEADER) return ERR_NOT_LEADER;
    if (!gate_ready(gate) || r->transfer != NULL) return ERR_BUSY;
    gate_enter(gate);
    gate_defer_stop(gate);
    gate->lead.transfer_ms = env_now_ms(gate->config.env);
    int rv = raft_transfer(r, &gate->lead.transfer, to, NULL);
    gate_after(gate);
    return gate_io_err(rv);
}

bool gate_ready(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    const struct gate_lead *lead = &gate->lead;
    return r->state == RAFT_LEADER && lead->term == r->current_term &&
           (lead->state == GATE_LEAD_READY || lead->state == GATE_LEAD_TRIMMING);
}

bool gate_transferring(const struct gate *gate)
{
    return gate->raft.transfer != NULL;
}

uint64_t gate_transfer_target(const struct gate *gate)
{
    return gate_transferring(gate) ? gate->raft.transfer->id : 0;
}

index_t gate_match(const struct gate *gate, uint64_t id)
{
    const struct raft *r = &gate->raft;
    unsigned at = gate_member_at(gate, id);
    if (r->state != RAFT_LEADER || at == r->configuration.n) return 0;
    return r->leader_state.progress[at].match_index;
}

bool gate_answers(const struct gate *gate, uint64_t id)
{
    const struct raft *r = &gate->raft;
    unsigned at = gate_member_at(gate, id);
    if (r->state != RAFT_LEADER || at == r->configuration.n) return false;
    /* libraft clears recent_recv every election timeout, so also check when the gate last saw a
     * response from this peer. */
    uint64_t now_ms = env_now_ms(gate->config.env), recent_ms = r->election_timeout / 2;
    return r->leader_state.progress[at].recent_recv ||
           answered_after(gate, at, now_ms > recent_ms ? now_ms - recent_ms : 0);
}
