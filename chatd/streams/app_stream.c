/* chatd/streams/app_stream.c -- see app_stream.h. */
#include "chatd/streams/app_stream.h"

#include "chatd/streams/catalog.h"
#include "log/base/bytes.h"

/* An idempotency key is stored as a producer named "#" plus the key's hash. Valid producer names
 * never contain '#', so the two cannot collide. */
#define KEY_PRODUCER "#"

_Static_assert(APP_NAME_BYTES_MAX + 2 <= SCHEMA_NAME_BYTES, "KEY takes any name");
_Static_assert((int)APP_NAME_BYTES_MAX <= (int)PRODUCER_BYTES_MAX, "a name can be a producer");
/* Each key in a query's `picks` takes a two-byte length, a zero byte and the key itself. The + 1 is
 * for CATALOG_USED. */
_Static_assert((CATALOG_BATCH_MAX + 1) * (2 + sizeof(CATALOG_ENTRY) + APP_NAME_BYTES_MAX) <=
                   QUERY_PICKS_MAX * sizeof(seq_t),
               "catalog_read can pick a whole batch of the longest names");

bool app_name_valid(struct slice name)
{
    const char *text = name.data;
    if (name.len == 0 || name.len > APP_NAME_BYTES_MAX || !is_alnum(text[0])) return false;
    for (size_t i = 1; i < name.len; i++)
        if (!is_alnum(text[i]) && (text[i] == '\0' || strchr("._-:/@", text[i]) == NULL))
            return false;
    return true;
}

struct slice app_stream_path(struct app_stream stream, char out[STREAM_NAME_BYTES_MAX])
{
    size_t len = key_join(out, STREAM_NAME_BYTES_MAX, APP_STREAM, stream.namespace).len;
    CHECK(len + 1 + stream.name.len <= STREAM_NAME_BYTES_MAX);
    out[len++] = '/';
    memcpy(out + len, stream.name.data, stream.name.len);
    return (struct slice){out, len + stream.name.len};
}

static struct slice path_of(struct task *task, struct app_stream stream)
{
    return app_stream_path(stream, task_alloc(task, STREAM_NAME_BYTES_MAX));
}

int app_stream_create(struct task *task, struct app_stream stream)
{
    struct catalog_batch *batch = catalog_batch(task, stream.namespace);
    batch->names[batch->count++] = stream.name;
    int err = catalog_read(task, batch);
    return err != 0 ? err : catalog_add(task, batch);
}

struct store_query app_deleted_query(struct task *task, struct app_stream stream)
{
    return query_attributes(path_of(task, stream), slice_str(APP_DELETED), 1);
}

struct app_deleted app_deleted_of(const struct store_query *query)
{
    struct item_view item = find_item(buf_bytes(&query->rows), slice_str(APP_DELETED));
    const uint8_t *stamp = item.value.data;
    if (item.value.len != TXN_STAMP_BYTES) return (struct app_deleted){0};
    return (struct app_deleted){item.version, get_u64(stamp), get_u64(stamp + 8)};
}

struct slice app_key_producer(struct slice key, char out[APP_KEY_PRODUCER_BYTES])
{
    out[0] = KEY_PRODUCER[0];
    secret_hash(key, out + 1);
    return slice_str(out);
}

struct txn app_append_txn(struct app_append *append)
{
    append->checks[APP_FAILED_REMOVED] =
        (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(APP_REMOVED)};
    append->checks[APP_FAILED_EXPECT] =
        (struct txn_check){.kind = TXN_IF_LAST, .number = append->expect};
    struct txn txn = {.stream = app_stream_path(append->stream, append->path),
                      .producer = append->producer,
                      .n = append->n,
                      .checks = append->checks,
                      .checks_count = append->conditional ? 2 : 1,
                      .records = append->records,
                      .records_count = append->records_count};
    if (append->key.len > 0) {
        txn.producer = app_key_producer(append->key, append->key_producer);
        txn.n = 1;
    }
    txn.keep_digest = txn.n > 0;
    txn.packed = true;
    /* Producers count toward the quota, because they outlast their records. To count them, flag
     * each producer's first record. The store reports the number of flagged records as the stream's
     * `ordinal`. */
    append->records[0].flags = txn.n == 1 ? RECORD_COUNTED : 0;
    return txn;
}

/* The sequence number of an idempotency key advances only after a rejected append. All numbers
 * before outcome->last_n were therefore rejected, and the retry can skip them. */
bool app_append_needs_retry(struct txn *txn, const struct outcome *outcome)
{
    if (!slice_starts(txn->producer, KEY_PRODUCER) || !outcome->duplicate) return false;
    if (outcome->details && outcome->status != ERR_REJECTED) return false;
    txn->n = txn->n < outcome->last_n ? outcome->last_n : txn->n + 1;
    return true;
}

