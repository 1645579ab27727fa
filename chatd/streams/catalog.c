/* chatd/streams/catalog.c -- see catalog.h. */
#include "chatd/streams/catalog.h"

#include "chatd/db/conflicts.h"
#include "log/base/bytes.h"

void pick_attribute(struct buf *picks, struct slice key)
{
    buf_varint(picks, 1 + key.len);
    buf_u8(picks, 0);
    buf_append(picks, key);
}

struct slice decimal_value(struct task *task, uint64_t number)
{
    return task_format(task, "%llu", (unsigned long long)number);
}

struct db_txn *app_txn(struct task *task, struct slice stream)
{
    struct db_txn *txn = db_txn(task, stream);
    db_if_absent(txn, slice_str(APP_REMOVED));
    return txn;
}

int app_txn_commit(struct db_txn *txn)
{
    int err = db_commit(txn);
    return err == ERR_REJECTED && txn->outcome.failed == 0 ? ERR_PERM : err;
}

/* ---- catalog entries ---- */

struct catalog_entry catalog_entry_decode(struct slice value)
{
    struct reader r = reader_of(value);
    struct catalog_entry entry = {.overhead_bytes = read_varint(&r)};
    entry.rejected_count = read_varint(&r);
    entry.first = read_varint(&r);
    while (!r.failed && reader_left(&r) > 0 && entry.spans_count < CATALOG_SPANS_MAX) {
        struct catalog_span span = {.last = read_bounded(&r, INT64_MAX)};
        span.bytes = read_varint(&r);
        r.failed |= span.last < catalog_entry_next(&entry);
        entry.spans[entry.spans_count++] = span;
    }
    return r.failed ? (struct catalog_entry){0} : entry;
}

void catalog_entry_encode(const struct catalog_entry *entry, struct buf *out)
{
    buf_varint(out, entry->overhead_bytes);
    buf_varint(out, entry->rejected_count);
    buf_varint(out, entry->first);
    for (unsigned i = 0; i < entry->spans_count; i++) {
        buf_varint(out, entry->spans[i].last);
        buf_varint(out, entry->spans[i].bytes);
    }
}

uint64_t catalog_entry_bytes(const struct catalog_entry *entry)
{
    uint64_t bytes = entry->overhead_bytes;
    for (unsigned i = 0; i < entry->spans_count; i++)
        bytes += entry->spans[i].bytes;
    return bytes;
}

seq_t catalog_entry_next(const struct catalog_entry *entry)
{
    return entry->spans_count == 0 ? entry->first : entry->spans[entry->spans_count - 1].last + 1;
}

/* ---- reading and adding a batch of entries ---- */

struct catalog_batch *catalog_batch(struct task *task, struct slice namespace)
{
    struct catalog_batch *batch = task_alloc(task, sizeof(*batch));
    batch->namespace = namespace;
    return batch;
}

int catalog_read(struct task *task, struct catalog_batch *batch)
{
    struct buf *picks = task_buf(task);
    struct store_query query =
        query_page(STORE_ITEMS, db_name(task, APP_STREAM, batch->namespace), CATALOG_BATCH_MAX + 1);
    for (size_t i = 0; i < batch->count; i++) {
        pick_attribute(picks, KEY(CATALOG_ENTRY, batch->names[i]));
        batch->entries[i] = (struct item_view){0};
    }
    pick_attribute(picks, slice_str(CATALOG_USED));
    query.picks = buf_bytes(picks);
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    struct slice rows = buf_bytes(&query.rows), name;
    struct item_view item = find_item(rows, slice_str(CATALOG_USED));
    batch->used_bytes = keep_number(item.value);
    batch->used_version = item.version;
    while (next_item(&rows, &item)) {
        if (!key_strip(item.key, CATALOG_ENTRY, &name)) continue;
        for (size_t i = 0; i < batch->count; i++)
            if (slice_equal(name, batch->names[i])) batch->entries[i] = item;
    }
    return 0;
}

int catalog_add(struct task *task, struct catalog_batch *batch)
{
    for (struct conflicts conflicts = conflicts_begin(task);;) {
        struct db_txn *txn = app_txn(task, db_name(task, APP_STREAM, batch->namespace));
        for (size_t i = 0; i < batch->count; i++) {
            if (batch->entries[i].version != 0) continue;
            struct slice key = db_name(task, CATALOG_ENTRY, batch->names[i]);
            db_if_absent(txn, key);
            db_set(txn, key, slice_str(""));
        }
        int err = txn->txn.sets_count == 0 ? 0 : app_txn_commit(txn);
        if (err != ERR_REJECTED) return err;
        err = conflicts_pause(&conflicts);
        if (err == 0) err = catalog_read(task, batch);
        if (err != 0) return err;
        conflicts_keep_memory(&conflicts); /* The batch's entries point into it. */
    }
}

/* ---- removing tombstones ---- */

/* Read the page after `cursor`, and set those of its attributes again that date from `version` or
 * earlier. */
static int rewrite_page(struct task *task, struct slice catalog, struct slice cursor,
                        uint64_t version, struct store_query *page)
{
    *page = query_attributes(catalog, slice_str(""), CATALOG_BATCH_MAX);
    page->after = task_copy(task, cursor);
    int err = db_query(task, page);
    if (err != 0) return err;
    struct db_txn *txn = app_txn(task, page->stream);
    struct slice rows = buf_bytes(&page->rows);
    for (struct item_view item; next_item(&rows, &item); page->after = item.key) {
        if (item.version > version) continue;
        db_if_version(txn, item.key, item.version);
        db_set(txn, item.key, item.value);
    }
    return app_txn_commit(txn);
}

/* Afterwards, only tombstones date from `version` or earlier. Adds the attributes to *count. */
static int rewrite_all(struct task *task, struct slice catalog, uint64_t version, uint64_t *count)
{
    struct buf *cursor = task_buf(task);
    const struct task_block *mark = task_mark(task);
    for (bool more = true; more; task_free_since(task, mark)) {
        struct store_query page;
        int err =
            RETRY_CONFLICTS(task, rewrite_page(task, catalog, buf_bytes(cursor), version, &page));
        if (err != 0) return err;
        buf_keep(cursor, page.after);
        *count += page.rows_count;
        more = page.more;
    }
    return 0;
}

int catalog_count_deletions(struct task *task, struct slice namespace, size_t count)
{
    struct slice catalog = db_name(task, APP_STREAM, namespace), key = slice_str(CATALOG_COUNTDOWN);
    struct store_query query = query_attributes(catalog, key, 1);
    int err = db_query(task, &query);
    if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
    struct item_view stored = find_item(buf_bytes(&query.rows), key);
    uint64_t left = stored.version == 0 ? CATALOG_DELETIONS_MIN : keep_number(stored.value);
    struct db_txn *txn = app_txn(task, catalog);
    if (left > count) {
        left -= count;
    } else {
        left = CATALOG_DELETIONS_MIN;
        txn->txn.forget = query.head.version;
        err = rewrite_all(task, catalog, txn->txn.forget, &left);
    }
    db_set(txn, key, decimal_value(task, left));
    return err != 0 ? err : app_txn_commit(txn);
}
