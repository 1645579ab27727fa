/* raft/part/part_lead.c -- tracks whether this node leads the partition, and hands leadership over.
 *
 * When the gate reports a change, lead_settle runs before the partition's other work. It fails
 * requests queued in an old term and records the new term. Once an entry of that term is applied,
 * part_leads is true and the observer is notified.
 *
 * Leadership is handed over when:
 * - our disk is full or stalled, and a majority can commit without us;
 * - a majority is waiting for our slow disk;
 * - our rows are damaged;
 * - the node requests it, for example to shut down or to balance leaders.
 * Elections and handovers are logged with their reason.
 *
 * Invariant: nothing is proposed while `changed` is set, because the queued requests may belong to
 * an old term. */
#include "log/base/mutant.h"
#include "raft/part/part_impl.h"

enum {
    BEHIND_MAX = 256, /* A voter that lacks more entries than this is lagging. */
    FAR_MS = 10,      /* A round trip this long means a peer in another data center. */
};

/* ---- the election log ---- */

static struct diag *election_diag(struct part *part)
{
    return election_log_take(part->config.election_log);
}

static void log_campaign(struct part *part)
{
    struct leading *leading = &part->leading;
    bool asked = gate_taking_over(part->gate);
    leading->campaign_ms = env_now_ms(part->env);
    /* Except in a handover, a campaign starts with a pre-vote, so the term has not been raised
     * yet. */
    leading->campaign_term = gate_term(part->gate) + (asked ? 0 : 1);
    const char *reason = asked                         ? "the leader handed over"
                         : leading->logged_leader != 0 ? "no heartbeat from a leader"
                                                       : "no leader since startup";
    diag_info(election_diag(part), "election",
              "campaigning part=%u term=%llu last_leader=%u reason=\"%s\"", (unsigned)part->number,
              (unsigned long long)leading->campaign_term, (unsigned)leading->logged_leader, reason);
}

static void log_step_down(struct part *part)
{
    term_t term = part->leading.logged_term;
    uint64_t successor = part->leading.logged_successor;
    const char *reason = "another node started a newer term";
    if (successor != 0 && gate_vote(part->gate) == successor) reason = "handed over";
    if (gate_term(part->gate) == term) reason = "a majority did not respond";
    part->leading.logged_successor = 0;
    diag_info(election_diag(part), "election", "stepped down part=%u term=%llu reason=\"%s\"",
              (unsigned)part->number, (unsigned long long)term, reason);
}

static void log_change(struct part *part)
{
    struct leading *leading = &part->leading;
    enum gate_state state = gate_state(part->gate), was = leading->logged_state;
    term_t term = gate_term(part->gate);
    uint64_t took_ms = was == GATE_CANDIDATE ? env_now_ms(part->env) - leading->campaign_ms : 0;
    if (was == GATE_LEADER && state != GATE_LEADER) log_step_down(part);
    if (was != GATE_CANDIDATE && state == GATE_CANDIDATE) log_campaign(part);
    if (state == GATE_CANDIDATE && term > leading->campaign_term) {
        leading->campaign_term = term;
        diag_info(election_diag(part), "election",
                  "campaigning part=%u term=%llu reason=\"no majority in the previous term\"",
                  (unsigned)part->number, (unsigned long long)term);
    }
    if (was != GATE_LEADER && state == GATE_LEADER)
        diag_info(election_diag(part), "election", "elected part=%u term=%llu took_ms=%llu",
                  (unsigned)part->number, (unsigned long long)term, (unsigned long long)took_ms);
    leading->logged_state = state;
    leading->logged_term = term;
    if (part_leader_node(part) != 0) leading->logged_leader = part_leader_node(part);
}

/* ---- terms ---- */

void lead_changed(struct part *part)
{
    part->leading.changed = true;
    part_defer(part);
}

void lead_lost(struct part *part)
{
    part->leading.term = 0;
    part->host.forget(part->host.arg, part->number);
    propose_leadership_lost(part);
    reads_fail(part, part_stopped(part) != 0 ? part_stopped(part) : ERR_NOT_LEADER);
}

