/* raft/gate/gate_log.c -- writes the Raft log to the WAL and tracks its memory use.
 *
 * Each appended entry becomes one WAL record. Appends complete in order, once their batch is
 * durable and a quorum has them too (rule F5 in gate_rules.h). Entries that a manifest covers can
 * be dropped from the WAL and from memory (gate_trim.c). A leader's snapshot (gate_install.c)
 * discards the whole log.
 *
 * Invariants: `bytes` is the size of the entries in memory, and covered_bytes is the part up to
 * `checkpointed`. libraft's next append starts at next_index. */
#include <stdlib.h>

#include "raft/gate/gate_impl.h"

/* ---- appends that libraft waits for ---- */

static struct gate_append *append_at(const struct gate_log *log, size_t place)
{
    return &log->appends[(log->front + place) & (log->capacity - 1)];
}

static void appends_push(struct gate_log *log, struct gate_append append)
{
    if (log->count == log->capacity) {
        size_t capacity = log->capacity > 0 ? log->capacity * 2 : 16;
        struct gate_append *appends = mem_alloc(capacity * sizeof(appends[0]));
        for (size_t i = 0; i < log->count; i++)
            appends[i] = *append_at(log, i);
        free(log->appends);
        log->appends = appends;
        log->capacity = capacity;
        log->front = 0;
    }
    *append_at(log, log->count) = append;
    log->count++;
}

/* Remove the oldest append and run its callback. */
static void appends_pop(struct gate_log *log)
{
    CHECK(log->count > 0);
    struct gate_append append = *append_at(log, 0);
    log->front = (log->front + 1) & (log->capacity - 1);
    log->count--;
    if (log->durable_count > 0) log->durable_count--;
    append.req->cb(append.req, 0);
}

size_t gate_log_in_flight(const struct gate *gate)
{
    return gate->log.count - gate->log.durable_count;
}

void gate_log_durable(struct gate *gate)
{
    struct gate_log *log = &gate->log;
    while (log->durable_count < log->count &&
           append_at(log, log->durable_count)->batch <= gate->durable)
        log->durable_count++;
}

bool gate_log_stored(struct gate *gate)
{
    struct gate_log *log = &gate->log;
    if (log->durable_count == 0 || !gate_lead_quorum(gate, append_at(log, 0)->end)) return false;
    appends_pop(log);
    return true;
}

/* ---- loading, appending and truncating ---- */

/* Allocate each entry separately, because freeing entries of a shared batch is slow: libraft
 * searches its whole log for other entries that still use the batch. */
struct raft_entry *gate_log_load(struct gate *gate, const struct gate_boot *boot)
{
    struct gate_log *log = &gate->log;
    log->next_index = boot->snapshot.index + boot->entries_count + 1;
    log->checkpointed = boot->snapshot.index;
    if (boot->entries_count == 0) return NULL;
    struct raft_entry *entries = gate_alloc(boot->entries_count * sizeof(entries[0]));
    for (size_t i = 0; i < boot->entries_count; i++) {
        const struct gate_boot_entry *e = &boot->entries[i];
        entries[i] = (struct raft_entry){
            .term = e->term,
            .type = (unsigned short)e->type,
            .buf = {gate_copy(e->data.data, e->data.len), e->data.len},
        };
        log->bytes += gate_entry_cost(e->data.len);
    }
    return entries;
}

void gate_log_append(struct gate *gate, struct raft_io_append *req,
                     const struct raft_entry *entries, unsigned count)
{
    struct gate_log *log = &gate->log;
    CHECK(count > 0);
    CHECK(!gate_install_replaces(gate)); /* An install discards the log. */
    CHECK(gate_term_of(gate, log->next_index) == entries[0].term);
    batch_t batch = 0;
    for (unsigned i = 0; i < count; i++) {
        struct wal_record record = {.kind = WAL_ENTRY,
                                    .part = gate->config.part,
                                    .index = log->next_index++,
                                    .term = entries[i].term,
                                    .type = (uint8_t)entries[i].type,
                                    .data = gate_entry_bytes(&entries[i])};
        batch = wal_append(gate->config.wal, &record);
        log->bytes += gate_entry_cost(entries[i].buf.len);
    }
    appends_push(log, (struct gate_append){req, log->next_index - 1, batch});
    log->appended_count++;
}

