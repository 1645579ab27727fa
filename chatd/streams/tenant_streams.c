/* chatd/streams/tenant_streams.c -- see tenant_streams.h. */
#include "chatd/streams/tenant_streams.h"

#include <stdlib.h>
#include <utlist.h>

enum {
    MEASURE_MS = 1000, /* The pause before a round of measurements. */
    /* The timeout for a measurement's requests. It limits how long a partition without a leader can
     * delay measuring the other streams. */
    MEASURE_DEADLINE_MS = 2000,
    /* After the tenant's last session closes, failed measurements are retried for this many
     * rounds. */
    MEASURE_TRIES = 10,
    /* The time limit for a sweep, which remeasures streams to find freed space. It is also the
     * minimum pause between sweeps. */
    SWEEP_MS = 1000,
    IDLE_STREAMS_MAX = 4096,
};

/* Find or create the cached state of a stream. Returns NULL if the cache is full. */
static struct tenant_stream *stream_get(struct tenant *tenant, struct slice name)
{
    struct tenant_stream *stream;
    HASH_FIND(hh, tenant->streams.by_name, name.data, name.len, stream);
    if (stream != NULL || HASH_COUNT(tenant->streams.by_name) >= TENANT_STREAMS_MAX) return stream;
    stream = mem_zero(sizeof(*stream) + name.len + 1);
    memcpy(stream->name, name.data, name.len);
    HASH_ADD_KEYPTR(hh, tenant->streams.by_name, stream->name, name.len, stream);
    return stream;
}

static void stream_release(struct tenant *tenant, struct tenant_stream *stream)
{
    if (--stream->uses_count > 0 || stream->dirty) return;
    if (stream->listed && HASH_COUNT(tenant->streams.by_name) <= IDLE_STREAMS_MAX) return;
    HASH_DEL(tenant->streams.by_name, stream);
    free(stream);
}

static void start_once(struct tenant *tenant, bool *runs, void (*run)(struct task *task, void *arg))
{
    if (*runs) return;
    *runs = true;
    struct budget *before = budgets_switch(&tenant->worker->budgets, tenant->budget);
    struct task *task = task_create(&tenant->worker->scheduler);
    (void)budgets_switch(&tenant->worker->budgets, before);
    /* Exempt this task from the limit on stacks. The request handlers that wait for it could
     * otherwise hold every stack, and deadlock. */
    task->nested = true;
    task_defer(task, tenant_release, tenant_retain(tenant));
    task_start(task, run, tenant);
}

/* ---- measuring streams after writes ---- */

static void mark_dirty(struct tenant *tenant, struct tenant_stream *stream)
{
    if (!stream->dirty) DL_APPEND2(tenant->streams.dirty, stream, dirty_prev, dirty_next);
    stream->dirty = true;
}

static void measure_batch(struct task *task, struct tenant *tenant, size_t count)
{
    const struct task_block *mark = task_mark(task);
    struct catalog_batch *batch = catalog_batch(task, tenant->name);
    struct usage_added *added = task_alloc(task, count * sizeof(*added));
    struct tenant_stream *streams[CATALOG_BATCH_MAX];
    int errs[CATALOG_BATCH_MAX];
    for (size_t i = 0; i < count; i++) {
        struct tenant_stream *stream = streams[i] = tenant->streams.dirty;
        CHECK(stream != NULL);
        DL_DELETE2(tenant->streams.dirty, stream, dirty_prev, dirty_next);
        batch->names[batch->count++] = slice_str(stream->name);
        added[i] = stream->added;
        stream->added = (struct usage_added){0};
        stream->dirty = false;
        stream->listed_until_ms = env_now_ms(task->env) + TENANT_LISTED_MS;
        stream->uses_count++;
    }
    int err = usage_measure(task, batch, added, errs);
    if (err == 0) tenant->used_bytes = batch->used_bytes;
    for (size_t i = 0; i < count; i++) {
        bool again = err != ERR_PERM && (err != 0 || errs[i] != 0);
        if (err == 0 && batch->entries[i].version == 0) streams[i]->listed_until_ms = 0;
        if (again) mark_dirty(tenant, streams[i]);
        /* Keep `rejected_count` for the retry, unless this attempt may have stored it. The charge
         * to the quota may be permanent, so undercounting is better than counting twice. */
        if (again && err != ERR_UNKNOWN)
            streams[i]->added.rejected_count += added[i].rejected_count;
        stream_release(tenant, streams[i]);
    }
    task_free_since(task, mark);
}

