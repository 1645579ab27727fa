/* chatd/limits/budget.c -- see budget.h. Calls ledger.c, spare.c and the waiters' callbacks.
 *
 * Invariant: while a budget has a waiter whose pool has a free slot, either the budget's timer is
 * pending or `dispatch` is running. */
#include "chatd/limits/budget.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/limits/ledger.h"
#include "chatd/worker.h"
#include "log/base/pack.h"

enum {
    /* A budget's capacity, expressed as the time that it takes to refill from empty. A user who
     * spends it at once can occupy the worker and the nodes, so it must not last long. */
    BURST_US = 500000,
    /* An extra delay before an overdrawn budget resumes. The waiting requests then run in batches.
     * Batches are cheaper, and other users get an idle cluster between them. */
    BATCH_MS = 20,
    /* Beyond this much of the budget, work is charged at the user's share (spare.h). It leaves room
     * for a batch, and little more, so that a smaller share takes effect quickly. */
    SHARED_FROM_US = BURST_US - 2 * BATCH_MS * 1000,
    LIGHT_BELOW_US = BURST_US / 2, /* A user who has spent less than this counts as light. */
    /* The CPU cost of log store operations with three replicas, rounded from
     * admin/docs/benchmarks.md. */
    READ_NS = 25000,
    WRITE_NS = 70000,
    SIGNAL_NS = 15000,
    READ_ROW_NS = 1000,
    SKIPPED_ROW_NS = 200,
    WRITTEN_ROW_NS = 5000,
    SENT_BYTE_NS = 20,
    READ_BYTE_NS = 8,
    /* The cost of a push to one connection. */
    PUSH_NS = 5000,
    PUSH_BYTE_NS = 1,
};

struct budget {
    UT_hash_handle hh;
    struct worker *worker;
    struct ledger_entry *entry;
    unsigned refs;
    unsigned listeners;
    bool exempt, may_use_spare;
    uint64_t hash; /* Of the key. */
    struct {
        struct budget_waiter *waiting;
        unsigned waiting_count, running_count;
    } pools[POOLS];
    unsigned next_pool; /* The pool to serve next, in round-robin order. */
    struct env_timer timer;
    uint64_t due_ms; /* When the timer fires. */
    char key[];
};

/* ---- the balance ---- */

static unsigned share_of(const struct budget *budget)
{
    if (budget->exempt) return SHARE_UNLIMITED;
    unsigned share = spare_share(budget->worker, budget->hash);
    return budget->may_use_spare || share < SHARE_BUDGET ? share : SHARE_BUDGET;
}

/* Charge for work, and add a deposit, or refund one if `deposit_ns` is negative. Deposits ignore
 * the share, so they always bound the work that is in flight. */
static void charge(struct budget *budget, uint64_t work_ns, int64_t deposit_ns)
{
    struct worker *worker = budget->worker;
    uint64_t ms_per_s = worker->front->config->limits.work_ms, now_us = env_now_us(worker->env);
    worker->budgets.work_ns += work_ns;
    /* Without a limit, the budget still tells light users from heavy ones. */
    unsigned share = ms_per_s == 0 ? SHARE_UNLIMITED : share_of(budget);
    if (ms_per_s == 0) ms_per_s = ((struct front_limits)LIMITS_DEFAULT).work_ms;
    uint64_t spent_us = ledger_spent_us(budget->entry, now_us);
    uint64_t own_ns = spent_us < SHARED_FROM_US ? (SHARED_FROM_US - spent_us) * ms_per_s : 0;
    uint64_t paid_ns = work_ns;
    if (work_ns > own_ns) paid_ns = own_ns + (work_ns - own_ns) * SHARE_BUDGET / share;
    if (paid_ns < work_ns) worker->budgets.lent_ns += work_ns - paid_ns;
    ledger_charge(budget->entry, ((int64_t)paid_ns + deposit_ns) / (int64_t)ms_per_s, now_us);
}

void budget_exempt(struct budget *budget, bool exempt)
{
    if (budget != NULL) budget->exempt = exempt;
}

void budget_allow_spare(struct budget *budget)
{
    if (budget != NULL) budget->may_use_spare = true;
}

bool budget_may_exceed(const struct budget *budget)
{
    return budget != NULL && share_of(budget) > SHARE_BUDGET;
}

