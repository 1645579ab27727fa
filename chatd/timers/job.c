/* chatd/timers/job.c -- see job.h.
 *
 * A pass fires one user's due timers, and then writes the next due time to the user's entry in the
 * timer index. That write succeeds only if the entry has not changed since the pass began, so a
 * timer that was added meanwhile is never missed.
 *
 * A clock that is far ahead moves a series far into the future. So the entry of a user with a
 * series also holds the time of the pass, and is due if the clock is well before that time. */
#include "chatd/timers/job.h"

#include <stdlib.h>

#include "chatd/db/table.h"
#include "chatd/db/timers.h"
#include "chatd/db/watch.h"
#include "chatd/timers/fire.h"
#include "raft/client/assignment.h"

enum {
    /* How often to check for due timers. The job polls because the wall clock can jump. */
    TICK_MS = 500,
    PASSES_MAX = 64,
    RETRY_MS = 1000,
    RETRY_DOUBLINGS_MAX = 5,
    /* The request timeout on a user's first attempt. It is short so that a partition without a
     * leader cannot tie up all PASSES_MAX slots. */
    FIRST_DEADLINE_MS = 2000,
    CLOCK_VALID_MS = 5000,
    CLOCK_ERROR_MS = 5000, /* A smaller difference between two readings may be only latency. */
    JUMP_MS = 20 * 24 * 3600 * 1000, /* The nodes doubt only a jump of over three weeks. */
    GLITCH_MS = 30 * 1000, /* Timestamps have followed a jump by then, if they ever will. */
};

struct entry {
    UT_hash_handle hh;
    struct list ready; /* Links the entry into the job's `ready` queue while it is due. */
    struct shard *shard;
    int64_t due_ms;
    int64_t pass_ms; /* The time of the pass that computed due_ms, or 0 if it does not matter. */
    uint64_t version;
    unsigned failures_count; /* Consecutive passes that failed, or in which a timer did. */
    bool running;
    char user[];
};

struct shard {
    struct timers_job *job;
    struct db_watch watch;
    bool watching;
    struct entry *entries; /* A hash table, keyed by user id. */
    int64_t next_ms;       /* No idle entry is due before this time. */
    char name[SCHEMA_NAME_BYTES];
};

struct timers_job {
    struct worker *worker;
    struct shard shards[TIMER_SHARDS];
    struct list ready;
    unsigned passes_count;
    struct env_timer tick, dispatch;
    int64_t clock_offset_ms; /* The nodes' time minus env_now_ms. */
    uint64_t clock_until_ms; /* When clock_offset_ms expires. */
    bool catching_up;        /* See struct timers_round. */
    int64_t scanned_ms;      /* The wall time of the last tick. */
    uint64_t settled_ms;     /* When the wall clock's last jump stops being a possible glitch. */
    bool stopped;
};

/* ---- the current time, checked against the nodes' clock ---- */

/* Cap the time at the nodes' clock, so that a front-end whose clock is ahead fires nothing
 * early. */
static int64_t checked_time_ms(const struct timers_job *job)
{
    int64_t wall_ms = env_wall_ms(job->worker->env);
    int64_t nodes_ms = job->clock_offset_ms + (int64_t)env_now_ms(job->worker->env);
    return nodes_ms < wall_ms ? nodes_ms : wall_ms;
}

static bool clock_is_checked(const struct timers_job *job)
{
    return env_now_ms(job->worker->env) < job->clock_until_ms;
}

static int64_t time_ms(const struct timers_job *job)
{
    return clock_is_checked(job) ? checked_time_ms(job) : env_wall_ms(job->worker->env);
}

static void note_jump(struct timers_job *job)
{
    struct env *env = job->worker->env;
    if (job->scanned_ms != 0 && env_wall_ms(env) - job->scanned_ms > JUMP_MS)
        job->settled_ms = env_now_ms(env) + GLITCH_MS;
}

/* After a long downtime, the nodes may backdate writes for days (raft/node/node_clock.c). Timers
 * must not wait for that to end, so they then use the nodes' clocks. */
static int64_t nodes_time_ms(struct task *task, struct timers_job *job, int64_t written_ms)
{
    int64_t clocks_ms = client_time_ms(task->client);
    note_jump(job);
    bool backdated = clocks_ms - written_ms > JUMP_MS && env_now_ms(task->env) >= job->settled_ms;
    return backdated ? clocks_ms : written_ms;
}

/* Measure the offset to the nodes' clock by committing a dummy write. The write's timestamp is the
 * median of the replicas' clocks. After they have jumped, it catches up over about 20 seconds. */
