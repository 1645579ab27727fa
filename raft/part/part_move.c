/* raft/part/part_move.c -- replaces this node's replica with an empty one.
 *
 * This happens when the cluster map moves the partition to or from this node
 * (raft/wire/placement.h).
 *
 *     NONE -> ENDING -> CLOSED <-> CLEARING -> NONE
 *
 * In ENDING, the gate gets no more messages, and committed entries are applied. In CLOSED, the gate
 * is closed and pending reads finish. In CLEARING, a new manifest discards the rows and the log
 * atomically. Then a gate opens under the new Raft id. The term and vote are kept, since they must
 * never go backward in the write-ahead log.
 *
 * Failure modes: a failed manifest write is retried. After a crash, the node starts with the Raft
 * id from its cluster map. The old replica's data may or may not still exist. Both cases are safe,
 * because the new id has not voted or acknowledged anything yet.
 * Invariant: nothing is deleted while a gate is open, and an id whose data was deleted is never
 * opened again (identity_follows). */
#include "raft/part/part_impl.h"

static void moving_move(struct part *part, enum moving_state state)
{
    static const bool allowed[MOVING_STATES][MOVING_STATES] = {
        [MOVING_NONE] = {[MOVING_ENDING] = true},
        [MOVING_ENDING] = {[MOVING_CLOSED] = true, [MOVING_NONE] = true},
        [MOVING_CLOSED] = {[MOVING_CLEARING] = true},
        [MOVING_CLEARING] = {[MOVING_CLOSED] = true, [MOVING_NONE] = true},
    };
    CHECK(allowed[part->moving.state][state]);
    part->moving.state = state;
}

bool moving_is(const struct part *part)
{
    return part->moving.state != MOVING_NONE;
}

uint64_t part_self(const struct part *part)
{
    return part->config.self;
}

bool part_vacant(const struct part *part)
{
    return replica_generation(part->config.self) == REPLICA_VACANT && part->gate != NULL &&
           gate_last_index(part->gate) == 0;
}

bool part_dormant(const struct part *part)
{
    return part_vacant(part) && !moving_is(part) && !store_has_files(part->store);
}

void part_become(struct part *part, uint64_t self)
{
    part->moving.self = self;
    if (moving_is(part) || part_stopped(part) != 0) return;
    bool left_over = replica_generation(self) == REPLICA_VACANT && !part_vacant(part);
    if (self != part->config.self || left_over) moving_move(part, MOVING_ENDING);
}

static void replica_close(struct part *part)
{
    struct moving *moving = &part->moving;
    installing_cancel(part);
    apply_drop(part);
    store_halt(part->store);
    moving->term = gate_term(part->gate);
    moving->vote = gate_vote(part->gate);
    part_gate_close(part);
    moving->wal_from = wal_next(part->wal);
    moving_move(part, MOVING_CLOSED);
}

static void replica_open(struct part *part)
{
    const struct moving *moving = &part->moving;
    uint32_t generation = replica_generation(moving->self);
    wal_forget(part->wal, part->number);
    apply_installed(part, 0);
    disk_init(part);
    agree_replaced(part);
    moving_move(part, MOVING_NONE);
    part->config.self = moving->self;
    CHECK(part_gate_open(part, &(struct gate_boot){.term = moving->term, .vote = moving->vote}) ==
          0);
    diag_info(part->diag, "part", "replica %s part=%u",
              generation == REPLICA_VACANT ? "deleted" : "created", (unsigned)part->number);
}

static void clear_done(void *arg, int err)
{
    struct part *part = arg;
    if (err == 0) {
        replica_open(part);
        return;
    }
    if (disk_checkpoint_ended(part, err))
        diag_error(part->diag, "part", "cannot delete the replica yet part=%u reason=\"%s\"",
                   (unsigned)part->number, err_text(err));
    moving_move(part, MOVING_CLOSED);
}

/* Return whether the old replica's data may be deleted now. All WAL batches before wal_from must be
 * durable first. If a crash lost such a batch, the restarted node would reuse its number. New
 * entries would then fall below wal_from and be discarded. */
static bool may_clear(const struct part *part)
{
    return wal_durable(part->wal) + 1 >= part->moving.wal_from && reads_idle(part) &&
           propose_idle(part) && !disk_failed_lately(part) && !part->ended;
}

void moving_tick(struct part *part)
{
    const struct moving *moving = &part->moving;
    if (moving->state == MOVING_ENDING && part_stopped(part) != 0)
        /* Cancel the move if an error has stopped the replica (part_stop.c). Such a replica moves
         * only after a restart. */
        moving_move(part, MOVING_NONE);
    if (moving->state == MOVING_ENDING && !apply_fetches(part) && !installing_commits(part))
        replica_close(part);
    if (moving->state == MOVING_CLOSED && may_clear(part) &&
        store_clear(part->store, moving->wal_from, clear_done, part) == 0)
        moving_move(part, MOVING_CLEARING);
}