static void voters_note(struct part *part)
{
    struct leading *leading = &part->leading;
    struct gate_member members[GATE_MEMBERS_MAX];
    size_t count = gate_members(part->gate, members);
    leading->voters_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (members[i].role != GATE_VOTER) continue;
        leading->nodes[leading->voters_count] = replica_node_id(members[i].id);
        leading->voters[leading->voters_count++] = members[i].id;
    }
}

void lead_settle(struct part *part)
{
    struct leading *leading = &part->leading;
    term_t term = 0;
    if (!leading->changed) return;
    leading->changed = false;
    if (part->gate != NULL) {
        voters_note(part);
        log_change(part);
        if (gate_state(part->gate) == GATE_LEADER) term = gate_term(part->gate);
        if (leading->term != 0 && gate_term(part->gate) > leading->term)
            propose_await_successor(part);
    } else {
        leading->logged_state = GATE_FOLLOWER;
    }
    CHECK(term == 0 || term >= leading->term);
    /* Fail the requests from a term in which we no longer lead. This applies even if we won and
     * lost leadership within this event loop iteration. */
    if (term == 0 || (leading->term != 0 && leading->term != term)) lead_lost(part);
    if ((part_stopped(part) != 0 || part->gate == NULL) && leading->term == 0) inflight_fail(part);
    if (term == 0 || leading->term == term) return;
    /* Fail the uncommitted entries of our previous term, because they may have been truncated, and
     * new entries may reuse their indexes. */
    uncommitted_fail(part);
    leading->term = term;
    leading->elections_count++;
    leading->since_ms = leading->confirmed_ms = env_now_ms(part->env);
}

bool lead_settled(const struct part *part)
{
    return part->leading.term != 0 && !part->leading.changed;
}

bool part_leads(const struct part *part)
{
    if (part->gate == NULL || part_stopped(part) != 0 || gate_state(part->gate) != GATE_LEADER)
        return false;
    if (MUTANT(read_early)) return true;
    return gate_ready(part->gate) && store_facts(part->store)->term == gate_term(part->gate);
}

void lead_confirmed(struct part *part)
{
    part->leading.confirmed_ms = env_now_ms(part->env);
}

const uint64_t *lead_voters(const struct part *part, unsigned *count)
{
    *count = part->leading.voters_count;
    return part->leading.nodes;
}

bool lead_told(const struct part *part)
{
    return part->leading.told;
}

/* ---- notifying the observer ---- */

void lead_tell(struct part *part)
{
    struct leading *leading = &part->leading;
    if (part->gate != NULL && gate_quorum_ms(part->gate) > leading->confirmed_ms)
        leading->confirmed_ms = gate_quorum_ms(part->gate);
    bool leads = part_leads(part) && !part->ended &&
                 env_now_ms(part->env) - leading->confirmed_ms <= part->config.election_ms;
    if (leads == leading->told) return;
    leading->told = leads;
    if (part->observer.leading != NULL) part->observer.leading(part->observer.arg, part, leads);
}

void lead_notify_again(struct part *part)
{
    part->leading.told = false;
    part_defer(part);
}

/* ---- handing over ---- */

static bool was_tried(const struct part *part, uint64_t id)
{
    const struct leading *leading = &part->leading;
    return id == leading->handed_to &&
           env_now_ms(part->env) - leading->handed_ms < PART_HAND_AGAIN_MS;
}

static uint8_t flags_of(const struct part *part, uint64_t id)
{
    int64_t wall_ms;
    uint8_t flags;
    return part->host.heard(part->host.arg, id, &wall_ms, &flags) ? flags : 0;
}

/* Return the best successor that has none of the `refused` flags, or 0. We choose it ourselves,
 * because libraft might pick a dead node. */
