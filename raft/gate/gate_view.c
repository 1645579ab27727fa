/* raft/gate/gate_view.c -- libraft's log, which has no accessors of its own, and what all files of
 * the gate together say. Nothing changes here. */
#include "raft/gate/gate_impl.h"

/* libraft's entry and reference, and malloc's share of both and the data: measured 100. */
enum { ENTRY_OVERHEAD = 96 };

/* ---- libraft's log ---- */

const struct raft_entry *gate_entry(const struct gate *gate, index_t index)
{
    const struct raft_log *l = &gate->raft.log;
    if (index <= l->offset || index > gate_last_index(gate)) return NULL;
    return &l->entries[(l->front + (size_t)(index - l->offset - 1)) % l->size];
}

term_t gate_term_of(const struct gate *gate, index_t index)
{
    const struct raft_log *l = &gate->raft.log;
    if (index == 0) return 0;
    if (index == l->snapshot.last_index) return l->snapshot.last_term;
    const struct raft_entry *entry = gate_entry(gate, index);
    return entry != NULL ? entry->term : 0;
}

index_t gate_conflict(const struct gate *gate, const struct raft_append_entries *a)
{
    for (unsigned k = 0; k < a->n_entries; k++) {
        index_t index = a->prev_log_index + 1 + k;
        term_t own = gate_term_of(gate, index);
        if (own == 0 && index > gate->raft.log.snapshot.last_index) return 0; /* All new. */
        if (own != 0 && own != a->entries[k].term) return index;
    }
    return 0;
}

size_t gate_entry_cost(size_t data_bytes)
{
    return data_bytes + ENTRY_OVERHEAD;
}

size_t gate_entries_bytes(const struct gate *gate, index_t first, index_t last)
{
    size_t bytes = 0;
    for (index_t i = first; i <= last; i++) {
        const struct raft_entry *entry = gate_entry(gate, i);
        CHECK(entry != NULL);
        bytes += gate_entry_cost(entry->buf.len);
    }
    return bytes;
}

index_t gate_first_index(const struct gate *gate)
{
    return gate->raft.log.offset + 1;
}

index_t gate_last_index(const struct gate *gate)
{
    const struct raft_log *l = &gate->raft.log;
    size_t count = l->front <= l->back ? l->back - l->front : l->size - l->front + l->back;
    return l->offset + count;
}

index_t gate_commit(const struct gate *gate)
{
    return gate->raft.commit_index;
}

/* ---- all files together ---- */

size_t gate_held_bytes(const struct gate *gate)
{
    return gate->out.bytes + gate->in.bytes;
}

bool gate_idle(const struct gate *gate)
{
    return gate->log.count == 0 && gate->out.first == NULL && gate->in.first == NULL &&
           gate->seed.shipments == NULL && gate->seed.gets_count == 0 && !gate_installing(gate) &&
           gate_settled(gate);
}

void gate_stats(const struct gate *gate, struct gate_stats *out)
{
    const struct gate_in *in = &gate->in;
    const struct gate_out *o = &gate->out;
    *out = (struct gate_stats){.received_count = in->received_count,
                               .sent_count = o->sent_count,
                               .refused_count = in->refused_count,
                               .dropped_count = in->dropped_count + o->dropped_count,
                               .held_count = in->held_count + o->held_count,
                               .installs_count = gate->seed.installs_count};
}

/* Between two calls no callback is due, and nothing waits that could go. */
static void check_rest(const struct gate *gate)
{
    CHECK(!gate->inside);
    CHECK(gate->io.boot == NULL);
    CHECK(gate->follow.current == NULL);
    CHECK(gate->out.sent.len == 0);
    CHECK(gate->trim.req == NULL);
    CHECK(gate->out.first == NULL || !gate_settled(gate));
    CHECK(gate->install.state != GATE_INSTALL_WANTED);
    CHECK(gate->install.state != GATE_INSTALL_GIVEN);
    CHECK(gate->install.state != GATE_INSTALL_TAKEN);
    CHECK(gate->seed.gets_count == 0 || gate->seed.state != GATE_SEED_NONE);
}

/* What only a leader has ends with its leadership. */
static void check_lead(const struct gate *gate)
{
    const struct gate_lead *lead = &gate->lead;
    CHECK(lead->term <= gate->raft.current_term);
    if (gate->raft.state == RAFT_LEADER) return;
    CHECK(lead->state != GATE_LEAD_OPENING);
    CHECK(lead->state != GATE_LEAD_TRIMMING);
    CHECK(gate->seed.gets_count == 0);
    CHECK(gate->seed.shipments == NULL);
    CHECK(!gate->change.busy);
}

static void check_log(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    const struct gate_log *log = &gate->log;
    const struct gate_told *told = &gate->told;
    index_t last = gate_last_index(gate);
    CHECK(log->next_index == last + 1);
    CHECK(log->durable_count <= log->count);
    if (gate_install_replaces(gate)) return; /* The rest is in between two states. */
    CHECK(told->committed == r->last_applied);
    CHECK(r->last_applied <= r->commit_index);
    CHECK(r->commit_index <= last);
    CHECK(r->log.offset <= r->last_applied);
    CHECK(told->configuration_index <= told->committed);
    CHECK(log->bytes == gate_entries_bytes(gate, r->log.offset + 1, last));
    CHECK(log->covered_bytes == gate_entries_bytes(gate, r->log.offset + 1, log->checkpointed));
}

void gate_check(const struct gate *gate)
{
    CHECK(gate->raft.state != RAFT_UNAVAILABLE);
    CHECK(gate->raft.current_term == gate->ballot.term);
    CHECK(gate->raft.voted_for == gate->ballot.vote);
    check_rest(gate);
    check_lead(gate);
    check_log(gate);
}
