/* raft/gate/gate_defer.c -- delays small entries for the followers that a commit does not need.
 *
 * At a low write rate, every entry costs every follower a wakeup and a disk sync. To save that
 * work, the leader sends an entry immediately to just enough followers for a majority. These are
 * the preferred followers. For any other voter, the entry waits until some partition sends that
 * node another entry, or until the next tick. One sync can then cover several entries. To Raft,
 * this looks like a slow link.
 *
 * The preferred followers are those that would campaign first. The first candidate after a failure
 * therefore has the longest log, and can win.
 *
 * Entries are deferred only while the preferred followers keep responding within PROMPT_US. If a
 * response is late, the deferred entries are sent immediately, so only one commit is delayed, by
 * PROMPT_US. With slow disks or high network latency, nothing is ever deferred. */
#include "raft/gate/gate_impl.h"

enum {
    PROMPT_US = 3000,
    PROMPT_COUNT = 8, /* Deferring starts after this many consecutive responses within PROMPT_US. */
    LAG_MAX = 4,      /* A voter that is at most this many entries behind counts as caught up. */
    /* The largest entry to defer. Beyond this size, the cost of a wakeup matters little. */
    DEFERRED_BYTES_MAX = 4 * 1024,
};

/* Return whether entries can commit without the member at index `at`. The majority must come from
 * the leader and the voters that would campaign before this member. */
static bool is_spare(const struct gate *gate, unsigned at)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    unsigned voters_count = 0, before_count = 0, turn = gate_vote_turn(gate, c->servers[at].id);
    for (unsigned i = 0; i < c->n; i++) {
        uint64_t id = c->servers[i].id;
        if (c->servers[i].role != RAFT_VOTER) continue;
        voters_count++;
        before_count += id == gate->raft.id || gate_vote_turn(gate, id) < turn;
    }
    return before_count > voters_count / 2;
}

static bool is_other_voter(const struct gate *gate, unsigned at)
{
    const struct raft_server *server = &gate->raft.configuration.servers[at];
    return server->role == RAFT_VOTER && server->id != gate->raft.id;
}

static bool preferred_have(const struct gate *gate, index_t index)
{
    const struct raft *r = &gate->raft;
    for (unsigned i = 0; i < r->configuration.n; i++)
        if (is_other_voter(gate, i) && r->leader_state.progress[i].match_index < index &&
            !is_spare(gate, i))
            return false;
    return true;
}

/* Start timing the followers' responses to the last entry. */
static void watch_last(struct gate *gate)
{
    gate->defer.watched = gate_last_index(gate);
    gate->defer.due_us = env_now_us(gate->config.env) + PROMPT_US;
}

static void timer_start(struct gate *gate)
{
    uint64_t now_us = env_now_us(gate->config.env), due_us = gate->defer.due_us;
    env_timer_start_us(gate->config.env, &gate->defer.timer, due_us > now_us ? due_us - now_us : 0);
}

void gate_defer_stop(struct gate *gate)
{
    const struct raft *r = &gate->raft;
    struct gate_defer *defer = &gate->defer;
    env_timer_stop(gate->config.env, &defer->timer);
    for (unsigned i = 0; r->state == RAFT_LEADER && i < r->configuration.n; i++)
        if (defer->prompt_count == PROMPT_COUNT && is_other_voter(gate, i) && is_spare(gate, i))
            gate_out_push(gate, r->configuration.servers[i].id);
    defer->prompt_count = 0;
    defer->watched = 0;
}

static void answer_is_late(struct env_timer *timer)
{
    gate_defer_stop(CONTAINER_OF(timer, struct gate, defer.timer));
}

void gate_defer_init(struct gate *gate)
{
    env_timer_init(&gate->defer.timer, answer_is_late);
}

void gate_defer_propose(struct gate *gate, size_t bytes)
{
    struct gate_defer *defer = &gate->defer;
    /* Do not defer if preferred zones are configured (timing.turn != 0). In that case, the gate
     * does not know which voters would campaign first. */
    defer->proposing = defer->prompt_count == PROMPT_COUNT && bytes <= DEFERRED_BYTES_MAX &&
                       gate->timing.turn == 0 && !gate->change.busy && !gate->out.needs;
}

bool gate_defer_allows(const struct gate *gate, uint64_t to)
{
    unsigned at = gate_member_at(gate, to);
    if (!gate->defer.proposing || at == gate->raft.configuration.n) return false;
    const struct raft_progress *progress = &gate->raft.leader_state.progress[at];
    return progress->state == PROGRESS_PIPELINE &&
           progress->match_index + LAG_MAX >= gate_last_index(gate) && is_other_voter(gate, at) &&
           is_spare(gate, at);
}

void gate_defer_proposed(struct gate *gate)
{
    struct gate_defer *defer = &gate->defer;
    if (defer->watched == 0) watch_last(gate);
    if (defer->proposing && !env_timer_started(&defer->timer)) timer_start(gate);
    defer->proposing = false;
}

void gate_defer_answered(struct gate *gate)
{
    struct gate_defer *defer = &gate->defer;
    if (gate->raft.state != RAFT_LEADER || defer->watched == 0) return;
    if (!preferred_have(gate, defer->watched)) return;
    if (env_now_us(gate->config.env) > defer->due_us) {
        gate_defer_stop(gate);
        return;
    }
    if (defer->prompt_count < PROMPT_COUNT) defer->prompt_count++;
    if (preferred_have(gate, gate_last_index(gate))) {
        defer->watched = 0;
        env_timer_stop(gate->config.env, &defer->timer);
        return;
    }
    watch_last(gate);
    if (env_timer_started(&defer->timer)) timer_start(gate);
}
