/* chatd/search/directory_backfill.c -- see directory_backfill.h. */
#include "chatd/search/directory_backfill.h"

#include "chatd/db/db.h"
#include "chatd/db/directory.h"
#include "log/base/level.h"

enum {
    PAGE_ENTRIES = 1000,
    LEVEL_POLL_MS = 1000, /* This asks no server: the log client knows the level. */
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
            !directory_outdated(item.value))
            continue;
        if (task->scheduler->stopped) return ERR_CANCELED;
        directory_update(task->client, subject, task_wake, task);
        err = task_wait(task);
    }
    return err != 0 ? err : scan->err;
}

static void run(struct task *task, void *arg)
{
    const struct task_block *mark = task_mark(task);
    (void)arg;
    client_when_ready(task->client, RETRY_MS, task_wake, task);
    (void)task_wait(task); /* Without a cluster there is no level, and the loop below waits. */
    while (client_level(task->client) < LEVEL_NORMALIZED)
        if (task_sleep(task, LEVEL_POLL_MS) != 0) return;
    while (directory_backfill(task, DIRECTORY_PEOPLE) != 0 ||
           directory_backfill(task, DIRECTORY_GROUPS) != 0) {
        task_free_since(task, mark);
        if (task_sleep(task, RETRY_MS) != 0) return;
    }
}

static void *job_begin(struct worker *worker)
{
    task_start(task_create(&worker->scheduler), run, NULL);
    return NULL;
}

/* The task ends with the worker's scheduler. */
static void job_nothing(void *state)
{
    (void)state;
}

const struct job DIRECTORY_BACKFILL_JOB = {job_begin, job_nothing, job_nothing};
