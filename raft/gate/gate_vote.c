/* raft/gate/gate_vote.c -- elections: campaigning, voting, and persisting the term and vote.
 *
 * libraft expects set_term and set_vote to sync before they return. Instead, the gate appends the
 * term and vote to the WAL, and holds back dependent messages until the sync completes (rule
 * GATE_VOTE, enforced in gate_out.c). All rules are listed in gate_rules.h.
 *
 * An election must succeed however long those syncs take. A longer timeout would delay every
 * failover, so the gate does the following instead:
 * - A candidate requests votes while its own vote is being synced, so all syncs overlap.
 * - Votes count for as long as their term lasts. After a timeout the candidate only asks for
 *   pre-votes. Each voter answers the original vote request first. So a new term begins only when a
 *   majority has answered and the election is lost.
 * - A replica neither campaigns nor answers pre-votes while it waits for its own disk, or for its
 *   chosen candidate's disk.
 *
 * Invariants: the term on disk never decreases and has at most one vote; both match libraft's. */
#include "log/base/mutant.h"
#include "raft/gate/gate_impl.h"

/* Return 1 << N, where N is the position of `id` among the voters. libraft indexes its vote tally
 * the same way. Returns 0 if `id` is not a voter. */
static uint32_t voter_bit(const struct gate *gate, uint64_t id)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    for (unsigned i = 0, position = 0; i < c->n; i++) {
        if (c->servers[i].role != RAFT_VOTER) continue;
        if (c->servers[i].id == id) return 1u << position;
        position++;
    }
    return 0;
}

/* ---- persisting the term and vote ---- */

void gate_vote_write(struct gate *gate, term_t term, uint64_t vote)
{
    CHECK(term >= gate->ballot.term);
    struct wal_record record = {
        .kind = WAL_VOTE, .part = gate->config.part, .term = term, .vote = vote};
    batch_t batch = wal_append(gate->config.wal, &record);
    gate->ballot = (struct gate_ballot){
        .term = term, .vote = vote, .batch = batch, .unsynced_ms = env_now_ms(gate->config.env)};
}

void gate_vote_set_term(struct gate *gate, term_t term)
{
    CHECK(term > gate->ballot.term);
    gate_vote_write(gate, term, 0);
}

void gate_vote_set_vote(struct gate *gate, uint64_t vote)
{
    const struct gate_ballot *b = &gate->ballot;
    /* A replica votes at most once per term. */
    if (gate_on(gate, GATE_F3)) CHECK(b->vote == 0 || b->vote == vote);
    gate_vote_write(gate, b->term, vote);
    if (vote == gate->config.self) gate->ballot.granted = voter_bit(gate, vote);
}

bool gate_settled(const struct gate *gate)
{
    return !gate_on(gate, GATE_VOTE) || gate->durable >= gate->ballot.batch;
}

/* ---- startup ---- */

/* Return the configuration libraft will start with: the last in the log, committed or not. */
static struct slice boot_configuration(const struct gate_boot *boot)
{
    for (size_t i = boot->entries_count; i > 0; i--) {
        if (boot->entries[i - 1].type == GATE_CHANGE) return boot->entries[i - 1].data;
    }
    return boot->snapshot.configuration;
}

static bool boot_sole_voter(const struct gate_boot *boot, uint64_t self)
{
    struct gate_member members[GATE_MEMBERS_MAX];
    size_t count = 0, voters = 0, self_count = 0;
    struct slice configuration = boot_configuration(boot);
    if (configuration.len == 0) return false;
    CHECK(gate_members_decode(configuration, members, &count) == 0);
    for (size_t i = 0; i < count; i++) {
        if (members[i].role != GATE_VOTER) continue;
        voters++;
        if (members[i].id == self) self_count++;
    }
    return voters == 1 && self_count == 1;
}

/* Load the term and vote. If the last entry's term is newer than the recorded term, adopt it with
 * no vote. That happens only after a snapshot install, so we cannot have voted in that term. */
void gate_vote_load(struct gate *gate, const struct gate_boot *boot)
{
    struct gate_ballot *b = &gate->ballot;
    term_t last = boot->snapshot.term;
    if (boot->entries_count > 0) last = boot->entries[boot->entries_count - 1].term;
    bool behind = boot->term < last;
    b->term = behind ? last : boot->term;
    b->vote = behind ? 0 : boot->vote;
    /* Rule F8: start a new term if we are the only voter. Before the restart, we may have sent an
     * entry to a standby and then lost it. Leading in the old term could create a different entry
     * with the same index and term. */
    if (gate_on(gate, GATE_F8) && boot_sole_voter(boot, gate->config.self)) {
        gate_vote_write(gate, b->term + 1, gate->config.self);
    }
}

