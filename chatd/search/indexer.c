/* chatd/search/indexer.c -- see indexer.h.
 *
 * All partitions are scanned on the same schedule, so that their requests are batched and their
 * changes can share a transaction. Between those scans, an incomplete partition backfills
 * history. */
#include "chatd/search/indexer.h"

#include <stdlib.h>

#include "chatd/search/scan.h"
#include "raft/client/client.h"

enum {
    SCAN_INTERVAL_MS = 500, /* Short enough for a new message to be searchable within a second. */
    /* The first delay after a failed write. Retries are costly, because each repeats a whole
     * batch. */
    BACKOFF_MS_MIN = 1000,
    /* How long a partition counts as up to date after a scan. A handover to another front-end takes
     * less time, so search results are not marked incomplete during a handover. */
    LAG_MS_MAX = 5000,
    /* How often to check that a shared index still has the progress that was last written. */
    VERIFY_MS = 5000,
};

struct partition {
    struct indexer *indexer;
    struct scanner scanner;
    bool acquired;
    bool whole;       /* Whether the partition was fully indexed after its last step. */
    uint64_t scan_ms; /* When scan_changes is due. */
    uint64_t verify_ms;
    /* 0 if the partition has not caught up since startup or the last failure. */
    uint64_t current_until_ms;
    uint64_t backoff_ms, retry_ms; /* If backoff_ms is not 0, the engine has failed. */
};

struct indexer {
    struct indexer_config config;
    struct env *env;
    bool stopping, damaged;
    struct task *destroyer;
    unsigned running_count, failing_count, whole_count;
    unsigned partitions_count;
    struct partition partitions[];
};

static void set_backoff(struct partition *partition, uint64_t backoff_ms)
{
    partition->indexer->failing_count -= partition->backoff_ms != 0;
    partition->indexer->failing_count += backoff_ms != 0;
    partition->backoff_ms = backoff_ms;
    partition->retry_ms = env_now_ms(partition->indexer->env) + backoff_ms;
}

static void update_whole(struct partition *partition)
{
    struct indexer *indexer = partition->indexer;
    const struct scanner *scanner = &partition->scanner;
    indexer->whole_count -= partition->whole;
    partition->whole = scanner->progress.complete && scanner->cold.backoff_ms == 0 &&
                       partition->backoff_ms == 0 && partition->current_until_ms != 0 &&
                       !indexer->damaged;
    indexer->whole_count += partition->whole;
    if (indexer->config.set_whole != NULL &&
        (!partition->whole || indexer->whole_count == indexer->partitions_count))
        indexer->config.set_whole(indexer->config.arg, partition->whole);
}

/* Handle an engine error by reacquiring the partition, backing off, or stopping for a rebuild. Only
 * the first failure of an outage is logged. */
static void engine_failed(struct partition *partition, int err)
{
    struct indexer *indexer = partition->indexer;
    const struct engine *engine = indexer->config.engine;
    partition->acquired = false;
    if (err == ERR_RESET || err == ERR_CANCELED) return;
    indexer->config.counters->failures++;
    if (err == ERR_CORRUPT) {
        indexer->damaged = indexer->stopping = true;
        return;
    }
    if (indexer->failing_count == 0)
        diag_warn(indexer->config.diag, "search",
                  "cannot write the index, retrying with backoff %s=%s reason=\"%s\"",
                  indexer->config.is_assigned != NULL ? "index" : "folder", engine->name,
                  engine->error);
    uint64_t backoff_ms = partition->backoff_ms == 0 ? BACKOFF_MS_MIN : 2 * partition->backoff_ms;
    set_backoff(partition,
                backoff_ms < engine->backoff_ms_max ? backoff_ms : engine->backoff_ms_max);
    partition->current_until_ms = 0;
}

/* Acquire the partition if necessary. For a shared index, also check periodically that the stored
 * progress still matches the scanner's. */
static int prepare(struct task *task, struct partition *partition)
{
    struct scanner *scanner = &partition->scanner;
    uint64_t now_ms = env_now_ms(task->env);
    int err;
    if (!partition->acquired) {
        err = scan_acquire(task, scanner);
        partition->acquired = err == 0;
        partition->scan_ms = 0;
    } else if (partition->indexer->config.is_assigned != NULL && now_ms >= partition->verify_ms) {
        err = scanner->engine->lookup(scanner->engine, task, scanner->part, NULL, 0, NULL);
        scanner->engine_failed = err != 0;
    } else {
        return 0;
    }
    partition->verify_ms = now_ms + VERIFY_MS;
    return err;
}

