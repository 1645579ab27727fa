/* raft/part/part_disk.c -- checkpoints, and the snapshots that the gate asks for.
 *
 * Checkpoint: the store writes what it applied as a run; the manifest then stands for the log up to
 * its index, which the gate and the write-ahead log need no longer.
 * Snapshot: the gate wants a manifest of at least some index for a peer that is too far behind; a
 * checkpoint is made when the manifest is older.
 * Failure modes: a checkpoint that failed is due again after a while (raft/node/node_disk.c); a
 * snapshot that is not to be had: the gate is told, and asks again. */
#include "raft/part/part_impl.h"

/* ---- snapshots ---- */

struct gate_snapshot snapshot_of(const struct store_facts *facts, struct buf *data)
{
    facts_encode(facts, data);
    return (struct gate_snapshot){.index = facts->index,
                                  .term = facts->term,
                                  .configuration = facts->configuration,
                                  .configuration_index = facts->configuration_index,
                                  .data = buf_bytes(data)};
}

static void snapshot_answer(struct part *part, bool possible)
{
    part->disk.snapshot_asked = false;
    if (part->gate == NULL) return;
    if (!possible) {
        gate_snapshot_ready(part->gate, NULL);
        return;
    }
    struct buf data = {0};
    struct gate_snapshot snapshot = snapshot_of(store_manifest(part->store), &data);
    gate_snapshot_ready(part->gate, &snapshot);
    buf_free(&data);
}

void disk_snapshot_get(struct part *part, index_t at_least)
{
    part->disk.snapshot_asked = true;
    part->disk.snapshot_index = at_least;
    part_defer(part);
}

void disk_run(struct part *part)
{
    const struct disk *disk = &part->disk;
    if (!disk->snapshot_asked) return;
    if (disk->manifest >= disk->snapshot_index)
        snapshot_answer(part, true);
    else if (part_stopped(part) != 0 || installing_open(part))
        snapshot_answer(part, false);
    else if (store_facts(part->store)->index >= disk->snapshot_index)
        part_checkpoint(part); /* Otherwise applying catches up first. */
}

void disk_tick(struct part *part)
{
    /* A compaction writes the manifest as well, and says nothing. */
    if (part->disk.snapshot_asked && !part->ended) part_defer(part);
}

/* ---- checkpoints ---- */

void disk_gate_knows(struct part *part, index_t index)
{
    part->disk.gate_knows = index;
}

void disk_manifest_told(struct part *part)
{
    index_t index = part->disk.manifest, committed = apply_committed(part);
    if (index > committed) index = committed;
    if (part->gate == NULL || index <= part->disk.gate_knows) return;
    part->disk.gate_knows = index;
    gate_checkpointed(part->gate, index);
}

bool disk_checkpoint_ended(struct part *part, int err)
{
    struct disk *disk = &part->disk;
    bool news = err != 0 && err != disk->checkpoint_err;
    disk->checkpoint_ms = env_now_ms(part->env);
    disk->checkpoint_err = err;
    return news;
}

bool disk_failed_lately(const struct part *part)
{
    const struct disk *disk = &part->disk;
    return disk->checkpoint_err != 0 && env_now_ms(part->env) - disk->checkpoint_ms < PART_AGAIN_MS;
}

/* The WAL needs no entries that the manifest stands for. */
static void manifest_note(struct part *part)
{
    part->disk.manifest = store_manifest(part->store)->index;
    wal_release(part->wal, part->number, part->disk.manifest);
}

void disk_replaced(struct part *part)
{
    part->disk.checkpoint_err = 0;
    manifest_note(part);
}

static void checkpoint_done(void *arg, int err)
{
    struct part *part = arg;
    if (disk_checkpoint_ended(part, err))
        diag_warn(part->diag, "part", "checkpoint failed part=%u reason=\"%s\"",
                  (unsigned)part->number, err_text(err));
    manifest_note(part);
    disk_manifest_told(part);
    if (part->disk.snapshot_asked && err != 0) snapshot_answer(part, false);
    part_defer(part);
}

bool part_checkpointing(const struct part *part)
{
    return store_checkpointing(part->store);
}

static bool may_write(const struct part *part)
{
    return part_stopped(part) == 0 && !installing_open(part) && !moving_is(part);
}

bool part_can_checkpoint(const struct part *part)
{
    return may_write(part) && store_facts(part->store)->index > store_manifest(part->store)->index;
}

void part_checkpoint(struct part *part)
{
    if (!may_write(part) || store_checkpointing(part->store)) return;
    /* ERR_BUSY: reads hold all the memtables there may be, or the manifest is full. What is not
     * written stays in memory and in the WAL; it is due again. */
    int err = store_checkpoint(part->store, checkpoint_done, part);
    CHECK(err == 0 || err == ERR_BUSY);
}

bool part_compact(struct part *part, uint64_t room_bytes, bool may_erase)
{
    if (installing_open(part) || installing_replaces(part) || moving_is(part)) return false;
    int answer = (may_erase ? store_compact : store_merge)(part->store, room_bytes);
    if (answer < 0)
        diag_warn(part->diag, "part", "compaction failed part=%u reason=\"%s\"",
                  (unsigned)part->number, err_text(answer));
    return answer > 0;
}

/* ---- life ---- */

void disk_init(struct part *part)
{
    part->disk = (struct disk){.manifest = store_manifest(part->store)->index,
                               .checkpoint_ms = env_now_ms(part->env)};
}

void disk_stats(const struct part *part, struct part_stats *out)
{
    out->checkpoint_ms = part->disk.checkpoint_ms;
    out->checkpoint_err = part->disk.checkpoint_err;
}