/* ---- standing for election ---- */

/* Rule F8: start a new term when a sole voter times out. libraft would make the voter leader in the
 * current term, which may already have had a leader. */
static void bump_sole_voter_term(struct gate *gate)
{
    struct raft *r = &gate->raft;
    if (!gate_on(gate, GATE_F8) || r->state != RAFT_FOLLOWER || !gate_sole_voter(gate)) return;
    uint64_t waited = env_now_ms(gate->config.env) - r->election_timer_start;
    if (waited < r->follower_state.randomized_election_timeout) return;
    gate_vote_write(gate, r->current_term + 1, gate->config.self);
    r->current_term = gate->ballot.term;
    r->voted_for = gate->ballot.vote;
}

/* Rule F21: repeat the pre-vote after each election timeout. libraft runs it only before a
 * candidate's first election. But a candidate can win the pre-vote and then lose the election, if a
 * voter dies. It would then raise the term on every timeout, and keep disrupting a candidate with a
 * longer log.
 *
 * Also clear disrupt_leader, so that a leadership transfer applies to only one election. */
static void repeat_pre_vote(struct gate *gate)
{
    struct raft *r = &gate->raft;
    if (!gate_on(gate, GATE_F21) || r->state != RAFT_CANDIDATE) return;
    uint64_t waited = env_now_ms(gate->config.env) - r->election_timer_start;
    if (waited < r->candidate_state.randomized_election_timeout) return;
    r->candidate_state.in_pre_vote = true;
    r->candidate_state.disrupt_leader = false;
}

/* Return whether this term's election may still be waiting for our disk, or for our chosen
 * candidate's disk. Our own sync time limits the wait for the candidate, because a candidate with a
 * much slower disk should be replaced. */
static bool election_pending(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    if (MUTANT(election_interrupted) || r->state == RAFT_LEADER) return false;
    if (!gate_settled(gate)) return true;
    if (r->state != RAFT_FOLLOWER || gate_leader(gate) != 0) return false;
    uint64_t waited_ms = env_now_ms(gate->config.env) - gate->ballot.unsynced_ms;
    return r->voted_for != 0 && r->voted_for != r->id && gate_out_room(gate, r->voted_for) &&
           waited_ms < gate_durable_ms(gate->timing.own_sync_ms);
}

/* If timing.reluctant is set, a follower waits one extra election timeout, so that every other
 * voter campaigns first. */
static bool lets_others_campaign(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    if (!gate->timing.reluctant || r->state != RAFT_FOLLOWER) return false;
    uint64_t waited_ms = env_now_ms(gate->config.env) - r->election_timer_start;
    return waited_ms < r->follower_state.randomized_election_timeout + r->election_timeout;
}

bool gate_vote_tick(struct gate *gate)
{
    struct raft *r = &gate->raft;
    uint64_t now_ms = env_now_ms(gate->config.env);
    /* Discard the tally once we stop campaigning. Its bits are positions in the configuration,
     * which may change before we campaign again in the same term. */
    if (r->state != RAFT_CANDIDATE) gate->ballot.granted = 0;
    if (!gate_settled(gate)) gate->ballot.unsynced_ms = now_ms;
    if (election_pending(gate) && gate_leader(gate) == 0) r->election_timer_start = now_ms;
    if (r->state != RAFT_CANDIDATE ||
        now_ms - r->election_timer_start >= r->candidate_state.randomized_election_timeout)
        /* Yielding to a rival lasts for only one round of pre-votes. */
        gate->ballot.yields = false;
    if (lets_others_campaign(gate)) return false;
    bump_sole_voter_term(gate);
    repeat_pre_vote(gate);
    return true;
}

/* Hold the election timer so that the random part of the timeout starts only after our disk writes
 * finish. Otherwise, followers that waited for the same slow sync would campaign simultaneously and
 * split the vote. */
void gate_vote_postpone(struct gate *gate)
{
    struct raft *r = &gate->raft;
    uint64_t now_ms = env_now_ms(gate->config.env);
    if (now_ms - r->election_timer_start > r->election_timeout)
        r->election_timer_start = now_ms - r->election_timeout;
}

