/* raft/node/node_disk.c -- disk maintenance on each tick: checkpoints, merges, scrubbing, repairs,
 * and handling a full disk.
 *
 * If there is no space for the WAL or a checkpoint, partitions stop accepting writes, and peers are
 * notified so that one of them takes over. If checkpoints fail to shrink the WAL, writes are
 * delayed, and a stopped replica discards its log. */
#include "log/base/mutant.h"
#include "log/store/compact.h"
#include "raft/node/node_impl.h"

enum {
    DEBT_PER_BYTE = 4, /* Merges copy a byte about this often on its way into the largest runs. */
    DEBT_TICKS = 100,  /* Each tick pays this fraction of the debt, which spreads it over 5 s. */
};

uint8_t node_flags(const struct node *node)
{
    const struct node_disk *disk = &node->disk;
    return (uint8_t)((disk->low ? LINK_STATE_LOW : 0) | (disk->scarce ? LINK_STATE_SCARCE : 0) |
                     (disk->tight ? LINK_STATE_TIGHT : 0) | timing_flags(&node->timing));
}

/* Return the free disk space, less a reserve of two WAL files: the WAL preallocates one, and needs
 * room for another. */
uint64_t node_disk_room(void *arg)
{
    const struct node *node = arg;
    uint64_t free_bytes, log_bytes = 2 * node->config.wal_file_bytes;
    if (env_disk_free(node->env, node->dir, &free_bytes) != 0) return UINT64_MAX;
    return free_bytes > log_bytes ? free_bytes - log_bytes : 0;
}

void node_disk_space(void *arg, bool low)
{
    struct node *node = arg;
    node->disk.wal_low = low; /* The next tick handles the change. */
}

/* Return the partition whose entries pin the oldest WAL file. Returns NULL if there is none, or if
 * that partition is not open. After a crash, a deleted replica can still pin the file until its
 * truncation record is written. */
static struct part *oldest_pin(const struct node *node)
{
    part_t pin;
    return wal_oldest_pin(node->member.wal, &pin) ? local_part(node, pin) : NULL;
}

/* ---- checkpoints ---- */

/* Return whether a checkpoint may start. Back off after a failure. Skip a checkpoint that would
 * hold nothing new: it would be due again at once, and starve the other partitions. */
static bool may_checkpoint(struct node *node, struct part *part)
{
    struct part_stats stats;
    if (!part_can_checkpoint(part) || part_checkpointing(part)) return false;
    part_stats(part, &stats);
    uint64_t ago_ms = env_now_ms(node->env) - stats.checkpoint_ms;
    return stats.checkpoint_err == 0 || ago_ms >= NODE_CHECKPOINT_AGAIN_MS;
}

/* Return the partition that should checkpoint next, or NULL if none needs to. */
static struct part *checkpoint_due(struct node *node)
{
    bool long_log = wal_live_bytes(node->member.wal) > node->config.wal_file_bytes;
    struct part *pin = long_log || node->disk.rekeying ? oldest_pin(node) : NULL;
    if (pin != NULL && may_checkpoint(node, pin)) return pin;
    struct part *largest = NULL, *longest = NULL;
    size_t largest_bytes = 0, dirty_bytes = 0;
    size_t longest_bytes = node->share.log_bytes;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct part *part = node->local.parts[i];
        struct part_stats stats;
        part_stats(part, &stats);
        size_t bytes = store_dirty_bytes(part_store(part));
        dirty_bytes += bytes;
        if (!may_checkpoint(node, part)) continue;
        bool old = stats.checkpoint_ms < node->disk.hour_ms;
        /* Always retry a failed checkpoint. The failure blocks writes, so no new data would trigger
         * one. */
        bool failed = stats.checkpoint_err != 0;
        if (old || failed || store_wants_checkpoint(part_store(part))) return part;
        if (stats.uncovered_bytes > longest_bytes) {
            longest = part;
            longest_bytes = stats.uncovered_bytes;
        }
        if (bytes > largest_bytes) {
            largest = part;
            largest_bytes = bytes;
        }
    }
    if (longest != NULL) return longest;
    return dirty_bytes > node->budget.limit_bytes / 2 ? largest : NULL;
}

