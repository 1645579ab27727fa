/* raft/part/part_propose.c -- transactions on their way into the raft log, and their answers.
 *
 * Happy path: part_txn copies it into the entry that gathers -> at the end of the turn, or when the
 * entry before it is committed, the entry is encoded and proposed -> the gate reports it committed
 * -> part_apply.c applies it, and each transaction is answered in order.
 * Files (log/base/bulk.h) have entries of their own, small ones, of which few are under way at
 * once: what people write passes all others, and waits for little on links and disks.
 * Background writes (raft/wire/background.h) also have their own entries, which wait for the node's
 * throttle (scheduler.h). Two rules keep a stream's transactions in order: they join the background
 * queue while it holds one of them, and a background write never passes a prompt one.
 *
 * Failure modes: leadership lost: see propose_leadership_lost. Overload: ERR_BUSY before anything
 * is kept.
 *
 * Invariants: inflight is ordered by index; an entry is answered only if it was committed at the
 * index and in the term that it was proposed with. */
#include <stdlib.h>

#include "log/base/bulk.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "raft/part/part_impl.h"
#include "raft/wire/background.h"

enum {
    /* Entries proposed and not committed. With one, what arrives meanwhile waits for a whole
     * commit; with four the disks and the links have always something to do (10 to 20 % more
     * appends a second, from 16 in flight on). Beyond, what arrives makes the next entry larger. */
    UNCOMMITTED_MAX = 4,
    UNAPPLIED_MAX = 8, /* Own entries proposed and not applied: apply must keep up. */
    /* Between regions, four entries leave at once, and what comes next would wait a whole round
     * trip before it is even proposed. So more may follow, evenly spaced over a commit. */
    PACED_PER_COMMIT = 8,
    PACED_MAX = UNCOMMITTED_MAX + 2 * PACED_PER_COMMIT,
    BULK_COST_BYTES_MIN = 32 * 1024, /* In the window, so that it also bounds tiny entries. */
    SUCCESSOR_WAIT_MS = 2000, /* Enough for an election and a commit, also between regions. */
};

/* ---- batches ---- */

struct part_batch {
    struct entry entry;     /* Gathers; empty once encoded. */
    struct buf encoded;     /* The entry's payload, from its first attempt to propose on. */
    struct part_txn *first; /* Not answered yet, in order. */
    struct part_txn **end;
    enum part_queue_kind kind;
    size_t bytes;  /* Of transactions. */
    uint64_t rows; /* That they may touch: txn_peek_rows. */
    uint64_t txns_count;
    uint64_t first_arrival, last_arrival; /* Of its transactions, by arrivals_count. */
    uint64_t since_us; /* When the first one came; once proposed, when that was. */
    index_t index;     /* Once proposed. */
    term_t term;
    struct window_ticket ticket; /* Once proposed: from the files' window, or the throttle. */
    bool extra; /* The window admitted it, so it does not count toward the entry limits. */
    struct part_batch *next;
};

static void batches_init(struct part_batches *list)
{
    *list = (struct part_batches){.end = &list->first};
}

static void batches_push(struct part_batches *list, struct part_batch *batch)
{
    batch->next = NULL;
    *list->end = batch;
    list->end = &batch->next;
    list->count++;
}

/* NULL when empty. */
static struct part_batch *batches_pop(struct part_batches *list)
{
    struct part_batch *batch = list->first;
    if (batch == NULL) return NULL;
    list->first = batch->next;
    if (list->first == NULL) list->end = &list->first;
    list->count--;
    return batch;
}

static struct part_batch *batch_create(struct proposals *p, enum part_queue_kind kind)
{
    struct part_batch *batch = mem_zero(sizeof *batch);
    entry_inherit(&batch->entry, &p->spare);
    batch->kind = kind;
    batch->end = &batch->first;
    return batch;
}

static void batch_free(struct part_batch *batch)
{
    entry_free(&batch->entry);
    buf_free(&batch->encoded);
    free(batch);
}

static void spares_free(struct proposals *p)
{
    entry_free(&p->spare);
    buf_free(&p->spare_encoded);
}

