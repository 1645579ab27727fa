/* chatd/search/directory_backfill.c -- see directory_backfill.h. */
#include "chatd/search/directory_backfill.h"

#include "chatd/db/db.h"
#include "chatd/db/directory.h"

enum {
    PAGE_ENTRIES = 1000,
    /* Smaller than PAGE_ENTRIES, because each entry needs a read of the user's stream. */
    LIST_PAGE_ENTRIES = 100,
    RETRY_MS = 60 * 1000,
};

int directory_backfill(struct task *task, const char *directory)
{
    struct db_scan *scan = db_scan(
        task, query_attributes(slice_str(directory), slice_str(DIRECTORY_SUBJECT), PAGE_ENTRIES));
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        struct slice subject;
        if (!key_strip(item.key, DIRECTORY_SUBJECT, &subject) || subject.len > CHAT_BYTES_MAX ||
            !directory_outdated(subject, item.value))
            continue;
        if (task->scheduler->stopped) return ERR_CANCELED;
        directory_update(task->client, subject, task_wake, task);
        err = task_wait(task);
    }
    return err != 0 ? err : scan->err;
}

/* Process one page of the people directory. If a user has a role, is a guest or is deactivated,
 * update their entry. The update adds the user to the directory's list of such users. */
static int backfill_page(struct task *task, const struct store_query *page)
{
    const struct txn_check regular[] = {{.kind = TXN_IF_ABSENT, .key = slice_str(USER_RANK)},
                                        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_GUEST)},
                                        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)}};
    struct store_query *queries = task_alloc(task, LIST_PAGE_ENTRIES * sizeof(*queries));
    struct slice rows = buf_bytes(&page->rows), subject;
    int errs[LIST_PAGE_ENTRIES];
    size_t count = 0;
    for (struct item_view item; count < LIST_PAGE_ENTRIES && next_item(&rows, &item);)
        if (key_strip(item.key, DIRECTORY_SUBJECT, &subject) && subject.len <= USER_STREAM_BYTES)
            queries[count++] = (struct store_query){.kind = STORE_HEAD,
                                                    .stream = subject,
                                                    .checks = regular,
                                                    .checks_count = ARRAY_COUNT(regular)};
    if (count > 0) db_query_all(task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        if (task->scheduler->stopped) return ERR_CANCELED;
        if (errs[i] == ERR_REJECTED) {
            directory_update(task->client, queries[i].stream, task_wake, task);
            errs[i] = task_wait(task);
        }
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) return errs[i];
    }
    return 0;
}

static int backfill_lists(struct task *task)
{
    struct slice people = slice_str(DIRECTORY_PEOPLE), done = slice_str(DIRECTORY_LISTS_COMPLETE);
    struct store_query query = query_attributes(people, done, 1);
    int err = db_query(task, &query);
    if (err != 0 || query.rows_count > 0) return err == ERR_NO_STREAM ? 0 : err;
    struct buf *after = task_buf(task);
    const struct task_block *mark = task_mark(task);
    for (bool more = true; more; task_free_since(task, mark)) {
        query = query_attributes(people, slice_str(DIRECTORY_SUBJECT), LIST_PAGE_ENTRIES);
        query.after = buf_bytes(after);
        err = db_query(task, &query);
        if (err == 0) err = backfill_page(task, &query);
        if (err != 0) return err;
        struct slice rows = buf_bytes(&query.rows);
        for (struct item_view item; next_item(&rows, &item);)
            buf_keep(after, item.key);
        more = query.more;
    }
    struct db_txn *txn = db_txn(task, people);
    db_put(txn, (struct txn_set){.key = done});
    return db_commit(txn);
}

static void run(struct task *task, void *arg)
{
    const struct task_block *mark = task_mark(task);
    (void)arg;
    while (directory_backfill(task, DIRECTORY_PEOPLE) != 0 ||
           directory_backfill(task, DIRECTORY_GROUPS) != 0) {
        task_free_since(task, mark);
        if (task_sleep(task, RETRY_MS) != 0) return;
    }
    while (backfill_lists(task) != 0) {
        task_free_since(task, mark);
        if (task_sleep(task, RETRY_MS) != 0) return;
    }
}

static void *job_begin(struct worker *worker)
{
    task_start(task_create(&worker->scheduler), run, NULL);
    return NULL;
}

/* There is nothing to stop or free, because the task ends when the worker's scheduler stops. */
static void job_nothing(void *state)
{
    (void)state;
}

const struct job DIRECTORY_BACKFILL_JOB = {job_begin, job_nothing, job_nothing};