/* ---- consumers and retention ---- */

struct store_query app_info_query(struct task *task, struct app_stream stream)
{
    enum { ROWS = APP_CONSUMERS_MAX + 16, ROW_BYTES = APP_NAME_BYTES_MAX + 64 };
    struct store_query query = query_attributes(path_of(task, stream), slice_str(""), ROWS);
    query.limit_bytes = ROWS * ROW_BYTES;
    return query;
}

uint64_t app_lag(const struct app_info *info, seq_t seq)
{
    if (seq < info->first) seq = info->first - 1;
    return seq < info->last ? info->last - seq : 0;
}

struct app_info app_info_of(struct task *task, const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows), name;
    if (query->head.version == 0) return (struct app_info){.first = 1};
    struct app_info info = {
        .first = query->head.first,
        .last = query->head.last,
        .time_ms = query->head.last > 0 ? query->head.time_ms : 0,
        .consumers = task_alloc(task, query->rows_count * sizeof(struct app_consumer))};
    for (struct item_view item; next_item(&rows, &item);) {
        uint64_t number = keep_number(item.value);
        if (slice_is(item.key, KEEP_MS)) info.max_age_ms = number;
        if (slice_is(item.key, KEEP_BYTES)) info.max_bytes = number;
        if (key_strip(item.key, APP_CONSUMER, &name))
            info.consumers[info.consumers_count++] =
                (struct app_consumer){name, number, app_lag(&info, number)};
    }
    return info;
}

int app_stream_info(struct task *task, struct app_stream stream, struct app_info *out)
{
    struct store_query query = app_info_query(task, stream);
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    *out = app_info_of(task, &query);
    return 0;
}

static void put_limit(struct db_txn *txn, const char *key, int64_t limit)
{
    if (limit == 0) db_drop(txn, slice_str(key));
    if (limit > 0) db_set(txn, slice_str(key), decimal_value(txn->task, (uint64_t)limit));
}

int app_stream_retain(struct task *task, struct app_stream stream, struct app_retention retention)
{
    struct db_txn *txn = app_txn(task, path_of(task, stream));
    struct db_txn *flag = app_txn(task, db_name(task, APP_STREAM, stream.namespace));
    struct stream_head head;
    int err = db_head(task, txn->txn.stream, &head);
    if (err != 0) return err;
    if (retention.trim > head.last + 1) return ERR_INVAL;
    put_limit(txn, KEEP_MS, retention.max_age_ms);
    put_limit(txn, KEEP_BYTES, retention.max_bytes);
    txn->txn.trim = retention.trim;
    if (txn->txn.sets_count == 0 && retention.trim <= 1) return 0;
    /* Set CATALOG_SHRINKS before changing the stream, so that the usage sweep notices the freed
     * space even if this process crashes. */
    db_set(flag, db_name(task, CATALOG_SHRINKS, stream.name), slice_str(VALUE_SET));
    err = app_txn_commit(flag);
    txn->decisive = true;
    return err != 0 ? err : app_txn_commit(txn);
}

/* ---- listing ---- */

int app_stream_list(struct task *task, struct slice namespace, struct app_list *list)
{
    struct store_query page =
        query_attributes(db_name(task, APP_STREAM, namespace),
                         db_name(task, CATALOG_ENTRY, list->prefix), list->limit);
    if (list->after.len > 0) page.after = db_name(task, CATALOG_ENTRY, list->after);
    int err = db_query(task, &page);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    struct store_query *heads = task_alloc(task, page.rows_count * sizeof(*heads));
    struct slice *values = task_alloc(task, page.rows_count * sizeof(*values));
    int *errs = task_alloc(task, page.rows_count * sizeof(*errs));
    struct slice rows = buf_bytes(&page.rows), name;
    list->streams = task_alloc(task, page.rows_count * sizeof(*list->streams));
    list->count = 0;
    list->more = page.more;
    for (struct item_view item; next_item(&rows, &item);) {
        if (!key_strip(item.key, CATALOG_ENTRY, &name) || !app_name_valid(name)) continue;
        heads[list->count] = (struct store_query){
            .kind = STORE_HEAD, .stream = path_of(task, (struct app_stream){namespace, name})};
        values[list->count] = item.value;
        list->streams[list->count++].name = name;
    }
    db_query_all(task, heads, errs, list->count);
    for (size_t i = 0; i < list->count; i++) {
        struct app_listed *one = &list->streams[i];
        struct catalog_entry entry = catalog_entry_decode(values[i]);
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) return errs[i];
        one->first = errs[i] == 0 ? heads[i].head.first : 1;
        one->last = errs[i] == 0 ? heads[i].head.last : 0;
        one->bytes = catalog_entry_bytes(&entry);
        one->stale = entry.first != one->first || catalog_entry_next(&entry) != one->last + 1;
    }
    return 0;
}