/* The log has a copy of its entry. */
static void batch_spare(struct proposals *p, struct part_batch *batch)
{
    entry_inherit(&p->spare, &batch->entry);
    buf_free(&p->spare_encoded);
    p->spare_encoded = batch->encoded;
    p->spare_encoded.len = 0;
    batch->encoded = (struct buf){0};
}

static void txn_end(struct part_txn *req, int err)
{
    req->done(req, err, NULL, err == ERR_BUSY ? PART_BUSY_MS : 0);
}

static struct throttle *throttle_of(const struct part *part)
{
    return &part->config.scheduler->throttle;
}

/* A collision only makes a prompt write wait. The low bits are the same in a whole partition. */
static uint64_t stream_hash(struct slice stream)
{
    return hash64(stream) >> 16;
}

static void background_unlink(struct proposals *p, struct part_txn *req)
{
    if (req->linked) table_remove(&p->background_streams, &req->link);
    req->linked = false;
}

static void background_link(struct proposals *p, struct part_txn *req, struct slice stream)
{
    uint64_t hash = stream_hash(stream);
    struct table_link *last = table_find(&p->background_streams, hash);
    if (last != NULL) background_unlink(p, CONTAINER_OF(last, struct part_txn, link));
    table_add(&p->background_streams, &req->link, hash);
    req->linked = true;
}

/* It is proposed, or ends before that. */
static void queue_leave(struct proposals *p, const struct part_batch *batch)
{
    struct part_queue *queue = &p->queues[batch->kind];
    CHECK(queue->bytes >= batch->bytes);
    queue->bytes -= batch->bytes;
    if (batch->kind != QUEUE_BACKGROUND || p->background_streams.count == 0) return;
    for (struct part_txn *req = batch->first; req != NULL; req = req->next)
        background_unlink(p, req);
}

/* Its transactions that are not answered yet end with err; frees batch. */
static void batch_fail(struct part *part, struct part_batch *batch, int err)
{
    struct proposals *p = &part->proposals;
    struct part_txn *req = batch->first;
    if (batch->index == 0) queue_leave(p, batch);
    if (batch->kind == QUEUE_BACKGROUND) throttle_release(throttle_of(part), &batch->ticket);
    if (batch->kind == QUEUE_BULK) window_release(p->bulk_window, &batch->ticket);
    batch_free(batch);
    while (req != NULL) {
        struct part_txn *next = req->next;
        txn_end(req, err);
        req = next;
    }
}

/* batch and those behind it. */
static void batches_fail(struct part *part, struct part_batch *batch, int err)
{
    while (batch != NULL) {
        struct part_batch *next = batch->next;
        batch_fail(part, batch, err);
        batch = next;
    }
}

/* ---- transactions ---- */

/* No room for more entries, here or on this node. */
static bool log_is_full(const struct part *part)
{
    return part->pressed || part_disk_lags(part) ||
           gate_uncovered_bytes(part->gate) > PART_LOG_FACTOR * part->config.log_bytes;
}

static enum part_queue_kind kind_of(const struct proposals *p, struct slice stream,
                                    struct slice txn)
{
    if (bulk_is(stream)) return QUEUE_BULK;
    if (is_background_write(stream, txn)) return QUEUE_BACKGROUND;
    if (p->background_streams.count == 0 || MUTANT(small_write_passes)) return QUEUE_PROMPT;
    return table_find(&p->background_streams, stream_hash(stream)) != NULL ? QUEUE_BACKGROUND
                                                                           : QUEUE_PROMPT;
}

/* No room for one more of its kind. Where little is taken, files leave half of it to others. */
static bool queue_is_full(const struct proposals *p, enum part_queue_kind kind, struct slice txn)
{
    size_t bytes = p->queues[kind].bytes;
    return bytes + txn.len > PART_QUEUE_BYTES_MAX || bytes > p->queue_bytes_max ||
           p->taken_bytes > (kind == QUEUE_BULK ? p->take_bytes_max / 2 : p->take_bytes_max);
}

