/* chatd/streams/job.c -- see job.h. */
#include "chatd/streams/job.h"

#include <stdlib.h>
#include <sys/param.h>

#include "chatd/db/cluster.h"
#include "chatd/streams/deletion.h"
#include "chatd/streams/key_expiry.h"
#include "chatd/streams/tenant_streams.h"
#include "log/base/bytes.h"

enum {
    IDLE_PAUSE_MS = 60 * 1000,
    BUSY_PAUSE_MS = 1000,
    WORK_MS = 1000, /* The time for one namespace, or for the deletions, before a pause. */
    DEADLINE_MS = 2000,
    ROUNDS_PER_TTL = KEY_EXPIRY_MARKS_MAX / 2,
    /* By this time, no worker relies on a catalog entry that it read before the deletion. */
    DELETION_SETTLED_MS = 2 * TENANT_LISTED_MS,
};

/* ---- expiring keys ---- */

struct round {
    struct slice namespace, catalog;
    struct key_clock clock;
    uint64_t version; /* The version of CATALOG_ROUND. */
    int64_t began_ms;
    struct buf *cursor;
};

/* Claim the streams up to the cursor, and learn the nodes' time. */
static int round_save(struct task *task, struct round *round)
{
    struct db_txn *txn = app_txn(task, round->catalog);
    struct buf *value = task_buf(task);
    buf_varint(value, (uint64_t)round->began_ms);
    buf_slice(value, buf_bytes(round->cursor));
    db_if_version(txn, slice_str(CATALOG_ROUND), round->version);
    db_set(txn, slice_str(CATALOG_ROUND), buf_bytes(value));
    int err = app_txn_commit(txn);
    round->version = txn->outcome.version;
    /* Timestamps are backdated while the nodes doubt their clocks. Keys that were marked with such
     * a time would expire as soon as the doubt ends. */
    round->clock.nodes_ms = MAX(txn->outcome.time_ms, client_time_ms(task->client));
    return err;
}

/* Handle the next page of streams. A stream that fails is left to the next round. */
static int expire_page(struct task *task, struct round *round)
{
    struct catalog_batch *batch = catalog_batch(task, round->namespace);
    struct db_txn *txns[DB_PARALLEL_MAX];
    int errs[DB_PARALLEL_MAX];
    size_t txns_count = 0;
    int err = usage_page(task, batch, CATALOG_ENTRY, round->cursor);
    if (err != 0 || (batch->count == 0 && round->version == 0)) return err;
    struct store_query *queries = task_alloc(task, batch->count * sizeof(*queries));
    for (size_t i = 0; i < batch->count; i++)
        queries[i] = app_info_query(task, (struct app_stream){round->namespace, batch->names[i]});
    db_query_all(task, queries, errs, batch->count);
    err = round_save(task, round);
    if (err != 0) return err;
    for (size_t i = 0; i < batch->count; i++) {
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) continue;
        uint64_t rejected_count = catalog_entry_decode(batch->entries[i].value).rejected_count;
        struct db_txn *txn = key_expiry_txn(task, &queries[i], rejected_count, round->clock);
        if (txn != NULL) txns[txns_count++] = txn;
    }
    if (txns_count > 0) (void)db_commit_all(txns, NULL, txns_count);
    return usage_measure(task, batch, NULL, errs);
}

/* Continue the namespace's round, or start one if it is due. Returns the time until the next. */
static int64_t expire_namespace(struct task *task, const struct namespace *namespace)
{
    struct round round = {.namespace = slice_str(namespace->name),
                          .clock.ttl_ms = (int64_t) namespace->key_ttl_ms,
                          .cursor = task_buf(task)};
    struct item_view stored;
    int64_t period_ms = round.clock.ttl_ms / ROUNDS_PER_TTL, now_ms = env_wall_ms(task->env);
    round.catalog = db_name(task, APP_STREAM, round.namespace);
    if (db_get(task, round.catalog, slice_str(CATALOG_ROUND), &stored) != 0) return period_ms;
    struct reader r = reader_of(stored.value);
    round.version = stored.version;
    round.began_ms = (int64_t)read_bounded(&r, INT64_MAX);
    buf_keep(round.cursor, read_slice(&r, KEY_BYTES_MAX));
    if (round.cursor->len == 0) {
        /* A start in the far future comes from a wrong clock, and must not stop the rounds. */
        int64_t left_ms = period_ms - llabs(now_ms - round.began_ms);
        if (left_ms > 0) return left_ms;
        round.began_ms = now_ms;
    }
    round.clock.expiry_ms = db_expiry_ms(task);
    const struct task_block *mark = task_mark(task);
    uint64_t until_ms = env_now_ms(task->env) + WORK_MS;
    while (expire_page(task, &round) == 0 && round.cursor->len > 0 &&
           env_now_ms(task->env) < until_ms)
        task_free_since(task, mark);
    return round.cursor->len > 0 ? 0 : period_ms;
}

