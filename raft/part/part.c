/* raft/part/part.c -- life and the turn of one partition; see part.h.
 *
 * What callbacks of the gate, the store and the node collect, part_work acts upon at the end of the
 * turn: leadership first, then applying, proposing, the disk, reads.
 * Failure modes: leadership lost: open requests end (part_lead.c). This replica's history differs,
 * or its rows are damaged: it stops (part_stop.c). */
#include "raft/part/part.h"

#include <stdio.h>
#include <stdlib.h>

#include "raft/part/part_impl.h"

static uint8_t node_of(uint64_t raft_id)
{
    return (uint8_t)(raft_id & 0xff);
}

void part_defer(struct part *part)
{
    env_defer(part->env, &part->work);
}

/* ---- the turn ---- */

void part_run(struct part *part)
{
    lead_settle(part);
    apply_run(part);
    if (part->gate != NULL) {
        propose_run(part);
        disk_run(part);
        installing_run(part);
        reads_ask(part);
    }
    reads_run(part);
    reads_finish(part);
    propose_finish(part);
    lead_tell(part);
}

static void part_work(struct env_task *task)
{
    part_run(CONTAINER_OF(task, struct part, work));
}

/* ---- the gate's host ---- */

static void host_send(void *arg, uint64_t to, struct slice message, enum gate_priority priority)
{
    struct part *part = arg;
    part->host.send(part->host.arg, part->number, to, message, priority);
}

static bool host_clogged(void *arg, uint64_t to)
{
    struct part *part = arg;
    return part->host.clogged(part->host.arg, to);
}

static size_t host_room(void *arg, uint64_t to)
{
    struct part *part = arg;
    return part->host.room(part->host.arg, to);
}

static void host_committed(void *arg, index_t index, term_t term, enum gate_entry type,
                           struct slice data)
{
    apply_queue(arg, index, term, type, data);
}

static void host_changed(void *arg)
{
    lead_changed(arg);
}

static void host_snapshot_get(void *arg, index_t at_least)
{
    disk_snapshot_get(arg, at_least);
}

static void host_install(void *arg, uint64_t from, const struct gate_snapshot *snapshot)
{
    installing_begin(arg, from, snapshot->index);
}

static void host_dropped(void *arg, index_t index, term_t term, struct slice data)
{
    struct part *part = arg;
    if (part->host.dropped != NULL)
        part->host.dropped(part->host.arg, part->number, index, term, data);
}

static void host_install_commit(void *arg, const struct gate_snapshot *snapshot)
{
    installing_commit(arg, snapshot->index);
}

/* ---- life ---- */

int part_open(struct env *env, const struct part_config *config, struct part **out, char *why,
              size_t why_bytes)
{
    struct store *store;
    int err = store_open(env, &config->store, &store, why, why_bytes);
    if (err != 0) return err;
    struct part *part = mem_zero(sizeof *part);
    *part = (struct part){.env = env,
                          .diag = config->diag,
                          .store = store,
                          .host = config->host,
                          .config = *config,
                          .number = config->store.part,
                          .boot = boot_create()};
    part->config.store = (struct store_config){0};
    env_task_init(&part->work, ENV_PHASE_WORK, part_work);
    part->keep = keep_create(part);
    propose_init(part);
    apply_init(part);
    disk_init(part);
    reads_init(part);
    *out = part;
    return 0;
}

int part_replayed(struct part *part, const struct wal_record *record, batch_t batch)
{
    CHECK(record->part == part->number);
    CHECK(part->boot != NULL);
    return boot_record(part->boot, store_manifest(part->store), record, batch);
}

bool part_blank(const struct part *part)
{
    CHECK(part->boot != NULL);
    return boot_blank(part->boot);
}

int part_gate_open(struct part *part, const struct gate_boot *boot)
{
    struct gate_config config = {.env = part->env,
                                 .wal = part->wal,
                                 .part = part->number,
                                 .self = part->config.self,
                                 .election_ms = part->config.election_ms,
                                 .heartbeat_ms = part->config.heartbeat_ms,
                                 .log_bytes = part->config.log_bytes,
                                 .rules = GATE_RULES_ALL,
                                 .host = {.send = host_send,
                                          .clogged = host_clogged,
                                          .room = host_room,
                                          .committed = host_committed,
                                          .changed = host_changed,
                                          .snapshot_get = host_snapshot_get,
                                          .install = host_install,
                                          .install_commit = host_install_commit,
                                          .dropped = host_dropped,
                                          .arg = part}};
    CHECK(part->gate == NULL);
    disk_gate_knows(part, boot->snapshot.index);
    clock_begin(part, boot->snapshot.index + boot->entries_count);
    int err = gate_open(&config, boot, &part->gate);
    if (err == 0) lead_changed(part);
    return err;
}

void part_gate_close(struct part *part)
{
    gate_close(part->gate);
    part->gate = NULL;
    lead_changed(part);
}

int part_start(struct part *part, struct wal *wal, const struct gate_member *members,
               size_t members_count)
{
    CHECK(part->gate == NULL);
    part->wal = wal;
    if (boot_gone(part->boot)) {
        boot_free(part->boot);
        part->boot = NULL;
        wal_release(wal, part->number, UINT64_MAX);
        part_stop(part, ERR_CORRUPT);
        return 0;
    }
    const struct store_facts *manifest = store_manifest(part->store);
    struct buf data = {0};
    struct gate_boot boot = {.snapshot = snapshot_of(manifest, &data),
                             .bootstrap = members,
                             .bootstrap_count = members_count};
    int err = boot_result(part->boot, &boot);
    if (err == 0) {
        err = part_gate_open(part, &boot);
        boot_free(part->boot);
        part->boot = NULL;
    }
    buf_free(&data);
    if (err != 0) return err;
    wal_release(wal, part->number, manifest->index); /* The next checkpoint may be far. */
    return 0;
}