void budget_charge(struct budget *budget, uint64_t work_ns)
{
    if (budget != NULL) charge(budget, work_ns, 0);
}

static void refunded(struct budget *budget);

uint64_t work_push_ns(uint64_t count, size_t bytes)
{
    return count * (PUSH_NS + bytes * PUSH_BYTE_NS);
}

static uint64_t cost_ns(const struct budget *budget, const struct client_usage *usage)
{
    uint64_t work_ns = (uint64_t)usage->reads * READ_NS + (uint64_t)usage->writes * WRITE_NS +
                       (uint64_t)usage->signals * SIGNAL_NS + usage->read_rows * READ_ROW_NS +
                       usage->written_rows * WRITTEN_ROW_NS + usage->sent_bytes * SENT_BYTE_NS;
    /* A write may be pushed back to each of the user's own connections. */
    if (usage->writes + usage->signals > 0)
        work_ns += work_push_ns(budget->listeners, usage->sent_bytes);
    return work_ns + usage->read_bytes * READ_BYTE_NS + usage->skipped_rows * SKIPPED_ROW_NS;
}

static void meter_charge(void *payer, const struct client_usage *usage)
{
    charge(payer, cost_ns(payer, usage), usage->reserved_bytes * READ_BYTE_NS);
    if (usage->reserved_bytes < 0) refunded(payer);
}

static void meter_timed(void *payer, struct client_timing timing)
{
    const struct budget *budget = payer;
    struct worker *worker = budget->worker;
    if (ledger_spent_us(budget->entry, env_now_us(worker->env)) < LIGHT_BELOW_US)
        spare_note_request(worker, budget->hash, timing);
}

static struct budget_deposit take_deposit(struct budget *budget, uint64_t work_ns)
{
    charge(budget, 0, (int64_t)work_ns);
    return (struct budget_deposit){budget_retain(budget), work_ns};
}

struct budget_deposit budget_deposit(struct budget *budget, struct client_usage estimate)
{
    if (budget == NULL) return (struct budget_deposit){0};
    return take_deposit(budget, cost_ns(budget, &estimate));
}

struct budget_deposit budget_deposit_at_most(struct budget *budget, uint64_t work_ns)
{
    if (budget == NULL) return (struct budget_deposit){0};
    uint64_t max_ns = budget->worker->front->config->limits.work_ms * BURST_US / 4;
    return take_deposit(budget, work_ns < max_ns ? work_ns : max_ns);
}

void budget_refund(struct budget_deposit deposit)
{
    if (deposit.budget == NULL) return;
    charge(deposit.budget, 0, -(int64_t)deposit.work_ns);
    refunded(deposit.budget);
    budget_release(deposit.budget);
}

static uint64_t overdrawn_us(const struct budget *budget)
{
    const struct worker *worker = budget->worker;
    uint64_t spent_us = ledger_spent_us(budget->entry, env_now_us(worker->env));
    bool limited = worker->front->config->limits.work_ms > 0 && !worker->stop.under_way;
    return limited && !budget->exempt && spent_us > BURST_US ? spent_us - BURST_US : 0;
}

uint64_t budget_delay_ms(const struct budget *budget)
{
    return budget == NULL ? 0 : overdrawn_us(budget) / 1000;
}

bool budget_ready(const struct budget *budget)
{
    return budget == NULL ||
           (budget->pools[POOL_NONE].waiting == NULL && overdrawn_us(budget) == 0);
}

struct budget *budgets_switch(struct budgets *budgets, struct budget *budget)
{
    struct budget *before = budgets->meter.payer;
    budgets->meter.payer = budget;
    return before;
}

/* ---- waiting ---- */

static bool has_free_slot(const struct budget *budget, enum pool pool)
{
    static const unsigned SHARES[POOLS] = {
        [POOL_SEARCH] = 1,
        [POOL_PASSWORD] = 1,
        [POOL_OUTGOING] = 8,
        [POOL_BLOCKS] = 1,
        [POOL_MAIL] = 1,
        [POOL_KEYS] = 4,
        [POOL_SCAN] = 4,
        [POOL_BUCKET] = 32, /* Matches the limit on concurrent outgoing requests to one host. */
        [POOL_COLD] = POOL_COLD_MAX,
        [POOL_REQUESTS] = POOL_REQUESTS_MAX};
    const struct worker *worker = budget->worker;
    unsigned share = pool == POOL_TRANSFER ? worker->memory.plan.user_transfers : SHARES[pool];
    return pool == POOL_NONE || budget->pools[pool].running_count < share ||
           worker->budgets.stopped;
}