static uint64_t successor_find(const struct part *part, uint8_t refused)
{
    const struct leading *leading = &part->leading;
    uint64_t successor = 0;
    bool successor_flagged = false;
    for (unsigned i = 0; i < leading->voters_count; i++) {
        uint64_t id = leading->voters[i];
        if (id == part->config.self || part->host.room(part->host.arg, id) == 0) continue;
        uint8_t flags = flags_of(part, id);
        if (was_tried(part, id) || (flags & refused) != 0) continue;
        bool flagged = (flags & ~LINK_STATES_BUDGET) != 0;
        bool further = gate_match(part->gate, id) > gate_match(part->gate, successor);
        if (successor != 0 && !(flagged == successor_flagged ? further : successor_flagged))
            continue;
        successor = id;
        successor_flagged = flagged;
    }
    return successor;
}

static bool transfer(struct part *part, uint64_t to, const char *reason)
{
    if (gate_transfer(part->gate, to) != 0) return false;
    part->leading.logged_successor = to;
    diag_info(election_diag(part), "election", "handing over part=%u to=%u reason=\"%s\"",
              (unsigned)part->number, (unsigned)(uint8_t)to, reason);
    return true;
}

static bool hand_to(struct part *part, uint64_t successor, const char *reason)
{
    if (was_tried(part, successor) || !transfer(part, successor, reason)) return false;
    part->leading.handed_to = successor;
    part->leading.handed_ms = env_now_ms(part->env);
    return true;
}

static bool hand_over(struct part *part, uint8_t refused, const char *reason)
{
    if (part->gate == NULL || gate_state(part->gate) != GATE_LEADER) return false;
    uint64_t successor = successor_find(part, refused | LINK_STATES_UNWRITABLE);
    return successor != 0 && hand_to(part, successor, reason);
}

/* Hand leadership to `successor`, unless this node was only just elected. Clients have already
 * waited for one election, so their writes should commit before the next one. The delay is long
 * enough for those writes and the term's first entry, even on slow disks. */
bool lead_hand_to(struct part *part, uint64_t successor)
{
    const struct leading *leading = &part->leading;
    uint64_t led_ms = env_now_ms(part->env) - leading->since_ms;
    return led_ms >= 3 * (uint64_t)gate_durable_ms(leading->timing.peer_sync_ms) &&
           (flags_of(part, successor) & LINK_STATE_BEHIND) == 0 &&
           hand_to(part, successor, "this replica is being removed");
}

bool part_hand_over(struct part *part)
{
    return hand_over(part, 0, "this replica cannot read its data");
}

bool part_hand_over_planned(struct part *part)
{
    return hand_over(part, LINK_STATE_BEHIND, "this replica is stopping");
}

bool part_hand_to(struct part *part, uint64_t to, uint64_t calm_ms, index_t lag_max)
{
    if (!part_leads(part) || env_now_ms(part->env) - part->leading.since_ms < calm_ms) return false;
    /* Do not hand over while sending a snapshot, because the next leader would have to start it
     * again. */
    if (gate_seeding(part->gate)) return false;
    index_t match = gate_match(part->gate, to);
    index_t expected = lead_is_far(part) ? lead_expected_match(part) : gate_last_index(part->gate);
    if (match == 0 || match + lag_max < expected) return false;
    return transfer(part, to, "balancing leaders");
}

/* ---- slow disks and distant peers ---- */

void part_set_timing(struct part *part, const struct gate_timing *timing)
{
    struct leading *leading = &part->leading;
    part->config.election_ms = timing->election_ms;
    leading->timing = *timing;
    leading->timing.reluctant |= part_is_behind(part);
    if (part->gate != NULL) gate_set_timing(part->gate, &leading->timing);
}

bool lead_is_far(const struct part *part)
{
    return part->leading.timing.round_trip_ms >= FAR_MS;
}

