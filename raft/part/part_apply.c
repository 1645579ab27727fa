/* raft/part/part_apply.c -- committed entries on their way into the store, and the answers.
 *
 * libraft's apply only queues here. Rows that an entry names are fetched ahead, so that a cold row
 * delays its entry and not the loop; entries are applied strictly in order. One that takes long is
 * applied in pieces, over several turns, and so are many entries that come at once. All
 * partitions of the node share the budget of a turn (scheduler.h).
 *
 * No request waits for a follower's rows. So a follower applies small entries later, several in a
 * row, which misses the processor's caches less often.
 *
 * Failure modes: rows that cannot be read (damage in a run), or bytes that are no entry: the
 * replica stops. Reads that fail and may work later: the entry waits, and what is behind it, until
 * they work, or a peer's state has come in which it is applied (part_take). An install makes the
 * queue void: no fetch is under way then (part_install.c sees to it).
 *
 * Invariant: the first item's index is the store's applied index + 1, or it is void. */
#include <stdlib.h>

#include "log/base/mutant.h"
#include "raft/part/part_impl.h"

enum {
    FETCH_AHEAD_MAX = 8, /* Entries whose rows are pinned before their turn. */
    TURN_WORK = 4096,    /* Of store_work: the limit for each half of the turn budget. */
    /* Both limits are for this election timeout. */
    TURN_ELECTION_MS = 300,
    /* A follower applies its queue at this size, or at the next tick. A new leader has to apply it
     * first, and `parley upgrade-check` reports a lag above 32 entries. */
    GATHER_COUNT = 16,
    GATHER_BYTES = 16 * 1024,
    SHORT_QUEUE_BYTES = 8 * 1024, /* A few chat messages. See struct part_scheduler. */
    /* More than a replica that keeps up has waiting, and about 100 ms of applying at most. */
    BEHIND_COUNT = 4 * GATHER_COUNT,
    BEHIND_BYTES = 2 * 1024 * 1024,
    READ_MS = 60000,    /* Rows that cannot be read for so long are lost, */
    REPAIR_MS = 600000, /* damaged ones when no peer's came in that time. */
};

/* A committed entry that is not applied yet, by its rows.
 *
 *     NEW -> FETCHING <-> FAILED        (those in memory are READY at once)
 *                |
 *                v
 *              READY -> applied; FETCHING again when it is applied in pieces
 *
 * A peer's state in place of ours makes all of them NEW. */
enum apply_state {
    APPLY_NEW,
    APPLY_FETCHING, /* A worker reads its rows. */
    APPLY_FAILED,   /* They could not be read, and are tried again. */
    APPLY_READY,
    APPLY_STATES
};

struct apply_item {
    struct part *part;
    index_t index;
    term_t term;
    enum gate_entry type;
    struct slice data; /* The gate's. */
    struct store_fetch fetch;
    struct env_timer again; /* Starts it once more: in the next turn, or after PART_AGAIN_MS. */
    int err;                /* APPLY_FAILED: why, */
    uint64_t failed_ms;     /* and since when; 0: its rows could be read. */
    enum apply_state state;
    struct apply_item *next;
};

static void item_go_on(struct env_timer *timer);

static void item_move(struct apply_item *item, enum apply_state state)
{
    static const bool allowed[APPLY_STATES][APPLY_STATES] = {
        [APPLY_NEW] = {[APPLY_NEW] = true, [APPLY_FETCHING] = true, [APPLY_READY] = true},
        [APPLY_FETCHING] = {[APPLY_FAILED] = true, [APPLY_READY] = true},
        [APPLY_FAILED] = {[APPLY_NEW] = true, [APPLY_FETCHING] = true, [APPLY_READY] = true},
        [APPLY_READY] = {[APPLY_NEW] = true, [APPLY_FETCHING] = true},
    };
    struct applying *applying = &item->part->applying;
    CHECK(allowed[item->state][state]);
    if (item->state == APPLY_FETCHING) applying->fetching_count--;
    if (state == APPLY_FETCHING) applying->fetching_count++;
    item->state = state;
}

void apply_queue(struct part *part, index_t index, term_t term, enum gate_entry type,
                 struct slice data)
{
    struct applying *applying = &part->applying;
    CHECK(index > applying->committed || index <= store_facts(part->store)->index);
    if (index > applying->committed) applying->committed = index;
    if (part_stopped(part) != 0) return; /* What waits stays: it is not applied any more. */
    CHECK(applying->last == NULL || index == applying->last->index + 1);
    struct apply_item *item = mem_zero(sizeof *item);
    *item =
        (struct apply_item){.part = part, .index = index, .term = term, .type = type, .data = data};
    env_timer_init(&item->again, item_go_on);
    if (applying->last == NULL)
        applying->first = item;
    else
        applying->last->next = item;
    applying->last = item;
    applying->waiting_bytes += data.len;
    /* Not once the partition has ended: the node stops only after a tick that defers no work. */
    applying->gathers = type == GATE_NORMAL && part_role(part) == PART_FOLLOWER && !part->ended &&
                        index - applying->first->index + 1 < GATHER_COUNT &&
                        applying->waiting_bytes < GATHER_BYTES;
    if (!applying->gathers) part_defer(part);
}