/* Return the next waiter that has a free slot, visiting the pools round-robin, or NULL. */
static struct budget_waiter *next_waiter(const struct budget *budget)
{
    for (unsigned i = 0; i < POOLS; i++) {
        enum pool pool = (budget->next_pool + i) % POOLS;
        if (budget->pools[pool].waiting != NULL && has_free_slot(budget, pool))
            return budget->pools[pool].waiting;
    }
    return NULL;
}

static void timer_start(struct budget *budget, uint64_t wait_ms)
{
    budget->due_ms = env_now_ms(budget->worker->env) + wait_ms;
    env_timer_start(budget->worker->env, &budget->timer, wait_ms);
}

/* With an unlimited share, only deposits overdraw a budget, and nobody needs a pause. */
static uint64_t batch_ms(const struct budget *budget)
{
    if (share_of(budget) != SHARE_UNLIMITED) return BATCH_MS;
    return overdrawn_us(budget) > 0;
}

static void schedule(struct budget *budget)
{
    if (env_timer_started(&budget->timer) || next_waiter(budget) == NULL) return;
    uint64_t wait_us = overdrawn_us(budget);
    timer_start(budget, wait_us == 0 ? 0 : wait_us / 1000 + batch_ms(budget));
}

/* Restart the timer with a shorter delay if a refund has reduced the debt. */
static void refunded(struct budget *budget)
{
    if (!env_timer_started(&budget->timer)) return;
    uint64_t wait_ms = overdrawn_us(budget) / 1000 + batch_ms(budget);
    if (env_now_ms(budget->worker->env) + wait_ms < budget->due_ms) timer_start(budget, wait_ms);
}

static void dequeue(struct budget_waiter *waiter)
{
    struct budget *budget = waiter->budget;
    DL_DELETE(budget->pools[waiter->pool].waiting, waiter);
    budget->pools[waiter->pool].waiting_count--;
    waiter->prev = NULL;
}

/* Run the waiter's callback, which may free the waiter. The budget may be freed as well. */
static void start(struct budget_waiter *waiter)
{
    struct budget *budget = waiter->budget;
    struct budgets *budgets = &budget->worker->budgets;
    if (waiter->pool == POOL_NONE) {
        waiter->budget = NULL;
    } else {
        budget->pools[waiter->pool].running_count++;
        budget->refs++;
    }
    struct budget *before = budgets_switch(budgets, budget);
    waiter->run(waiter);
    (void)budgets_switch(budgets, before);
    budget_release(budget);
}

static void dispatch(struct env_timer *timer)
{
    struct budget *budget = budget_retain(CONTAINER_OF(timer, struct budget, timer));
    struct budget_waiter *waiter;
    while (overdrawn_us(budget) == 0 && (waiter = next_waiter(budget)) != NULL) {
        budget->next_pool = waiter->pool + 1;
        dequeue(waiter);
        start(waiter);
    }
    env_timer_stop(budget->worker->env, &budget->timer);
    schedule(budget);
    budget_release(budget);
}

static void wait_for(struct budget *budget, enum pool pool, struct budget_waiter *waiter,
                     void (*run)(struct budget_waiter *waiter), bool paid)
{
    CHECK(waiter->budget == NULL);
    *waiter = (struct budget_waiter){.run = run, .budget = budget_retain(budget), .pool = pool};
    if (budget == NULL) {
        run(waiter);
        return;
    }
    bool first = budget->pools[pool].waiting == NULL;
    if (first && has_free_slot(budget, pool) && (paid || overdrawn_us(budget) == 0)) {
        start(waiter);
        return;
    }
    DL_APPEND(budget->pools[pool].waiting, waiter);
    budget->pools[pool].waiting_count++;
    budget->worker->stats.budget.throttled++;
    schedule(budget);
}

void budget_wait(struct budget *budget, enum pool pool, struct budget_waiter *waiter,
                 void (*run)(struct budget_waiter *waiter))
{
    wait_for(budget, pool, waiter, run, false);
}

