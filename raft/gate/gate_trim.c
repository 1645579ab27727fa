/* raft/gate/gate_trim.c -- trims libraft's in-memory log when it exceeds its budget.
 *
 * libraft drops entries only after taking a snapshot. It checks whether a snapshot is due only when
 * it applies an entry. Our real snapshot is the manifest, so libraft's snapshot serves only to trim
 * the log. gate_trim_aim triggers that snapshot, gate_trim_begin sets how much to drop,
 * gate_trim_put takes the request, and gate_trim_end completes it at the end of the loop
 * iteration. */
#include <limits.h>

#include "raft/gate/gate_impl.h"

void gate_trim_aim(struct gate *gate)
{
    struct raft *r = &gate->raft;
    const struct gate_log *log = &gate->log;
    r->snapshot.threshold = UINT_MAX;
    size_t budget = gate->config.log_bytes;
    if (log->bytes <= budget || log->checkpointed <= r->log.offset) return;
    /* A peer that is installing a snapshot will need the entries after it, so let the log grow to
     * twice the budget. */
    if (gate->seed.shipments != NULL && log->bytes < 2 * budget) return;
    r->snapshot.threshold = 1;
}

/* Return the index to trim to. Aim for half the budget, but keep all entries after the last
 * checkpoint, because a restart resumes from there. While the log is under twice the budget, also
 * keep the entries that a responsive peer still needs. */
static index_t trim_target(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    size_t budget = gate->config.log_bytes;
    index_t limit = gate->log.checkpointed;
    /* Keep at least one entry, because a snapshot with no trailing entries is treated as an
     * install. */
    if (limit >= r->last_applied) limit = r->last_applied - 1;
    if (r->state == RAFT_LEADER && gate->log.bytes < 2 * budget) {
        for (unsigned i = 0; i < r->configuration.n; i++) {
            const struct raft_progress *p = &r->leader_state.progress[i];
            if (r->configuration.servers[i].id == r->id || !p->recent_recv) continue;
            if (p->match_index < limit) limit = p->match_index;
        }
    }
    index_t target = r->log.offset;
    size_t left = gate->log.bytes;
    while (target < limit && left > budget / 2) {
        left -= gate_entries_bytes(gate, target + 1, target + 1);
        target++;
    }
    return target;
}

bool gate_trim_begin(struct gate *gate)
{
    struct raft *r = &gate->raft;
    index_t target = trim_target(gate);
    r->snapshot.threshold = UINT_MAX; /* No further snapshot until the next gate_trim_aim. */
    if (gate->closing || target <= r->log.offset) return false;
    CHECK(target < r->last_applied);
    CHECK(r->last_applied - target < UINT_MAX);
    /* libraft takes its snapshot at last_applied, and keeps the `trailing` entries up to that
     * index. */
    r->snapshot.trailing = (unsigned)(r->last_applied - target);
    gate->trim.index = target;
    return true;
}

void gate_trim_put(struct gate *gate, struct raft_io_snapshot_put *req)
{
    CHECK(gate->trim.index > gate->raft.log.offset);
    gate->trim.req = req;
}

bool gate_trim_end(struct gate *gate)
{
    struct raft_io_snapshot_put *req = gate->trim.req;
    if (req == NULL) return false;
    gate->trim.req = NULL;
    gate_log_trimmed(gate, gate->trim.index);
    req->cb(req, 0);
    CHECK(gate->raft.log.offset == gate->trim.index);
    return true;
}

/* libraft trims only when it applies an entry, so an idle leader appends an empty entry to free
 * memory. */
void gate_trim_tick(struct gate *gate)
{
    if (gate->log.covered_bytes > 2 * gate->config.log_bytes) gate_lead_barrier(gate);
}

void gate_trim_close(struct gate *gate)
{
    if (gate->trim.req != NULL) gate->trim.req->cb(gate->trim.req, RAFT_CANCELED);
}
