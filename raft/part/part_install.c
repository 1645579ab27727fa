/* raft/part/part_install.c -- replaces this replica's state with another node's.
 *
 * A leader sends a snapshot when its log does not go back far enough for this replica. Then:
 * 1. The gate reports the snapshot's source and index.
 * 2. The node fetches the rows (host.fetch), and calls part_staged.
 * 3. We stop applying entries and reading rows for them, and call gate_install_ready.
 * 4. The gate passes the snapshot to libraft, which leads to installing_commit.
 * 5. We replace the store's state, and call gate_install_done.
 *
 *     NONE -> WANTED -> FETCHING -> STAGED -> READY -> VOID <-> COMMITTING -> NONE
 *
 * Up to READY, the gate may restart the install (back to WANTED), or the install may end without
 * effect (back to NONE). From VOID on, libraft has discarded its log, so the install must complete
 * unless the replica is closed.
 *
 * Repair: damaged rows may keep the next entry from being applied. The node then fetches the state
 * of a peer that has applied the entry, and part_take adopts that state. To the gate this looks
 * like a checkpoint, because the skipped entries are already committed here.
 *
 * Failure modes: if the rows are unavailable or do not fit, we call gate_install_ready(false) and
 * the leader resends. From VOID on, a failed commit is retried until it succeeds.
 * Invariant: from READY on, no rows are being read for entries, and no checkpoint is running. */
#include "raft/part/part_impl.h"

static void installing_move(struct part *part, enum install_state state)
{
    static const bool allowed[INSTALL_STATES][INSTALL_STATES] = {
        [INSTALL_NONE] = {[INSTALL_WANTED] = true},
        [INSTALL_WANTED] = {[INSTALL_NONE] = true,
                            [INSTALL_WANTED] = true,
                            [INSTALL_FETCHING] = true,
                            [INSTALL_STAGED] = true},
        [INSTALL_FETCHING] =
            {[INSTALL_NONE] = true, [INSTALL_WANTED] = true, [INSTALL_STAGED] = true},
        [INSTALL_STAGED] = {[INSTALL_NONE] = true, [INSTALL_WANTED] = true, [INSTALL_READY] = true},
        [INSTALL_READY] = {[INSTALL_NONE] = true, [INSTALL_WANTED] = true, [INSTALL_VOID] = true},
        [INSTALL_VOID] = {[INSTALL_NONE] = true, [INSTALL_COMMITTING] = true},
        [INSTALL_COMMITTING] = {[INSTALL_NONE] = true, [INSTALL_VOID] = true},
    };
    CHECK(allowed[part->installing.state][state]);
    part->installing.state = state;
}

static void staged_drop(struct installing *in)
{
    if (in->staged != NULL) store_install_cancel(in->staged);
    in->staged = NULL;
}

/* End the install, whether or not it succeeded. */
static void install_end(struct part *part)
{
    staged_drop(&part->installing);
    installing_move(part, INSTALL_NONE);
    part_defer(part);
}

/* Abandon the install; the leader will resend the snapshot. */
static void install_refuse(struct part *part)
{
    install_end(part);
    gate_install_ready(part->gate, false, NULL);
}

/* ---- calls from the gate and the node ---- */

void installing_begin(struct part *part, uint64_t from, index_t index)
{
    installing_move(part, INSTALL_WANTED);
    part->installing.from = from;
    part->installing.term = gate_term(part->gate);
    part->installing.index = index;
    part_defer(part);
}

void part_staged(struct part *part, struct store_install *install, index_t index)
{
    struct installing *in = &part->installing;
    if (in->state != INSTALL_FETCHING || part->gate == NULL) {
        if (install != NULL) store_install_cancel(install);
        return;
    }
    if (install == NULL) {
        install_refuse(part);
        return;
    }
    CHECK(in->staged == NULL);
    in->staged = install;
    in->staged_index = index;
    installing_move(part, index >= in->index ? INSTALL_STAGED : INSTALL_WANTED);
    part_defer(part);
}

