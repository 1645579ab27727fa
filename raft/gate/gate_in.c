/* raft/gate/gate_in.c -- decides which incoming messages libraft gets, and when.
 *
 * A message is held while rule F1 or F4 (see gate_rules.h) forbids delivering it. To preserve
 * order, later messages from the same sender are held too. Messages that no correct peer would send
 * are rejected (F3, F15). The rest are corrected by the responsible gate_*.c file and passed to
 * libraft. For a snapshot, the data is fetched first (gate_install.c). A corrected message is
 * always one that a correct peer could have sent. */
#include <stdlib.h>

#include "raft/gate/gate_impl.h"

void gate_in_init(struct gate *gate)
{
    gate->in.end = &gate->in.first;
}

void gate_in_close(struct gate *gate)
{
    while (gate->in.first != NULL) {
        struct gate_arrival *arrival = gate->in.first;
        gate->in.first = arrival->next;
        gate_msg_free(&arrival->message);
        free(arrival);
    }
}

/* ---- messages that must wait ---- */

/* Rule F1: hold acknowledgments until the leader has stored an entry of its own term. libraft
 * commits entries of older terms by counting replicas, which is unsafe (Figure 8 of the Raft
 * paper). Each term starts with a barrier entry to prevent that. The barrier works only if it is
 * stored before libraft sees any acknowledgment. */
static bool waits_for_own_term(const struct gate *gate, const struct raft_message *m)
{
    const struct raft *r = &gate->raft;
    if (!gate_on(gate, GATE_F1) || m->type != RAFT_IO_APPEND_ENTRIES_RESULT) return false;
    return m->append_entries_result.rejected == 0 && r->state == RAFT_LEADER &&
           m->append_entries_result.term == r->current_term && r->last_stored > r->commit_index &&
           gate_term_of(gate, r->last_stored) != r->current_term;
}

/* Rule F4: hold messages that would start a campaign, an install or a truncation while writes are
 * in flight. libraft would attribute those writes to the wrong log. */
static bool waits_for_disk(const struct gate *gate, const struct raft_message *m)
{
    if (!gate_on(gate, GATE_F4)) return false;
    bool appending = gate_log_in_flight(gate) > 0;
    bool installing = gate_install_replaces(gate);
    switch (m->type) {
        case RAFT_IO_TIMEOUT_NOW:
            return appending || installing;
        /* A snapshot waits for all pending appends, because libraft would count them as part of the
         * log after the snapshot. Under rule F5, even a durable append may still be pending. */
        case RAFT_IO_INSTALL_SNAPSHOT:
            return gate->log.count > 0 || installing;
        case RAFT_IO_REQUEST_VOTE:
            return installing && m->request_vote.disrupt_leader;
        case RAFT_IO_APPEND_ENTRIES:
            return appending && gate_conflict(gate, &m->append_entries) != 0;
        default:
            return false;
    }
}

/* Return whether to hold the message. A new snapshot message only starts a fetch, and does not
 * reach libraft yet, so rules F1 and F4 do not apply to it. Such a message waits only if an earlier
 * snapshot has been fetched and is being installed. */
static bool must_wait(const struct gate *gate, const struct gate_arrival *arrival)
{
    if (gate_install_new(gate, arrival)) return gate_install_busy(gate);
    return waits_for_own_term(gate, &arrival->message) || waits_for_disk(gate, &arrival->message);
}

/* Return whether sender `from` has a message in the queue ahead of `end`. A TimeoutNow does not
 * count. It waits for our disk writes, and the leader's heartbeats must not be stuck behind it. */
static bool sender_waits(const struct gate *gate, uint64_t from, const struct gate_arrival *end)
{
    for (const struct gate_arrival *a = gate->in.first; a != end; a = a->next) {
        if (a->message.server_id == from && a->message.type != RAFT_IO_TIMEOUT_NOW) return true;
    }
    return false;
}

/* ---- delivery to libraft ---- */

/* Whether the snapshot's last entry conflicts with a committed entry. */
static bool snapshot_contradicts(const struct gate *gate, const struct raft_install_snapshot *s)
{
    const struct raft *r = &gate->raft;
    term_t own = gate_term_of(gate, s->last_index);
    return s->last_index <= r->commit_index && own != 0 && own != s->last_term;
}

static bool entries_contradict(const struct gate *gate, const struct raft_append_entries *a)
{
    const struct raft *r = &gate->raft;
    term_t own = gate_term_of(gate, a->prev_log_index);
    if (own != 0 && own != a->prev_log_term) return a->prev_log_index <= r->commit_index;
    index_t conflict = gate_conflict(gate, a);
    return conflict != 0 && conflict <= r->commit_index;
}

/* Rule F15: reject three kinds of message that no correct peer sends. libraft mishandles them:
 * - Entries that conflict with committed entries disable it permanently (UNAVAILABLE).
 * - A conflicting snapshot rolls its state back.
 * - A message from a second leader in the same term is partly accepted. */