static int txn_refusal(const struct part *part, enum part_queue_kind kind, struct slice txn)
{
    if (part->ended) return ERR_CANCELED;
    if (part_stopped(part) != 0) return part_stopped(part);
    if (txn.len == 0) return ERR_INVAL;
    if (txn.len > TXN_BYTES_MAX) return ERR_TOO_BIG;
    if (part_role(part) != PART_LEADER)
        return part_leader_node(part) != 0 ? ERR_NOT_LEADER : ERR_NO_LEADER;
    if (lead_no_space(part) || lead_over_budget(part, txn)) return ERR_NO_SPACE;
    if (part->proposals.bulk_bytes_max == 0 && kind == QUEUE_BULK) return ERR_NO_SPACE;
    return queue_is_full(&part->proposals, kind, txn) || log_is_full(part) ? ERR_BUSY : 0;
}

/* Whether the entry that gathers takes one more transaction. Two of files fit into what there may
 * be of them in the log. */
static bool batch_fits(const struct part *part, const struct part_batch *batch, size_t txn_bytes,
                       uint64_t rows)
{
    size_t bytes = batch->bytes + txn_bytes;
    if (batch->kind == QUEUE_BULK && bytes > part->proposals.bulk_bytes_max / 2) return false;
    if (batch->kind == QUEUE_BACKGROUND && bytes > throttle_entry_bytes(throttle_of(part)))
        return false;
    return entry_fits(&batch->entry, txn_bytes) && batch->rows + rows <= ENTRY_ROWS_MAX;
}

void part_txn(struct part *part, struct part_txn *req)
{
    struct proposals *p = &part->proposals;
    struct slice stream = {0};
    enum part_queue_kind kind =
        txn_peek_stream(req->txn, &stream) == 0 ? kind_of(p, stream, req->txn) : QUEUE_PROMPT;
    req->next = NULL;
    req->linked = false;
    req->err = txn_refusal(part, kind, req->txn);
    part_defer(part);
    if (req->err != 0) {
        if (req->err == ERR_BUSY) p->busy_count++;
        *p->refused_end = req;
        p->refused_end = &req->next;
        return;
    }
    if (kind == QUEUE_BACKGROUND && !is_background_stream(stream)) background_link(p, req, stream);
    struct part_queue *queue = &p->queues[kind];
    struct part_batch *batch = queue->gathering;
    uint64_t rows = txn_peek_rows(req->txn);
    if (batch != NULL && !batch_fits(part, batch, req->txn.len, rows)) {
        batches_push(&queue->waiting, batch);
        batch = NULL;
    }
    if (batch == NULL) batch = batch_create(p, kind);
    batch->last_arrival = ++p->arrivals_count;
    if (batch->txns_count++ == 0) {
        batch->since_us = env_now_us(part->env);
        batch->first_arrival = batch->last_arrival;
    }
    queue->gathering = batch;
    entry_add(&batch->entry, req->txn);
    *batch->end = req;
    batch->end = &req->next;
    batch->bytes += req->txn.len;
    batch->rows += rows;
    queue->bytes += req->txn.len;
    p->taken_bytes += req->txn.len;
}

void propose_share(struct part *part, size_t queue_bytes, size_t bulk_bytes)
{
    part->proposals.queue_bytes_max = queue_bytes;
    part->proposals.bulk_bytes_max = bulk_bytes;
}

/* A partition that cannot commit or apply must not use up the throttle of the whole node. */
static void overdue_release(struct part *part)
{
    uint64_t now_us = env_now_us(part->env), limit_us = (uint64_t)part->config.election_ms * 1000;
    for (struct part_batch *b = part->proposals.inflight.first; b != NULL; b = b->next) {
        if (b->kind != QUEUE_BACKGROUND || now_us - b->since_us < limit_us) continue;
        throttle_measure(throttle_of(part), &b->ticket);
        throttle_release(throttle_of(part), &b->ticket);
    }
}

