/* chatd/streams/consumer.c -- see consumer.h. */
#include "chatd/streams/consumer.h"

#include "chatd/streams/catalog.h"

enum { COMMIT_PAUSE_MS_MIN = 4, COMMIT_PAUSE_MS_MAX = 512 };

/* Try once to store the consumer's position. Returns ERR_REJECTED if a concurrent commit won. */
static int try_commit(struct task *task, struct app_stream stream, enum app_commit how,
                      seq_t previous, struct app_consumer *consumer)
{
    struct store_query query = app_info_query(task, stream);
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    struct app_info info = app_info_of(task, &query);
    struct slice rows = buf_bytes(&query.rows), key = db_name(task, APP_CONSUMER, consumer->name);
    struct item_view stored = find_item(rows, key);
    struct db_txn *txn = app_txn(task, query.stream);
    if (how == APP_COMMIT_REMOVE) {
        consumer->seq = consumer->lag = 0;
        db_drop(txn, key);
        return stored.version == 0 ? 0 : app_txn_commit(txn);
    }
    if (keep_number(stored.value) < previous) {
        consumer->seq = keep_number(stored.value);
        return ERR_GAP;
    }
    if (consumer->seq > info.last) return ERR_INVAL;
    bool stays = how == APP_COMMIT_ADVANCE && stored.version != 0 &&
                 consumer->seq <= keep_number(stored.value);
    if (stays) consumer->seq = keep_number(stored.value);
    consumer->lag = app_lag(&info, consumer->seq);
    if (stays) return 0;
    if (stored.version == 0) {
        struct slice fence = slice_str(APP_CONSUMERS_FENCE);
        if (info.consumers_count >= APP_CONSUMERS_MAX) return ERR_TOO_BIG;
        db_if_version(txn, fence, find_item(rows, fence).version);
        db_set(txn, fence, slice_str(VALUE_SET));
    }
    db_if_version(txn, key, stored.version);
    db_set(txn, key, decimal_value(task, consumer->seq));
    return app_txn_commit(txn);
}

int app_stream_commit(struct task *task, struct app_stream stream, enum app_commit how,
                      seq_t previous, struct app_consumer *consumer)
{
    const struct task_block *mark = task_mark(task);
    uint64_t pause_ms = COMMIT_PAUSE_MS_MIN;
    for (unsigned tries = 0; tries < CATALOG_TRIES; tries++) {
        int err = try_commit(task, stream, how, previous, consumer);
        task_free_since(task, mark);
        if (err != ERR_REJECTED) return err;
        /* Only one of several concurrent commits succeeds, so back off for a random time. */
        if (pause_ms < COMMIT_PAUSE_MS_MAX) pause_ms *= 2;
        err = task_sleep(task, env_random(task->env) % pause_ms);
        if (err != 0) return err;
    }
    return ERR_BUSY;
}
