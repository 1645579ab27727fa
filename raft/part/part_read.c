/* raft/part/part_read.c -- linearizable reads of one partition, and other requests that wait for
 * the proof that this node still leads.
 *
 * Happy path: part_read puts the request into `fresh` -> a round is asked for -> part_claim, when
 * it begins, moves `fresh` to `asked` and notes what is committed -> part_confirmed moves `asked`
 * to `confirmed` -> when the noted index is applied, the query goes to the store.
 * Failure modes: leadership lost, or another term: all end with ERR_NOT_LEADER; nothing was done.
 * Damage in a run: ERR_CORRUPT, and another node is to lead.
 * Invariants: what is in `asked` arrived before the open round began; `confirmed` is ordered by
 * index. */
#include "log/base/mutant.h"
#include "raft/part/part_impl.h"

static void waits_empty(struct part_waits *list)
{
    *list = (struct part_waits){.end = &list->first};
}

void reads_init(struct part *part)
{
    waits_empty(&part->reads.fresh);
    waits_empty(&part->reads.asked);
    waits_empty(&part->reads.confirmed);
    waits_empty(&part->reads.failed);
}

static void waits_push(struct part_waits *list, struct part_wait *wait)
{
    wait->next = NULL;
    *list->end = wait;
    list->end = &wait->next;
}

/* Append all of from to list. */
static void waits_move(struct part_waits *list, struct part_waits *from)
{
    if (from->first == NULL) return;
    *list->end = from->first;
    list->end = from->end;
    waits_empty(from);
}

static int wait_refusal(const struct part *part)
{
    if (part->ended) return ERR_CANCELED;
    if (part_stopped(part) != 0) return part_stopped(part);
    if (part_role(part) != PART_LEADER)
        return part_leader_node(part) != 0 ? ERR_NOT_LEADER : ERR_NO_LEADER;
    return part->reads.waiting_count >= PART_WAITING_MAX ? ERR_BUSY : 0;
}

static void wait_start(struct part *part, struct part_wait *wait,
                       void (*go)(struct part_wait *wait, int err))
{
    *wait = (struct part_wait){.part = part, .go = go, .err = wait_refusal(part)};
    if (wait->err == ERR_BUSY) part->reads.busy_count++;
    part->reads.waiting_count++;
    waits_push(wait->err == 0 ? &part->reads.fresh : &part->reads.failed, wait);
    part_defer(part);
}

/* It left its list. */
static void wait_end(struct part_wait *wait, int err)
{
    struct reads *reads = &wait->part->reads;
    CHECK(reads->waiting_count > 0);
    reads->waiting_count--;
    wait->go(wait, err);
}

/* ---- the four kinds ---- */

/* The store answered one. */
static void query_end(struct part *part, int err)
{
    CHECK(part->reads.querying_count > 0);
    part->reads.querying_count--;
    if (err == ERR_CORRUPT) (void)part_hand_over(part); /* Other nodes have the rows undamaged. */
}

static void query_done(struct store_query *query, int err)
{
    struct part_read *req = CONTAINER_OF(query, struct part_read, query);
    struct part *part = req->wait.part;
    query_end(part, err);
    req->done(req, err);
}

static void read_go(struct part_wait *wait, int err)
{
    struct part_read *req = CONTAINER_OF(wait, struct part_read, wait);
    if (err != 0) {
        req->done(req, err);
        return;
    }
    wait->part->reads.querying_count++;
    req->query.done = query_done;
    store_query(wait->part->store, &req->query);
}

void part_read(struct part *part, struct part_read *req)
{
    wait_start(part, &req->wait, read_go);
}

static void heads_done(struct store_heads *heads, int err)
{
    struct part_heads *req = CONTAINER_OF(heads, struct part_heads, heads);
    struct part *part = req->wait.part;
    query_end(part, err);
    req->done(req, err);
}

static void heads_go(struct part_wait *wait, int err)
{
    struct part_heads *req = CONTAINER_OF(wait, struct part_heads, wait);
    if (err != 0) {
        req->done(req, err);
        return;
    }
    wait->part->reads.querying_count++;
    req->index = store_facts(wait->part->store)->index;
    req->heads.done = heads_done;
    store_heads(wait->part->store, &req->heads);
}

void part_heads(struct part *part, struct part_heads *req)
{
    wait_start(part, &req->wait, heads_go);
}

static void changed_done(struct store_changed *changed, int err)
{
    struct part_changed *req = CONTAINER_OF(changed, struct part_changed, changed);
    struct part *part = req->wait.part;
    query_end(part, err);
    req->done(req, err);
}