void propose_tick(struct part *part)
{
    struct proposals *p = &part->proposals;
    uint64_t runs = store_runs_count(part->store), few = PART_RUNS_SLOW;
    bool slowed = runs > few;
    spares_free(p);
    if (!MUTANT(throttle_held)) overdue_release(part);
    if (p->background_streams.count == 0) table_free(&p->background_streams);
    p->taken_bytes = 0;
    uint64_t take = part->config.log_bytes;
    if (take > PART_TAKE_BYTES) take = PART_TAKE_BYTES;
    p->take_bytes_max = slowed ? (size_t)(take * few * few / (runs * runs)) : SIZE_MAX;
    if (slowed == p->slowed) return;
    p->slowed = slowed;
    diag_warn(part->diag, "part", "%s part=%u runs=%llu",
              slowed ? "compaction is behind, throttling writes" : "compaction caught up",
              (unsigned)part->number, (unsigned long long)runs);
}

static void batch_encode(struct part *part, struct part_batch *batch)
{
    struct entry *entry = &batch->entry;
    entry->seeded = entry->indexes_trims = true;
    for (size_t i = 0; i < sizeof entry->seed; i += 8)
        put_u64(entry->seed + i, env_random(part->env));
    batch->encoded = part->proposals.spare_encoded;
    part->proposals.spare_encoded = (struct buf){0};
    entry_close(entry, clock_next(part), &batch->encoded);
}

/* Background entries are counted separately, so that they leave room for the others. Pacing raises
 * the limit on entries in flight, but not the limit on their bytes. */
static bool entries_have_room(const struct part *part, bool background)
{
    const struct proposals *p = &part->proposals;
    unsigned uncommitted = 0, unapplied = 0;
    size_t bytes = 0;
    for (const struct part_batch *b = p->inflight.first; b != NULL; b = b->next) {
        if (b->extra || (b->kind == QUEUE_BACKGROUND) != background) continue;
        uncommitted += b->index > apply_committed(part);
        unapplied++;
        bytes += b->bytes;
    }
    if (uncommitted < UNCOMMITTED_MAX) return unapplied < UNAPPLIED_MAX;
    if (!lead_is_far(part) || env_timer_started(&p->pace) || uncommitted >= PACED_MAX) return false;
    return unapplied - uncommitted < UNAPPLIED_MAX - UNCOMMITTED_MAX &&
           bytes < (UNCOMMITTED_MAX - 1) * (size_t)ENTRY_BYTES_MAX;
}

/* A commit needs only the nearest majority, so it may take less than the longest round trip. */
static void pace_start(struct part *part)
{
    struct proposals *p = &part->proposals;
    uint64_t ms = part->leading.timing.round_trip_ms;
    if (p->commit_us != 0 && p->commit_us / 1000 < ms) ms = p->commit_us / 1000;
    env_timer_start(part->env, &p->pace, ms < PACED_PER_COMMIT ? 1 : ms / PACED_PER_COMMIT);
}

/* The log is ready for one more entry. */
static bool log_is_ready(const struct part *part)
{
    return lead_settled(part) && gate_ready(part->gate) && !part_disk_lags(part) &&
           !gate_transferring(part->gate) && !env_timer_started(&part->proposals.hold);
}

/* Of files, proposed and not committed. */
static size_t bulk_bytes(const struct part *part)
{
    size_t bytes = 0;
    for (const struct part_batch *b = part->proposals.inflight.first; b != NULL; b = b->next)
        if (b->kind == QUEUE_BULK && b->index > apply_committed(part)) bytes += b->bytes;
    return bytes;
}

static const struct part_batch *queue_peek(const struct part_queue *queue)
{
    return queue->waiting.first != NULL ? queue->waiting.first : queue->gathering;
}

/* Return the oldest batch, which takes no more transactions from now on. */
static struct part_batch *queue_next(struct part_queue *queue)
{
    if (queue->waiting.first == NULL && queue->gathering != NULL) {
        batches_push(&queue->waiting, queue->gathering);
        queue->gathering = NULL;
    }
    return queue->waiting.first;
}

