/* chatd/outbox/job.c -- see job.h.
 *
 * The records of a batch become a list of items, and the feed continues once each item is finished
 * or queued. Plain messages are never read. They are counted and other events are not, so a chat is
 * skipped while its number of uncounted events stays the same. */
#include "chatd/outbox/job.h"

#include <stdlib.h>

#include "chatd/db/outbox/queue.h"
#include "chatd/outbox/cold.h"
#include "chatd/outbox/kinds.h"
#include "chatd/outbox/retry.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    PARALLEL_MAX = 8,
    SEEN_SLOTS = 4096, /* 32 KiB per partition. A chat that was evicted is read again. */
    READY_MS = 60000,
    RETRY_MS = 1000,
    /* The job trims the records of stored intents. It keeps more than a batch can have, because the
     * next holder of the feed may need the current batch again. */
    TRIM_EVERY = 256,
    RECORDS_KEPT = 1024,
};

struct item {
    int (*run)(struct task *task, const struct item *item);
    struct intent intent;
    seq_t seq; /* The record's seq and time. */
    int64_t time_ms;
    struct task *batch; /* Owns this item, and waits for it. */
    struct item *next;
};

struct partition {
    struct scheduler *scheduler;
    struct client_feed *feed;
    struct task *batch; /* Holds the items until it is started. NULL if there are none. */
    struct item *first;
    uint64_t seen[SEEN_SLOTS]; /* A stream's hash plus its number of uncounted events. */
};

struct outbox {
    struct scheduler scheduler; /* Its own, so that the job and requests never share stacks. */
    struct assignment *assignment;
    unsigned partitions_count;
    struct partition *partitions;
    struct outbox_retry retry;
    struct outbox_cold cold;
};

static struct outbox *outbox_of(const struct task *task)
{
    return CONTAINER_OF(task->scheduler, struct outbox, scheduler);
}

/* ---- running the items ---- */

static int enqueue(struct task *task, const struct intent *intent)
{
    int err = outbox_enqueue(task, intent);
    outbox_retry_within(&outbox_of(task)->retry, outbox_grace_ms(intent->kind));
    return err;
}

static int postpone_cold(struct task *task, const struct item *item)
{
    return outbox_cold_add(task, &outbox_of(task)->cold, item->intent.stream, item->time_ms,
                           item->seq);
}

static int finish_event(struct task *task, const struct item *item)
{
    int err = item->intent.kind->run(task, &item->intent);
    if (err == ERR_COLD) return postpone_cold(task, item);
    return err == 0 ? 0 : enqueue(task, &item->intent);
}

static int enqueue_if_pending(struct task *task, const struct item *item)
{
    struct intent intent = item->intent;
    int err = intent_load(task, &intent);
    return err != 0 || intent.version == 0 ? err : enqueue(task, &intent);
}

static int trim_records(struct task *task, const struct item *item)
{
    struct db_txn *txn = db_txn(task, item->intent.stream);
    txn->txn.trim = item->seq - RECORDS_KEPT;
    db_commit_later(txn);
    return 0;
}

static void run_item(struct task *task, void *arg)
{
    const struct item *item = arg;
    task_wake(item->batch, item->run(task, item));
}

/* Run the items in rounds. A round in which one fails is repeated. */
static void run_batch(struct task *task, void *arg)
{
    struct partition *partition = arg;
    while (partition->first != NULL) {
        struct item *item = partition->first;
        unsigned count = 0;
        for (; item != NULL && count < PARALLEL_MAX; item = item->next, count++)
            task_start(task_create(task->scheduler), run_item, item);
        int err = task_wait_all(task, count);
        if (err == 0) partition->first = item;
        if (task_sleep(task, err == 0 ? 0 : RETRY_MS) != 0) return;
    }
    client_feed_done(partition->feed);
}

/* ---- the feed ---- */

static bool same_intent(const struct intent *a, const struct intent *b)
{
    return a->kind != NULL && a->kind == b->kind && slice_equal(a->subject, b->subject) &&
           slice_equal(a->stream, b->stream);
}

/* No item runs before the batch is complete, so one of several equal intents is enough. */
static void add_item(struct partition *partition, struct item item)
{
    struct item **end = &partition->first;
    for (; *end != NULL; end = &(*end)->next)
        if (same_intent(&(*end)->intent, &item.intent)) return;
    if (partition->batch == NULL) partition->batch = task_create(partition->scheduler);
    item.batch = partition->batch;
    item.intent.stream = task_copy(item.batch, item.intent.stream);
    item.intent.subject = task_copy(item.batch, item.intent.subject);
    item.intent.value = task_copy(item.batch, item.intent.value);
    *end = memcpy(task_alloc(item.batch, sizeof(item)), &item, sizeof(item));
}

static int add_event(void *partition, const struct record_view *record, struct intent intent)
{
    add_item(partition,
             (struct item){finish_event, intent, record->seq, .time_ms = record->time_ms});
    return 0;
}

