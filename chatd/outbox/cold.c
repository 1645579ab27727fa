/* chatd/outbox/cold.c -- see cold.h. */
#include "chatd/outbox/cold.h"

#include <stdlib.h>

#include "chatd/db/outbox/queue.h"
#include "chatd/outbox/kinds.h"

enum { RETRY_MS = 60000, PAGE = 256 };

void outbox_cold_wake(struct outbox_cold *cold)
{
    cold->added = true;
    if (!cold->running && !cold->scheduler->stopped)
        env_timer_start(cold->scheduler->env, &cold->timer, 0);
}

/* An existing entry for the same seq is replaced only by an earlier time. */
int outbox_cold_add(struct task *task, struct outbox_cold *cold, struct slice chat,
                    int64_t since_ms, seq_t last)
{
    struct slice list = slice_str(COLD_REPAIRS_STREAM);
    struct slice key = task_format(task, "%.*s/%llu", (int)chat.len, (const char *)chat.data,
                                   (unsigned long long)last);
    struct item_view listed;
    int err = db_get(task, list, key, &listed);
    if (err != 0) return err;
    if (listed.value.len == sizeof(int64_t) && (int64_t)get_u64(listed.value.data) <= since_ms)
        return 0;
    struct db_txn *txn = db_txn(task, list);
    db_if_version(txn, key, listed.version);
    db_set(txn, key, db_time(task, since_ms));
    err = db_commit(txn);
    outbox_cold_wake(cold);
    return err;
}

static int run_intent(void *arg, const struct record_view *record, struct intent intent)
{
    struct task *task = arg;
    (void)record;
    intent.late = true;
    int err = intent.kind->run(task, &intent);
    /* The bucket has its own health conditions. */
    bool stays = err == ERR_COLD || err == ERR_COLD_LOST;
    return err == 0 || stays ? err : outbox_enqueue(task, &intent);
}

static int finish_page(struct task *task, struct store_query *page)
{
    struct slice rows = buf_bytes(&page->rows);
    int err = 0;
    for (struct record_view record; err == 0 && next_record(&rows, &record);) {
        if (record.seq <= page->to) err = intents_of_event(page->stream, &record, run_intent, task);
        page->kind = STORE_RECORDS;
        page->from = record.seq + 1;
    }
    return err;
}

static int finish_entry(struct task *task, const struct item_view *entry)
{
    const char *key = task_copy(task, entry->key).data, *slash = strrchr(key, '/');
    if (slash == NULL || entry->value.len != sizeof(int64_t)) return ERR_CORRUPT;
    struct store_query page =
        query_page(STORE_RECORDS_AT, (struct slice){key, (size_t)(slash - key)}, PAGE);
    page.with_hidden = true;
    page.from = get_u64(entry->value.data);
    page.to = strtoull(slash + 1, NULL, 10);
    int err;
    const struct task_block *mark = task_mark(task);
    do {
        err = db_query(task, &page);
        if (err == 0) err = finish_page(task, &page);
        task_free_since(task, mark);
    } while (err == 0 && page.more && page.from <= page.to);
    if (err != 0 && err != ERR_NO_STREAM) return err;

    struct db_txn *txn = db_txn(task, slice_str(COLD_REPAIRS_STREAM));
    db_if_version(txn, entry->key, entry->version);
    db_drop(txn, entry->key);
    return db_commit(txn);
}

/* An entry that fails stays for the next pass, on any front-end, and does not block the others. */
static void run_pass(struct task *task, void *arg)
{
    struct outbox_cold *cold = arg;
    struct db_scan *list =
        db_scan(task, query_attributes(slice_str(COLD_REPAIRS_STREAM), slice_str(""), PAGE));
    const struct task_block *mark = task_mark(task);
    for (struct item_view entry; db_next_item(list, &entry);) {
        (void)finish_entry(task, &entry);
        task_free_since(task, mark);
    }
    cold->running = false;
    if (!task->scheduler->stopped)
        env_timer_start(task->env, &cold->timer, cold->added ? 0 : RETRY_MS);
}

static void start_pass(struct env_timer *timer)
{
    struct outbox_cold *cold = CONTAINER_OF(timer, struct outbox_cold, timer);
    cold->running = true;
    cold->added = false;
    task_start(task_create(cold->scheduler), run_pass, cold);
}

void outbox_cold_init(struct outbox_cold *cold, struct scheduler *scheduler)
{
    *cold = (struct outbox_cold){.scheduler = scheduler};
    env_timer_init(&cold->timer, start_pass);
}