uint64_t streams_expire_keys(struct task *task, struct worker *worker)
{
    (void)worker;
    struct namespace *all;
    size_t count;
    int64_t pause_ms = IDLE_PAUSE_MS;
    if (namespace_list(task, &all, &count) != 0) return IDLE_PAUSE_MS;
    const struct task_block *mark = task_mark(task);
    task->deadline_ms = DEADLINE_MS;
    for (size_t i = 0; i < count; i++) {
        if (all[i].removed || all[i].key_ttl_ms == 0) continue;
        int64_t next_ms = expire_namespace(task, &all[i]);
        if (next_ms < pause_ms) pause_ms = next_ms;
        task_free_since(task, mark);
    }
    return pause_ms < BUSY_PAUSE_MS ? BUSY_PAUSE_MS : (uint64_t)pause_ms;
}

/* ---- finishing deletions ---- */

/* Correct the batch's catalog entries, and empty the batch. */
static int settle_batch(struct task *task, struct catalog_batch *batch)
{
    if (batch->count == 0) return 0;
    struct usage_added *added = task_alloc(task, batch->count * sizeof(*added));
    int errs[CATALOG_BATCH_MAX];
    for (size_t i = 0; i < batch->count; i++)
        added[i].deleted = true;
    int err = usage_measure(task, batch, added, errs);
    for (size_t i = 0; i < batch->count && err == 0; i++)
        if (errs[i] != ERR_REJECTED) err = errs[i]; /* Otherwise a writer has just measured it. */
    if (err == 0) err = catalog_count_deletions(task, batch->namespace, batch->count);
    batch->count = 0;
    return err == ERR_PERM ? 0 : err;
}

/* Handle the oldest deletions, and remove them from the queue. Returns false if none was. */
static bool settle_page(struct task *task)
{
    struct store_query page = query_records(slice_str(DELETIONS_STREAM), 0, CATALOG_BATCH_MAX);
    if (db_query(task, &page) != 0) return false;
    struct catalog_batch *batch = catalog_batch(task, slice_str(""));
    struct db_txn *done = db_txn(task, page.stream);
    struct slice rows = buf_bytes(&page.rows);
    for (struct record_view record; next_record(&rows, &record); done->txn.trim = record.seq + 1) {
        if (llabs(env_wall_ms(task->env) - record.time_ms) < DELETION_SETTLED_MS) break;
        struct slice name = record.payload, namespace = slice_split(&name, '/');
        if (!namespace_name_valid(namespace) || !app_name_valid(name)) continue;
        if (!slice_equal(namespace, batch->namespace) && settle_batch(task, batch) != 0)
            return false;
        batch->namespace = namespace;
        size_t at = 0;
        while (at < batch->count && !slice_equal(batch->names[at], name))
            at++;
        if (at == batch->count) batch->names[batch->count++] = name;
    }
    return done->txn.trim > 0 && settle_batch(task, batch) == 0 && db_commit(done) == 0;
}

uint64_t streams_finish_deletions(struct task *task, struct worker *worker)
{
    (void)worker;
    const struct task_block *mark = task_mark(task);
    uint64_t until_ms = env_now_ms(task->env) + WORK_MS;
    while (settle_page(task)) {
        if (env_now_ms(task->env) >= until_ms) return BUSY_PAUSE_MS;
        task_free_since(task, mark);
    }
    return IDLE_PAUSE_MS;
}