static void changed_go(struct part_wait *wait, int err)
{
    struct part_changed *req = CONTAINER_OF(wait, struct part_changed, wait);
    if (err != 0) {
        req->done(req, err);
        return;
    }
    wait->part->reads.querying_count++;
    req->changed.done = changed_done;
    store_changed(wait->part->store, &req->changed);
}

void part_changed(struct part *part, struct part_changed *req)
{
    wait_start(part, &req->wait, changed_go);
}

static void confirm_go(struct part_wait *wait, int err)
{
    struct part_confirm *req = CONTAINER_OF(wait, struct part_confirm, wait);
    req->done(req, err);
}

void part_confirm(struct part *part, struct part_confirm *req)
{
    wait_start(part, &req->wait, confirm_go);
}

/* ---- rounds ---- */

void reads_ask(struct part *part)
{
    struct confirm_claim claim;
    if (part->reads.fresh.first == NULL || !part_leads(part)) return;
    if (MUTANT(round_skipped) && part_claim(part, &claim)) part_confirmed(part);
    part->host.ask(part->host.arg, part->number);
}

bool part_claim(struct part *part, struct confirm_claim *out)
{
    if (!part_leads(part)) return false;
    unsigned count;
    const uint64_t *voters = lead_voters(part, &count);
    *out = (struct confirm_claim){.term = gate_term(part->gate), .majority = count / 2 + 1};
    for (unsigned i = 0; i < count; i++) {
        if (voters[i] == replica_node_id(part->config.self))
            out->self_votes = gate_settled(part->gate);
        else
            out->voters[out->voters_count++] = voters[i];
    }
    part->reads.round_index = gate_commit(part->gate);
    part->reads.round_term = out->term;
    part->reads.round_ms = env_now_ms(part->env);
    waits_move(&part->reads.asked, &part->reads.fresh);
    return true;
}

void part_confirmed(struct part *part)
{
    if (!part_leads(part) || gate_term(part->gate) != part->reads.round_term) return;
    lead_confirmed(part);
    for (struct part_wait *wait = part->reads.asked.first; wait != NULL; wait = wait->next)
        wait->index = part->reads.round_index;
    waits_move(&part->reads.confirmed, &part->reads.asked);
    part_defer(part);
}

/* Tails need a fresh confirmation also when nobody reads. Answers to heartbeats usually give it. */
void reads_tick(struct part *part)
{
    uint64_t last_ms = gate_quorum_ms(part->gate);
    if (last_ms < part->reads.round_ms) last_ms = part->reads.round_ms;
    if (part_leads(part) && env_now_ms(part->env) - last_ms >= part->config.election_ms / 2)
        part->host.ask(part->host.arg, part->number);
}

bool part_vouch(const struct part *part, term_t *term)
{
    if (part->gate == NULL || !gate_settled(part->gate)) return false;
    *term = gate_term(part->gate);
    return true;
}

void reads_run(struct part *part)
{
    index_t applied = store_facts(part->store)->index;
    struct part_wait *wait;
    while ((wait = part->reads.confirmed.first) != NULL && wait->index <= applied &&
           part_leads(part)) {
        part->reads.confirmed.first = wait->next;
        if (part->reads.confirmed.first == NULL) waits_empty(&part->reads.confirmed);
        part->reads.reads_count++;
        wait_end(wait, 0);
    }
}

void reads_fail(struct part *part, int err)
{
    struct part_waits all;
    waits_empty(&all);
    waits_move(&all, &part->reads.confirmed);
    waits_move(&all, &part->reads.asked);
    waits_move(&all, &part->reads.fresh);
    for (struct part_wait *wait = all.first; wait != NULL; wait = wait->next)
        wait->err = err;
    waits_move(&part->reads.failed, &all);
    if (part->reads.failed.first != NULL) part_defer(part);
}

void reads_finish(struct part *part)
{
    struct part_wait *wait = part->reads.failed.first;
    waits_empty(&part->reads.failed);
    while (wait != NULL) {
        struct part_wait *next = wait->next;
        wait_end(wait, wait->err);
        wait = next;
    }
}

bool reads_idle(const struct part *part)
{
    return part->reads.waiting_count == 0 && part->reads.querying_count == 0;
}

void reads_stats(const struct part *part, struct part_stats *out)
{
    out->waiting_count = part->reads.waiting_count;
    out->reads_count = part->reads.reads_count;
    out->busy_count += part->reads.busy_count; /* Transactions count theirs. */
}