bool gate_in_contradicts(const struct gate *gate, const struct raft_message *message)
{
    const struct raft *r = &gate->raft;
    bool install = message->type == RAFT_IO_INSTALL_SNAPSHOT;
    if (!gate_on(gate, GATE_F15)) return false;
    if (!install && message->type != RAFT_IO_APPEND_ENTRIES) return false;
    term_t term = install ? message->install_snapshot.term : message->append_entries.term;
    /* Let libraft handle a stale message, so that the sender learns the newer term. */
    if (term < r->current_term) return false;
    if (r->state == RAFT_LEADER && term == r->current_term) return true;
    return install ? snapshot_contradicts(gate, &message->install_snapshot)
                   : entries_contradict(gate, &message->append_entries);
}

/* Correct the message and pass it to libraft, which takes ownership of its buffers. */
static void deliver(struct gate *gate, struct gate_arrival *arrival)
{
    struct raft_message *m = &arrival->message;
    char address[GATE_ADDRESS_BYTES];
    gate_address(m->server_id, address);
    m->server_address = address;
    if (gate_in_contradicts(gate, m) || gate_vote_twice(gate, m)) {
        gate->in.refused_count++;
        gate_msg_free(m);
        return;
    }
    if (gate_vote_intercept(gate, m)) return;
    if (m->type == RAFT_IO_APPEND_ENTRIES) {
        gate_follow_receive(gate, m);
    } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        gate_seed_answered(gate, arrival);
        gate_lead_answered(gate, m);
    }
    const struct raft_message copy = *m; /* libraft consumes the original. */
    uint64_t appended_count = gate->log.appended_count;
    gate_follow_begin(gate, &copy);
    if (m->type == RAFT_IO_REQUEST_VOTE) {
        gate_vote_receive(gate, m);
    } else {
        gate_io_receive(gate, m);
    }
    gate_follow_end(gate, gate->log.appended_count > appended_count);
    if (copy.type == RAFT_IO_APPEND_ENTRIES_RESULT) gate_defer_answered(gate);
}

static void admit(struct gate *gate, struct gate_arrival *arrival)
{
    if (gate_install_new(gate, arrival)) {
        gate_install_want(gate, &arrival->message);
    } else if (arrival->fetched) {
        gate_install_give(gate);
        deliver(gate, arrival);
        gate_install_given(gate);
    } else {
        deliver(gate, arrival);
    }
}

/* ---- the queue ---- */

void gate_in_take(struct gate *gate, struct gate_arrival *arrival)
{
    struct gate_in *in = &gate->in;
    if (!sender_waits(gate, arrival->message.server_id, NULL) && !must_wait(gate, arrival)) {
        admit(gate, arrival);
        return;
    }
    if (in->bytes + arrival->bytes > gate->held_bytes_max) {
        in->dropped_count++;
        if (arrival->fetched) gate_install_drop(gate);
        gate_msg_free(&arrival->message);
        return;
    }
    struct gate_arrival *held = mem_copy(arrival, sizeof(*held));
    held->next = NULL;
    *in->end = held;
    in->end = &held->next;
    in->bytes += arrival->bytes;
    in->held_count++;
}

bool gate_in_admit(struct gate *gate)
{
    struct gate_in *in = &gate->in;
    for (struct gate_arrival **at = &in->first; *at != NULL; at = &(*at)->next) {
        struct gate_arrival *arrival = *at;
        if (sender_waits(gate, arrival->message.server_id, arrival) || must_wait(gate, arrival)) {
            continue;
        }
        *at = arrival->next;
        if (in->end == &arrival->next) in->end = at;
        in->bytes -= arrival->bytes;
        admit(gate, arrival);
        free(arrival);
        /* Delivery may have changed the queue and libraft's state, so the caller must scan
         * again. */
        return true;
    }
    return false;
}

/* ---- host API ---- */

enum take { TAKE_ALL, TAKE_NEEDED, TAKE_NO_ENTRIES };

static void receive(struct gate *gate, struct slice message, enum take take)
{
    gate_enter(gate);
    struct gate_arrival arrival = {0};
    struct gate_envelope envelope;
    bool good = gate_msg_decode(message, &envelope, &arrival.message) == 0;
    bool ours = good && envelope.to == gate->config.self && envelope.part == gate->config.part &&
                envelope.from != gate->config.self;
    if (ours) {
        gate->in.received_count++;
        arrival.installing = envelope.installing;
        arrival.bytes = message.len + sizeof(arrival);
        bool entries = arrival.message.type == RAFT_IO_APPEND_ENTRIES;
        bool taken = take == TAKE_ALL || (take == TAKE_NEEDED && envelope.needed);
        if (entries && !taken) gate_msg_free(&arrival.message);
        gate_in_take(gate, &arrival);
    } else {
        gate->in.refused_count++;
        if (good) gate_msg_free(&arrival.message);
    }
    gate_after(gate);
}

void gate_receive(struct gate *gate, struct slice message)
{
    receive(gate, message, TAKE_ALL);
}

void gate_receive_sparing(struct gate *gate, struct slice message)
{
    receive(gate, message, TAKE_NEEDED);
}

void gate_receive_bare(struct gate *gate, struct slice message)
{
    receive(gate, message, TAKE_NO_ENTRIES);
}