static void checkpoints_tick(struct node *node)
{
    unsigned running = 0;
    for (unsigned i = 0; i < node->local.parts_count; i++)
        if (part_checkpointing(node->local.parts[i])) running++;
    /* Allow more concurrent checkpoints with many partitions, since each has little to write. */
    unsigned most = NODE_CHECKPOINTS_MAX + node->local.parts_count / 64;
    while (running++ < most) {
        struct part *part = checkpoint_due(node);
        if (part == NULL) return;
        node->disk.debt_bytes += DEBT_PER_BYTE * store_dirty_bytes(part_store(part));
        part_checkpoint(part);
    }
}

/* ---- compaction, scrubbing and repair ---- */

/* The compactions of one tick. */
struct compactions {
    uint64_t room_bytes;
    uint64_t allowed_bytes; /* For each compaction, beyond its first step. */
    /* Each active partition's run count plus 1, or 0 once the partition has had its turn. */
    unsigned runs[PARTITIONS_MAX];
    unsigned erasing, merging;
};

/* Return this tick's installment of the merge debt. It lapses if no merge is due, so a merge
 * on a quiet node stays slow and does not disturb requests. */
static uint64_t debt_take(struct node_disk *disk)
{
    uint64_t bytes = disk->debt_bytes / DEBT_TICKS;
    disk->debt_bytes -= bytes;
    return MUTANT(merges_unpaced) ? 0 : bytes;
}

static bool has_slot(const struct compactions *tick)
{
    return tick->erasing + tick->merging < NODE_COMPACTIONS_MAX;
}

static void compact_step(struct node *node, struct compactions *tick, unsigned i, bool may_erase)
{
    struct part *part = node->local.parts[i];
    tick->runs[i] = 0;
    if (!part_compact(part, tick->room_bytes, may_erase)) return;
    store_compact_allow(part_store(part), tick->allowed_bytes);
    node->disk.compacting = true;
    if (store_compaction(part_store(part)) == STORE_ERASING)
        tick->erasing++;
    else
        tick->merging++;
}

/* Advance each compaction by one step, or by more if the node has merge debt.
 * At most NODE_COMPACTIONS_MAX compactions run at once, chosen in this order:
 * 1. Compactions that are already running.
 * 2. An erasure that is due. Erasures can take hours, so only one runs at a time.
 * 3. Merges, starting with the partition that has the most runs.
 *
 * While one merge is running, another starts only in a partition with at least STORE_RUNS_MANY
 * runs. */
static void compact_tick(struct node *node)
{
    struct compactions tick = {.room_bytes = node_disk_room(node),
                               .allowed_bytes = debt_take(&node->disk)};
    enum store_compaction states[PARTITIONS_MAX];
    unsigned count = node->local.parts_count;
    node->disk.compacting = false;
    for (unsigned i = 0; i < count; i++) {
        const struct store *store = part_store(node->local.parts[i]);
        states[i] = store_compaction(store);
        /* Add 1, because 0 means "skip this store". A store that has only bulk runs reports a count
         * of 0, but still needs its turn. */
        tick.runs[i] = store_runs_count(store) + 1;
    }
    for (unsigned i = 0; i < count && has_slot(&tick); i++)
        if (states[i] == STORE_ERASING || states[i] == STORE_MERGING)
            compact_step(node, &tick, i, false);
    for (unsigned i = 0; i < count && has_slot(&tick); i++)
        if (states[i] == STORE_ERASURE_DUE && (tick.erasing == 0 || MUTANT(erasure_first)))
            compact_step(node, &tick, i, true);
    while (has_slot(&tick)) {
        unsigned next = 0;
        for (unsigned i = 1; i < count; i++)
            if (tick.runs[i] > tick.runs[next]) next = i;
        if (tick.runs[next] == 0 || (tick.merging > 0 && tick.runs[next] <= STORE_RUNS_MANY))
            return;
        compact_step(node, &tick, next, false);
    }
}

/* Verify the checksums of the next piece of data. Steps are paced so that a full pass takes at most
 * about NODE_SCRUB_MS. */