/* Invalidate the WAL's entries from `index` onward. */
static void write_truncate(struct gate *gate, index_t index)
{
    struct wal_record record = {.kind = WAL_TRUNCATE, .part = gate->config.part, .index = index};
    (void)wal_append(gate->config.wal, &record);
}

void gate_log_dropping(struct gate *gate, index_t index)
{
    const struct gate_host *host = &gate->config.host;
    for (; host->dropped != NULL && index <= gate_last_index(gate); index++) {
        const struct raft_entry *entry = gate_entry(gate, index);
        if (entry != NULL && entry->type == GATE_NORMAL)
            host->dropped(host->arg, index, entry->term, gate_entry_bytes(entry));
    }
}

void gate_log_truncate(struct gate *gate, index_t index)
{
    struct gate_log *log = &gate->log;
    if (gate_on(gate, GATE_F4)) CHECK(gate_log_in_flight(gate) == 0);
    CHECK(index > gate->raft.commit_index); /* Committed entries are never truncated. */
    CHECK(index < log->next_index);
    gate_log_dropping(gate, index);
    write_truncate(gate, index);
    log->bytes -= gate_entries_bytes(gate, index, log->next_index - 1);
    log->next_index = index;
}

/* ---- checkpoints and snapshots ---- */

void gate_checkpointed(struct gate *gate, index_t index)
{
    struct gate_log *log = &gate->log;
    gate_enter(gate);
    CHECK(index <= gate->told.committed); /* Only committed entries are applied. */
    if (index > log->checkpointed) {
        if (!gate_install_replaces(gate))
            log->covered_bytes += gate_entries_bytes(gate, log->checkpointed + 1, index);
        log->checkpointed = index;
        wal_release(gate->config.wal, gate->config.part, index);
    }
    gate_after(gate);
}

void gate_log_trimmed(struct gate *gate, index_t index)
{
    struct gate_log *log = &gate->log;
    CHECK(index <= log->checkpointed);
    size_t bytes = gate_entries_bytes(gate, gate->raft.log.offset + 1, index);
    log->bytes -= bytes;
    log->covered_bytes -= bytes;
}

void gate_log_replaced(struct gate *gate, index_t index)
{
    struct gate_log *log = &gate->log;
    /* No append may be pending, because libraft would count its entries toward the new log. */
    if (gate_on(gate, GATE_F4)) CHECK(log->count == 0);
    log->next_index = index + 1;
    log->bytes = log->covered_bytes = 0;
}

void gate_log_installed(struct gate *gate, index_t index)
{
    CHECK(gate->log.next_index == index + 1); /* Nothing was appended during the install. */
    gate->log.checkpointed = index;
    /* The manifest supersedes the entries up to `index`; let the WAL drop later ones too. */
    write_truncate(gate, index + 1);
    wal_release(gate->config.wal, gate->config.part, index);
}

/* ---- queries and shutdown ---- */

size_t gate_log_bytes(const struct gate *gate)
{
    return gate->log.bytes;
}

size_t gate_uncovered_bytes(const struct gate *gate)
{
    return gate->log.bytes - gate->log.covered_bytes;
}

size_t gate_uncommitted_bytes(const struct gate *gate)
{
    return gate_entries_bytes(gate, gate->raft.commit_index + 1, gate_last_index(gate));
}

/* Report pending appends as successful. If a leader canceled two appends, libraft would truncate
 * below the start of its log. Reporting success is safe, because libraft is in state UNAVAILABLE by
 * now and ignores the result. */
void gate_log_close(struct gate *gate)
{
    while (gate->log.count > 0)
        appends_pop(&gate->log);
    free(gate->log.appends);
}