bool part_is_behind(const struct part *part)
{
    if (part->gate == NULL || part_stopped(part) != 0 || moving_is(part)) return false;
    if (installing_replaces(part) || MUTANT(handover_unapplied)) return false;
    /* After a restart, the entries in the log are not known to be committed yet. */
    return gate_last_index(part->gate) > part_applied(part) + BEHIND_COUNT ||
           part->applying.waiting_bytes + gate_uncommitted_bytes(part->gate) > BEHIND_BYTES;
}

void apply_tick(struct part *part)
{
    if (part->applying.gathers) part_defer(part);
}

static void item_pop(struct part *part)
{
    struct applying *applying = &part->applying;
    struct apply_item *item = applying->first;
    applying->first = item->next;
    if (applying->first == NULL) applying->last = NULL;
    applying->waiting_bytes -= item->data.len;
    env_timer_stop(part->env, &item->again);
    free(item);
}

void apply_drop(struct part *part)
{
    CHECK(part->applying.fetching_count == 0);
    while (part->applying.first != NULL)
        item_pop(part);
}

void apply_installed(struct part *part, index_t index)
{
    CHECK(part->applying.first == NULL);
    part->applying.committed = index;
}

void apply_renew(struct part *part)
{
    CHECK(part->applying.fetching_count == 0);
    for (struct apply_item *item = part->applying.first; item != NULL; item = item->next) {
        env_timer_stop(part->env, &item->again);
        item_move(item, APPLY_NEW);
        item->failed_ms = 0;
    }
}

static void fetch_end(struct apply_item *item)
{
    item_move(item, APPLY_READY);
    item->failed_ms = 0;
    part_defer(item->part);
}

/* Whether to try again: what fails may pass, and damaged rows are had anew from a peer. Those that
 * cannot be read for long never will; where no leader is known, no peer could give them either. */
static bool fetch_waits_again(struct apply_item *item, int err)
{
    index_t from, to;
    const struct part *part = item->part;
    uint64_t now_ms = env_now_ms(part->env);
    bool repairs = err == ERR_CORRUPT && store_damaged(part->store, &from, &to);
    if ((!err_passes(err) && !repairs) || part_stopped(part) != 0) return false;
    if (item->failed_ms == 0 || (repairs && gate_leader(part->gate) == 0)) item->failed_ms = now_ms;
    uint64_t ms_max = repairs ? REPAIR_MS : READ_MS;
    return err == ERR_FILES || now_ms - item->failed_ms < ms_max;
}

static void fetch_done(struct store_fetch *fetch, int err)
{
    struct apply_item *item = CONTAINER_OF(fetch, struct apply_item, fetch);
    struct part *part = item->part;
    part_defer(part); /* An install may wait for it. */
    if (fetch_waits_again(item, err)) {
        if (item == part->applying.first && item->index != part->applying.unread_index)
            diag_warn(part->diag, "part", "cannot read rows yet part=%u reason=\"%s\"",
                      (unsigned)part->number, err_text(err));
        part->applying.unread_index = part->applying.first->index;
        if (err != ERR_FILES) (void)part_hand_over(part); /* Others can go on. */
        item_move(item, APPLY_FAILED);
        item->err = err;
        env_timer_start(part->env, &item->again, PART_AGAIN_MS);
        return;
    }
    if (err != 0) {
        store_fetch_fail(part->store, fetch);
        part_stop(part, err);
    }
    fetch_end(item);
}

/* In the next turn, or a while after the disk refused to read. */
static void item_go_on(struct env_timer *timer)
{
    struct apply_item *item = CONTAINER_OF(timer, struct apply_item, again);
    struct part *part = item->part;
    if (item->state != APPLY_FAILED)
        part_defer(part);
    else if (installing_replaces(part))
        env_timer_start(part->env, &item->again, PART_AGAIN_MS);
    else if (store_fetch_again(part->store, &item->fetch))
        fetch_end(item);
    else
        item_move(item, APPLY_FETCHING);
}

/* The limits per turn grow with the election timeout. Otherwise, a node that gets few turns would
 * take minutes to apply its backlog, and accept no entries meanwhile. */
static unsigned turn_scale(const struct part *part)
{
    unsigned scale = part->config.election_ms / TURN_ELECTION_MS;
    return scale > 1 && !MUTANT(apply_unscaled) ? scale : 1;
}

/* Charge the budget for the store's work since store_work returned `before`. */
static void charge(const struct part *part, struct turn_budget *budget, uint64_t before)
{
    turn_budget_spend(budget, store_work(part->store) - before,
                      (uint64_t)TURN_WORK * turn_scale(part));
}