void budget_take(struct budget *budget, enum pool pool, struct budget_waiter *waiter,
                 void (*run)(struct budget_waiter *waiter))
{
    wait_for(budget, pool, waiter, run, true);
}

void budget_leave(struct budget_waiter *waiter)
{
    struct budget *budget = waiter->budget;
    if (budget == NULL) return;
    if (budget_waiting(waiter))
        dequeue(waiter);
    else
        budget->pools[waiter->pool].running_count--;
    waiter->budget = NULL;
    schedule(budget);
    budget_release(budget);
}

void budget_expedite(struct budget_waiter *waiter)
{
    if (!budget_waiting(waiter)) return;
    dequeue(waiter);
    start(waiter);
}

unsigned budget_queued(const struct budget *budget, enum pool pool)
{
    return budget == NULL ? 0
                          : budget->pools[pool].waiting_count + budget->pools[pool].running_count;
}

unsigned budget_waiters(const struct budget *budget, enum pool pool)
{
    return budget == NULL ? 0 : budget->pools[pool].waiting_count;
}

/* ---- connections ---- */

bool budget_connect(struct budget *budget, struct fault *fault)
{
    if (budget == NULL) return true;
    struct worker *worker = budget->worker;
    uint64_t max = worker->front->config->limits.connections;
    if (ledger_connect(budget->entry, fault == NULL || max == 0 ? UINT64_MAX : max)) return true;
    worker->stats.quotas[QUOTA_CONNECTIONS]++;
    (void)fault_set(fault, FAULT_RATE,
                    "this user has %llu connections and HTTP requests open: close one first",
                    (unsigned long long)max);
    return false;
}

void budget_disconnect(struct budget *budget)
{
    if (budget != NULL) ledger_disconnect(budget->entry);
}

void budget_listen(struct budget *budget, bool listening)
{
    if (budget == NULL) return;
    CHECK(listening || budget->listeners > 0);
    budget->listeners = listening ? budget->listeners + 1 : budget->listeners - 1;
}

/* ---- lifecycle ---- */

struct budget *budget_open(struct worker *worker, struct slice owner)
{
    struct budget *budget;
    if (worker->front->ledger == NULL) return NULL;
    HASH_FIND(hh, worker->budgets.by_key, owner.data, owner.len, budget);
    if (budget != NULL) return budget_retain(budget);
    budget = mem_zero(sizeof(*budget) + owner.len);
    budget->worker = worker;
    budget->entry = ledger_open(worker->front->ledger, owner, env_now_us(worker->env));
    budget->refs = 1;
    budget->hash = hash64(owner);
    env_timer_init(&budget->timer, dispatch);
    memcpy(budget->key, owner.data, owner.len);
    HASH_ADD_KEYPTR(hh, worker->budgets.by_key, budget->key, owner.len, budget);
    return budget;
}

struct budget *budget_retain(struct budget *budget)
{
    if (budget != NULL) budget->refs++;
    return budget;
}

void budget_release(struct budget *budget)
{
    if (budget == NULL) return;
    CHECK(budget->refs > 0);
    if (--budget->refs > 0) return;
    env_timer_stop(budget->worker->env, &budget->timer);
    ledger_close(budget->entry);
    HASH_DEL(budget->worker->budgets.by_key, budget);
    free(budget);
}

struct slice budget_owner(const struct budget *budget)
{
    return budget == NULL ? slice_str("") : (struct slice){budget->key, budget->hh.keylen};
}

static void meter_retain(void *payer)
{
    (void)budget_retain(payer);
}

static void meter_release(void *payer)
{
    budget_release(payer);
}

void budgets_open(struct worker *worker)
{
    worker->budgets.meter = (struct client_meter){.charge = meter_charge,
                                                  .retain = meter_retain,
                                                  .release = meter_release,
                                                  .timed = meter_timed};
}

void budgets_stop(struct worker *worker)
{
    struct budget *budget = budget_retain(worker->budgets.by_key);
    CHECK(worker->stop.under_way);
    worker->budgets.stopped = true;
    while (budget != NULL) {
        dispatch(&budget->timer);
        struct budget *next = budget_retain(budget->hh.next);
        budget_release(budget);
        budget = next;
    }
}