static void run_meter(struct task *task, void *arg)
{
    struct tenant *tenant = arg;
    unsigned tries = 0;
    task->deadline_ms = MEASURE_DEADLINE_MS;
    while (tenant->streams.dirty != NULL && tries < MEASURE_TRIES &&
           task_sleep(task, MEASURE_MS) == 0) {
        const struct tenant_stream *stream;
        size_t left;
        DL_COUNT2(tenant->streams.dirty, stream, left, dirty_next);
        for (size_t count; left > 0; left -= count) {
            count = left < CATALOG_BATCH_MAX ? left : CATALOG_BATCH_MAX;
            measure_batch(task, tenant, count);
        }
        tries = tenant->streams.used_again || tenant->sessions_count > 0 ? 0 : tries + 1;
        tenant->streams.used_again = false;
    }
    tenant->streams.meter_running = false;
}

static void measure_later(struct tenant *tenant, struct tenant_stream *stream)
{
    mark_dirty(tenant, stream);
    tenant->streams.used_again = true;
    start_once(tenant, &tenant->streams.meter_running, run_meter);
}

void tenant_measure_later(struct tenant *tenant, struct slice name)
{
    struct tenant_stream *stream = stream_get(tenant, name);
    if (stream != NULL) measure_later(tenant, stream);
}

/* ---- adding streams to the catalog before writes ---- */

/* Whether to remeasure a full namespace before refusing a write. Retention deletes records without
 * notifying chatd, so some space may have been freed. */
static bool sweep_due(const struct tenant *tenant)
{
    return tenant_full(tenant) && env_now_ms(tenant->worker->env) >= tenant->streams.next_sweep_ms;
}

static int sweep(struct task *task, struct tenant *tenant)
{
    struct buf *cursor = &tenant->streams.sweep_cursor;
    uint64_t until_ms = env_now_ms(task->env) + SWEEP_MS;
    int err;
    task->deadline_ms = MEASURE_DEADLINE_MS;
    do
        err = usage_sweep(task, tenant->name, CATALOG_SHRINKS, cursor, &tenant->used_bytes);
    while (err == 0 && cursor->len > 0 && env_now_ms(task->env) < until_ms);
    /* If the namespace is still full, also measure a page of streams regardless of CATALOG_SHRINKS.
     * A stream can lack that flag if its retention policy came from an operator, a restore or a C
     * client. */
    if (err == 0 && tenant_full(tenant))
        err = usage_sweep(task, tenant->name, CATALOG_ENTRY, &tenant->streams.sweep_all_cursor,
                          &tenant->used_bytes);
    task->deadline_ms = 0;
    tenant->streams.next_sweep_ms = env_now_ms(task->env) + SWEEP_MS;
    return err;
}

/* A stream in a batch that is being opened. */
struct opening {
    struct tenant_stream *stream;
    size_t uses_count; /* The uses that were waiting when read_deletions began. */
    int err;
    seq_t deleted_last;
};

static void read_deletions(struct task *task, const struct catalog_batch *batch,
                           struct opening all[])
{
    struct store_query *queries = task_alloc(task, batch->count * sizeof(*queries));
    struct opening *askers[CATALOG_BATCH_MAX];
    int errs[CATALOG_BATCH_MAX];
    size_t count = 0;
    for (size_t i = 0; i < batch->count; i++) {
        bool wanted = false;
        for (const struct stream_use *use = all[i].stream->waiting; use != NULL; use = use->next) {
            wanted |= use->wants_deleted;
            all[i].uses_count++;
        }
        if (!wanted) continue;
        askers[count] = &all[i];
        queries[count++] =
            app_deleted_query(task, (struct app_stream){batch->namespace, batch->names[i]});
    }
    task->deadline_ms = MEASURE_DEADLINE_MS;
    if (count > 0) db_query_all(task, queries, errs, count);
    task->deadline_ms = 0;
    for (size_t i = 0; i < count; i++) {
        askers[i]->err = errs[i] == 0 || errs[i] == ERR_NO_STREAM ? 0 : ERR_NO_LEADER;
        askers[i]->deleted_last = app_deleted_of(&queries[i]).last;
    }
}