static int check_clock(struct task *task, const struct shard *shard)
{
    struct timers_job *job = shard->job;
    if (clock_is_checked(job)) return 0;
    struct db_txn *txn = db_txn(task, shard->watch.stream);
    db_set(txn, slice_str(TIMER_INDEX_CLOCK), slice_str(VALUE_SET));
    int err = db_commit(txn);
    if (err != 0) return err;
    int64_t nodes_ms = nodes_time_ms(task, job, txn->outcome.time_ms);
    int64_t offset_ms = nodes_ms - (int64_t)env_now_ms(task->env);
    bool behind = env_wall_ms(task->env) - nodes_ms > CLOCK_ERROR_MS;
    bool moved = llabs(offset_ms - job->clock_offset_ms) > CLOCK_ERROR_MS;
    /* Several passes may measure at once, and their readings agree even while the clock moves. */
    job->catching_up = behind && (moved || (job->catching_up && clock_is_checked(job)));
    job->clock_offset_ms = offset_ms;
    job->clock_until_ms = env_now_ms(task->env) + CLOCK_VALID_MS;
    return 0;
}

/* ---- the in-memory copy of the timer index ---- */

static struct entry *find_entry(const struct shard *shard, struct slice user)
{
    struct entry *entry;
    HASH_FIND(hh, shard->entries, user.data, user.len, entry);
    return entry;
}

static void remove_entry(struct shard *shard, struct entry *entry)
{
    list_remove(&entry->ready);
    HASH_DELETE(hh, shard->entries, entry);
    free(entry);
}

/* Queue the entry if it is due. Otherwise dequeue it, and update the shard's next due time. */
static void schedule_entry(struct entry *entry, int64_t now_ms)
{
    struct shard *shard = entry->shard;
    if (entry->running) return;
    if (entry->pass_ms - env_wall_ms(shard->job->worker->env) > CLOCK_SETBACK_MS)
        entry->due_ms = entry->pass_ms = 0;
    if (entry->due_ms > now_ms) {
        list_remove(&entry->ready);
        if (entry->due_ms < shard->next_ms) shard->next_ms = entry->due_ms;
    } else if (list_empty(&entry->ready)) {
        list_append(&shard->job->ready, &entry->ready);
    }
}

static void on_item(void *watch, const struct item_view *item)
{
    struct shard *shard = CONTAINER_OF(watch, struct shard, watch);
    struct slice user;
    if (!key_strip(item->key, TIMER_INDEX_USER, &user) || !id_valid(user)) return;
    struct entry *entry = find_entry(shard, user);
    if (item->dropped) {
        if (entry != NULL) remove_entry(shard, entry);
        return;
    }
    if (entry == NULL) {
        entry = mem_zero(sizeof(*entry) + user.len + 1);
        entry->shard = shard;
        memcpy(entry->user, user.data, user.len);
        list_init(&entry->ready);
        HASH_ADD_KEYPTR(hh, shard->entries, entry->user, user.len, entry);
    }
    struct reader r = reader_of(item->value);
    entry->due_ms = (int64_t)read_u64(&r);
    entry->pass_ms = reader_left(&r) > 0 ? (int64_t)read_u64(&r) : 0;
    entry->version = item->version;
    schedule_entry(entry, time_ms(shard->job));
}

static void clear_entries(struct shard *shard)
{
    struct entry *entry = shard->entries, *next;
    HASH_CLEAR(hh, shard->entries);
    for (; entry != NULL; entry = next) {
        next = entry->hh.next;
        list_remove(&entry->ready);
        free(entry);
    }
}

static void on_ended(void *watch, int err)
{
    clear_entries(CONTAINER_OF(watch, struct shard, watch));
    db_watch_retry(watch, err);
}

static void set_watching(struct shard *shard, bool watching)
{
    if (shard->watching == watching) return;
    shard->watching = watching;
    (watching ? db_watch_start : db_watch_stop)(&shard->watch);
    if (!watching) clear_entries(shard);
}

/* ---- firing each user's timers ---- */

/* One run over a user's due timers. The fields are copied from `struct entry`, which may be freed
 * while the task waits. */
struct pass {
    struct shard *shard;
    struct slice user;
    uint64_t version;
    unsigned failures_count;
};

static int store_entry(struct task *task, const struct pass *pass, const struct timers_round *round)
{
    struct slice key = db_name(task, TIMER_INDEX_USER, pass->user);
    struct db_txn *txn = db_txn(task, pass->shard->watch.stream);
    struct buf *value = task_buf(task);
    if (round->next_ms != TIMER_NEVER) buf_u64(value, (uint64_t)round->next_ms);
    if (round->next_ms != TIMER_NEVER && round->has_series) buf_u64(value, (uint64_t)round->now_ms);
    db_if_version(txn, key, pass->version);
    db_set_or_drop(txn, key, buf_bytes(value));
    return db_commit(txn);
}

