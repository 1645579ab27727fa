/* raft/gate/gate_follow.c -- the follower side: incoming entries and outgoing responses.
 *
 * The gate corrects a leader's message (rules F9, F10 and F18 in gate_rules.h). libraft checks and
 * appends the entries, and responds at once or when they are durable. The gate then corrects the
 * response to state exactly what this leader can rely on (rules F2, F6 and F9).
 *
 * Invariant: our log matches the log of the leader of `term` up to the index `verified`. */
#include "raft/gate/gate_impl.h"

/* ---- incoming entries ---- */

/* Rule F18, on the receiver: limit the commit index to the message's last entry, because any later
 * entries in our log may not match the leader's. */
static void bound_commit(const struct gate *gate, struct raft_append_entries *a)
{
    index_t end = a->prev_log_index + a->n_entries;
    if (gate_on(gate, GATE_F18) && a->leader_commit > end) a->leader_commit = end;
}

/* Rule F9: if we have compacted the entry at prev_log_index, libraft cannot compare its term, and
 * rejects the append. Convert such an append to a heartbeat at our snapshot's index. At that index,
 * our log matches every leader's log. */
static void rebase_on_snapshot(struct gate *gate, struct raft_message *m)
{
    const struct raft *r = &gate->raft;
    struct raft_append_entries *a = &m->append_entries;
    if (!gate_on(gate, GATE_F9) || r->state != RAFT_FOLLOWER || a->term != r->current_term) return;
    if (a->prev_log_index == 0 || a->prev_log_index >= r->log.snapshot.last_index) return;
    if (gate_term_of(gate, a->prev_log_index) != 0 || gate_install_replaces(gate)) return;
    gate_msg_free(m);
    a->prev_log_index = r->log.snapshot.last_index;
    a->prev_log_term = r->log.snapshot.last_term;
    if (a->leader_commit > a->prev_log_index) a->leader_commit = a->prev_log_index;
}

void gate_follow_receive(struct gate *gate, struct raft_message *message)
{
    bound_commit(gate, &message->append_entries);
    rebase_on_snapshot(gate, message);
    gate_members_roll_back(gate, &message->append_entries);
}

/* ---- the log prefix that matches the leader's ---- */

static void verify(struct gate *gate, term_t term, index_t index)
{
    struct gate_follow *f = &gate->follow;
    if (f->term != term) {
        f->term = term;
        f->verified = 0;
    }
    if (index > f->verified) f->verified = index;
}

/* Return the last log index that this message covers. Accepting the message proves that our log
 * matches the leader's up to that index. Returns 0 if the message is not from the leader of
 * `term`. */
static index_t matched_index(const struct raft_message *message, term_t term)
{
    if (message == NULL) return 0;
    if (message->type == RAFT_IO_APPEND_ENTRIES && message->append_entries.term == term) {
        return message->append_entries.prev_log_index + message->append_entries.n_entries;
    }
    if (message->type == RAFT_IO_INSTALL_SNAPSHOT && message->install_snapshot.term == term) {
        return message->install_snapshot.last_index;
    }
    return 0;
}

void gate_follow_begin(struct gate *gate, const struct raft_message *message)
{
    CHECK(gate->follow.current == NULL);
    gate->follow.current = message;
}

void gate_follow_end(struct gate *gate, bool appended)
{
    const struct raft_message *m = gate->follow.current;
    gate->follow.current = NULL;
    if (m->type != RAFT_IO_APPEND_ENTRIES || !appended) return;
    verify(gate, m->append_entries.term, matched_index(m, m->append_entries.term));
}

void gate_follow_installed(struct gate *gate, index_t index)
{
    verify(gate, gate->raft.current_term, index);
}

/* ---- outgoing responses ---- */

/* Rule F2: acknowledge only verified entries. libraft acknowledges last_stored, which may include
 * entries of older terms that were never compared with this leader's log. The leader would count
 * them as replicated.
 *
 * Rule F9: committed entries are in every later leader's log, so always acknowledge them. Otherwise
 * the leader might think that we lack them. If it had compacted them, it would send snapshots
 * forever. */
static void correct_acknowledgement(struct gate *gate, struct raft_append_entries_result *result)
{
    index_t commit = gate->raft.commit_index;
    verify(gate, result->term, matched_index(gate->follow.current, result->term));
    verify(gate, result->term, commit);
    if (gate_on(gate, GATE_F2) && result->last_log_index > gate->follow.verified) {
        result->last_log_index = gate->follow.verified;
    }
    if (gate_on(gate, GATE_F9) && result->last_log_index < commit) {
        result->last_log_index = commit;
    }
}

/* Rule F6: a rejection's last_log_index tells the leader where to retry. Up to the rejected index,
 * the leader's log has no term above prev_log_term. So skip back over all our entries with a higher
 * term. */
static void correct_rejection(const struct gate *gate, struct raft_append_entries_result *result)
{
    const struct raft_message *m = gate->follow.current;
    if (!gate_on(gate, GATE_F6) || m == NULL || m->type != RAFT_IO_APPEND_ENTRIES) return;
    if (m->append_entries.prev_log_index != result->rejected) return;
    index_t hint = result->rejected - 1;
    if (hint > result->last_log_index) hint = result->last_log_index;
    while (hint > gate->raft.commit_index &&
           gate_term_of(gate, hint) > m->append_entries.prev_log_term) {
        hint--;
    }
    result->last_log_index = hint;
}

void gate_follow_correct(struct gate *gate, struct raft_append_entries_result *result)
{
    if (result->rejected == 0) {
        correct_acknowledgement(gate, result);
    } else {
        correct_rejection(gate, result);
    }
}

bool gate_follow_repeats(struct gate *gate, const struct raft_append_entries_result *result)
{
    const struct raft_message *m = gate->follow.current;
    struct raft_append_entries_result last = gate->follow.answered;
    gate->follow.answered = *result;
    return m != NULL && m->type == RAFT_IO_APPEND_ENTRIES && m->append_entries.n_entries == 0 &&
           result->rejected == 0 && last.rejected == 0 && result->term == last.term &&
           result->last_log_index == last.last_log_index;
}