void installing_commit(struct part *part, index_t index)
{
    struct installing *in = &part->installing;
    CHECK(in->staged != NULL);
    /* The fetched rows must include every entry that libraft now treats as applied. */
    CHECK(in->staged_index >= index);
    CHECK(!apply_fetches(part)); /* No worker may still be reading entries of the discarded log. */
    installing_move(part, INSTALL_VOID);
    /* This partition has no WAL writes in flight, so its new log starts at the current batch. */
    in->wal_from = wal_next(part->wal);
    apply_drop(part);
    part_defer(part);
}

/* ---- replacing the store's state ---- */

/* Schedule a retry after a transient error. The install cannot be abandoned, because libraft has
 * already discarded its log. */
static void commit_failed(struct part *part, int err)
{
    if (disk_checkpoint_ended(part, err))
        diag_error(part->diag, "part", "cannot commit the snapshot yet part=%u reason=\"%s\"",
                   (unsigned)part->number, err_text(err));
    installing_move(part, INSTALL_VOID); /* A later tick retries the commit. */
}

static void commit_done(void *arg, int err)
{
    struct part *part = arg;
    struct installing *in = &part->installing;
    if (err_passes(err)) {
        commit_failed(part, err);
        return;
    }
    /* Abort on a permanent error, since only a restart can restore libraft's log. */
    CHECK(err == 0);
    in->staged = NULL;
    /* The store must be at the index that we reported to the gate. */
    CHECK(store_facts(part->store)->index == in->index);
    apply_installed(part, in->index);
    disk_replaced(part);
    disk_gate_knows(part, in->index);
    agree_replaced(part);
    diag_info(part->diag, "part", "snapshot installed part=%u index=%llu", (unsigned)part->number,
              (unsigned long long)in->index);
    install_end(part);
    if (part->gate != NULL) gate_install_done(part->gate);
}

/* Whether the local disk is full. Fetching a snapshot is then pointless, because even its manifest
 * might not fit. */
static bool disk_is_low(struct part *part)
{
    int64_t wall_ms;
    uint8_t flags = 0;
    return part->host.heard(part->host.arg, part->config.self, &wall_ms, &flags) &&
           (flags & LINK_STATE_LOW) != 0;
}

static void fetch_begin(struct part *part)
{
    struct installing *in = &part->installing;
    if (in->staged != NULL && in->staged_index >= in->index) {
        installing_move(part, INSTALL_STAGED);
        return;
    }
    staged_drop(in);
    installing_move(part, INSTALL_FETCHING);
    part->host.fetch(part->host.arg, part->number, in->from, in->index);
}

static void report_ready(struct part *part)
{
    struct installing *in = &part->installing;
    struct buf data = {0};
    struct gate_snapshot snapshot = snapshot_of(store_install_facts(in->staged), &data);
    installing_move(part, INSTALL_READY);
    in->index = snapshot.index;
    gate_install_ready(part->gate, true, &snapshot);
    buf_free(&data);
}

void installing_run(struct part *part)
{
    struct installing *in = &part->installing;
    if (in->taken != NULL) return;
    if (in->state == INSTALL_WANTED && disk_is_low(part)) install_refuse(part);
    /* Wait for a running checkpoint. It would change the delta's base, or write the manifest at the
     * same time as the install. */
    if (store_checkpointing(part->store)) return;
    if (in->state == INSTALL_WANTED) fetch_begin(part);
    if (in->state == INSTALL_STAGED && !apply_fetches(part)) report_ready(part);
    /* Wait until all batches before wal_from are durable. If a crash lost such a batch, the
     * restarted node would reuse its number. New entries would then fall below wal_from and be
     * discarded. */
    if (in->state == INSTALL_VOID && wal_durable(part->wal) + 1 >= in->wal_from &&
        !disk_failed_lately(part)) {
        installing_move(part, INSTALL_COMMITTING);
        /* Fail the requests that we committed as leader but have not applied. The snapshot skips
         * their entries, so we will never learn their outcomes. */
        inflight_fail(part);
        store_install_commit(in->staged, in->wal_from, commit_done, part);
    }
}