/* Apply a new election timeout. Also redraw a follower's random timeout, which libraft draws only
 * on becoming a follower. */
void gate_vote_retime(struct gate *gate)
{
    struct raft *r = &gate->raft;
    int ms = (int)gate->timing.election_ms;
    raft_set_election_timeout(r, gate->timing.election_ms);
    if (r->state == RAFT_FOLLOWER)
        r->follower_state.randomized_election_timeout =
            (unsigned)gate_vote_timeout(gate, ms, 2 * ms);
}

static unsigned voters_count_of(const struct gate *gate)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    unsigned count = 0;
    for (unsigned i = 0; i < c->n; i++)
        count += c->servers[i].role == RAFT_VOTER;
    /* Callers divide by the count, and the membership may still be unknown. */
    return count > 0 ? count : 1;
}

unsigned gate_vote_turn(const struct gate *gate, uint64_t id)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    unsigned count = voters_count_of(gate), place = 0;
    for (unsigned i = 0; i < c->n; i++) /* Order the voters by node number. */
        place += c->servers[i].role == RAFT_VOTER && (uint8_t)c->servers[i].id < (uint8_t)id;
    return (place + count - 1 - gate->config.part % count) % count;
}

/* Pick a random election timeout between `min` and `max`. In standard Raft (dissertation, section
 * 3.4), all voters draw from one range. If two of them time out within one round trip, they split
 * the vote. Here each voter has its own slice of the range, in an order that varies by partition.
 * The preferred leader (raft/node/balance.h) comes last, since it is usually the one that died. The
 * timeout is still random within the slice, in case voters disagree on the membership. */
int gate_vote_timeout(struct gate *gate, int min, int max)
{
    CHECK(min >= 0 && max >= min);
    unsigned voters_count = voters_count_of(gate), turn = gate_vote_turn(gate, gate->config.self);
    if (gate->timing.turn != 0) turn = (gate->timing.turn - 1) % voters_count;
    int share = (max - min) / (int)voters_count;
    return min + (int)turn * share +
           (int)env_random_below(gate->config.env, (uint64_t)share / 2 + 1);
}

/* ---- vote requests and responses ---- */

/* Rule F3: return whether granting this request would be our second vote in the term. During a
 * leadership transfer, libraft would grant that vote to the transfer's target. */
bool gate_vote_twice(const struct gate *gate, const struct raft_message *message)
{
    const struct raft *r = &gate->raft;
    if (!gate_on(gate, GATE_F3) || message->type != RAFT_IO_REQUEST_VOTE) return false;
    const struct raft_request_vote *v = &message->request_vote;
    return !v->pre_vote && r->transfer != NULL && r->voted_for != 0 && v->term == r->current_term &&
           r->voted_for != v->candidate_id;
}

/* Return whether to yield to a rival candidate. If two candidates with equal logs request pre-votes
 * at the same time, each grants the other's request, and they split the vote. A split vote wastes
 * seconds on slow disks, and can recur if a peer is slow. So the candidate with the higher id gives
 * up its round of pre-votes. It learns of the rival in time, because the rival's request arrives
 * before the rival's response. */
static bool yields_to(const struct gate *gate, const struct raft_message *message)
{
    const struct raft *r = &gate->raft;
    const struct raft_request_vote *v = &message->request_vote;
    index_t last = gate_last_index(gate);
    return r->state == RAFT_CANDIDATE && r->candidate_state.in_pre_vote &&
           message->server_id < r->id && v->term == r->current_term + 1 &&
           v->last_log_index == last && v->last_log_term == gate_term_of(gate, last);
}

bool gate_vote_intercept(struct gate *gate, const struct raft_message *message)
{
    const struct raft *r = &gate->raft;
    if (message->type == RAFT_IO_REQUEST_VOTE && message->request_vote.pre_vote) {
        /* If the candidate that we voted for asks again, it is no longer waiting for its disk. */
        if (message->server_id == r->voted_for) gate->ballot.unsynced_ms = 0;
        if (election_pending(gate)) return true;
        if (yields_to(gate, message) && !MUTANT(tie_unbroken)) gate->ballot.yields = true;
        return false;
    }
    if (message->type != RAFT_IO_REQUEST_VOTE_RESULT) return false;
    const struct raft_request_vote_result *result = &message->request_vote_result;
    if (result->pre_vote == raft_tribool_true && result->vote_granted) return gate->ballot.yields;
    if (result->pre_vote != raft_tribool_false || !result->vote_granted) return false;
    if (r->state != RAFT_CANDIDATE || result->term != r->current_term) return false;
    if (MUTANT(late_votes_lost) && r->candidate_state.in_pre_vote) return true;
    if (gate->ballot.granted != 0) gate->ballot.granted |= voter_bit(gate, message->server_id);
    return true;
}