/* Of which queue the next entry is; QUEUES: of none. Files wait for all others, but one entry of
 * theirs is always under way: they come through whatever others write. */
static enum part_queue_kind kind_next(const struct part *part)
{
    const struct proposals *p = &part->proposals;
    bool files = p->queues[QUEUE_BULK].bytes > 0;
    size_t under_way = files ? bulk_bytes(part) : 0;
    if (files && under_way == 0) return QUEUE_BULK;
    if (p->queues[QUEUE_PROMPT].bytes > 0) return QUEUE_PROMPT;
    return files && under_way <= p->bulk_bytes_max / 2 ? QUEUE_BULK : QUEUES;
}

static size_t bulk_cost(const struct part_batch *batch)
{
    return batch->bytes < BULK_COST_BYTES_MIN ? BULK_COST_BYTES_MIN : batch->bytes;
}

/* PART_BULK_BYTES is too little to fill a link between regions. More file data may be proposed as
 * long as no message is waiting and the window shows that commits are not slowed down. */
static bool extra_is_allowed(struct part *part)
{
    struct proposals *p = &part->proposals;
    const struct part_queue *files = &p->queues[QUEUE_BULK];
    if (files->bytes == 0 || p->queues[QUEUE_PROMPT].bytes > 0 || !lead_is_far(part)) return false;
    return window_has_room(p->bulk_window, part->env, bulk_cost(queue_peek(files)));
}

static bool background_is_allowed(struct part *part)
{
    struct proposals *p = &part->proposals;
    struct part_queue *queue = &p->queues[QUEUE_BACKGROUND];
    if (queue_peek(queue) == NULL || !entries_have_room(part, true)) return false;
    /* queue_next closes the batch, so that later prompt writes cannot hold it back forever. */
    const struct part_batch *prompt = queue_peek(&p->queues[QUEUE_PROMPT]);
    if (prompt != NULL && prompt->first_arrival < queue_next(queue)->last_arrival &&
        !MUTANT(large_write_passes))
        return false;
    return rotation_admit(&throttle_of(part)->rotation, &p->throttled);
}

/* The entry that is proposed next; NULL: there is none. */
static struct part_batch *waiting_next(struct part *part, bool *extra)
{
    enum part_queue_kind kind = entries_have_room(part, false) ? kind_next(part) : QUEUES;
    if (kind == QUEUES && background_is_allowed(part)) kind = QUEUE_BACKGROUND;
    *extra = kind == QUEUES;
    if (*extra && !extra_is_allowed(part)) return NULL;
    struct part_batch *batch = queue_next(&part->proposals.queues[*extra ? QUEUE_BULK : kind]);
    if (batch->encoded.len == 0) batch_encode(part, batch);
    return batch;
}

static void inflight_push(struct proposals *p, struct part_batch *batch)
{
    bool first = p->inflight.first == NULL;
    CHECK(first || CONTAINER_OF(p->inflight.end, struct part_batch, next)->index < batch->index);
    batches_push(&p->inflight, batch);
}

void propose_run(struct part *part)
{
    struct proposals *p = &part->proposals;
    struct part_batch *batch;
    bool extra;
    if (lead_no_space(part)) waiting_fail(part, ERR_NO_SPACE);
    while (log_is_ready(part) && (batch = waiting_next(part, &extra)) != NULL) {
        index_t index;
        int err = gate_propose(part->gate, buf_bytes(&batch->encoded), &index);
        if (err != 0) return; /* changed() tells when to try again, or that leadership ended. */
        CHECK(batches_pop(&p->queues[batch->kind].waiting) == batch);
        queue_leave(p, batch);
        batch->index = index;
        batch->term = gate_term(part->gate);
        uint64_t now_us = env_now_us(part->env);
        if (batch->kind != QUEUE_BULK)
            histogram_add(&p->times.queued, now_us - batch->since_us, batch->txns_count);
        batch->since_us = now_us;
        batch_spare(p, batch);
        inflight_push(p, batch);
        batch->extra = extra;
        if (batch->kind == QUEUE_BULK)
            batch->ticket = window_send(p->bulk_window, part->env, bulk_cost(batch));
        if (batch->kind == QUEUE_BACKGROUND)
            batch->ticket = throttle_send(throttle_of(part), batch->bytes);
        if (lead_is_far(part) && !extra) pace_start(part);
    }
}