static uint64_t until_next_scan(struct env *env)
{
    return SCAN_INTERVAL_MS - env_now_ms(env) % SCAN_INTERVAL_MS;
}

/* Index a partition's new events if a scan is due, and then some history. Returns whether more work
 * is waiting. */
static bool step(struct task *task, struct partition *partition)
{
    struct scanner *scanner = &partition->scanner;
    int err = prepare(task, partition);
    uint64_t now_ms = env_now_ms(task->env);
    bool has_history = !scanner->progress.complete && now_ms >= scanner->history.cold.retry_ms;
    if (err == 0 && (!has_history || scanner->behind || now_ms >= partition->scan_ms)) {
        partition->scan_ms = now_ms + until_next_scan(task->env);
        err = scan_changes(task, scanner);
        if (err == 0 && !scanner->behind) partition->current_until_ms = now_ms + LAG_MS_MAX;
    }
    has_history &= scanner->progress.entry != 0;
    if (err == 0 && has_history) err = scan_history(task, scanner);
    if (err == 0) set_backoff(partition, 0);
    if (err != 0 && scanner->engine_failed) engine_failed(partition, err);
    update_whole(partition);
    return err == 0 && (has_history || scanner->behind);
}

static void run_partition(struct task *task, void *arg)
{
    struct partition *partition = arg;
    struct indexer *indexer = partition->indexer;
    const struct indexer_config *config = &indexer->config;
    const struct task_block *mark = task_mark(task);
    bool busy = true;
    while (task_sleep(task, busy ? 0 : until_next_scan(task->env)) == 0 && !indexer->stopping) {
        bool assigned = config->is_assigned == NULL ||
                        config->is_assigned(config->arg, partition->scanner.part);
        if (!assigned) {
            partition->acquired = false;
            set_backoff(partition, 0);
        }
        busy = assigned && env_now_ms(task->env) >= partition->retry_ms && step(task, partition);
        task_free_since(task, mark);
    }
    buf_free(&partition->scanner.history.after);
    if (--indexer->running_count == 0 && indexer->destroyer != NULL)
        task_wake(indexer->destroyer, 0);
}

struct indexer *indexer_create(struct scheduler *scheduler, const struct indexer_config *config)
{
    unsigned count = client_partitions(scheduler->client);
    size_t share = config->memory_bytes / count, best = config->engine->batch_bytes;
    struct indexer *indexer = mem_zero(sizeof(*indexer) + count * sizeof(struct partition));
    indexer->config = *config;
    indexer->env = scheduler->env;
    indexer->partitions_count = indexer->running_count = count;
    for (unsigned i = 0; i < count; i++) {
        indexer->partitions[i].indexer = indexer;
        indexer->partitions[i].scanner =
            (struct scanner){.engine = config->engine,
                             .diag = config->diag,
                             .counters = config->counters,
                             .stopping = &indexer->stopping,
                             .batch_bytes = share < best ? share : best,
                             .part = (part_t)i};
        task_start(task_create(scheduler), run_partition, &indexer->partitions[i]);
    }
    return indexer;
}

void indexer_destroy(struct task *task, struct indexer **indexer)
{
    if (*indexer == NULL) return;
    (*indexer)->stopping = true;
    (*indexer)->destroyer = task;
    if ((*indexer)->running_count > 0) (void)task_wait(task);
    free(*indexer);
    *indexer = NULL;
}

bool indexer_damaged(const struct indexer *indexer)
{
    return indexer != NULL && indexer->damaged;
}

bool indexer_is_current(const struct indexer *indexer, part_t part)
{
    return indexer != NULL && !indexer->damaged && indexer->partitions[part].whole &&
           env_now_ms(indexer->env) < indexer->partitions[part].current_until_ms;
}

void indexer_report(const struct indexer *indexer, struct engine_status *status)
{
    if (indexer == NULL) return;
    if (indexer->failing_count > 0) status->error = indexer->config.engine->error;
    status->indexed = status->total = 0;
    for (unsigned i = 0; i < indexer->partitions_count; i++) {
        const struct partition *partition = &indexer->partitions[i];
        const struct scanner *scanner = &partition->scanner;
        uint64_t total = scanner->history.total, indexed = scanner->history.indexed;
        if (!partition->acquired && partition->backoff_ms == 0) continue;
        status->building |= !scanner->progress.complete;
        status->total += total;
        status->indexed += scanner->progress.complete || indexed > total ? total : indexed;
    }
}