void part_end(struct part *part)
{
    part->ended = true;
    store_stop_cold_reads(part->store);
    lead_lost(part);
    lead_tell(part);
    part->observer = (struct part_observer){0};
    part_defer(part);
}

bool part_idle(const struct part *part)
{
    return reads_idle(part) && propose_idle(part) && !part->work.queued;
}

static void part_free(struct part *part)
{
    keep_free(part->keep);
    env_undefer(part->env, &part->work);
    apply_free(part);
    propose_free(part);
    boot_free(part->boot);
    free(part);
}

void part_close(struct part *part)
{
    installing_free(part);
    store_close(part->store);
    if (part->gate != NULL) gate_close(part->gate);
    part_free(part);
}

void part_abandon(struct part *part)
{
    installing_free(part);
    store_abandon(part->store);
    if (part->gate != NULL) gate_close(part->gate);
    part_free(part);
}

/* ---- from the node ---- */

void part_tick(struct part *part)
{
    apply_tick(part);
    moving_tick(part);
    if (part->gate == NULL || moving_is(part)) return;
    if (stop_ends_gate(part)) {
        part_gate_close(part);
        return;
    }
    gate_tick(part->gate);
    lead_tick(part);
    disk_tick(part);
    installing_tick(part);
    propose_tick(part);
    if (part_stopped(part) == 0) agree_tick(part);
    if (part_stopped(part) == 0) keep_tick(part->keep);
    reads_tick(part);
    lead_tell(part);
}

bool part_is_calm(const struct part *part, unsigned ms)
{
    index_t from, to;
    return part->gate != NULL && gate_is_calm(part->gate, ms) && part_stopped(part) == 0 &&
           !moving_is(part) && !installing_open(part) && !part_checkpointing(part) &&
           !part->proposals.slowed && !store_damaged(part->store, &from, &to) &&
           keep_is_calm(part->keep);
}

/* Whether checkpoints have to catch up first. What is not committed does not count: a new leader
 * commits it only with its own first entry, which comes behind all that earlier ones left. */
static bool log_full(const struct part *part)
{
    size_t bytes = gate_uncovered_bytes(part->gate);
    size_t bytes_max = PART_LOG_FACTOR * part->config.log_bytes;
    return part->pressed ||
           (bytes > bytes_max && bytes - gate_uncommitted_bytes(part->gate) > bytes_max);
}

void part_share(struct part *part, const struct part_share *share)
{
    part->config.log_bytes = share->log_bytes;
    propose_share(part, share->queue_bytes, share->bulk_bytes);
    if (part->gate != NULL) gate_share(part->gate, share->log_bytes, share->held_bytes);
}

bool part_disk_lags(const struct part *part)
{
    return wal_pending_bytes(part->wal) > part->config.unwritten_bytes;
}

void part_receive(struct part *part, struct slice message, bool take_entries)
{
    if (part->gate == NULL || moving_is(part)) return;
    if (!take_entries || part_disk_lags(part)) {
        gate_receive_bare(part->gate, message);
        return;
    }
    /* What is not taken is sent again: a follower that is slow slows its leader's log down, and one
     * whose disk is full keeps what is left for terms, votes and checkpoints. */
    if ((lead_disk_low(part) || message.len > PART_SMALL_MESSAGE_BYTES) && log_full(part))
        gate_receive_sparing(part->gate, message);
    else
        gate_receive(part->gate, message);
}

void part_press(struct part *part, bool pressed)
{
    part->pressed = pressed;
}

void part_durable(struct part *part, batch_t durable)
{
    if (part->gate != NULL) gate_durable(part->gate, durable);
    installing_durable(part);
    propose_durable(part);
    stop_durable(part, durable);
}

void part_observe(struct part *part, const struct part_observer *observer)
{
    CHECK(part->observer.leading == NULL);
    part->observer = *observer;
    lead_notify_again(part);
}

struct store *part_store(struct part *part)
{
    return part->store;
}

struct gate *part_gate(struct part *part)
{
    return part->gate;
}

part_t part_number(const struct part *part)
{
    return part->number;
}

enum part_role part_role(const struct part *part)
{
    if (part->gate == NULL) return PART_FOLLOWER;
    switch (gate_state(part->gate)) {
        case GATE_LEADER:
            return PART_LEADER;
        case GATE_CANDIDATE:
            return PART_CANDIDATE;
        default:
            return PART_FOLLOWER;
    }
}

uint8_t part_leader_node(const struct part *part)
{
    return part->gate == NULL ? 0 : node_of(gate_leader(part->gate));
}

term_t part_term(const struct part *part)
{
    return part->gate == NULL ? 0 : gate_term(part->gate);
}

index_t part_applied(const struct part *part)
{
    return store_facts(part->store)->index;
}

int64_t part_time_ms(const struct part *part)
{
    return clock_now(part);
}

void part_stats(const struct part *part, struct part_stats *out)
{
    *out = (struct part_stats){0};
    lead_stats(part, out);
    propose_stats(part, out);
    apply_stats(part, out);
    reads_stats(part, out);
    disk_stats(part, out);
    stop_stats(part, out);
    if (part->gate == NULL) return;
    out->commit = gate_commit(part->gate);
    out->last = gate_last_index(part->gate);
    out->log_bytes = gate_log_bytes(part->gate);
    out->held_bytes = gate_held_bytes(part->gate);
    out->uncovered_bytes = gate_uncovered_bytes(part->gate);
}