static void fetch_ahead(struct part *part, struct turn_budget *budget)
{
    unsigned ahead = 0, ahead_max = FETCH_AHEAD_MAX * turn_scale(part);
    for (struct apply_item *item = part->applying.first; item != NULL && ahead < ahead_max;
         item = item->next) {
        if (item->type != GATE_NORMAL) continue;
        if (ahead > 0 && turn_budget_exhausted(budget)) return;
        ahead++;
        if (item->state != APPLY_NEW) continue;
        uint64_t before = store_work(part->store);
        item->fetch = (struct store_fetch){.entry = item->data, .done = fetch_done};
        item_move(item, store_fetch(part->store, &item->fetch) ? APPLY_READY : APPLY_FETCHING);
        charge(part, budget, before);
        if (ahead == 1 && item->state == APPLY_READY) return; /* No read to overlap with. */
    }
}

/* For the callback of store_apply. */
struct answering {
    struct part *part;
    struct part_batch *batch; /* Whose transactions are answered; NULL: the entry is not ours. */
};

static void applied_one(void *arg, const struct applied_txn *applied)
{
    struct answering *to = arg;
    struct part *part = to->part;
    part->applying.txns_count++;
    throttle_observe(&part->config.scheduler->throttle, applied->txn);
    keep_applied(part->keep, applied);
    if (part->observer.applied != NULL) part->observer.applied(part->observer.arg, applied);
    if (to->batch != NULL) inflight_answer(to->batch, applied->outcome);
}

/* As store_apply. */
static int apply_entry(struct part *part, const struct apply_item *item)
{
    struct answering to = {part, inflight_find(part, item->index, item->term)};
    int err = store_apply(part->store, item->index, item->term, item->data, applied_one, &to);
    if (err == 1) return 1;
    part->applying.entries_count++;
    clock_applied(part, item->index);
    if (to.batch != NULL) inflight_end(part, to.batch, err);
    return err;
}

static int apply_item(struct part *part, const struct apply_item *item)
{
    if (item->type == GATE_NORMAL) return apply_entry(part, item);
    CHECK(inflight_find(part, item->index, item->term) == NULL); /* libraft proposed it itself. */
    store_skip(part->store, item->index, item->term,
               item->type == GATE_CHANGE ? &item->data : NULL);
    return 0;
}

/* A part of it was applied: the rest follows, as soon as its rows are here, in another turn. */
static void item_pause(struct apply_item *item)
{
    if (store_fetch_more(item->part->store, &item->fetch)) {
        env_timer_start(item->part->env, &item->again, 0);
        return;
    }
    item_move(item, APPLY_FETCHING);
}

static struct turn_budget *budget_of(const struct part *part)
{
    struct part_scheduler *scheduler = part->config.scheduler;
    return part->applying.waiting_bytes <= SHORT_QUEUE_BYTES ? &scheduler->short_queues
                                                             : &scheduler->long_queues;
}

void apply_run(struct part *part)
{
    struct turn_budget *budget = budget_of(part);
    bool admitted = false;
    part->applying.gathers = false;
    if (installing_replaces(part)) return;
    while (part_stopped(part) == 0 && part->applying.first != NULL) {
        struct apply_item *item = part->applying.first;
        index_t applied = store_facts(part->store)->index;
        if (item->index <= applied) {
            /* An install brought more than the entry that raft asked it for. */
            CHECK(item->state == APPLY_NEW);
            item_pop(part);
            continue;
        }
        CHECK(item->index == applied + 1);
        if (env_timer_started(&item->again)) break; /* It goes on in the next turn. */
        if (!admitted || turn_budget_exhausted(budget))
            admitted = rotation_admit(&budget->rotation, &part->applying.waiter);
        if (!admitted) break;
        if (item->type == GATE_NORMAL) fetch_ahead(part, budget);
        if (item->type == GATE_NORMAL && item->state != APPLY_READY) break;
        uint64_t before = store_work(part->store);
        int err = apply_item(part, item);
        if (err == 1) item_pause(item);
        charge(part, budget, before);
        if (err == 1) break;
        item_pop(part);
        if (err != 0) {
            part_stop(part, err);
            return;
        }
        agree_applied(part);
    }
    disk_manifest_told(part);
}

/* ---- what others ask ---- */

index_t apply_committed(const struct part *part)
{
    return part->applying.committed;
}

bool apply_fetches(const struct part *part)
{
    return part->applying.fetching_count > 0;
}

index_t part_lacks(const struct part *part)
{
    const struct apply_item *next = part->applying.first;
    bool lacks = next != NULL && next->failed_ms != 0 && next->err == ERR_CORRUPT;
    return lacks && part_stopped(part) == 0 ? next->index : 0;
}

void apply_stats(const struct part *part, struct part_stats *out)
{
    const struct applying *applying = &part->applying;
    out->txns_count = applying->txns_count;
    out->entries_count = applying->entries_count;
    if (applying->first != NULL && applying->first->failed_ms != 0)
        out->fetch_err = applying->first->err;
}

/* ---- life ---- */

static void budget_granted(struct rotation_member *waiter)
{
    part_run(CONTAINER_OF(waiter, struct part, applying.waiter));
}

void apply_init(struct part *part)
{
    part->applying.waiter.resume = budget_granted;
    part->applying.committed = store_facts(part->store)->index;
}

void apply_free(struct part *part)
{
    rotation_leave(&part->applying.waiter);
    while (part->applying.first != NULL)
        item_pop(part);
}