static void scrub_tick(struct node *node)
{
    uint64_t now_ms = env_now_ms(node->env), bytes = 0;
    unsigned count = node->local.parts_count;
    if (now_ms < node->disk.scrub_ms || count == 0) return;
    /* Start at a random partition, so that a node that restarts often still covers them all. */
    if (node->disk.scrub_ms == 0)
        node->disk.scrubbing = (unsigned)env_random_below(node->env, count);
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct store_stats stats;
        store_stats(part_store(node->local.parts[i]), &stats);
        bytes += stats.runs_bytes;
    }
    uint64_t pause_ms = NODE_SCRUB_MS / (bytes / STORE_SCRUB_BYTES + 1);
    if (pause_ms > NODE_SCRUB_STEP_MS_MAX) pause_ms = NODE_SCRUB_STEP_MS_MAX;
    node->disk.scrub_ms = now_ms + pause_ms;
    if (!store_scrub(part_store(node->local.parts[node->disk.scrubbing % count])))
        node->disk.scrubbing = (node->disk.scrubbing + 1) % count;
}

/* Fetch damaged rows from another node. A node that is too far behind refuses, so try a different
 * one each time. */
static void repair_tick(struct node *node)
{
    index_t from, to;
    uint64_t now_ms = env_now_ms(node->env);
    if (now_ms < node->disk.repair_ms || node->member.links == NULL || node->state != NODE_RUNNING)
        return;
    node->disk.repair_ms = now_ms + NODE_REPAIR_MS;
    if (node->local.partners_count == 0) return;
    node->disk.repair_from = (node->disk.repair_from + 1) % node->local.partners_count;
    uint64_t id = links_peer_id(node->member.links, node->local.partners[node->disk.repair_from]);
    for (unsigned i = 0; i < node->local.parts_count && id != 0; i++) {
        struct part *part = node->local.parts[i];
        if (store_damaged(part_store(part), &from, &to))
            install_repair(node->member.install, part_number(part), id, part_lacks(part));
    }
}

/* Return whether `ms` milliseconds have passed since since_ms, or the clock was set back. */
static bool passed(int64_t since_ms, int64_t now_ms, int64_t ms)
{
    return now_ms < since_ms || now_ms - since_ms >= ms;
}

/* Schedule checkpoints and WAL rotation by the wall clock, which defines the erasure deadline. */
static void wall_tick(struct node *node)
{
    int64_t now_ms = env_wall_ms(node->env);
    if (passed(node->disk.hour_wall_ms, now_ms, NODE_CHECKPOINT_AGE_MS)) {
        node->disk.hour_wall_ms = now_ms;
        node->disk.hour_ms = env_now_ms(node->env);
    }
    if (passed(node->disk.log_wall_ms, now_ms, NODE_WAL_AGE_MS) && wal_turn(node->member.wal))
        node->disk.log_wall_ms = now_ms;
}

/* ---- full disk ---- */

/* Return whether the WAL or a checkpoint ran out of space. Stopped replicas write no checkpoints,
 * so they are skipped. */
static bool disk_full(const struct node *node)
{
    bool full = node->disk.wal_low;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct part_stats stats;
        part_stats(node->local.parts[i], &stats);
        if (stats.checkpoint_err == ERR_NO_SPACE && stats.stopped == 0) full = true;
    }
    return full;
}

static void low_tick(struct node *node)
{
    bool low = disk_full(node);
    if (low == node->disk.low) return;
    node->disk.low = low;
    diag_warn(node->diag, "node", low ? "disk nearly full" : "disk has enough free space again");
    if (node->member.links != NULL) links_set_flags(node->member.links, node_flags(node));
}

/* Reject uploads and applications' records well before the disk is full, to leave space for
 * messages. Reject those too while there is still space to delete something. */
static void scarce_tick(struct node *node)
{
    uint64_t now_ms = env_now_ms(node->env), spare_bytes = 0;
    if (now_ms < node->disk.scarce_ms + NODE_SPARE_MS) return;
    node->disk.scarce_ms = now_ms;
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        struct store_stats stats;
        store_stats(part_store(node->local.parts[i]), &stats);
        spare_bytes += stats.runs_bytes / NODE_SPARE_SHARE;
    }
    spare_bytes += NODE_SPARE_FILES * node->config.wal_file_bytes;
    uint64_t room_bytes = node_disk_room(node);
    bool scarce = room_bytes < spare_bytes, tight = room_bytes < node->config.wal_file_bytes / 2;
    if (scarce == node->disk.scarce && tight == node->disk.tight) return;
    diag_warn(node->diag, "node",
              tight    ? "disk space is very low, keeping the rest for deletions"
              : scarce ? "disk space is low, keeping the rest for messages"
                       : "disk space is sufficient again");
    node->disk.scarce = scarce;
    node->disk.tight = tight;
    if (node->member.links != NULL) links_set_flags(node->member.links, node_flags(node));
}

