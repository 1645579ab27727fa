/* chatd/search/sqlite_engine.c -- see sqlite_engine.h. */
#include "chatd/search/sqlite_engine.h"

#include <stdio.h>

enum {
    /* Batches are large, because FTS5 has to merge every batch into the existing index. */
    BATCH_BYTES = 4 * 1024 * 1024,
    /* A write below this size waits for others to share its transaction. */
    GATHER_BYTES = 256 * 1024,
    GATHER_MS = 20, /* How long a small write waits for others. */
    BACKOFF_MS_MAX = 60000,
};

/* The arguments and results of one call on the worker thread. */
struct sqlite_call {
    struct sqlite_engine *sqlite;
    struct task *task;
    part_t part;
    struct index_progress *progress;
    const struct slice *names;
    struct index_chat *chats;
    unsigned count;
    struct index_batch *batch;
    size_t bytes; /* The total size of the batches that share this call's transaction. */
    struct sqlite_call *joined; /* The next call that shares the transaction. */
    int err;
};

int sqlite_engine_result(struct sqlite_engine *sqlite, int err)
{
    if (err != 0)
        snprintf(sqlite->engine.error, sizeof(sqlite->engine.error), "%s: %s%s",
                 sqlite->engine.name, err_text(err),
                 err == ERR_NO_SPACE || err == ERR_IO
                     ? "; check that folder's disk and its free space"
                     : "");
    return err;
}

static int on_lane(struct engine *engine, struct task *task, void (*work)(void *call),
                   struct sqlite_call *call)
{
    call->sqlite = CONTAINER_OF(engine, struct sqlite_engine, engine);
    task_offload(task, call->sqlite->lane, 0, work, call);
    return sqlite_engine_result(call->sqlite, call->err);
}

static void read_progress(void *arg)
{
    struct sqlite_call *call = arg;
    call->err = index_store_progress(call->sqlite->store, call->part, call->progress);
}

static int acquire(struct engine *engine, struct task *task, part_t part,
                   struct index_progress *out)
{
    return on_lane(engine, task, read_progress,
                   &(struct sqlite_call){.part = part, .progress = out});
}

static void read_chats(void *arg)
{
    struct sqlite_call *call = arg;
    for (unsigned i = 0; i < call->count && call->err == 0; i++)
        call->err = index_store_chat(call->sqlite->store, call->names[i], &call->chats[i]);
}

static int lookup(struct engine *engine, struct task *task, part_t part, const struct slice names[],
                  unsigned count, struct index_chat out[])
{
    struct sqlite_call call = {.part = part, .names = names, .chats = out, .count = count};
    return on_lane(engine, task, read_chats, &call);
}

static void commit(void *arg)
{
    struct sqlite_call *call = arg;
    call->err = index_store_write(call->sqlite->store, call->batch);
}

/* Write a batch. Small batches from different partitions share one transaction, because a commit
 * costs far more than indexing a few messages. */
static int write_batch(struct engine *engine, struct task *task, struct index_batch *batch)
{
    struct sqlite_engine *sqlite = CONTAINER_OF(engine, struct sqlite_engine, engine);
    struct sqlite_call call = {.task = task, .batch = batch, .bytes = batch->bytes};
    struct sqlite_call *first = sqlite->gathering;
    if (batch->bytes >= GATHER_BYTES) return on_lane(engine, task, commit, &call);
    if (first != NULL && first->bytes < GATHER_BYTES) {
        batch->next = first->batch;
        call.joined = first->joined;
        first->batch = batch;
        first->joined = &call;
        first->bytes += batch->bytes;
        return task_wait(task);
    }
    sqlite->gathering = &call;
    int err = task_sleep(task, GATHER_MS);
    if (sqlite->gathering == &call) sqlite->gathering = NULL;
    if (err == 0) err = on_lane(engine, task, commit, &call);
    for (struct sqlite_call *other = call.joined, *next; other != NULL; other = next) {
        next = other->joined;
        task_wake(other->task, err);
    }
    return err;
}

void sqlite_engine_init(struct sqlite_engine *sqlite, struct env *env, const char *folder)
{
    *sqlite = (struct sqlite_engine){.engine = {acquire, lookup, write_batch, folder, BATCH_BYTES,
                                                .backoff_ms_max = BACKOFF_MS_MAX},
                                     .lane = env_lane_create(env, "search")};
}

void sqlite_engine_close(struct sqlite_engine *sqlite, struct env *env)
{
    env_lane_destroy(env, sqlite->lane);
    index_store_close(sqlite->store);
}
