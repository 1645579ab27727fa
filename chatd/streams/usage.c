/* chatd/streams/usage.c -- see usage.h.
 *
 * A catalog entry stores the sizes of a few spans (ranges of records), so that deleted records can
 * be subtracted without rereading the whole stream. CATALOG_USED is updated in the same transaction
 * as the entries, so it always equals their sum. */
#include "chatd/streams/usage.h"

#include "chatd/db/conflicts.h"
#include "chatd/streams/key_expiry.h"
#include "log/base/bytes.h"

enum {
    PAGE_RECORDS = 4096,
    RECOUNT_BYTES_MAX = 1024 * 1024,
};

static void span_remove(struct catalog_entry *entry, unsigned at)
{
    entry->spans_count--;
    memmove(&entry->spans[at], &entry->spans[at + 1],
            (entry->spans_count - at) * sizeof(entry->spans[0]));
}

/* Append a span. If the entry is full, first merge the adjacent pair with the smallest total
 * size. */
static void span_add(struct catalog_entry *entry, struct catalog_span span)
{
    struct catalog_span *spans = entry->spans;
    if (entry->spans_count == CATALOG_SPANS_MAX) {
        unsigned best = 0;
        for (unsigned i = 1; i + 1 < CATALOG_SPANS_MAX; i++)
            if (spans[i].bytes + spans[i + 1].bytes < spans[best].bytes + spans[best + 1].bytes)
                best = i;
        spans[best + 1].bytes += spans[best].bytes;
        span_remove(entry, best);
    }
    spans[entry->spans_count++] = span;
}

/* Read the unmeasured records up to seq `last`, and add their sizes to `entry`. */
static int count_records(struct task *task, struct slice path, seq_t last,
                         struct catalog_entry *entry)
{
    const struct task_block *mark = task_mark(task);
    struct db_scan *scan =
        db_scan(task, query_records(path, catalog_entry_next(entry), PAGE_RECORDS));
    uint64_t bytes = 0;
    scan->query.to = last;
    for (struct record_view record; db_next_record(scan, &record);) {
        bytes += record.payload.len + USAGE_RECORD_BYTES;
        if (record.seq < last && bytes < RECOUNT_BYTES_MAX / 2) continue;
        span_add(entry, (struct catalog_span){record.seq, bytes});
        bytes = 0;
    }
    int err = scan->err;
    task_free_since(task, mark);
    return err;
}

static int subtract_deleted(struct task *task, struct slice path, seq_t first,
                            struct catalog_entry *entry)
{
    struct catalog_span *span = &entry->spans[0];
    seq_t span_first = entry->first;
    entry->first = first;
    for (; entry->spans_count > 0 && span->last < first; span_remove(entry, 0))
        span_first = span->last + 1;
    if (entry->spans_count == 0 || span_first == first) return 0;
    /* The first span is partly deleted, and finding its new size means rereading it. If the span is
     * large, keep its old size until half of its records are deleted. */
    if (span->bytes > RECOUNT_BYTES_MAX && first - span_first < span->last + 1 - first) {
        entry->first = span_first;
        return 0;
    }
    struct catalog_entry rest = {.first = first};
    int err = count_records(task, path, span->last, &rest);
    span->bytes = catalog_entry_bytes(&rest);
    return err;
}

/* Update `entry` to the stream's current size. `query` is the stream's completed app_info_query. */
static int measure(struct task *task, const struct store_query *query, struct usage_added added,
                   struct catalog_entry *entry)
{
    struct app_info info = app_info_of(task, query);
    struct usage_range known = added.records;
    /* Start over if the entry is ahead of the stream, which can happen after a restore from a
     * backup. */
    if (entry->first > info.first || catalog_entry_next(entry) > info.last + 1)
        *entry = (struct catalog_entry){.rejected_count = entry->rejected_count};
    entry->rejected_count += added.rejected_count;
    uint64_t names_count = key_expiry_charged(query, entry->rejected_count) + info.consumers_count;
    entry->overhead_bytes = USAGE_STREAM_BYTES + names_count * USAGE_NAME_BYTES;
    int err = subtract_deleted(task, query->stream, info.first, entry);
    seq_t next = catalog_entry_next(entry);
    if (err != 0 || next > info.last) return err;
    if (known.first != next) {
        /* Stop reading at the caller's last append (known.last). The records after it may be the
         * caller's own. The next measurement can then get their size from the caller without
         * reading them. */
        seq_t last = known.last >= next && known.last < info.last ? known.last : info.last;
        return count_records(task, query->stream, last, entry);
    }
    span_add(entry, (struct catalog_span){known.last, known.bytes});
    return 0;
}

/* Whether the stream belongs in the catalog. `entry` is its current one, if any. */
static bool belongs_in_catalog(struct task *task, const struct store_query *query,
                               struct usage_added added, struct item_view entry)
{
    struct app_deleted deleted = app_deleted_of(query);
    if (deleted.version == 0) return entry.version != 0;
    struct app_info info = app_info_of(task, query);
    bool used_again = info.last > deleted.last || info.consumers_count > 0 || info.max_age_ms > 0 ||
                      info.max_bytes > 0 || added.rejected_count > 0;
    return used_again || (!added.deleted && catalog_entry_decode(entry.value).rejected_count > 0);
}

struct measurement {
    uint64_t version; /* The version of the catalog entry that this measurement started from. */
    uint64_t bytes_before, bytes;
    struct buf *value; /* Empty if the stream does not belong in the catalog. */
};