static bool stream_wanted(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct partition *partition = arg;
    uint64_t hash = hash64(stream);
    return (stream_has_events(stream) || stream_has_intents(stream)) &&
           partition->seen[hash % SEEN_SLOTS] != hash + head->last - head->ordinal;
}

/* A C program may keep its own records in a stream whose name only resembles one of ours. */
static bool is_disposable(struct slice stream, const struct record_view *record)
{
    if (record->kind == INTENT_RECORDED) return slice_starts(record->payload, INTENT_KEY);
    return slice_starts(stream, USER_STREAM) && id_valid(record->payload) &&
           (record->kind == USER_BLOCKED || record->kind == USER_UNBLOCKED);
}

static void on_record(void *arg, struct slice stream, const struct record_view *record)
{
    struct partition *partition = arg;
    struct intent intent = {.stream = stream};
    uint64_t hash = hash64(stream);
    partition->seen[hash % SEEN_SLOTS] = hash + record->seq - record->ordinal;
    if (record->seq > RECORDS_KEPT && record->seq % TRIM_EVERY == 0 &&
        is_disposable(stream, record))
        add_item(partition, (struct item){trim_records, intent, .seq = record->seq});
    if (record->kind != INTENT_RECORDED)
        (void)intents_of_event(stream, record, add_event, partition);
    else if (intent_parse_key(record->payload, &intent))
        add_item(partition, (struct item){enqueue_if_pending, .intent = intent});
}

static void on_cold(void *partition, struct slice stream, int64_t since_ms, seq_t last)
{
    add_item(partition,
             (struct item){postpone_cold, {.stream = stream}, last, .time_ms = since_ms});
}

static void on_batch(void *arg)
{
    struct partition *partition = arg;
    struct task *batch = partition->batch;
    partition->batch = NULL;
    if (batch != NULL)
        task_start(batch, run_batch, partition);
    else
        client_feed_done(partition->feed);
}

static void open_feeds(void *arg, int err)
{
    static const struct feed_handlers FEED = {
        .wanted = stream_wanted, .record = on_record, .cold = on_cold, .batch = on_batch};
    struct outbox *outbox = arg;
    struct client *client = outbox->scheduler.client;
    if (outbox->scheduler.stopped || err == ERR_CANCELED) return;
    if (err != 0) {
        client_when_ready(client, READY_MS, open_feeds, outbox);
        return;
    }
    outbox_cold_wake(&outbox->cold);
    outbox_retry_within(&outbox->retry, 0);
    outbox->partitions_count = client_partitions(client);
    outbox->partitions = mem_zero(outbox->partitions_count * sizeof(outbox->partitions[0]));
    for (unsigned i = 0; i < outbox->partitions_count; i++) {
        struct partition *partition = &outbox->partitions[i];
        partition->scheduler = &outbox->scheduler;
        partition->feed = assignment_feed_open(outbox->assignment, slice_str(LISTS_FEED), (part_t)i,
                                               0, &FEED, partition);
    }
}

/* ---- starting and stopping ---- */

struct outbox *outbox_create(struct env *env, struct client *client, struct assignment *assignment,
                             struct worker *worker)
{
    enum { PASSES = 2 }; /* One over the retry queue, and one over the cold list. */
    struct outbox *outbox = mem_zero(sizeof(*outbox));
    outbox->assignment = assignment;
    outbox->scheduler = (struct scheduler){
        .env = env,
        .client = client,
        .stacks_max = PARTITIONS_MAX * (1 + PARALLEL_MAX) + OUTBOX_ATTEMPTS_MAX + PASSES};
    outbox_retry_init(&outbox->retry, &outbox->scheduler, worker);
    outbox_cold_init(&outbox->cold, &outbox->scheduler);
    client_when_ready(client, READY_MS, open_feeds, outbox);
    return outbox;
}

void outbox_stop(struct outbox *outbox)
{
    scheduler_stop(&outbox->scheduler);
    env_timer_stop(outbox->scheduler.env, &outbox->retry.timer);
    env_timer_stop(outbox->scheduler.env, &outbox->cold.timer);
    for (unsigned i = 0; i < outbox->partitions_count; i++) {
        struct partition *partition = &outbox->partitions[i];
        if (partition->batch != NULL) task_destroy(partition->batch);
        client_feed_close(partition->feed);
    }
}

void outbox_destroy(struct outbox *outbox)
{
    if (outbox == NULL) return;
    scheduler_close(&outbox->scheduler);
    free(outbox->partitions);
    free(outbox);
}

static void *job_begin(struct worker *worker)
{
    return outbox_create(worker->env, worker->client, worker->jobs.assignment, worker);
}

static void job_stop(void *outbox)
{
    outbox_stop(outbox);
}

static void job_end(void *outbox)
{
    outbox_destroy(outbox);
}

const struct job OUTBOX_JOB = {job_begin, job_stop, job_end};
