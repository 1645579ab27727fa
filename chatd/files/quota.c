/* chatd/files/quota.c -- see quota.h. Calls the log client.
 *
 * The sum is read, and changed unless somebody else did meanwhile: then once more. */
#include "chatd/files/quota.h"

#include <stdlib.h>

enum quota_does { QUOTA_ASK, QUOTA_TAKE, QUOTA_GIVE };

struct quota {
    struct client *client;
    quota_cb done;
    void *arg;
    enum quota_does does;
    uint64_t size, bytes_max, used;
    struct client_query query;
    struct client_txn txn;
    char stream[FILE_STREAM_BYTES], key[FILE_STREAM_BYTES];
};

static void quota_end(struct quota *quota, int err)
{
    quota->done(quota->arg, err, quota->used);
    buf_free(&quota->query.query.rows);
    free(quota);
}

static void sum_read(struct quota *quota);

static void sum_written(struct client_txn *txn, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct quota *quota = CONTAINER_OF(txn, struct quota, txn);
    (void)after_ms;
    if (err == ERR_UNKNOWN || (err == 0 && outcome->status == ERR_REJECTED && outcome->failed == 1))
        sum_read(quota);
    else if (err == 0 && outcome->status == ERR_REJECTED) /* It was done before. */
        quota_end(quota, 0);
    else
        quota_end(quota, err != 0 ? err : outcome->status);
}

static void sum_write(struct quota *quota, uint64_t version)
{
    bool takes = quota->does == QUOTA_TAKE;
    uint64_t sum = takes                       ? quota->used + quota->size
                   : quota->used > quota->size ? quota->used - quota->size
                                               : 0;
    struct buf value = {0};
    struct slice key = slice_str(quota->key);
    buf_u64(&value, sum);
    const struct txn_check checks[] = {
        {.kind = takes ? TXN_IF_ABSENT : TXN_IF_PRESENT, .key = key},
        {.kind = TXN_IF_VERSION, .key = slice_str(QUOTA_USED), .number = version}};
    const struct txn_set sets[] = {
        {.key = slice_str(QUOTA_USED), .value = buf_bytes(&value)},
        {.key = key, .value = slice_str(takes ? "1" : ""), .flags = takes ? 0 : TXN_SET_DROP}};
    const struct txn txn = {.stream = slice_str(quota->stream),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = sets,
                            .sets_count = ARRAY_COUNT(sets)};
    quota->txn = (struct client_txn){.txn = &txn, .done = sum_written};
    client_txn(quota->client, &quota->txn);
    buf_free(&value);
}

static void sum_told(struct client_query *query, int err)
{
    struct quota *quota = CONTAINER_OF(query, struct quota, query);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.version = 0};
    if (err == 0 && reader_left(&rows) > 0) item_decode(&rows, &item);
    struct reader r = reader_of(item.value);
    quota->used = item.version == 0 ? 0 : read_u64(&r);
    if (err == ERR_NO_STREAM) err = quota->does == QUOTA_GIVE ? ERR_NOT_FOUND : 0;
    if (rows.failed || r.failed) err = ERR_CORRUPT;
    if (err == ERR_NOT_FOUND)
        quota_end(quota, 0);
    else if (err != 0 || quota->does == QUOTA_ASK)
        quota_end(quota, err);
    else if (quota->does == QUOTA_TAKE && quota->used + quota->size > quota->bytes_max)
        quota_end(quota, ERR_TOO_BIG);
    else
        sum_write(quota, item.version);
}

static void sum_read(struct quota *quota)
{
    buf_free(&quota->query.query.rows);
    quota->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = slice_str(quota->stream),
                                                   .prefix = slice_str(QUOTA_USED),
                                                   .limit_count = 1,
                                                   .limit_bytes = VALUE_BYTES_MAX},
                                         .done = sum_told};
    client_query(quota->client, &quota->query);
}

static struct quota *quota_make(struct client *client, struct slice user, quota_cb done, void *arg)
{
    struct quota *quota = mem_zero(sizeof(*quota));
    quota->client = client;
    quota->done = done;
    quota->arg = arg;
    (void)file_owner_stream(quota->stream, user);
    return quota;
}

void quota_ask(struct client *client, struct slice user, quota_cb done, void *arg)
{
    sum_read(quota_make(client, user, done, arg));
}

static void change(struct quota *quota, enum quota_does does, struct slice id, uint64_t size)
{
    quota->does = does;
    quota->size = size;
    (void)file_tag(quota->key, id);
    sum_read(quota);
}

void quota_take(struct client *client, struct slice id, const struct file *file, uint64_t bytes_max,
                quota_cb done, void *arg)
{
    struct quota *quota = quota_make(client, file->user, done, arg);
    quota->bytes_max = bytes_max;
    change(quota, QUOTA_TAKE, id, file->size);
}

void quota_give(struct client *client, struct slice id, const struct file *file, quota_cb done,
                void *arg)
{
    change(quota_make(client, file->user, done, arg), QUOTA_GIVE, id, file->size);
}