/* ---- repairing damaged rows with a peer's state ---- */

static void take_done(void *arg, int err)
{
    struct part *part = arg;
    struct installing *in = &part->installing;
    if (err != 0) store_install_cancel(in->taken); /* A later repair fetches the rows again. */
    in->taken = NULL;
    part_defer(part);
    if (err != 0) {
        diag_warn(part->diag, "part",
                  "cannot replace damaged rows with a snapshot part=%u reason=\"%s\"",
                  (unsigned)part->number, err_text(err));
        return;
    }
    /* Fail the requests that we committed as leader, because the new state may skip their
     * entries. */
    inflight_fail(part);
    apply_renew(part);
    disk_replaced(part);
    agree_replaced(part);
    disk_manifest_told(part);
    diag_info(part->diag, "part", "installed a snapshot to replace damaged rows part=%u index=%llu",
              (unsigned)part->number, (unsigned long long)store_facts(part->store)->index);
}

bool part_take(struct part *part, struct store_install *install, index_t index)
{
    struct installing *in = &part->installing;
    index_t next = part_lacks(part);
    bool fits = next != 0 && index >= next && index <= apply_committed(part);
    bool calm = !installing_open(part) && !installing_replaces(part) && !apply_fetches(part) &&
                !store_checkpointing(part->store) && !part->ended;
    /* A leader must not adopt a peer's state, because its subscribers would miss the entries that
     * are skipped. */
    if (!fits || !calm || part_role(part) == PART_LEADER) return false;
    in->taken = install;
    store_install_commit(install, store_manifest(part->store)->wal_from, take_done, part);
    return true;
}

/* ---- queries ---- */

bool installing_open(const struct part *part)
{
    return part->installing.state != INSTALL_NONE;
}

bool installing_replaces(const struct part *part)
{
    return part->installing.state >= INSTALL_STAGED || part->installing.taken != NULL;
}

bool installing_commits(const struct part *part)
{
    return part->installing.state == INSTALL_COMMITTING || part->installing.taken != NULL;
}

void installing_durable(struct part *part)
{
    if (part->installing.state == INSTALL_VOID) part_defer(part);
}

/* Whether a new leader was elected during the fetch. If so, the fetch must be canceled. The old
 * sender may be dead, and the new leader will send its own snapshot or entries. Those entries would
 * fill the log, because no checkpoint is written during a fetch. */
static bool is_superseded(const struct part *part)
{
    const struct installing *in = &part->installing;
    uint64_t leader = gate_leader(part->gate);
    return in->state == INSTALL_FETCHING && gate_installing(part->gate) &&
           gate_term(part->gate) > in->term && leader != 0 && leader != in->from;
}

/* Cancel an install that is superseded, or that the gate dropped because its term is stale. */
void installing_tick(struct part *part)
{
    if (is_superseded(part)) {
        part->host.fetch(part->host.arg, part->number, 0, 0);
        install_refuse(part);
    }
    enum install_state state = part->installing.state;
    /* Poll a waiting install on every tick. A compaction may be writing the manifest, and does not
     * wake the install when it finishes. */
    if (state != INSTALL_NONE && state != INSTALL_COMMITTING && !part->ended) part_defer(part);
    if (state == INSTALL_NONE || state >= INSTALL_VOID || gate_installing(part->gate)) return;
    part->host.fetch(part->host.arg, part->number, 0, 0);
    install_end(part);
}

void installing_cancel(struct part *part)
{
    CHECK(!installing_commits(part));
    part->host.fetch(part->host.arg, part->number, 0, 0);
    if (installing_open(part)) install_end(part);
}

void installing_free(struct part *part)
{
    staged_drop(&part->installing);
    if (part->installing.taken != NULL) store_install_cancel(part->installing.taken);
}
