/* raft/gate/gate_notify.c -- notifies the host of state changes, and of each committed entry, once
 * and in order.
 *
 * libraft delivers only commands, as it applies them. Barriers and configurations are reported when
 * last_applied has passed them.
 *
 * Invariant: told.configuration is the last configuration up to told.committed. */
#include "raft/gate/gate_impl.h"

void gate_notify_init(struct gate *gate, const struct gate_snapshot *snapshot)
{
    struct gate_told *told = &gate->told;
    told->committed = snapshot->index;
    buf_put(&told->configuration, snapshot->configuration.data, snapshot->configuration.len);
    told->configuration_index = snapshot->configuration_index;
}

void gate_notify_free(struct gate *gate)
{
    buf_free(&gate->told.configuration);
}

/* ---- entries ---- */

static void notify_entry(struct gate *gate, index_t index, const struct raft_entry *entry)
{
    struct gate_told *told = &gate->told;
    CHECK(index == told->committed + 1);
    struct slice data = gate_entry_bytes(entry);
    told->committed = index;
    if (entry->type == RAFT_CHANGE) {
        told->configuration.len = 0;
        buf_put(&told->configuration, data.data, data.len);
        told->configuration_index = index;
    }
    const struct gate_host *host = &gate->config.host;
    host->committed(host->arg, index, entry->term, (enum gate_entry)entry->type, data);
}

void gate_notify_applied(struct gate *gate, index_t index)
{
    while (gate->told.committed < index) {
        const struct raft_entry *entry = gate_entry(gate, gate->told.committed + 1);
        CHECK(entry != NULL);
        CHECK(entry->type != RAFT_COMMAND);
        notify_entry(gate, gate->told.committed + 1, entry);
    }
}

/* Report a committed command. libraft does not pass the command's index, but it is always
 * last_applied + 1. */
void gate_notify_command(struct gate *gate, const struct raft_buffer *data)
{
    index_t index = gate->raft.last_applied + 1;
    const struct raft_entry *entry = gate_entry(gate, index);
    CHECK(entry != NULL);
    CHECK(entry->buf.base == data->base);
    gate_notify_applied(gate, index - 1);
    notify_entry(gate, index, entry);
}

/* Have the host commit an installed snapshot. The entries that it covers are not reported
 * individually. */
void gate_notify_installed(struct gate *gate, const struct raft_snapshot *snapshot)
{
    struct gate_told *told = &gate->told;
    CHECK(snapshot->index > told->committed); /* The host's state never goes back. */
    told->configuration.len = 0;
    gate_configuration_write(&told->configuration, &snapshot->configuration);
    told->configuration_index = snapshot->configuration_index;
    told->committed = snapshot->index;
    struct gate_snapshot now = {.index = snapshot->index,
                                .term = snapshot->term,
                                .configuration = buf_bytes(&told->configuration),
                                .configuration_index = snapshot->configuration_index,
                                .data = {snapshot->bufs[0].base, snapshot->bufs[0].len}};
    const struct gate_host *host = &gate->config.host;
    host->install_commit(host->arg, &now);
}

/* ---- state changes ---- */

static bool seen_equal(const struct gate_seen *a, const struct gate_seen *b)
{
    return a->state == b->state && a->term == b->term && a->leader == b->leader &&
           a->ready == b->ready && a->transferring == b->transferring &&
           a->changing == b->changing && a->installing == b->installing &&
           a->configuration == b->configuration && a->uncommitted == b->uncommitted;
}

void gate_notify_changed(struct gate *gate)
{
    const struct raft *r = &gate->raft;
    struct gate_seen now = {
        .state = r->state,
        .term = r->current_term,
        .leader = gate_leader(gate),
        .ready = gate_ready(gate),
        .transferring = r->transfer != NULL,
        .changing = gate->change.busy,
        .installing = gate_installing(gate),
        .configuration = r->configuration_index,
        .uncommitted = r->configuration_uncommitted_index,
    };
    if (seen_equal(&now, &gate->told.seen)) return;
    gate->told.seen = now;
    gate->config.host.changed(gate->config.host.arg);
}
