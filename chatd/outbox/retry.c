/* chatd/outbox/retry.c -- see retry.h. */
#include "chatd/outbox/retry.h"

#include "chatd/db/life_cycle/purge.h"
#include "chatd/db/outbox/queue.h"
#include "chatd/outbox/kinds.h"
#include "chatd/worker.h"

enum {
    POLL_MS = 60000,
    PAUSE_MS = 1000,        /* The shortest time between two passes. */
    BACKOFF_MS_MIN = 10000, /* The delay grows by this much with each attempt. */
    BACKOFF_MS_MAX = 120000,
    SWEEP_CHANGES = 1000,
};

struct attempt {
    struct outbox_retry *retry;
    struct outbox_entry entry;
};

void outbox_retry_within(struct outbox_retry *retry, uint64_t delay_ms)
{
    struct env *env = retry->scheduler->env;
    if (retry->scheduler->stopped || env_now_ms(env) + delay_ms >= retry->next_ms) return;
    retry->next_ms = env_now_ms(env) + delay_ms;
    env_timer_start(env, &retry->timer, delay_ms);
}

static int run_entry(struct task *task, const struct outbox_entry *entry, struct worker *worker)
{
    struct intent intent = {
        .stream = entry->stream, .value = entry->value, .late = true, .worker = worker};
    if (!intent_parse_key(entry->intent_key, &intent)) return ERR_CORRUPT;
    int err = entry->stored ? intent_load(task, &intent) : 0;
    if (err != 0 || (entry->stored && intent.version == 0)) return err;
    err = task->scheduler->stopped ? ERR_CANCELED : intent.kind->run(task, &intent);
    if (err != 0 || !entry->stored) return err;
    /* A purge rewrites an intent without a new record, so keep the entry until it is gone. */
    err = intent_complete(task, &intent);
    if (err == 0) err = intent_load(task, &intent);
    return err == 0 && intent.version != 0 ? ERR_REJECTED : err;
}

static void run_attempt(struct task *task, void *arg)
{
    struct attempt *attempt = arg;
    struct outbox_retry *retry = attempt->retry;
    struct outbox_entry *entry = &attempt->entry;
    uint64_t delay_ms = ++entry->attempts * BACKOFF_MS_MIN;
    if (delay_ms > BACKOFF_MS_MAX) delay_ms = BACKOFF_MS_MAX;
    entry->due_ms = env_wall_ms(task->env) + (int64_t)delay_ms;
    int err = outbox_update(task, entry);
    bool claimed = err == 0;
    if (claimed) err = run_entry(task, entry, retry->worker);
    if (claimed && err != 0 && err != ERR_CANCELED && err != ERR_REJECTED && retry->worker != NULL)
        diag_warn(&retry->worker->diag, "outbox",
                  "cannot finish a change yet change=\"%s\" attempt=%llu reason=\"%s\"",
                  (const char *)entry->key.data, (unsigned long long)entry->attempts,
                  err_text(err));
    if (err == 0) err = outbox_remove(task, entry);
    if (err != 0) outbox_retry_within(retry, delay_ms);
    retry->attempts_count--;
    struct task *waiting = retry->waiting;
    retry->waiting = NULL;
    if (waiting != NULL) task_wake(waiting, 0);
}

static void start_attempt(struct task *pass, struct outbox_retry *retry, struct item_view item)
{
    if (retry->attempts_count == OUTBOX_ATTEMPTS_MAX) {
        retry->waiting = pass;
        (void)task_wait(pass);
    }
    struct task *task = task_create(retry->scheduler);
    struct attempt *attempt = task_alloc(task, sizeof(*attempt));
    item.key = task_copy(task, item.key);
    item.value = task_copy(task, item.value);
    CHECK(outbox_decode(&item, &attempt->entry));
    attempt->retry = retry;
    retry->attempts_count++;
    task_start(task, run_attempt, attempt);
}

/* Tombstones slow down the scan. */
static void sweep(struct task *task, struct outbox_retry *retry, uint64_t version)
{
    if (version < retry->swept_version + SWEEP_CHANGES) return;
    if (purge_attribute_history(task, slice_str(OUTBOX_STREAM)) == 0)
        retry->swept_version = version;
}

static void run_pass(struct task *task, void *arg)
{
    struct outbox_retry *retry = arg;
    struct db_scan *scan = outbox_scan(task);
    struct outbox_entry entry;
    uint64_t count = 0;
    for (struct item_view item; db_next_item(scan, &item); count++) {
        if (!outbox_decode(&item, &entry)) continue;
        int64_t wait_ms = entry.due_ms - env_wall_ms(task->env);
        /* A longer wait than any backoff was set by a clock that was ahead. */
        if (wait_ms <= 0 || wait_ms > 2 * (int64_t)BACKOFF_MS_MAX)
            start_attempt(task, retry, item);
        else
            outbox_retry_within(retry, wait_ms < PAUSE_MS ? PAUSE_MS : (uint64_t)wait_ms);
    }
    if (scan->err != 0)
        outbox_retry_within(retry, BACKOFF_MS_MIN);
    else if (count <= OUTBOX_PAGE)
        sweep(task, retry, scan->query.head.version);
    retry->in_pass = false;
}

static void start_pass(struct env_timer *timer)
{
    struct outbox_retry *retry = CONTAINER_OF(timer, struct outbox_retry, timer);
    retry->next_ms = UINT64_MAX;
    outbox_retry_within(retry, retry->in_pass ? PAUSE_MS : POLL_MS);
    if (retry->in_pass) return;
    retry->in_pass = true;
    task_start(task_create(retry->scheduler), run_pass, retry);
}

void outbox_retry_init(struct outbox_retry *retry, struct scheduler *scheduler,
                       struct worker *worker)
{
    *retry = (struct outbox_retry){.scheduler = scheduler, .worker = worker, .next_ms = UINT64_MAX};
    env_timer_init(&retry->timer, start_pass);
}