static void last_index_note(struct part *part)
{
    struct leading *leading = &part->leading;
    uint64_t now_ms = env_now_ms(part->env);
    unsigned answer_ms = gate_durable_ms(leading->timing.peer_sync_ms);
    if (lead_is_far(part)) answer_ms += leading->timing.round_trip_ms;
    if (now_ms - leading->last_ms < answer_ms) return;
    leading->last_ms = now_ms;
    leading->lasts[0] = leading->lasts[1];
    leading->lasts[1] = gate_last_index(part->gate);
}

index_t lead_expected_match(const struct part *part)
{
    const struct leading *leading = &part->leading;
    index_t last = gate_last_index(part->gate);
    bool slow = leading->timing.peer_sync_ms >= part->config.heartbeat_ms || lead_is_far(part);
    return slow && leading->lasts[0] < last ? leading->lasts[0] : last;
}

/* Return whether our disk is the only thing that delays commits. In that case a majority with fast
 * disks already has the entries, but libraft commits an entry only after the leader has synced
 * it. */
static bool holds_up_majority(const struct part *part)
{
    const struct leading *leading = &part->leading;
    unsigned ahead_count = 0;
    for (unsigned i = 0; i < leading->voters_count; i++) {
        uint64_t id = leading->voters[i];
        if ((flags_of(part, id) & ~LINK_STATES_BUDGET) == 0 &&
            gate_match(part->gate, id) > gate_commit(part->gate))
            ahead_count++;
    }
    return ahead_count > leading->voters_count / 2;
}

/* ---- disks that are full or stalled ---- */

/* Whether we are the leader and commits have stalled. The threshold is the peers' sync time plus an
 * election timeout. */
static bool is_stuck(struct part *part)
{
    struct leading *leading = &part->leading;
    index_t commit = gate_commit(part->gate);
    uint64_t now_ms = env_now_ms(part->env);
    if (gate_state(part->gate) != GATE_LEADER || commit != leading->commit ||
        commit == gate_last_index(part->gate)) {
        leading->commit = commit;
        leading->commit_ms = now_ms;
    }
    return now_ms - leading->commit_ms >=
           part->config.election_ms + gate_durable_ms(leading->timing.peer_sync_ms);
}

/* Return whether a voter is lagging. Always false unless we are the leader. Normally a voter may
 * lack up to BEHIND_MAX committed entries. While we reject writes for lack of space, a healthy
 * voter catches up quickly, so it must have every committed entry. If `stuck` is set, the voter
 * must have our whole log. */
static bool voter_behind(const struct part *part, uint64_t id, bool stuck)
{
    if (id == part->config.self || gate_state(part->gate) != GATE_LEADER) return false;
    index_t match = gate_match(part->gate, id);
    if (stuck) return match < gate_last_index(part->gate);
    index_t lag_max = part->leading.no_space ? 0 : BEHIND_MAX;
    return gate_ready(part->gate) && match + lag_max < gate_commit(part->gate);
}

/* Counts the connected voters, and those that cannot acknowledge new writes because they are full,
 * stalled or lagging. */
struct disks {
    unsigned connected_count, full_count, stalled_count, behind_count;
    unsigned scarce_count, tight_count;
    uint8_t own; /* LINK_STATE_* of this node. */
};

static struct disks disks_count(struct part *part)
{
    const struct leading *leading = &part->leading;
    struct disks disks = {0};
    bool stuck = is_stuck(part);
    for (unsigned i = 0; i < leading->voters_count; i++) {
        uint64_t id = leading->voters[i];
        bool self = id == part->config.self;
        if (!self && part->host.room(part->host.arg, id) == 0) continue;
        uint8_t flags = flags_of(part, id);
        disks.connected_count++;
        disks.scarce_count += (flags & LINK_STATE_SCARCE) != 0;
        disks.tight_count += (flags & LINK_STATE_TIGHT) != 0;
        if (flags & LINK_STATE_LOW)
            disks.full_count++;
        else if (flags & LINK_STATE_STALLED)
            disks.stalled_count++;
        else if (voter_behind(part, id, stuck))
            disks.behind_count++;
        if (self) disks.own = flags;
    }
    return disks;
}