static void run_pass(struct task *task, void *arg)
{
    const struct pass *pass = arg;
    struct timers_job *job = pass->shard->job;
    int err = check_clock(task, pass->shard);
    struct timers_round round = {.now_ms = checked_time_ms(job),
                                 .catching_up = job->catching_up,
                                 .retry_ms = RETRY_MS << pass->failures_count};
    if (err == 0) err = timers_fire(task, job->worker, pass->user, &round);
    if (err == 0) err = store_entry(task, pass, &round);
    job->passes_count--;
    if (!job->stopped) env_timer_start(task->env, &job->dispatch, 0);
    struct entry *entry = find_entry(pass->shard, pass->user);
    if (entry == NULL) return;
    entry->running = false;
    entry->failures_count += entry->failures_count < RETRY_DOUBLINGS_MAX;
    if ((err == 0 || err == ERR_REJECTED) && !round.stalled) entry->failures_count = 0;
    if (entry->version == pass->version)
        entry->due_ms =
            err == 0 ? round.next_ms : time_ms(job) + (RETRY_MS << entry->failures_count);
    if (entry->due_ms < pass->shard->next_ms) pass->shard->next_ms = entry->due_ms;
}

/* Start a task that fires the user's due timers, charged to that user's work budget. */
static void start_pass(struct timers_job *job, struct entry *entry)
{
    struct worker *worker = job->worker;
    struct budget *budget = budget_open(worker, slice_str(entry->user));
    struct budget *payer = budgets_switch(&worker->budgets, budget);
    struct task *task = task_create(&worker->scheduler);
    budgets_switch(&worker->budgets, payer);
    budget_release(budget);
    struct pass *pass = task_alloc(task, sizeof(*pass));
    *pass = (struct pass){entry->shard, task_copy(task, slice_str(entry->user)), entry->version,
                          entry->failures_count};
    if (entry->failures_count == 0) task->deadline_ms = FIRST_DEADLINE_MS;
    list_remove(&entry->ready);
    entry->running = true;
    job->passes_count++;
    task_start(task, run_pass, pass);
}

static void start_passes(struct env_timer *timer)
{
    struct timers_job *job = CONTAINER_OF(timer, struct timers_job, dispatch);
    while (job->passes_count < PASSES_MAX && !list_empty(&job->ready)) {
        struct entry *entry = CONTAINER_OF(job->ready.next, struct entry, ready);
        /* Check again that the entry is due. It may have been queued too early, before check_clock
         * found that the local clock is ahead. */
        schedule_entry(entry, time_ms(job));
        if (!list_empty(&entry->ready)) start_pass(job, entry);
    }
}

static bool is_assigned(const struct shard *shard)
{
    const struct worker *worker = shard->job->worker;
    return !worker->stop.under_way &&
           assignment_role(worker->jobs.assignment, shard->watch.stream, 0) == ASSIGNED_PRIMARY;
}

static void tick(struct env_timer *timer)
{
    struct timers_job *job = CONTAINER_OF(timer, struct timers_job, tick);
    int64_t now_ms = time_ms(job);
    bool set_back = env_wall_ms(job->worker->env) < job->scanned_ms;
    note_jump(job);
    job->scanned_ms = env_wall_ms(job->worker->env);
    for (struct shard *shard = job->shards; shard < job->shards + TIMER_SHARDS; shard++) {
        set_watching(shard, is_assigned(shard));
        if (shard->next_ms > now_ms && !set_back) continue;
        shard->next_ms = TIMER_NEVER;
        for (struct entry *entry = shard->entries; entry != NULL; entry = entry->hh.next)
            schedule_entry(entry, now_ms);
    }
    start_passes(&job->dispatch);
    env_timer_start(job->worker->env, &job->tick, TICK_MS);
}

/* ---- starting and stopping ---- */

static void *job_begin(struct worker *worker)
{
    static const struct tail_handlers TAIL = {.item = on_item, .ended = on_ended};
    struct timers_job *job = mem_zero(sizeof(*job));
    job->worker = worker;
    list_init(&job->ready);
    for (unsigned i = 0; i < TIMER_SHARDS; i++) {
        struct shard *shard = &job->shards[i];
        shard->job = job;
        shard->watch = (struct db_watch){.env = worker->env,
                                         .client = worker->client,
                                         .stream = timer_shard_stream(i, shard->name),
                                         .handlers = &TAIL};
    }
    env_timer_init(&job->dispatch, start_passes);
    env_timer_init(&job->tick, tick);
    env_timer_start(worker->env, &job->tick, TICK_MS);
    return job;
}

static void job_stop(void *state)
{
    struct timers_job *job = state;
    job->stopped = true;
    env_timer_stop(job->worker->env, &job->tick);
    env_timer_stop(job->worker->env, &job->dispatch);
    for (unsigned i = 0; i < TIMER_SHARDS; i++)
        set_watching(&job->shards[i], false);
}

const struct job TIMERS_JOB = {job_begin, job_stop, free};