/* ---- answers ---- */

/* A batch of the same index and another term was replaced by another leader's entry. */
struct part_batch *inflight_find(struct part *part, index_t index, term_t term)
{
    struct proposals *p = &part->proposals;
    struct part_batch *batch = p->inflight.first;
    if (batch == NULL || batch->index > index) return NULL;
    CHECK(batch->index == index); /* Each one before it was answered, or failed. */
    if (batch->term == term) return batch;
    batch_fail(part, batches_pop(&p->inflight), ERR_UNKNOWN);
    return NULL;
}

void inflight_answer(struct part_batch *batch, const struct outcome *outcome)
{
    struct part_txn *req = batch->first;
    CHECK(req != NULL); /* The entry has as many transactions as were proposed with it. */
    batch->first = req->next;
    req->done(req, 0, outcome, 0);
}

void inflight_end(struct part *part, struct part_batch *batch, int err)
{
    struct proposals *p = &part->proposals;
    uint64_t took_us = env_now_us(part->env) - batch->since_us;
    p->commit_us = took_us;
    if (err == 0 && batch->kind != QUEUE_BULK)
        histogram_add(&p->times.committed, took_us, batch->txns_count);
    if (err == 0 && batch->kind == QUEUE_BULK)
        window_measure(p->bulk_window, part->env, &batch->ticket, WINDOW_SLACK_PERCENT);
    if (err == 0 && batch->kind == QUEUE_BACKGROUND)
        throttle_measure(throttle_of(part), &batch->ticket);
    CHECK(batches_pop(&p->inflight) == batch);
    CHECK(err != 0 || batch->first == NULL); /* Each transaction of the entry was answered. */
    batch_fail(part, batch, ERR_UNKNOWN);
}

void inflight_fail(struct part *part)
{
    struct proposals *p = &part->proposals;
    struct part_batch *batch;
    while ((batch = batches_pop(&p->inflight)) != NULL)
        batch_fail(part, batch, ERR_UNKNOWN);
}

/* What is not proposed yet, oldest first of each kind. */
static struct part_batch *waiting_take(struct proposals *p)
{
    struct part_batches all;
    struct part_batch *batch;
    batches_init(&all);
    for (unsigned i = 0; i < QUEUES; i++)
        while ((batch = queue_next(&p->queues[i])) != NULL) {
            CHECK(batches_pop(&p->queues[i].waiting) == batch);
            batches_push(&all, batch);
        }
    return all.first;
}

void waiting_fail(struct part *part, int err)
{
    batches_fail(part, waiting_take(&part->proposals), err);
}

void propose_await_successor(struct part *part)
{
    env_timer_start(part->env, &part->proposals.successor, SUCCESSOR_WAIT_MS);
}

void uncommitted_fail(struct part *part)
{
    struct proposals *p = &part->proposals;
    struct part_batch *open = p->inflight.first;
    env_timer_stop(part->env, &p->successor);
    batches_init(&p->inflight);
    while (open != NULL && open->index <= apply_committed(part) && part_stopped(part) == 0) {
        struct part_batch *next = open->next;
        batches_push(&p->inflight, open);
        open = next;
    }
    batches_fail(part, open, ERR_UNKNOWN);
}

static void successor_is_late(struct env_timer *timer)
{
    uncommitted_fail(CONTAINER_OF(timer, struct part, proposals.successor));
}

bool part_awaits_successor(const struct part *part)
{
    return part->proposals.inflight.count > 0 && env_timer_started(&part->proposals.successor);
}

void propose_leadership_lost(struct part *part)
{
    struct proposals *p = &part->proposals;
    struct part_batch *waiting = waiting_take(p);
    if (!part_awaits_successor(part) || part->ended || part_stopped(part) != 0)
        uncommitted_fail(part);
    batches_fail(part, waiting, part_stopped(part) != 0 ? part_stopped(part) : ERR_NOT_LEADER);
}