/* Reject writes if full disks prevent a majority, and hand over leadership if our disk is the
 * problem.
 *
 * For example, if one of three voters is down or lagging and another is full, nothing can commit.
 * The leader then rejects new writes, and asks the full node to use its reserved space. That lets
 * the existing entries and the next leader's first entry commit. Without them, reads would fail
 * too. If fewer than a majority are connected, the leader soon steps down, and clients see that
 * error instead. */
void lead_tick(struct part *part)
{
    struct leading *leading = &part->leading;
    struct disks disks = disks_count(part);
    unsigned writable_count = disks.connected_count - disks.full_count - disks.stalled_count;
    unsigned healthy_count = writable_count - disks.behind_count;
    unsigned majority = leading->voters_count / 2 + 1;
    bool was = leading->no_space;
    leading->low = (disks.own & LINK_STATE_LOW) != 0;
    leading->no_space =
        disks.full_count > 0 && disks.connected_count >= majority && healthy_count < majority;
    leading->budget = 0;
    if (disks.scarce_count > 0 && disks.connected_count - disks.scarce_count < majority)
        leading->budget |= LINK_STATE_SCARCE;
    if (disks.tight_count > 0 && disks.connected_count - disks.tight_count < majority)
        leading->budget |= LINK_STATE_TIGHT;
    gate_need(part->gate, leading->no_space);
    /* Hand over leadership if our disk is full or stalled, and a majority can commit without us.
     * That majority may include a voter that is waiting for a snapshot. We cannot send the
     * snapshot, but the next leader can. */
    if ((disks.own & LINK_STATES_UNWRITABLE) != 0 &&
        (gate_seeding(part->gate) ? writable_count : healthy_count) >= majority)
        (void)hand_over(part, 0, leading->low ? "the disk is full" : "the disk is stalled");
    else if ((disks.own & LINK_STATE_SLOW) != 0 && holds_up_majority(part))
        (void)hand_over(part, LINK_STATE_SLOW | LINK_STATE_BEHIND, "the disk is slow");
    last_index_note(part);
    if (was == leading->no_space || leading->term == 0) return;
    /* Schedule the partition's work, which rejects queued writes if space ran out. */
    part_defer(part);
    diag_warn(part->diag, "part", "%s part=%u full=%u gone=%u stalled=%u behind=%u voters=%u",
              leading->no_space ? "rejecting writes, disks are full" : "accepting writes again",
              (unsigned)part->number, disks.full_count,
              leading->voters_count - disks.connected_count, disks.stalled_count,
              disks.behind_count, leading->voters_count);
}

bool lead_no_space(const struct part *part)
{
    return part->leading.no_space;
}

/* Messages and reactions. Queues, audit records and deletions have none of these flags. */
static bool has_conversation(struct slice bytes)
{
    struct txn txn;
    uint8_t flags = 0;
    if (txn_decode(bytes, &txn) != 0) return false;
    for (unsigned i = 0; i < txn.records_count && txn.erases_count == 0; i++)
        flags |= txn.records[i].flags;
    txn_free(&txn);
    return (flags & (RECORD_COUNTED | RECORD_DEPENDENT | RECORD_LISTED)) != 0;
}

bool lead_over_budget(const struct part *part, struct slice txn)
{
    uint8_t budget = part->leading.budget;
    return (budget != 0 && txn_peek_packed(txn)) ||
           ((budget & LINK_STATE_TIGHT) && has_conversation(txn));
}

bool lead_disk_low(const struct part *part)
{
    return part->leading.low;
}

void lead_stats(const struct part *part, struct part_stats *out)
{
    const struct leading *leading = &part->leading;
    out->elections_count = leading->elections_count;
    if (part->gate == NULL || gate_state(part->gate) != GATE_LEADER) return;
    index_t commit = gate_commit(part->gate);
    if (commit == leading->commit && commit < gate_last_index(part->gate))
        out->commit_wait_ms = env_now_ms(part->env) - leading->commit_ms;
}