/* Pass our tally of votes to libraft once we have a majority. The gate counts the votes itself,
 * because libraft clears its tally at each timeout, and would count our own vote before it is
 * durable. */
bool gate_vote_win(struct gate *gate)
{
    struct raft *r = &gate->raft;
    uint32_t granted = gate->ballot.granted;
    if (r->state != RAFT_CANDIDATE || granted == 0 || !gate_settled(gate)) return false;
    unsigned voters_count = 0;
    for (unsigned i = 0; i < r->configuration.n; i++)
        voters_count += r->configuration.servers[i].role == RAFT_VOTER;
    if ((unsigned)__builtin_popcount(granted) <= voters_count / 2) return false;
    for (unsigned i = 0; i < voters_count; i++)
        r->candidate_state.votes[i] = (granted >> i & 1) != 0;
    r->candidate_state.in_pre_vote = false;
    gate->ballot.granted = 0;
    struct raft_message own = {.type = RAFT_IO_REQUEST_VOTE_RESULT,
                               .server_id = r->id,
                               .server_address = r->address,
                               .request_vote_result = {r->current_term, true, raft_tribool_false}};
    gate_io_receive(gate, &own);
    CHECK(r->state == RAFT_LEADER);
    return true;
}

/* Rule F11: pose as a voter while libraft handles a vote request. libraft votes only if we are a
 * voter in our latest configuration, committed or not. But the candidate may have a different
 * configuration, and need our vote. An extra vote is harmless, because candidates count only the
 * voters in their own configuration.
 *
 * Rule F13: forget a leader that has timed out. A follower that cannot campaign would otherwise
 * believe in a dead leader forever. */
void gate_vote_receive(struct gate *gate, struct raft_message *message)
{
    struct raft *r = &gate->raft;
    bool follower = r->state == RAFT_FOLLOWER;
    if (follower && gate_on(gate, GATE_F13) &&
        env_now_ms(gate->config.env) - r->election_timer_start >= r->election_timeout) {
        r->follower_state.current_leader.id = 0;
    }
    if (!follower || !gate_on(gate, GATE_F11)) {
        gate_io_receive(gate, message);
        return;
    }
    struct raft_server me = {r->id, r->address, RAFT_VOTER};
    struct raft_configuration real = r->configuration;
    r->configuration = (struct raft_configuration){&me, 1};
    gate_io_receive(gate, message);
    CHECK(r->configuration.servers == &me); /* A vote request never changes the configuration. */
    r->configuration = real;
}

/* Rule F12: put our current term in a pre-vote refusal. libraft only echoes the candidate's term. A
 * candidate with an outdated term would then keep losing, and never learn the current term. */
void gate_vote_correct(struct gate *gate, struct raft_request_vote_result *result)
{
    if (!gate_on(gate, GATE_F12)) return;
    if (result->pre_vote != raft_tribool_true || result->vote_granted) return;
    if (result->term < gate->raft.current_term) result->term = gate->raft.current_term;
}

/* ---- queries ---- */

enum gate_state gate_state(const struct gate *gate)
{
    switch (gate->raft.state) {
        case RAFT_LEADER:
            return GATE_LEADER;
        case RAFT_CANDIDATE:
            return GATE_CANDIDATE;
        default:
            return GATE_FOLLOWER;
    }
}

bool gate_taking_over(const struct gate *gate)
{
    return gate->raft.state == RAFT_CANDIDATE && gate->raft.candidate_state.disrupt_leader;
}

term_t gate_term(const struct gate *gate)
{
    return gate->raft.current_term;
}

uint64_t gate_vote(const struct gate *gate)
{
    return gate->raft.voted_for;
}

uint64_t gate_leader(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    if (r->state == RAFT_LEADER) return r->id;
    return r->state == RAFT_FOLLOWER ? r->follower_state.current_leader.id : 0;
}