/* Return the stopped replica that pins the oldest WAL file, or NULL. */
static struct part *stopped_pin(const struct node *node)
{
    struct part *pin = oldest_pin(node);
    struct part_stats stats = {0};
    if (pin != NULL) part_stats(pin, &stats);
    return stats.stopped != 0 ? pin : NULL;
}

/* A stopped replica writes no checkpoints, so its log entries would stay in the WAL forever.
 * Discard them once the WAL is long enough to hinder other partitions. Keep them until then,
 * because a restart may revive the replica. */
static void stopped_tick(struct node *node)
{
    struct part *part = stopped_pin(node);
    if (part != NULL &&
        wal_live_bytes(node->member.wal) > NODE_WAL_FILES_MAX / 2 * node->config.wal_file_bytes)
        part_give_up(part);
}

/* Return whether the memtables exceed the memory budget by more than NODE_BURST_BYTES. Ignore
 * replicas that cannot checkpoint, because delaying writes would not free their memory. */
static bool memtables_full(const struct node *node)
{
    size_t bytes = 0;
    for (unsigned i = 0; i < node->local.parts_count; i++)
        if (part_can_checkpoint(node->local.parts[i]))
            bytes += store_dirty_bytes(part_store(node->local.parts[i]));
    return bytes > node->budget.limit_bytes + NODE_BURST_BYTES;
}

/* Hold back writes while the disk is full, to save the remaining space for terms and votes. Also
 * hold them back while the WAL is too long or memory is full, so that checkpoints can catch up.
 *
 * Waiting shortens the WAL only if the replica that pins it can checkpoint. So the WAL's length is
 * ignored while that replica is stopped, is installing a snapshot, or cannot commit its last
 * entries. */
static void backpressure_tick(struct node *node)
{
    uint64_t live_max = NODE_WAL_FILES_MAX * node->config.wal_file_bytes;
    struct part *pin = wal_live_bytes(node->member.wal) > live_max ? oldest_pin(node) : NULL;
    bool long_log = pin != NULL && part_can_checkpoint(pin);
    if (long_log != node->disk.long_log)
        diag_warn(node->diag, "node",
                  long_log ? "write-ahead log is too long, delaying writes"
                           : "write-ahead log is back to normal size");
    node->disk.long_log = long_log;
    bool pressed = node->disk.low || long_log || memtables_full(node);
    if (pressed == node->disk.pressed) return;
    node->disk.pressed = pressed;
    for (unsigned i = 0; i < node->local.parts_count; i++)
        part_press(node->local.parts[i], pressed);
}

/* ---- periodic work ---- */

void node_disk_tick(struct node *node)
{
    compact_tick(node); /* Compact first, or checkpoints could keep the manifest busy forever. */
    node->disk.rekeying = wal_rekey(node->member.wal);
    checkpoints_tick(node);
    scrub_tick(node);
    repair_tick(node);
    wall_tick(node);
    low_tick(node);
    scarce_tick(node);
    stopped_tick(node);
    for (unsigned i = 0; i < node->local.parts_count; i++)
        store_evict(part_store(node->local.parts[i]));
    backpressure_tick(node);
}

bool node_disk_calm(const struct node *node)
{
    const struct node_disk *disk = &node->disk;
    return !disk->compacting && !disk->rekeying && !disk->pressed &&
           disk->scrub_ms >= env_now_ms(node->env) + NODE_CALM_TICK_MS;
}

void node_disk_begin(struct node *node)
{
    int64_t now_ms = env_wall_ms(node->env);
    node->disk = (struct node_disk){.hour_wall_ms = now_ms, .log_wall_ms = now_ms};
}
