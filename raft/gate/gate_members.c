/* raft/gate/gate_members.c -- membership changes, made one at a time by the leader, and their
 * rollback.
 *
 * libraft uses the last configuration in its log, committed or not. gate_notify.c tracks the last
 * committed configuration. The numbered rules are listed in gate_rules.h. */
#include "raft/gate/gate_impl.h"

/* ---- changes ---- */

/* Rule F14: allow a membership change only after an entry of our own term is committed, which also
 * commits any earlier change. libraft's own check is not enough, because a restart makes it forget
 * that an earlier change is uncommitted. */
static int may_change(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    if (r->state != RAFT_LEADER) return ERR_NOT_LEADER;
    if (gate_on(gate, GATE_F14) && !gate_ready(gate)) return ERR_BUSY;
    if (r->transfer != NULL || gate->change.busy) return ERR_BUSY;
    return r->configuration_uncommitted_index != 0 ? ERR_BUSY : 0;
}

/* Runs inside libraft. */
static void change_done(struct raft_change *req, int status)
{
    struct gate *gate = req->data;
    (void)status; /* The host learns the outcome from gate_members. */
    gate->change.busy = false;
}

static struct raft_change *change_begin(struct gate *gate)
{
    gate_enter(gate);
    CHECK(!gate->change.busy);
    gate->change.req.data = gate;
    gate->change.begun_ms = env_now_ms(gate->config.env);
    return &gate->change.req;
}

/* `rv` is libraft's return code. */
static int change_end(struct gate *gate, int rv)
{
    if (rv == 0) gate->change.busy = true;
    gate_after(gate);
    return gate_io_err(rv);
}

int gate_member_add(struct gate *gate, uint64_t id)
{
    int rv = may_change(gate);
    if (rv != 0) return rv;
    if (id == 0 || gate->raft.configuration.n >= GATE_MEMBERS_MAX) return ERR_INVAL;
    if (gate_member_at(gate, id) < gate->raft.configuration.n) return ERR_EXISTS;
    char address[GATE_ADDRESS_BYTES];
    gate_address(id, address);
    struct raft_change *req = change_begin(gate);
    return change_end(gate, raft_add(&gate->raft, req, id, address, change_done));
}

int gate_member_assign(struct gate *gate, uint64_t id, enum gate_role role)
{
    int rv = may_change(gate);
    if (rv != 0) return rv;
    unsigned at = gate_member_at(gate, id);
    if (at == gate->raft.configuration.n) return ERR_NOT_FOUND;
    if (gate->raft.configuration.servers[at].role == (int)role) return ERR_EXISTS;
    if (id == gate->config.self || role > GATE_SPARE) return ERR_INVAL;
    struct raft_change *req = change_begin(gate);
    return change_end(gate, raft_assign(&gate->raft, req, id, (int)role, change_done));
}

int gate_member_remove(struct gate *gate, uint64_t id)
{
    int rv = may_change(gate);
    if (rv != 0) return rv;
    if (gate_member_at(gate, id) == gate->raft.configuration.n) return ERR_NOT_FOUND;
    if (id == gate->config.self) return ERR_INVAL;
    struct raft_change *req = change_begin(gate);
    return change_end(gate, raft_remove(&gate->raft, req, id, change_done));
}

/* ---- rollback ---- */

/* Return the index of the last configuration entry in [first, last], or 0. */
static index_t last_change_in(const struct gate *gate, index_t first, index_t last)
{
    for (index_t i = last; i >= first; i--) {
        const struct raft_entry *entry = gate_entry(gate, i);
        if (entry != NULL && entry->type == RAFT_CHANGE) return i;
    }
    return 0;
}

/* Return the configuration that would apply if the log were truncated at `index`. Use the last
 * configuration entry before `index`, or the committed configuration if there is no such entry. *at
 * receives the configuration's log index. */
static struct slice configuration_before(const struct gate *gate, index_t index, index_t *at)
{
    *at = last_change_in(gate, gate->told.committed + 1, index - 1);
    if (*at != 0) return gate_entry_bytes(gate_entry(gate, *at));
    *at = gate->told.configuration_index;
    return buf_bytes(&gate->told.configuration);
}

/* Rule F10: if `a` will truncate a configuration entry, restore the previous configuration first,
 * so that libraft has nothing to roll back.
 *
 * libraft's own rollback rereads the committed configuration from its log, and gets an unexpected
 * NULL if that entry was compacted. After a restart, libraft wrongly keeps the uncommitted
 * configuration. It also forgets that configuration's index when an older configuration commits, so
 * we search the log for it. */
void gate_members_roll_back(struct gate *gate, const struct raft_append_entries *a)
{
    struct raft *r = &gate->raft;
    if (!gate_on(gate, GATE_F10) || a->term < r->current_term) return;
    if (a->prev_log_index > 0 && gate_term_of(gate, a->prev_log_index) != a->prev_log_term) return;
    index_t conflict = gate_conflict(gate, a);
    if (conflict == 0 || last_change_in(gate, conflict, gate_last_index(gate)) == 0) return;
    index_t at;
    struct slice bytes = configuration_before(gate, conflict, &at);
    struct raft_configuration before;
    CHECK(gate_configuration_decode(bytes, &before) == 0);
    raft_configuration_close(&r->configuration);
    r->configuration = before;
    r->configuration_uncommitted_index = at > r->commit_index ? at : 0;
    r->configuration_index = at > r->commit_index ? gate->told.configuration_index : at;
}

/* Rule F10: clear the uncommitted membership change after installing a snapshot. The snapshot
 * supersedes the change, but libraft keeps its index. If we became leader, libraft would wait
 * forever for the change to commit. */
void gate_members_installed(struct gate *gate)
{
    if (gate_on(gate, GATE_F10)) gate->raft.configuration_uncommitted_index = 0;
}

/* ---- queries ---- */

unsigned gate_member_at(const struct gate *gate, uint64_t id)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    unsigned i = 0;
    while (i < c->n && c->servers[i].id != id)
        i++;
    return i;
}

bool gate_sole_voter(const struct gate *gate)
{
    const struct raft_configuration *c = &gate->raft.configuration;
    unsigned voters = 0, self_count = 0;
    for (unsigned i = 0; i < c->n; i++) {
        if (c->servers[i].role != RAFT_VOTER) continue;
        voters++;
        if (c->servers[i].id == gate->config.self) self_count++;
    }
    return voters == 1 && self_count == 1;
}

size_t gate_members(const struct gate *gate, struct gate_member out[GATE_MEMBERS_MAX])
{
    return gate_members_of(&gate->raft.configuration, out);
}

bool gate_changing(const struct gate *gate)
{
    const struct raft *r = &gate->raft;
    /* Compare the indexes too, because after a restart libraft assumes that its last configuration
     * is committed (rule F10). */
    return gate->change.busy || r->configuration_uncommitted_index != 0 ||
           r->configuration_index > r->commit_index;
}