/* Write the measurements to the catalog. Returns ERR_REJECTED if it has changed since it was
 * read. */
static int try_store(struct task *task, struct catalog_batch *batch,
                     const struct measurement results[], int errs[])
{
    struct db_txn *txn = app_txn(task, db_name(task, APP_STREAM, batch->namespace));
    uint64_t used_bytes = batch->used_bytes;
    for (size_t i = 0; i < batch->count; i++) {
        struct slice value = buf_bytes(results[i].value);
        bool unchanged =
            value.len == 0 ? results[i].version == 0 : slice_equal(value, batch->entries[i].value);
        if (errs[i] != 0 || unchanged) continue;
        if (results[i].version != batch->entries[i].version) {
            errs[i] = ERR_REJECTED;
            continue;
        }
        used_bytes = used_bytes + results[i].bytes - results[i].bytes_before;
        db_set_or_drop(txn, db_name(task, CATALOG_ENTRY, batch->names[i]), value);
        if (value.len == 0) db_drop(txn, db_name(task, CATALOG_SHRINKS, batch->names[i]));
    }
    if (txn->txn.sets_count == 0) return 0;
    db_if_version(txn, slice_str(CATALOG_USED), batch->used_version);
    db_set(txn, slice_str(CATALOG_USED), decimal_value(task, used_bytes));
    int err = app_txn_commit(txn);
    if (err == 0) batch->used_bytes = used_bytes;
    for (size_t i = 0; i < batch->count && err == 0; i++)
        if (errs[i] == 0 && results[i].value->len == 0) batch->entries[i] = (struct item_view){0};
    return err;
}

int usage_measure(struct task *task, struct catalog_batch *batch, const struct usage_added added[],
                  int errs[])
{
    struct store_query *queries = task_alloc(task, batch->count * sizeof(*queries));
    struct measurement *results = task_alloc(task, batch->count * sizeof(*results));
    int err = catalog_read(task, batch);
    if (err != 0) return err;
    for (size_t i = 0; i < batch->count; i++)
        queries[i] = app_info_query(task, (struct app_stream){batch->namespace, batch->names[i]});
    db_query_all(task, queries, errs, batch->count);
    for (size_t i = 0; i < batch->count; i++) {
        struct catalog_entry entry = catalog_entry_decode(batch->entries[i].value);
        results[i] = (struct measurement){.version = batch->entries[i].version,
                                          .bytes_before = catalog_entry_bytes(&entry),
                                          .value = task_buf(task)};
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) continue;
        struct usage_added own = added != NULL ? added[i] : (struct usage_added){0};
        errs[i] = 0;
        if (!belongs_in_catalog(task, &queries[i], own, batch->entries[i])) continue;
        errs[i] = measure(task, &queries[i], own, &entry);
        results[i].bytes = catalog_entry_bytes(&entry);
        catalog_entry_encode(&entry, results[i].value);
    }
    struct conflicts conflicts = conflicts_begin(task);
    while (err == 0) {
        err = try_store(task, batch, results, errs);
        if (err != ERR_REJECTED) return err;
        err = conflicts_pause(&conflicts);
        if (err == 0) err = catalog_read(task, batch);
    }
    return err;
}

int usage_measure_stream(struct task *task, struct app_stream stream)
{
    return usage_measure_added(task, stream, (struct usage_added){0});
}

static int try_measure(struct task *task, struct app_stream stream, struct usage_added *added)
{
    struct catalog_batch *batch = catalog_batch(task, stream.namespace);
    batch->names[batch->count++] = stream.name;
    int skipped[1] = {0}, err = usage_measure(task, batch, added, skipped);
    if (err == 0) err = skipped[0];
    return err == ERR_RESET ? ERR_REJECTED : err;
}

int usage_measure_added(struct task *task, struct app_stream stream, struct usage_added added)
{
    return RETRY_CONFLICTS(task, try_measure(task, stream, &added));
}

int usage_page(struct task *task, struct catalog_batch *batch, const char *prefix,
               struct buf *cursor)
{
    struct store_query page = query_attributes(db_name(task, APP_STREAM, batch->namespace),
                                               slice_str(prefix), DB_PARALLEL_MAX);
    page.after = buf_bytes(cursor);
    int err = db_query(task, &page);
    struct slice rows = buf_bytes(&page.rows), name;
    for (struct item_view item; next_item(&rows, &item); buf_keep(cursor, item.key)) {
        if (!key_strip(item.key, prefix, &name) || !app_name_valid(name)) continue;
        batch->entries[batch->count] = item;
        batch->names[batch->count++] = name;
    }
    if (!page.more) cursor->len = 0;
    return err == ERR_NO_STREAM ? 0 : err;
}

int usage_sweep(struct task *task, struct slice namespace, const char *prefix, struct buf *cursor,
                uint64_t *used_bytes)
{
    const struct task_block *mark = task_mark(task);
    struct catalog_batch *batch = catalog_batch(task, namespace);
    int skipped[DB_PARALLEL_MAX];
    int err = usage_page(task, batch, prefix, cursor);
    if (err == 0) err = usage_measure(task, batch, NULL, skipped);
    if (err == 0) *used_bytes = batch->used_bytes;
    task_free_since(task, mark);
    return err;
}

int usage_total(struct task *task, struct slice namespace, uint64_t *used_bytes)
{
    struct item_view used;
    int err = db_get(task, KEY(APP_STREAM, namespace), slice_str(CATALOG_USED), &used);
    if (err == 0) *used_bytes = keep_number(used.value);
    return err;
}