void propose_finish(struct part *part)
{
    struct proposals *p = &part->proposals;
    struct part_txn *req = p->refused;
    p->refused = NULL;
    p->refused_end = &p->refused;
    while (req != NULL) {
        struct part_txn *next = req->next;
        txn_end(req, req->err);
        req = next;
    }
}

/* ---- life ---- */

static size_t queued_bytes(const struct proposals *p)
{
    return p->queues[QUEUE_PROMPT].bytes + p->queues[QUEUE_BULK].bytes +
           p->queues[QUEUE_BACKGROUND].bytes;
}

void propose_durable(struct part *part)
{
    if (queued_bytes(&part->proposals) > 0) part_defer(part); /* The disk may have lagged. */
}

bool propose_idle(const struct part *part)
{
    const struct proposals *p = &part->proposals;
    return p->inflight.count == 0 && queued_bytes(p) == 0 && p->refused == NULL;
}

void propose_stats(const struct part *part, struct part_stats *out)
{
    const struct proposals *p = &part->proposals;
    out->queued_bytes = queued_bytes(p);
    out->bulk = p->queues[QUEUE_BULK].bytes > 0;
    out->slowed = p->slowed;
    out->busy_count += p->busy_count; /* Reads count theirs. */
}

void part_times_add(const struct part *part, struct part_times *sum)
{
    histogram_merge(&sum->queued, &part->proposals.times.queued);
    histogram_merge(&sum->committed, &part->proposals.times.committed);
}

static void pace_fired(struct env_timer *timer)
{
    struct part *part = CONTAINER_OF(timer, struct part, proposals.pace);
    if (queued_bytes(&part->proposals) > 0) part_defer(part);
}

void part_hold(struct part *part, unsigned ms)
{
    struct env_timer *hold = &part->proposals.hold;
    if (!env_timer_started(hold)) env_timer_start(part->env, hold, ms);
}

void part_resume(struct part *part)
{
    env_timer_stop(part->env, &part->proposals.hold);
    if (queued_bytes(&part->proposals) > 0) part_defer(part);
}

index_t part_last_index(const struct part *part)
{
    return gate_last_index(part->gate);
}

static void hold_expired(struct env_timer *timer)
{
    part_resume(CONTAINER_OF(timer, struct part, proposals.hold));
}

static void throttle_granted(struct rotation_member *member)
{
    part_run(CONTAINER_OF(member, struct part, proposals.throttled));
}

void propose_init(struct part *part)
{
    struct proposals *p = &part->proposals;
    env_timer_init(&p->pace, pace_fired);
    env_timer_init(&p->hold, hold_expired);
    env_timer_init(&p->successor, successor_is_late);
    p->queue_bytes_max = PART_QUEUE_BYTES_MAX;
    p->take_bytes_max = SIZE_MAX;
    p->throttled.resume = throttle_granted;
    batches_init(&p->inflight);
    p->bulk_bytes_max = PART_BULK_BYTES;
    p->bulk_window = part->config.bulk_window;
    for (unsigned i = 0; i < QUEUES; i++)
        batches_init(&p->queues[i].waiting);
    p->refused_end = &p->refused;
}

static void batches_free(struct part_batches *list)
{
    struct part_batch *batch;
    while ((batch = batches_pop(list)) != NULL)
        batch_free(batch);
}

void propose_free(struct part *part)
{
    struct proposals *p = &part->proposals;
    env_timer_stop(part->env, &p->pace);
    env_timer_stop(part->env, &p->hold);
    env_timer_stop(part->env, &p->successor);
    spares_free(p);
    rotation_leave(&p->throttled);
    table_free(&p->background_streams);
    batches_free(&p->inflight);
    for (unsigned i = 0; i < QUEUES; i++) {
        batches_free(&p->queues[i].waiting);
        if (p->queues[i].gathering != NULL) batch_free(p->queues[i].gathering);
    }
}