/* Let the waiting uses proceed. Those that arrived too late for read_deletions queue again. */
static void opening_end(struct tenant *tenant, const struct opening *opening, int err)
{
    struct tenant_stream *stream = opening->stream;
    struct stream_use *use, *next, *ready = NULL;
    for (size_t i = 0; (use = stream->waiting) != NULL; i++) {
        if (err == 0 && use->wants_deleted && i >= opening->uses_count) {
            DL_APPEND2(tenant->streams.opening, stream, opening_prev, opening_next);
            break;
        }
        use->deleted_last = opening->deleted_last;
        DL_DELETE(stream->waiting, use);
        DL_APPEND(ready, use);
    }
    DL_FOREACH_SAFE(ready, use, next) use->ready(use, err != 0 ? err : opening->err);
}

static void open_batch(struct task *task, struct tenant *tenant)
{
    struct catalog_batch *batch = catalog_batch(task, tenant->name);
    struct opening *all = task_alloc(task, CATALOG_BATCH_MAX * sizeof(*all));
    size_t count = 0;
    while (count < CATALOG_BATCH_MAX && tenant->streams.opening != NULL) {
        struct tenant_stream *stream = all[count++].stream = tenant->streams.opening;
        DL_DELETE2(tenant->streams.opening, stream, opening_prev, opening_next);
        batch->names[batch->count++] = slice_str(stream->name);
    }
    int err = catalog_read(task, batch);
    if (err == 0) tenant->used_bytes = batch->used_bytes;
    if (err == 0 && sweep_due(tenant)) err = sweep(task, tenant);
    bool adds = err == 0 && !tenant_full(tenant);
    if (adds) err = catalog_add(task, batch);
    /* Even if the catalog write has an unknown outcome, the waiting requests have written nothing,
     * so give them an error that is safe to retry. */
    if (err == ERR_UNKNOWN || err == ERR_TIMEOUT) err = ERR_NO_LEADER;
    for (size_t i = 0; i < count && err == 0; i++) {
        all[i].stream->listed = adds || batch->entries[i].version != 0;
        all[i].stream->listed_until_ms = env_now_ms(task->env) + TENANT_LISTED_MS;
    }
    if (err == 0) read_deletions(task, batch, all);
    for (size_t i = 0; i < count; i++)
        opening_end(tenant, &all[i], err);
}

static void run_opener(struct task *task, void *arg)
{
    struct tenant *tenant = arg;
    const struct task_block *mark = task_mark(task);
    while (tenant->streams.opening != NULL) {
        open_batch(task, tenant);
        task_free_since(task, mark);
    }
    tenant->streams.opener_running = false;
}

void tenant_recheck_stream(struct tenant *tenant, struct slice name)
{
    struct tenant_stream *stream;
    HASH_FIND(hh, tenant->streams.by_name, name.data, name.len, stream);
    if (stream != NULL) stream->listed_until_ms = 0;
}

void stream_use_begin(struct stream_use *use, struct tenant *tenant, struct slice name)
{
    struct tenant_stream *stream = use->stream = stream_get(tenant, name);
    use->tenant = tenant_retain(tenant);
    if (stream == NULL) {
        use->ready(use, ERR_BUSY);
        return;
    }
    stream->uses_count++;
    bool listed = stream->listed && env_now_ms(tenant->worker->env) < stream->listed_until_ms;
    if (stream->waiting == NULL && listed && !use->wants_deleted && !sweep_due(tenant)) {
        use->ready(use, 0);
        return;
    }
    if (stream->waiting == NULL)
        DL_APPEND2(tenant->streams.opening, stream, opening_prev, opening_next);
    DL_APPEND(stream->waiting, use);
    start_once(tenant, &tenant->streams.opener_running, run_opener);
}

void stream_use_end(struct stream_use *use, struct usage_range appended)
{
    struct tenant_stream *stream = use->stream;
    if (stream != NULL) {
        struct usage_range *known = &stream->added.records;
        stream->added.rejected_count += use->name_rejected;
        if (known->first != 0 && appended.first == known->last + 1)
            *known =
                (struct usage_range){known->first, appended.last, known->bytes + appended.bytes};
        else if (appended.last > known->last)
            *known = appended;
        if (stream->listed) measure_later(use->tenant, stream);
        stream_release(use->tenant, stream);
    }
    tenant_release(use->tenant);
}
